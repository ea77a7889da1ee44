#!/bin/bash
# Runs the start command of the installed unit in the foreground, with its user, folders and variables, as systemd does.
set -eu
setting() {
    sed -n "s/^$1=-\?//p" /usr/lib/systemd/system/synod.service
}
install -d -o "$(setting User)" -g "$(setting Group)" "/var/cache/$(setting CacheDirectory)"
set -a
eval "$(setting Environment)"
. "$(setting EnvironmentFile)"
cd "$(setting WorkingDirectory)"
umask "$(setting UMask)"
capabilities() {
    echo "-all$(setting "$1" | sed -E 's/ ?CAP_(\w+)/,+\L\1/g')"
}
exec setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups --no-new-privs \
    --bounding-set "$(capabilities CapabilityBoundingSet)" --inh-caps "$(capabilities AmbientCapabilities)" \
    --ambient-caps "$(capabilities AmbientCapabilities)" $(setting ExecStart)
