# Writes the configuration of this pod and runs its server.
. /etc/synod-chart/common.sh

id=$((${POD_NAME##*-} + 1))
replicas=$(</etc/synod-chart/replicas)

# The ensemble uses these lines only when it is formed. Later they only lead to the other servers.
line_of() {
  echo "$1=$(host_of "$1"):$SYNOD_PEER_PORT:3888"
}

configure() {
  echo "$(</etc/synod-chart/zoo.cfg)"
  for ((n = 1; n <= replicas || n <= id; n++)); do
    echo "server.$(line_of "$n")"
  done
  if [ -f /etc/synod-config/zoo.cfg ]; then
    echo "$(</etc/synod-config/zoo.cfg)"
  fi
}

is_ready() {
  local status
  { echo -ne 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && read -r -t 5 _ status _ <&3; } \
    2>/dev/null 3<>"/dev/tcp/$POD_IP/$SYNOD_ADMIN_PORT" && [ "$status" = 200 ]
}

# Adds this server to the ensemble if it is new, or was removed earlier. A member gets ready without help.
join() {
  local round members other=0
  for ((round = 1; ; round++)); do
    read -r -t 1 <> <(:) || true # Waits a second without another program.
    if is_ready || ! kill -0 $$ 2>/dev/null; then
      return
    fi
    replicas=$(</etc/synod-chart/replicas)
    if ((id > replicas)); then
      ((round % 60 != 5)) || echo "chart: server $id does not join, because the chart has replicas=$replicas"
    elif ((replicas > 1 && round % (round < 30 ? 3 : 15) == 0)); then
      # Ask the other servers in turn.
      other=$((other % replicas + 1))
      ((other != id)) || other=$((other % replicas + 1))
      if members=$(member "$other" list 2>/dev/null) &&
        [[ $members == *leads* && ! $members =~ $'\n'$id\ +voter ]]; then
        member "$other" add "$(line_of "$id")" --yes --timeout 600 || true
      fi
    fi
  done
}

echo "$id" >/data/myid
(umask 077 && configure >/tmp/zoo.cfg)
if [ -f /etc/synod-tls/tls.key ]; then
  (umask 077 && printf '%s\n' "$(</etc/synod-tls/tls.key)" "$(</etc/synod-tls/tls.crt)" >/tmp/keys.pem)
fi
SYNOD_OPTS=-Xmx128m synod token create chart --role admin --data-dir /data --from /etc/synod-admin/token

join &
exec synod server /tmp/zoo.cfg
