# Stands in for the machines of the task pages, so that their commands run in one directory and on free ports.
# Machine N is the directory mN. The variables CLIENT, ADMIN and PEER have the first digits of the ports, and N is the last one.
set -e -o pipefail
# The trace of the shell must not become a part of the output of a step.
exec 9>&2
BASH_XTRACEFD=9

sudo() {
    [ "$1 $2" = '-u synod' ]
    shift 2
    "$@"
}

systemctl() {
    case $* in
        'start synod' | 'enable --now synod')
            synod server m$machine/zoo.cfg >> m$machine/log 2>&1 &
            # As with the real unit, the command returns when the server has loaded its data.
            await health $machine started > /dev/null ;;
        'stop synod')
            local process=$(cat m$machine/synod/lock)
            kill $process
            while kill -0 $process 2> /dev/null; do sleep 0.2; done ;;
        'restart synod')
            systemctl stop synod
            systemctl start synod ;;
        *) return 1 ;;
    esac
}

# Gives machine $1 the files of a freshly installed package.
install_package() {
    mkdir -p m$1
    # Without the last line, the stop of a whole ensemble would wait for a quorum for 20 seconds.
    printf '%s\n' dataDir=$PWD/m$1 clientPort=$CLIENT$1 admin.serverPort=$ADMIN$1 synod.stop.patienceMillis=2000 > m$1/zoo.cfg
}

# Runs the block $2 of the pages on machine $1. The commands for sed in $3 put in the values of this run.
# The output also goes to the directory printed.
step() {
    local machine=$1
    sed -E "${3:-}
        s#/etc/synod#$PWD/m$1#g; s#/var/lib/synod#$PWD/m$1#g; s#/var/lib/zookeeper#$PWD/zookeeper$1#g; s# -o synod # #
        s#,(east|west)[23]:8080##g; s#east1:#db1:#g; s#west1:#db2:#g
        s#db([1-5]):2181#127.0.0.1:$CLIENT\1#g; s#db([1-5]):8080#127.0.0.1:$ADMIN\1#g
        s#db([1-5]):2888:3888#127.0.0.1:$PEER\1:388\1#g" steps/$2 > step-$1.sh
    mkdir -p printed/$2
    source step-$1.sh 2>&1 | tee -a printed/$2/$1
}

# Runs a block on several machines at the same time.
step_on() {
    local jobs= each
    for each in $1; do
        step $each "$2" "${3//@/$each}" &
        jobs="$jobs $!"
    done
    for each in $jobs; do wait $each; done
}

# Repeats a command until it succeeds. It runs as a job, because the shell ignores failures inside the condition of a loop.
await() {
    while true; do
        "$@" &
        if wait $!; then return; fi
        sleep 0.3
    done
}

health() {
    curl -fs http://127.0.0.1:$ADMIN$1/health/$2
}

votes() {
    curl -s http://127.0.0.1:$ADMIN$1/metrics | grep '^synod_voting 1'
}

await_service() {
    local each
    for each in "$@"; do
        await health $each ready
        await votes $each
    done
}

# Fails unless server $1 has the data $3 in the znode $2.
expect() {
    synod sync --server 127.0.0.1:$CLIENT$1 $2
    [ "$(synod get --server 127.0.0.1:$CLIENT$1 $2)" = "$3" ]
}
