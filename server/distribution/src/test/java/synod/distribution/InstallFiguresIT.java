package synod.distribution;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Prints the figures of installed releases. It runs only with {@code -Dsynod.measure=true}. */
@EnabledIfSystemProperty(named = "synod.measure", matches = "true")
final class InstallFiguresIT extends PodTestCase {
    private static final int RUNS = 3;

    /** A way to install Synod, with the command that starts a server with default options. */
    private enum Way {
        IMAGE("true", "/docker-entrypoint.sh zkServer.sh start-foreground"),
        PACKAGE("dpkg -i synod_*.deb", "systemctl start synod"),
        TARBALL("tar -xf synod-*.tar.gz -C /opt; ln -s /opt/synod-*/bin/synod /usr/bin", "env -C /shared synod server");

        final String install;
        final String start;

        Way(String install, String start) {
            this.install = install;
            this.start = start;
        }
    }

    private Pod install(Way way, int run) throws Exception {
        String host = way.name().toLowerCase(Locale.ROOT) + "-" + run;
        Pod pod = way == Way.IMAGE ? pod(host).volumes("/data") : machine(host);
        if (way == Way.IMAGE) {
            pod.start("sleep", "infinity");
        } else {
            // The data belongs on a disk, and the root of a pod is in memory.
            pod.succeed(way.install
                    + "; test ! -d /var/lib/synod || { chown synod: /shared; mount --bind /shared /var/lib/synod; }");
        }
        return pod;
    }

    /** The time includes the start of the client. Nothing is in the cache of Synod. */
    @Test
    void firstWrite() throws Exception {
        for (Way way : Way.values()) {
            List<Long> millis = new ArrayList<>();
            for (int run = 0; run < RUNS; run++) {
                Pod pod = install(way, run);
                String output = pod.succeed("begin=$(date +%s%3N); " + way.start + " >/tmp/log 2>&1 &\n"
                        + "until nc -z localhost 2181; do sleep 0.02; done\n"
                        + "synod create /first write >/dev/null; echo $(($(date +%s%3N) - begin))");
                millis.add(Long.parseLong(output.strip()));
                pod.kill();
            }
            System.out.println("first write, ms: " + way + " " + millis);
        }
    }
}
