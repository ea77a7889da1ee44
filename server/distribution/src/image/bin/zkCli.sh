#!/bin/bash
# One command with the output of ZooKeeper's zkCli.sh. Without a command, it opens the shell of Synod.
if [ $# = 0 ] || { [ $# = 2 ] && [ "$1" = -server ]; }; then
    SYNOD_OPTS= exec /opt/synod/bin/synod shell --server "${2:-localhost:${ZOO_PORT_NUMBER:-2181}}"
fi
exec /opt/synod/bin/synod container zkcli "$@"
