# Runs before the server of a deleted pod gets SIGTERM. It keeps the server running while the ensemble needs it, for at most the
# seconds in the first argument.
. /etc/synod-chart/common.sh

id=$((${POD_NAME##*-} + 1))
votes=$'\n'"$id +voter +(leads|follows)"
is_down=$'\n'"[0-9]+ +voter +(not|silent|recovering)"

# Succeeds while the leader has yet to remove the voters above the number of replicas.
is_shrinking() {
  local number role
  while read -r number role _; do
    [[ $role != voter || -z $replicas ]] || ((number <= replicas)) || return 0
  done <<<"$members"
  [[ $members == *"do not stop servers that have left"* ]]
}

while ((SECONDS < $1)); do
  code=0
  replicas=$(synod container replicas "$SYNOD_NAME") || code=$?
  # Without a StatefulSet or without replicas, all servers stop.
  ((code != 4)) && [[ $replicas != 0 ]] || exit 0
  members=$(SYNOD_OPTS=-Xmx128m synod member list --admin "127.0.0.1:$SYNOD_ADMIN_PORT" --auth-file /tmp/auth) || exit 0
  if is_shrinking; then
    echo "chart: server $id keeps running until the ensemble has $replicas voters"
  elif [[ $members == *"May fail now: 0."* && $members =~ $votes && $members =~ $is_down ]]; then
    echo "chart: server $id keeps running, because the quorum needs it"
  else
    exit 0
  fi
  read -r -t 3 <> <(:) || true # Waits without another program.
done
