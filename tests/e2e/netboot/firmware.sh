#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# firmware BOOT_URL: what a machine's firmware and its installer do with the boot server, on a machine that has its system
# already. Says which way it has gone.
set -e
script=$(curl -fsS "$1/boot/$(tr : - </sys/class/net/eth0/address)")
mine=$(echo "$script" | sed -n 's|^kernel \(.*\)/kernel .*|\1|p')
[ -n "$mine" ] || { echo disk; exit; }
curl -fsS -o /dev/null -d "boot=$(date +%N)" "$1/go/${mine##*/}"
curl -fsS -o /dev/null -d "hostname=$(hostname)" \
    --data-urlencode "pub_key_ed25519=$(cat /etc/ssh/ssh_host_ed25519_key.pub)" "$mine/home"
echo installed
