# Writes the configuration of this pod and runs its server.
. /etc/synod-chart/common.sh

id=$((${POD_NAME##*-} + 1))

# A server without data must know the real number. With too few lines, it could form an ensemble of its own.
code=0
replicas=$(synod container replicas "$SYNOD_NAME") || code=$?
if ((code == 2)) && [ -d /var/run/secrets/kubernetes.io ]; then
  echo "chart: this chart needs a newer image" >&2
  exit 2
elif ((code != 0)); then
  [ -f /data/synod/format ] || exit "$code"
  replicas=$(</etc/synod-chart/replicas)
fi

# The ensemble uses the server lines only when it is formed. Later they only lead to the other servers.
configure() {
  echo "$(</etc/synod-chart/zoo.cfg)"
  for ((n = 1; n <= replicas || n <= id; n++)); do
    echo "server.$n=$(host_of "$n"):$SYNOD_PEER_PORT:3888"
  done
  if [ -n "${SYNOD_PRIORITIES-}" ]; then
    read -ra priorities <<<"$SYNOD_PRIORITIES"
    echo "synod.priority=${priorities[id - 1]:-0}"
  fi
  if [ -f /etc/synod-config/zoo.cfg ]; then
    echo "$(</etc/synod-config/zoo.cfg)"
  fi
}

echo "$id" >/data/myid
(umask 077 && configure >/tmp/zoo.cfg)
if [ -f /etc/synod-tls/tls.key ]; then
  (umask 077 && printf '%s\n' "$(</etc/synod-tls/tls.key)" "$(</etc/synod-tls/tls.crt)" >/tmp/keys.pem)
fi
SYNOD_OPTS=-Xmx128m synod token create chart --role admin --data-dir /data --from /etc/synod-admin/token

exec synod server /tmp/zoo.cfg
