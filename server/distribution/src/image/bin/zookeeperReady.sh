#!/bin/bash
# Readiness probe of zookeeper-operator. It makes a new server a voter. A voter needs no quorum to be ready, because the
# operator starts the next pod only after this one is ready.
set -e
. /usr/local/bin/zkEnv.sh
read_operator_settings
/usr/local/bin/healthcheck.sh
config=/data/conf/zoo.cfg
[[ $(own_line) == *:participant* ]] || exec /opt/synod/bin/synod container promote
