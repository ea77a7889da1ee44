#!/bin/bash
# Probe of Bitnami's charts, and of zookeeper-operator as zookeeperLive.sh. It succeeds if the server answers at its client
# port. That needs no quorum, so the loss of a quorum restarts no pod.
. /usr/local/bin/zkEnv.sh
find_config
# The server also answers if 4lw.commands.whitelist lacks the command.
[ -z "$(ask ruok "${ZOO_HC_TIMEOUT:-5}")" ] || exit 0
echo "synod: the server does not answer at its client port" >&2
exit 1
