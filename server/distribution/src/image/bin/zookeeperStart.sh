#!/bin/bash
# Start command of zookeeper-operator.
set -e
. /usr/local/bin/zkEnv.sh
read_operator_settings
config=$(/opt/synod/bin/synod container join)
exec /usr/local/bin/zkServer.sh start-foreground "$config"
