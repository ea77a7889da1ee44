# Refuses a rolling update that would delete a running pod while a voter is down, and then runs shrink.sh.
# The controller deletes the highest pod first, and does not look at the lower ones.
. /etc/synod-chart/common.sh

wanted=$1

# Prints the members as a server with a leader sees them.
members() {
  local asked list
  for ((asked = 1; asked <= wanted; asked++)); do
    if list=$(member "$asked" list) && [[ $list == *leads* ]]; then
      echo "$list"
      return
    fi
  done
  return 1
}

# Prints a reason and succeeds if the update is unsafe.
is_unsafe() {
  local list id role state down=0
  if ! list=$(members); then
    echo "chart: no server knows a leader"
    return
  fi
  while read -r id role state _; do
    if [[ $role != voter ]] || ((id > wanted)); then
      continue
    elif [[ $state != leads && $state != follows ]]; then
      down=$id
    elif ((down > 0)); then
      echo "chart: pod $SYNOD_NAME-$((down - 1)) does not vote, and the update would also delete pod $SYNOD_NAME-$((id - 1))"
      return
    fi
  done <<<"$list"
  return 1
}

for _ in 1 2 3; do
  is_unsafe || exec bash /etc/synod-chart/shrink.sh "$wanted"
  read -r -t 2 <> <(:) || true # Waits without another program.
done
echo "chart: no pod was changed. Repair the ensemble and try again." >&2
echo "chart: if this upgrade is the repair, keep the value of replicas, add --no-hooks --set updateStrategy=OnDelete," >&2
echo "chart: and delete the pods that are down." >&2
exit 1
