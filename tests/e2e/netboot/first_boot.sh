#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# first_boot SCRIPT: runs it twice, as Combustion does, on a copy of this machine that is thrown away afterwards, and
# shows what has become of it.
set -e
mount --make-rprivate /
mount -t tmpfs none /mnt
mkdir /mnt/upper /mnt/work /mnt/new
mount -t overlay none -o lowerdir=/,upperdir=/mnt/upper,workdir=/mnt/work /mnt/new
cp "$1" /mnt/new/root/script
for folder in proc dev; do mount --rbind "/$folder" "/mnt/new/$folder"; done
mount -t tmpfs none /mnt/new/home
# What only openSUSE has.
for program in zypper systemctl; do
    echo '#!/bin/sh' >"/mnt/new/usr/local/bin/$program"
    chmod 755 "/mnt/new/usr/local/bin/$program"
done
rm -f /mnt/new/etc/ssh/ssh_host_*
chroot /mnt/new bash /root/script --prepare
chroot /mnt/new bash /root/script
chroot /mnt/new su admin -c 'cat ~/.ssh/authorized_keys /etc/hostname'
