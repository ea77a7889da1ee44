#!/bin/sh
# Writes the znode /report, unless the lock was released or lost. The servers keep the highest version in the fence.
#   synod create /report
#   synod guard add /report --lock jobs/report --auth digest:super:PASSWORD
#   synod lock jobs/report -- examples/locks/znodes.sh WORD
set -eu
: "${1:?usage: znodes.sh WORD}"

exec synod multi "check --version $SYNOD_FENCE_VERSION $SYNOD_FENCE_PATH" "set /report $1"
