#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# pool_firmware BOOT_URL: as firmware.sh, for a machine that gets another name and address from each cluster, and is wiped
# in between. It keeps its first address, by which the tests reach it. /srv stands for its disks.
set -e
mine=$(curl -fsS "$1/boot/$(tr : - </sys/class/net/eth0/address)" | sed -n 's|^kernel \(.*\)/kernel .*|\1|p')
[ -n "$mine" ] || { echo disk; exit; }
curl -fsS -o /dev/null -d "boot=$(date +%N)" "$1/go/${mine##*/}"
if curl -fsS "$mine/answer/plan" | grep -qx erase=yes; then
    ip -4 address flush dev eth0 secondary
    rm -rf /srv/*
    curl -fsS -o /dev/null -d '' "$mine/wiped"
    echo wiped
    exit
fi
hostnamectl set-hostname "$(curl -fsS "$mine/answer/meta-data" | sed -n 's/^local-hostname: //p')"
ip address replace "$(curl -fsS "$mine/answer/network-config" | grep -oE '192\.0\.2\.[0-9]+/24')" dev eth0
curl -fsS -o /dev/null -d "hostname=$(hostname)" \
    --data-urlencode "pub_key_ed25519=$(cat /etc/ssh/ssh_host_ed25519_key.pub)" "$mine/home"
echo installed
