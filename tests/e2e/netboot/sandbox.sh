#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# sandbox FOLDER COMMAND: part of an installer in a mount namespace of its own, where FOLDER/sys holds the machine's
# hardware, FOLDER/dev its disks (files), FOLDER/bin the programs and FOLDER/cmdline what iPXE has given to the kernel.
set -e
mount --make-rprivate /
mount --bind "$1" /mnt
mount --bind /mnt/cmdline /proc/cmdline
mount -t tmpfs none /sys
mkdir -p /sys/block /sys/class/net
cp -r /mnt/sys/. /sys/
mount --bind /mnt/dev /dev
mkdir -p /mnt/tmp
mount --bind /mnt/tmp /tmp
cd /
# This shell prefers its own applets to what PATH says, and functions to both. The network is there already, nothing
# restarts, and the new system is this one.
exec env -i PATH=/mnt/bin busybox sh -c "udhcpc() { :; }; ip() { :; }; reboot() { exit 3; }; chroot() { shift; \"\$@\"; }; $2"
