#!/bin/bash
# Runs one command, or a script from the standard input, as ZooKeeper's zkCli.sh does. At a terminal, it opens the shell of Synod.
if [ -t 0 ] && { [ $# = 0 ] || { [ $# = 2 ] && [ "$1" = -server ]; }; }; then
    echo "synod: this is the shell of Synod. Its commands and quotes differ from ZooKeeper's: for those, run cat | zkCli.sh" >&2
    SYNOD_OPTS= exec /opt/synod/bin/synod shell --server "${2:-localhost:${ZOO_PORT_NUMBER:-2181}}"
fi
exec /opt/synod/bin/synod container zkcli "$@"
