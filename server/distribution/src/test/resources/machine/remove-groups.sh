#!/bin/bash
# Deletes the control groups that boot.sh has created with this name.
set -eu
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
    [ ! -d "$hierarchy/$1" ] || find "$hierarchy/$1" -depth -type d -delete
done
