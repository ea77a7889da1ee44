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
exec setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups --no-new-privs $(setting ExecStart)
