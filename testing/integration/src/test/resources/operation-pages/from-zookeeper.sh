# Follows the page about a move with a mirror. Synod is machine 1, and a standalone ZooKeeper has the client port of machine 3.
source machines.sh
names="s/zk1:2181,zk2:2181,zk3:2181/db3:2181/; s/synod1:2181,synod2:2181,synod3:2181/db1:2181/; s/synod1:/db1:/"
old="--server 127.0.0.1:${CLIENT}3"

install_package 1
step 1 super-user
step 1 super-auth
step 1 token
step 1 start
await health 1 ready

printf '%s\n' dataDir=old clientPort=${CLIENT}3 admin.enableServer=false '4lw.commands.whitelist=*' > old.cfg
grep superDigest m1/zoo.cfg >> old.cfg
# A key that a standalone server does not know becomes a system property.
zookeeper old.cfg > old.log 2>&1 &
trap "kill $!" EXIT
await synod create $old --parents /app/config one

step 1 old-login
step 1 old-add "$names"
step 1 old-status "$names"
step 1 old-switch "$names"
expect 1 /app/config one

synod set --server 127.0.0.1:${CLIENT}1 /app/config two
is_written_back() { [ "$(synod get $old /app/config)" = two ] && grep -q Wrote printed/write-back/1; }
stop_when_written() {
    await is_written_back
    kill $1
    wait $1 || true
}
step 1 write-back "$names; s#\$# \& stop_when_written \$!#"
step 1 write-back-once "$names"
step 1 old-remove "$names"
