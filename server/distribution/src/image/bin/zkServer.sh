#!/bin/bash
# The commands of ZooKeeper's zkServer.sh that are used in containers.
set -eu
. /usr/local/bin/zkEnv.sh

if [ "${1:-}" = --config ]; then
    [ $# -ge 2 ] || fail "--config needs the folder of zoo.cfg"
    ZOOCFGDIR=$2
    shift 2
fi
find_config
case ${2:-} in
    "") ;;
    */*) config=$2 ;;
    *) config=${ZOOCFGDIR:-/conf}/$2 ;;
esac

start() {
    [ -n "$config" ] || fail "there is no zoo.cfg: mount one at /conf/zoo.cfg, or start with /docker-entrypoint.sh"
    local folder=${config%/*} file
    set +eu
    for file in "$folder"/{zookeeper-env.sh,java.env}; do
        [ ! -f "$file" ] || . "$file"
    done
    if compgen -G "$folder/log4j*" >/dev/null || [ -f "$folder/logback.xml" ]; then
        echo "synod: ignoring the files of log4j and Logback in $folder: the log goes to standard output" >&2
    fi
    local heap=${ZK_SERVER_HEAP:+-Xmx${ZK_SERVER_HEAP}m}
    local jmx=
    if [ -n "$JMXPORT" ] && [ "${JMXDISABLE:-false}" = false ]; then
        local remote=-Dcom.sun.management.jmxremote
        jmx="$remote.port=$JMXPORT $remote.authenticate=${JMXAUTH:-false} $remote.ssl=${JMXSSL:-false}"
        jmx="$jmx ${JMXHOSTNAME:+-Djava.rmi.server.hostname=$JMXHOSTNAME}"
    fi
    export SYNOD_OPTS="-Dsynod.import=auto $heap $jmx $SERVER_JVMFLAGS $JVMFLAGS $SYNOD_OPTS"
    unset JVMFLAGS SERVER_JVMFLAGS ZK_SERVER_HEAP JMXPORT
    exec /opt/synod/bin/synod server "$config"
}

status() {
    echo "Using config: $config" >&2
    ask srvr | grep '^Mode: ' && return
    echo "Error contacting service. It is probably not running."
    exit 1
}

case ${1:-} in
    start-foreground) start ;;
    status) status ;;
    version) exec /opt/synod/bin/synod --version ;;
    *) fail "zkServer.sh [--config FOLDER] has the commands start-foreground, status and version. SIGTERM stops the server" ;;
esac
