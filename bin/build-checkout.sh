# Builds a source checkout for bin/synod, which reads this file and supplies $home and fail. No release contains it.
# shellcheck shell=sh disable=SC2034,SC2154  # the two scripts share variables

site=$home/teaching/lab/target/teaching/classes

# A checkout has two builds: "server", and "teaching" with the simulator, the lab and the benchmarks too. The second one has
# its own folders, because it can run while a server uses the first one.
choose_build() {
    case $1 in
        server)
            module=server/cli folder=target
            sources="libraries/* core/consensus core/storage core/replica server/*"
            ;;
        teaching)
            module=teaching/verbs folder=target/teaching
            sources="libraries/* core/* server/* teaching/* testing/benchmarks testing/testkit"
            ;;
    esac
    built=$home/$module/$folder
    stamp=$built/built
}

# Returns true if no source is newer than the last build.
is_fresh() {
    [ -d "$built/lib" ] && [ -f "$stamp" ] || return 1
    changed=$(
        cd "$home"
        set -- pom.xml
        for source in $sources; do set -- "$@" "$source/pom.xml" "$source/src/main"; done
        find "$@" -newer "$stamp" -type f 2>/dev/null | head -n 1
    )
    [ -z "$changed" ]
}

# The arguments are a command that runs Maven.
build() {
    command -v mvn >/dev/null 2>&1 || fail "Maven not found: the build needs Maven, 3.10 or newer"
    echo "synod: building, because this is the first start or sources have changed ..." >&2
    touch "$stamp.next"
    log=$built/build.log
    if ! (cd "$home" && "$@" -q -B -pl "$module" -am "-Dbuild.folder=$folder" -Dsite.skip=false -Dmaven.test.skip=true package) >"$log" 2>&1; then
        cat "$log" >&2
        fail "the build failed; see $log"
    fi
    rm -f "$built"/*.jsa* "$built"/*.aot*
    mv "$stamp.next" "$stamp"
}

# Locks the descriptor 9. With -n, it fails instead of waiting. macOS has Perl, but no flock.
lock() {
    if command -v flock >/dev/null 2>&1; then
        flock "$@" 9
    elif command -v perl >/dev/null 2>&1; then
        perl -MFcntl=:flock -e 'exit !flock(STDOUT, LOCK_EX | (@ARGV ? LOCK_NB : 0))' -- "$@" >&9
    fi
}

# Builds if necessary. Two builds at once would delete each other's classes.
require_build() {
    choose_build "$1"
    ! is_fresh || return 0
    mkdir -p "$built"
    (
        if ! lock -n; then
            echo "synod: waiting for the build that another command has started ..." >&2
            lock
        fi
        is_fresh || build mvn
    ) 9>"$stamp.lock"
}

# The server does not wait for the playground. Its console finds the files in $site when this build has written them.
build_playground() {
    choose_build teaching
    if [ "${SYNOD_PLAYGROUND:-}" != no ] && ! is_fresh && mkdir -p "$built" "$site" 2>/dev/null; then
        echo "synod: the playground of the console is being built in the background; see $built/build.log" >&2
        ( (lock -n && ! is_fresh && build nice -n 19 mvn) 9>"$stamp.lock" &) </dev/null >/dev/null 2>&1
    fi
}

# Builds what the command in the arguments needs. Sets $lib to the directory of its jars, and $teaching to that of any teaching jars.
build_for_command() {
    case "${1:-} ${2:-}" in
        "sim "* | "lab "* | "bench "* | "tx demo" | "help sim" | "help lab" | "help bench")
            # The benchmarks start servers.
            [ "$1" != bench ] || require_build server
            require_build teaching
            teaching=$built/lib
            ;;
        "completion "*)
            # A shell runs it at each start. It knows the options of the teaching commands only while those are built.
            choose_build teaching
            if is_fresh; then teaching=$built/lib; else require_build server; fi
            ;;
        *) require_build server ;;
    esac
    lib=$home/server/cli/$folder/lib
}
