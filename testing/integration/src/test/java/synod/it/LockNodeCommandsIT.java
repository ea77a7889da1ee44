package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Auth;
import synod.client.lock.AccessNames;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.OpenMode;
import synod.it.Commands.Outcome;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Lists, reads, writes and deletes nodes with {@code synod locks}. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LockNodeCommandsIT {
    @TempDir
    private Path folder;

    private String port = "";

    private String[] words(String line) {
        return ("locks " + line + " --locks=" + port + " --connect-timeout=" + Cluster.MAX_WAIT.toSeconds())
                .split(" ", -1);
    }

    private Outcome run(int code, String line) throws IOException, InterruptedException {
        Outcome outcome = new Commands(folder, "").run("", words(line));
        assertThat(outcome.code()).as("%s: %s", line, outcome).isEqualTo(code);
        return outcome;
    }

    @Test
    void verbsChangeTheNodesThatClientsSee() throws Exception {
        List<String> settings = List.of("synod.locks.port=0", ZooCfg.SUPER_USER);
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 1_000, settings)) {
            port = cluster.servers().get(0).addressOf("locks");
            try (LockClient client =
                    LockClient.connect(LockClientSettings.of(port).withAuth(Auth.parse("digest:super:test")))) {
                writeAndRead(client);
                listAndDelete(client);
            }
        }
    }

    private void writeAndRead(LockClient client) throws IOException, InterruptedException {
        assertThat(new Commands(folder, "").run("Müller\n", words("set app/conf/a -")))
                .isEqualTo(new Outcome(0, "/app/conf/a has generation 1\n", ""));
        assertThat(client.read("app/conf/a").orElseThrow().text()).isEqualTo("Müller\n");
        assertThat(run(1, "set app/conf/a late --generation 0").err())
                .isEqualTo("synod: /app/conf/a has generation 1, not 0\n");
        byte[] binary = {0, -1, '\n'};
        run(0, "set app/conf/a --generation 1 --file " + Files.write(folder.resolve("binary"), binary));
        assertThat(new Commands(folder, "").start(words("get app/conf/a")).getInputStream())
                .hasBinaryContent(binary);
        assertThat(run(0, "get app/conf/a --json").out())
                .isEqualTo("{\"path\":\"/app/conf/a\",\"directory\":false,\"ephemeral\":false,\"length\":3,"
                        + "\"generation\":2,\"data\":\"AP8K\",\"encoding\":\"base64\"}\n");
        assertThat(run(1, "get missing").err()).isEqualTo("synod: there is no node /missing\n");
        run(2, "set long --file " + Files.write(folder.resolve("long"), new byte[256 * 1024 + 1]));
        assertThat(client.read("long")).isEmpty();
    }

    private void listAndDelete(LockClient client) throws IOException, InterruptedException {
        HeldLock lock = client.acquire("app/busy");
        client.write("closed/secret", new byte[1]);
        client.open("closed", OpenMode.EXISTING).setAccess(new AccessNames("", "", ""));
        Outcome all = run(1, "ls -R");
        assertThat(all.out().lines())
                .containsExactly("/acl", "/app", "/app/busy", "/app/conf", "/app/conf/a", "/closed");
        assertThat(all.err()).contains("no permission to list /closed");
        assertThat(run(0, "ls -l app/conf").out()).isEqualTo("""
                TYPE                  BYTES  GENERATION  PATH
                file                      3           2  /app/conf/a
                """);
        assertThat(run(1, "delete -R /").err()).isEqualTo("synod: / cannot be deleted\n");
        assertThat(run(1, "delete app").err()).contains("-R deletes them too");
        Outcome stopped = run(1, "delete -R app");
        assertThat(stopped.out()).isEqualTo("deleted /app/conf/a\ndeleted /app/conf\n");
        assertThat(stopped.err()).contains("the lock /app/busy is in use");
        lock.close();
        assertThat(run(0, "delete -R app --json").out().lines())
                .containsExactly("{\"deleted\":\"/app/busy\"}", "{\"deleted\":\"/app\"}");
        assertThat(client.read("app")).isEmpty();
    }
}
