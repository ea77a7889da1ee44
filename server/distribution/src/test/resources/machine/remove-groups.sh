#!/bin/bash
# Deletes the control groups that boot.sh or Podman has created with this name.
set -eu
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/*; do
    [ ! -d "$hierarchy/$1" ] || find "$hierarchy/$1" -depth -type d -delete
done
