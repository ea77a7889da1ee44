#!/bin/bash
# Prints the metrics of mntr, as the script of zookeeper-operator does.
. /usr/local/bin/zkEnv.sh
find_config
ask mntr
