# Runs before the server of a deleted pod gets SIGTERM. While another voter is down and the quorum needs this one, it keeps
# the server running, for at most the seconds in the first argument.
. /etc/synod-chart/common.sh

id=$((${POD_NAME##*-} + 1))
votes=$'\n'"$id +voter +(leads|follows)"
is_down=$'\n'"[0-9]+ +voter +(not|silent|recovering)"

# The name of this pod ends with the release, so "helm uninstall" does not wait.
while ((SECONDS < $1)) && members=$(member "$id" list) &&
  [[ $members == *"May fail now: 0."* && $members =~ $votes && $members =~ $is_down ]]; do
  echo "chart: server $id keeps running, because the quorum needs it"
  read -r -t 5 <> <(:) || true # Waits without another program.
done
