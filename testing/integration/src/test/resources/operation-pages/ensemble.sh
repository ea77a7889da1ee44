# Follows one ensemble through the task pages: stages the event that a page is for, runs its commands, and checks the result.
source machines.sh
confirm='s/--auth-file/--apply &/'

for n in 1 2 3; do install_package $n; done
# These servers share a host, so server 1 must be told where the others confirm a revocation.
echo synod.admin.serverPorts=2:${ADMIN}2,3:${ADMIN}3 >> m1/zoo.cfg
step_on '1 2 3' super-user
step 1 super-auth
step 1 token
step_on '1 2 3' configure 's/echo 1/echo @/'
await_service 1 2 3
step 1 first-write
step 1 health
step 1 login

step 1 token-share
step 1 token-issue
reads() { curl -fs -H "Authorization: Bearer $(cut -d: -f2 prometheus.auth)" http://127.0.0.1:$ADMIN$1/api/v1/settings > /dev/null; }
reads 2
step 1 token-revoke
for n in 1 2 3; do if reads $n; then exit 1; fi; done
# The members change below.
sed -i /^synod.admin.serverPorts/d m1/zoo.cfg

step 1 backup-save
step 1 backup-verify

step 1 acl
if synod set --server 127.0.0.1:${CLIENT}1 /app refused; then exit 1; fi
synod set --server 127.0.0.1:${CLIENT}1 --auth-file super.auth /app second
step 1 close-root
if synod acl --server 127.0.0.1:${CLIENT}1 / world:anyone:all; then exit 1; fi

# A client dies, and its session expires.
mkfifo typed
synod shell --server 127.0.0.1:${CLIENT}1 --timeout 4000 < typed &
client=$!
exec 8> typed
echo 'create --ephemeral /worker' >&8
await synod stat --server 127.0.0.1:${CLIENT}1 /worker > worker.txt
kill -9 $client
exec 8>&-
while synod stat --server 127.0.0.1:${CLIENT}1 /worker; do sleep 1; done
# These servers share a host, and their lines have no client ports.
step 1 session "s/db1:2181/&,db2:2181,db3:2181/; s/0x[0-9a-f]+/$(grep ^type worker.txt | grep -o '0x[0-9a-f]*')/"

mkdir fast
step 2 journal-move "s#/mnt/fast#$PWD/fast#"
await_service 2
expect 2 /app second
# The other pages assume that there is no dataLogDir.
step 2 stop
sed -i /^dataLogDir/d m2/zoo.cfg
synod journal move m2/zoo.cfg
step 2 start
await_service 2

# The disk of server 3 is lost. A copy of it starts a staging system.
step 3 stop
mkdir copy
mv m3/synod copy
mkdir m6
step 6 seed-copy "s#/mnt/copy-of-db1#$PWD/copy#"
rm -r m6
step 3 read-quarantined "s#/var/lib/synod/synod-aside/1#$PWD/copy#; s/now.backup.*/& || [ \$? = 1 ]/; s/now.backup/monday.backup/"
step 3 replace-disk 's/^synod status/await_service 3 > \/dev\/null; &/'
expect 3 /app second

for n in 1 2 3; do
    await step 1 upgrade-check
    step $n restart
    await_service $n
done
step 1 upgrade-finish

step_on '1 2 3' stop
step_on '1 2 3' move-away
step_on '1 2 3' seed
step_on '1 2 3' start
await_service 1 2 3
expect 1 /app first

# Server 3 misses a write. Then the disks of the others are lost, and one of them is found later.
step 3 stop
synod set --server 127.0.0.1:${CLIENT}1,127.0.0.1:${CLIENT}2 /app lost
step_on '1 2' stop
mkdir found
mv m1/synod found/synod
rm -r m2/synod m?/synod.old
step 3 recover-inspect
step 3 recover-plan | tee plan.txt
step 3 recover-apply "s/5f0c91ab/$(sed -n 's/.*--apply //p' plan.txt)/"
step 3 move-away
step_on '1 2 3' seed s/monday/saved/
step_on '1 2 3' start
step 3 recover-diff "s#/mnt/found#$PWD/found#" | tee diff.txt
grep /app diff.txt
await_service 1 2 3
expect 2 /app first

# A restore ends the issued tokens.
step 1 token-share
expect 3 /app first

# The same disks are lost again, while server 3 runs.
step_on '1 2' stop
rm -r m1/synod m2/synod
step_on '1 2' start
await grep 'state stuck' m3/log
step 3 recover-quorum | tee preview.txt
step 3 recover-quorum-apply "s/5f0c91ab/$(sed -n 's/.*--apply //p' preview.txt)/"
await_service 1 2 3
expect 2 /app first

step 1 export
mkdir -p zookeeper-log/version-2
step 1 import "s#/mnt/#$PWD/#"
synod snapshot diff monday.backup zk.backup

for n in 4 5; do
    install_package $n
    grep '^server\.' m1/zoo.cfg >> m$n/zoo.cfg
done
step_on '4 5' new-server 's/4/@/g'
step 1 member-add "$confirm"
step 1 member-replace "$confirm"
step 1 member-remove "$confirm"
step_on '3 4' stop
expect 5 /app first

step 1 limits
step 1 overload
