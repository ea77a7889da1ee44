#!/bin/bash
# Boots systemd in a root. Arguments: ROOT NAME. The caller has its own namespaces, and has mounted the root.
set -eu
# Each systemd needs a control group to itself. remove-groups.sh deletes it.
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
    if [ -f "$hierarchy/cgroup.procs" ]; then
        mkdir -p "$hierarchy/$2"
        echo $$ >"$hierarchy/$2/cgroup.procs"
    fi
done
# This file has the name of the machine that has built the root.
rm -f "$1/etc/hostname"
umount -R "$1/proc" "$1/dev"
mount -t proc proc /proc
mount -t tmpfs tmpfs /run
exec systemd-nspawn --boot --quiet --register=no --keep-unit --resolv-conf=off --link-journal=no --timezone=off \
    --hostname="$(hostname)" --directory="$1"
