#!/bin/bash
# The start command of Bitnami's chart. The number comes from the volume, or else from the end of the pod's name.
pod=$(hostname -s)
ZOO_SERVER_ID=$(cat /bitnami/zookeeper/data/myid 2>/dev/null || echo $((${pod##*-} + 1))) exec /entrypoint.sh /run.sh
