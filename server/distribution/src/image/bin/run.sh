#!/bin/bash
# Starts a server with the variables and folders of Bitnami's image.
set -eu
. /usr/local/bin/zkEnv.sh

if [ "$EUID" = 0 ]; then
    owned=(/bitnami/zookeeper "${ZOO_DATA_LOG_DIR:-}")
    run_as 1001 "$0"
fi

# Java needs these two variables before it starts. The step below reads all others.
for name in JVMFLAGS ZOO_HEAP_SIZE; do
    file=${name}_FILE
    [ -n "${!file:-}" ] || continue
    [ -r "${!file}" ] || fail "$file names ${!file}, which cannot be read. Mount it, and allow this user to read it"
    export "$name=$(<"${!file}")"
done
[[ ${ZOO_HEAP_SIZE:-1} =~ ^[1-9][0-9]*$ ]] || fail "ZOO_HEAP_SIZE must be a number of megabytes, not \"$ZOO_HEAP_SIZE\""
export ZK_SERVER_HEAP=${ZOO_HEAP_SIZE:-}

config=$(/opt/synod/bin/synod container bitnami)
if [ -f /bitnami/zookeeper/data/synod-first-users ]; then
    /opt/synod/bin/synod container restrict-root &
fi
exec /usr/local/bin/zkServer.sh start-foreground "$config"
