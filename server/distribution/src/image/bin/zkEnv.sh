# Functions for the other scripts of this folder.

fail() {
    echo "synod: $1" >&2
    exit 2
}

# Sets $config to the configuration of this container. The last two folders are used if the root is read-only.
find_config() {
    config=
    if [ -n "${ZOOCFGDIR:-}" ]; then
        config=$ZOOCFGDIR/${ZOOCFG:-zoo.cfg}
        return
    fi
    local folder
    for folder in /data/conf "${ZOO_CONF_DIR:-/conf}" /opt/bitnami/zookeeper/conf /tmp/synod-conf \
        {"${ZOO_DATA_DIR:-/data}",/bitnami/zookeeper/data}/synod-conf; do
        if [ -f "$folder/zoo.cfg" ]; then
            config=$folder/zoo.cfg
            return
        fi
    done
}

# Prints the last value of a key in a file. The key is a regular expression.
value_of() {
    sed -n -E "s/^[[:space:]]*$1[[:space:]]*=[[:space:]]*(.*[^[:space:]])[[:space:]]*\$/\\1/p" "$2" 2>/dev/null | tail -n 1
}

# Prints the server line of this server without its key; nothing if it has none.
own_line() {
    local number members
    number=$(cat "$(value_of dataDir "$config")/myid" 2>/dev/null) || true
    members=$(value_of dynamicConfigFile "$config")
    value_of "server\\.$number" "${members:-$config}"
}

# Sends a four-letter command to the server of $config, and prints the answer. The second argument is a timeout in seconds.
ask() {
    local host port line
    host=$(value_of clientPortAddress "$config")
    port=$(value_of clientPort "$config")
    if [ -z "$port" ]; then
        line=$(own_line)
        [[ $line != *\;* ]] || port=${line##*[;:]}
    fi
    printf %s "$1" | timeout "${2:-5}" nc "${host:-localhost}" "${port:-2181}" 2>/dev/null
}

# Runs a command as another user. First it gives that user the folders in $owned, if they exist.
run_as() {
    local user=$1 folder
    shift
    for folder in "${owned[@]}"; do
        # A read-only mount cannot be changed. If the server has to write there, the next step says so.
        [ ! -d "$folder" ] || chown -R -h "$user" "$folder" 2>/dev/null || true
    done
    exec setpriv --reuid "$user" --regid 0 --clear-groups "$@"
}

# Exports the variables that zookeeper-operator writes into its ConfigMap.
read_operator_settings() {
    [ -f /conf/env.sh ] || fail "/conf/env.sh is missing: this script is for the pods of zookeeper-operator"
    set -a
    . /conf/env.sh
    POD=${HOSTNAME%%.*}
    set +a
}
