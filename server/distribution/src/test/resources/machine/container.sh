#!/bin/bash
# Does the work of a container engine in new namespaces: it mounts a root, and runs a command in it.
# Arguments: IMAGE FOLDER ro|rw, then SOURCE TARGET ro|rw for each mount, then -- and the command.
set -eu
image=$1 folder=$2 access=$3 root=$2/root
shift 3
mount -t tmpfs tmpfs "$folder"
mkdir "$folder/upper" "$folder/work" "$root"
mount -t overlay overlay -o "lowerdir=$image,upperdir=$folder/upper,workdir=$folder/work" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
ln -s /proc/self/fd "$root/dev/fd"
set -- /dev/null /dev/null rw /dev/random /dev/random rw /dev/urandom /dev/urandom rw "$@"
while [ "$1" != -- ]; do
    if [ -d "$1" ]; then
        mkdir -p "$root$2"
    elif [ ! -e "$root$2" ]; then
        install -D /dev/null "$root$2"
    fi
    mount --bind "$1" "$root$2"
    [ "$3" = rw ] || mount -o remount,bind,ro "$root$2"
    shift 3
done
shift
[ "$access" = rw ] || mount -o remount,bind,ro "$root"
touch "$folder.mounted"
exec "$@"
