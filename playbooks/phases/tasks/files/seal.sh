#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes out of a machine all that makes it unique, and the controller's keys. Nobody can log in afterwards.
set -eu
command -v cloud-init >/dev/null || { echo 'only an image with cloud-init can be baked' >&2; exit 1; }
cloud-init status --wait >/dev/null || true
systemctl enable slipway-join.service

# These two would write again while the machine shuts down.
systemctl stop systemd-random-seed.service || true
journalctl --relinquish-var || true

cloud-init clean --logs --seed
rm -f /etc/netplan/50-cloud-init.yaml /etc/network/interfaces.d/50-cloud-init* /etc/systemd/network/10-cloud-init-*.network \
    /etc/NetworkManager/system-connections/cloud-init-* /etc/udev/rules.d/70-persistent-net.rules \
    /var/lib/dhcp/*.leases /var/lib/NetworkManager/*.lease /var/lib/NetworkManager/secret_key
rm -f /etc/ssh/ssh_host_* /root/.ssh/authorized_keys /home/*/.ssh/authorized_keys
rm -f /var/lib/systemd/random-seed /var/lib/systemd/credential.secret /etc/nvme/hostnqn /etc/nvme/hostid
# Whoever is in the network may fetch an image from the boot server.
rm -f /etc/apt/auth.conf.d/98slipway-*
[ ! -e /etc/dnf/dnf.conf ] || sed --in-place -E '/^proxy_(username|password)=/d' /etc/dnf/dnf.conf
rm -rf /etc/rancher/node /var/log/journal/* /var/cache/apt/archives/*.deb
find /var/log -type f -exec truncate --size 0 {} +
[ -L /var/lib/dbus/machine-id ] || rm -f /var/lib/dbus/machine-id
: >/etc/machine-id

# Debian's iscsid draws a name when it reads this; the others do when there is no file.
if [ -e /etc/iscsi/initiatorname.iscsi ] && [ -e /etc/debian_version ]; then
    echo GenerateName=yes >/etc/iscsi/initiatorname.iscsi
else
    rm -f /etc/iscsi/initiatorname.iscsi
fi

sync
fstrim --all || true
