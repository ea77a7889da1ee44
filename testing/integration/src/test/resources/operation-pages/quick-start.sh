# Follows the quick start and the page about locks, with the client ports from ENSEMBLE on.
source machines.sh
ports="s/:2181/:$ENSEMBLE/g; s/:2182/:$((ENSEMBLE + 1))/g; s/:2183/:$((ENSEMBLE + 2))/g; s#testing/benchmarks/##"
export XDG_STATE_HOME=$PWD/state
export SYNOD_SERVER=127.0.0.1:$ENSEMBLE,127.0.0.1:$((ENSEMBLE + 1)),127.0.0.1:$((ENSEMBLE + 2))

# The ensemble and the restarted server run in other terminals. Here they are jobs that note their ids.
in_terminal='s/$/ \& echo $! >> jobs; wait/'
trap 'kill $(cat jobs); for job in $(cat jobs); do while kill -0 $job 2> /dev/null; do sleep 0.2; done; done' EXIT

mkdir m1
step 1 super-user
step 1 super-auth
step 2 ensemble "s#\$# --base-port $ENSEMBLE -D $(cat m1/zoo.cfg)#; $in_terminal" > ensemble.txt &
await grep 'stop all' ensemble.txt

step 1 write-and-read "$ports"
step 1 zkcli "$ports"
step 1 status | tee status.txt
leader=$(($(awk -F '[: ]+' '/leader/ { print $2 }' status.txt) - ENSEMBLE + 1))
# The status has the exit code 1 while a server is down. Only a terminal gets a line break after the data.
step 1 kill-leader "s#/1/#/$leader/#; s/.*get .*/&; echo/; s/.*status$/& || [ \$? = 1 ]/"
step 3 restart-server "s#/1/#/$leader/#; $in_terminal" > restarted.txt &
await synod status

is_held() { synod locks | grep jobs/report; }
step 1 hold-lock 's/sleep 20/sh -c "until [ -e release ]; do sleep 0.2; done"/; s#^bin/synod locks#await is_held > /dev/null 2>\&1; &; touch release; wait#'

printf '#!/bin/sh\necho "the report is written"\n' > report.sh
chmod +x report.sh
step 1 lock-run
step 1 guard
if synod create /report late; then exit 1; fi
step 1 lock-acl
if synod lock jobs/report -- ./report.sh; then exit 1; fi
