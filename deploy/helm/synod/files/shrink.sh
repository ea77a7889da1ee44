# Removes the members with numbers above the first argument. Ends when their pods may go. It can be repeated at any point.
# The leader does this by itself. The hook of an earlier chart still calls this script in a rollback.
. /etc/synod-chart/common.sh

remove() {
  for id in "$@"; do
    member "$asked" remove "$id" --yes || return
  done
}

wanted=$1
failures=0
while ((failures < 3 * wanted)); do
  # Ask only servers that stay. One with a leader and without an open change knows the members.
  asked=$((failures % wanted + 1))
  if member "$asked" wait --complete --timeout 20 && members=$(member "$asked" list); then
    leaving=()
    while read -r id role _; do
      if [[ $role == voter || $role == observer ]] && ((id > wanted)); then
        leaving=("$id" "${leaving[@]}")
      fi
    done <<<"$members"
    if ((${#leaving[@]} == 0)); then
      echo "chart: the ensemble has no member above server $wanted"
      exit 0
    fi
    # Afterwards, look again: a pod that has restarted meanwhile may have joined.
    remove "${leaving[@]}" && continue
  fi
  failures=$((failures + 1))
done
echo "chart: cannot check or reduce the members, so no pod was changed. Repair the ensemble and try again." >&2
echo "chart: if this upgrade is the repair, keep the value of replicas and add --no-hooks." >&2
exit 1
