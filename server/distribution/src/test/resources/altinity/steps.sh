#!/bin/bash
# The steps of Altinity's two kinds of manifests. They bring their own scripts, and use the official image.
set -e
volume=/var/lib/zookeeper
pod=$(hostname -s)
number=$((${pod##*-} + 1))

line() {
    echo "server.$number=$pod.$(hostname -d):2888:3888:$1;2181"
}

# The file with the members that the last line of the configuration names.
members() {
    tail -n 1 $volume/conf/zoo.cfg | sed -n 's/^dynamicConfigFile=//p'
}

four_letters() {
    exec 3<>/dev/tcp/127.0.0.1/2181
    printf %s "$1" >&3
    cat <&3
}

common_files() {
    mkdir -p $volume/{data,datalog} "$1"
    chown zookeeper $volume/{data,datalog}
    echo $number >$volume/data/myid
    echo 'JVMFLAGS="-Xms64M -Xmx1G -XX:ActiveProcessorCount=8 -XX:+AlwaysPreTouch -Djute.maxbuffer=8388608"' >"$1/java.env"
    echo 'log4j.rootLogger=CONSOLE' >"$1/log4j.properties"
    printf '%s\n' dataDir=$volume/data dataLogDir=$volume/datalog tickTime=2000 initLimit=300 syncLimit=10 \
        maxTimeToWaitForEpoch=2000 standaloneEnabled=false '4lw.commands.whitelist=*' metricsProvider.httpPort=7000 \
        metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider >"$1/zoo.cfg"
}

case $1 in
    # The manifests that scale. A pod adds itself as an observer if the headless service has a ready pod.
    start)
        pointer=$(members 2>/dev/null)
        pointer=${pointer:-$volume/zoo.cfg.dynamic}
        if ! getent hosts "$(hostname -d)"; then
            [ -f "$pointer" ] || line participant >"$pointer"
        elif ! grep -qs "^server.$number=" "$pointer"; then
            zkCli.sh -server zk-client:2181 reconfig -add "\n$(line observer)" | grep -E '^server\.[0-9]+=' >"$pointer"
        fi
        common_files $volume/conf
        printf '%s\n' reconfigEnabled=true skipACL=yes "dynamicConfigFile=$pointer" >>$volume/conf/zoo.cfg
        # The shell stays the first process.
        zkServer.sh --config $volume/conf start-foreground
        exit
        ;;
    # An observer removes itself, and adds itself as a voter a second later.
    ready)
        [ "$(four_letters ruok)" = imok ]
        own=$(grep "^server.$number=" "$(members)")
        if [[ $own == *observer* ]]; then
            zkCli.sh -server zk-client:2181 reconfig -remove $number || true
            sleep 1
            zkCli.sh -server zk-client:2181 reconfig -add "\n$(line participant)" || true
        else
            [[ $own == *participant* ]]
        fi
        ;;
    # Every pod but the first removes itself, and ends the process that has zoo.cfg in its arguments.
    stop)
        zkCli.sh -server zk-client:2181 config | grep -c -E '^server\.[0-9]+='
        zkCli.sh -server zk-client:2181 reconfig -remove $number | grep -E '^server\.[0-9]+=' >$volume/zoo.cfg.dynamic
        ps -ef | awk '/zoo[.]cfg/ {print $2}' | xargs kill
        ;;
    # The manifests with three fixed servers in one group. The first one has the weight 10.
    fixed-start)
        common_files /conf
        printf '%s\n' clientPort=2181 skipACL=true leaderServes=yes group.1=1:2:3 weight.1=10 weight.{2,3}=1 >>/conf/zoo.cfg
        for n in 1 2 3; do
            echo "server.$n=${pod%-*}-$((n - 1)).$(hostname -d):2888:3888" >>/conf/zoo.cfg
        done
        zkServer.sh start-foreground
        ;;
    fixed-ready)
        four_letters mntr | grep -E '^zk_(server_state.leader|peer_state.following - broadcast)'
        ./bin/zkCli.sh ls /
        ;;
esac
