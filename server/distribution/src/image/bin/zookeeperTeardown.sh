#!/bin/bash
# Hook of zookeeper-operator before a pod stops. It removes the server if the cluster was scaled down. SIGTERM follows, and the
# server then hands over its leadership and its clients.
set -e
. /usr/local/bin/zkEnv.sh
read_operator_settings
exec /opt/synod/bin/synod container leave
