# Follows the page about a secured ensemble, and then tries what it promises and what it forbids.
source machines.sh
page=$(dirname "$0")/../../../../../../docs/install/secure-ensemble.md
# TLS handshakes are slow on a machine that runs other tests.
export SYNOD_REPLY_TIMEOUT=1m
ports="s#db([1-3]):2182#127.0.0.1:$CLIENT\1#g"

health() {
    curl -fs --cacert ca.pem https://127.0.0.1:$ADMIN$1/health/$2
}

refused() {
    if "$@"; then return 1; fi
}

# Prints the ids of doctor's findings, without those that any ensemble on a test machine has.
findings() {
    synod doctor --ensemble --json "$@" > doctor.json || true
    grep -q '"tls"' doctor.json
    grep -o '"id":"[a-z-]*"' doctor.json |
        grep -Ev 'shared-host|volatile-folder|private-tmp|low-space|swap-in-use|throttled|clock|heap-above-limit|few-open-files' || true
}

configure() {
    step $1 secure-configure "s/db1.pem/db$1.pem/; s/echo 1/echo $1/; s/=2182/=$CLIENT$1/; s#/var/backups/synod#$PWD/m$1/backups#"
}

for n in 1 2 3; do
    install_package $n
    echo synod.admin.serverPorts=1:${ADMIN}1,2:${ADMIN}2,3:${ADMIN}3 >> m$n/zoo.cfg
done
step 1 secure-first-token

# A CA has issued certificates only for serverAuth. The servers run, and refuse each other.
step 1 secure-certificates 's/DNS:\$host/IP:127.0.0.1/; s/serverAuth,clientAuth/serverAuth/'
for n in 1 2 3; do configure $n & done
wait
await grep 'TLS handshake' m1/log
findings --server 127.0.0.1:${CLIENT}1 --tls-trust ca.pem --tls-key admin.pem --auth-file first.auth | grep wrong-key-usage
refused grep '"advice":"Start the missing' doctor.json
for machine in 1 2 3; do systemctl stop synod; done

step 1 secure-certificates 's/DNS:\$host/IP:127.0.0.1/'
for machine in 1 2 3; do
    cp db$machine.pem m$machine/server.pem
    cp ca.pem m$machine
    systemctl start synod &
done
wait
for n in 1 2 3; do await health $n ready; done
step 1 secure-connect "$ports"
# A step runs in a subshell.
. ./synod.env
step 1 secure-tokens "$ports"
. ./synod.env
refused synod member list --auth-file first.auth --server 127.0.0.1:${CLIENT}1

synod create --parents /shop/orders/1 first --tls-key shop.pem
step 1 secure-acls
[ "$(synod get /shop/orders/1 --tls-key shop.pem)" = first ]
refused synod get /shop/orders/1 --tls-key db1.pem
refused synod create /other --tls-key shop.pem
refused env -u SYNOD_TLS_KEY synod ls / --timeout 2s
refused env SYNOD_TLS=false synod ls / --timeout 2s
refused grep 'binding to port .*:2181$' m1/log
refused curl -fs --cacert ca.pem https://127.0.0.1:${ADMIN}1/metrics

await sh -c 'ls m?/backups/*.backup'
leader=$(ls m?/backups/*.backup | head -n 1 | cut -c 2)
step $leader secure-backups "s#/var/backups/synod#$PWD/m$leader/backups#"

mkdir prometheus
cp ca.pem synod.token "$(dirname "$page")/../../deploy/prometheus/synod-rules.yaml" prometheus
{
    echo 'global: {scrape_interval: 2s}'
    sed -n '/^```yaml$/,/^```$/p' "$page" | sed -E "/^\`/d; s#/etc/prometheus#$PWD/prometheus#; s#db([1-3]):8080#127.0.0.1:$ADMIN\1#g"
} > prometheus/prometheus.yml
prometheus --config.file=prometheus/prometheus.yml --storage.tsdb.path=prometheus/data --web.listen-address=127.0.0.1:${ADMIN}5 2> prometheus/log &
trap "kill $!" EXIT

# Succeeds if the query $1 has a result.
holds() {
    curl -fs http://127.0.0.1:${ADMIN}5/api/v1/query --data-urlencode "query=$1" | grep '"value"'
}

await holds 'sum(up{job="synod"}) == 3 and sum(synod_voting) == 3 and count(synod_backup_last_success_seconds) > 0'
curl -fs http://127.0.0.1:${ADMIN}5/api/v1/rules | grep -c BackupOld

step 1 secure-check 's/^synod doctor.*/& || true/'
is_clean() {
    findings > findings.txt
    diff /dev/null findings.txt
}
await is_clean

# Server 3 is replaced by an empty one. The others log that once, and Prometheus needs nothing new.
lines=$(grep -c 'server 3 is unreachable' m1/log || true)
logged() {
    [ "$(grep -c 'server 3 is unreachable' m1/log)" = $((lines + 1)) ]
}
machine=3
systemctl stop synod
grep 'received SIGTERM' m3/log
await holds 'sum(up{job="synod"}) == 2'
await logged
rm -r m3/synod
systemctl start synod
await holds 'sum(up{job="synod"}) == 3 and sum(synod_voting) == 3'
await sh -c "grep 'peers: server 3 is' m1/log | tail -n 1 | grep 'healthy again'"
logged
