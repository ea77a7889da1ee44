# Shared by the scripts of the chart. Pod N runs server N + 1.
set -euo pipefail

# Prints the host name of a server.
host_of() {
  echo "$SYNOD_NAME-$(($1 - 1)).$SYNOD_DOMAIN"
}

# Runs "synod member" at a server, with a small heap: it shares the container's memory.
member() {
  SYNOD_OPTS=-Xmx128m synod member "${@:2}" --admin "$(host_of "$1"):$SYNOD_ADMIN_PORT" --auth-file /tmp/auth
}

(umask 077 && echo "bearer:$(</etc/synod-admin/token)" >/tmp/auth)
