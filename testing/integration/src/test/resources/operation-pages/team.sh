# Follows the page about teams on one secured server, and then tries what it forbids.
source machines.sh
# TLS handshakes are slow on a machine that runs other tests.
export SYNOD_REPLY_TIMEOUT=1m

health() {
    curl -fs --cacert ca.pem https://127.0.0.1:$ADMIN$1/health/$2
}

# Fails unless the command after $1 fails with that text.
refused() {
    if "${@:2}" 2> refusal; then return 1; fi
    grep -i "$1" refusal
}

install_package 1
step 1 secure-first-token
step 1 secure-certificates 's/DNS:\$host/IP:127.0.0.1/'
step 1 secure-configure "/^server\\./d; /^synod.backup/d; /^install -d/d; s/=2182/=${CLIENT}1/"
step 1 secure-connect "s#db1:2182.*#127.0.0.1:${CLIENT}1#"
# A step runs in a subshell.
. ./synod.env
export SYNOD_AUTH_FILE=$PWD/first.auth

for name in identity subtree check enforce quota rate load; do
    step 1 team-$name
done

refused 'permission denied' synod get /teams/search/config --tls-key shop.pem
refused 'permission denied' synod acl --no-inherit /teams/search --tls-key search.pem
refused 'permission denied' synod quota remove /teams/search --tls-key search.pem
synod quota set /teams/search --hard-count 2
refused quota synod create /teams/search/third --tls-key search.pem
