package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.testkit.Ports;

/** Runs the commands of a user in a folder outside the checkout. */
record UserShell(Path folder) {
    private static final String SERVER = """
            data=$(mktemp -d -p "$PWD")
            printf '%s\\n' "dataDir=$data" clientPortAddress=127.0.0.1 clientPort=$CLIENTS admin.enableServer=false \\
                synod.locks.port=$LOCKS >"$data/zoo.cfg"
            "$SYNOD" server "$data/zoo.cfg" >"$data.log" 2>&1 &
            server=$!
            trap 'kill $server; wait $server; cat "$data.log"' EXIT
            until grep -qs ready: "$data.log"; do kill -0 $server; sleep 0.1; done
            "$SYNOD" create --server 127.0.0.1:$CLIENTS /hello world
            echo "read $("$SYNOD" get --server 127.0.0.1:$CLIENTS /hello)"
            "$SYNOD" lock --locks 127.0.0.1:$LOCKS job -- sh -c 'echo locked >&7' 7>&1
            """;

    /** Runs a script of bash, which must succeed. Returns its output. */
    String run(String script, Map<String, String> variables) throws IOException {
        Map<String, String> all = new HashMap<>(variables);
        all.putIfAbsent("JAVA_HOME", System.getProperty("java.home"));
        all.putIfAbsent("SYNOD_CACHE", "");
        all.putIfAbsent("SYNOD_PLAYGROUND", "");
        return ExternalProgram.run(List.of("bash", "-ec", "cd \"$0\"\n" + script, folder.toString()), all);
    }

    /** Starts a server with a launcher, uses a znode and a lock, and stops the server. Returns all output. */
    String useServer(String launcher, Map<String, String> variables) throws IOException {
        Map<String, String> all = new HashMap<>(variables);
        all.put("SYNOD", folder.resolve(launcher).toString());
        all.put("CLIENTS", Integer.toString(Ports.free()));
        all.put("LOCKS", Integer.toString(Ports.free()));
        String output = run(SERVER, all);
        assertThat(output.lines()).contains("read world", "locked");
        return output;
    }
}
