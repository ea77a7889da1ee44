#!/bin/bash
# Prepares the namespaces in which Podman runs, and holds them until the standard input ends. Arguments: FOLDER GROUP.
# The caller has its own network, mounts and processes. FOLDER/bin/docker then runs Podman, and appears last.
set -eu
if [ $# = 2 ] && [ -d /sys/fs/cgroup/memory ]; then
    exec unshare --cgroup bash "$0" "$@" remount
elif [ $# = 3 ]; then
    # The containers then stay below the control groups of the test, and within their limits.
    awk '$3 == "cgroup" { print $2, $4 }' /proc/mounts | sort | while read -r target options; do
        umount "$target"
        mount -t cgroup -o "$options" cgroup "$target"
    done
fi
cd "$1"
mkdir bin lib networks
mount --bind lib /var/lib
for folder in /run /dev/shm; do mount -t tmpfs tmpfs $folder; done
cat >bin/next <<END
#!/bin/sh
[ "\$1" != run ] || { shift; set -- run --pull never --cgroup-parent /$2 "\$@"; }
exec podman --runtime runc --cgroup-manager cgroupfs --events-backend file --network-config-dir $1/networks "\$@"
END
chmod +x bin/next
mv bin/next bin/docker
exec cat
