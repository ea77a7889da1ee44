#!/bin/bash
# Entry point of the image. It writes zoo.cfg from the variables of the official image, then runs its arguments.
set -eu
. /usr/local/bin/zkEnv.sh

[ $# -gt 0 ] || set -- zkServer.sh start-foreground
case ${1##*/} in
    # These commands need no generated configuration.
    synod | zkCli.sh | run.sh) exec "$@" ;;
esac

# Set-ups for Bitnami's image often name no command. Their variables and volumes show what they expect.
if [ "$*" = "zkServer.sh start-foreground" ]; then
    bitnami=${ALLOW_ANONYMOUS_LOGIN:-}${ZOO_SERVER_ID:-}${ZOO_ENABLE_AUTH:-}${ZOO_ENABLE_QUORUM_AUTH:-}
    bitnami=$bitnami${ZOO_PORT_NUMBER:-}${ZOO_TLS_CLIENT_ENABLE:-}${ZOO_TLS_QUORUM_ENABLE:-}${ZOO_ENABLE_AUTH_FILE:-}
    if [ -n "$bitnami" ] || grep -q ' /bitnami[/ ]' /proc/self/mountinfo; then
        exec /usr/local/bin/run.sh
    fi
fi

if [ "${1##*/}" = zkServer.sh ] && [ "$EUID" = 0 ]; then
    owned=("${ZOO_DATA_DIR:-/data}" "${ZOO_DATA_LOG_DIR:-/datalog}")
    run_as 1000 "$0" "$@"
fi

config=$(/opt/synod/bin/synod container official)
export ZOOCFGDIR=${config%/*}
exec "$@"
