# Shared by the scripts of the chart. Pod N runs server N + 1.
set -euo pipefail

# Prints the host name of a server.
host_of() {
  echo "$SYNOD_NAME-$(($1 - 1)).$SYNOD_DOMAIN"
}

(umask 077 && echo "bearer:$(</etc/synod-admin/token)" >/tmp/auth)
