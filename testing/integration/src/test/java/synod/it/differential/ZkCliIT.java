package synod.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Gives the same scripts to ZooKeeper's {@code zkCli.sh} and to the one of the image. Each client has its own server. */
@Tag("full")
// JUnit and the first method set the fields.
@SuppressWarnings("NullAway.Init")
final class ZkCliIT {
    /** Lines that only ZooKeeper's client prints. */
    private static final String GREETING =
            "|Connecting to .*|Welcome to .*|JLine support .*|WATCHER::|WatchedEvent .* type:(None|\\w+Removed) .*";

    /** Help and advice, which each client has in its own words. */
    private static final String ADVICE = "\t.*|ZooKeeper -server .*|zkCli.sh .*|.* deprecated\\. .*|.* has no effect.*"
            + "|KeeperErrorCode = InvalidACL.*";

    private static Cluster forApache;
    private static Cluster forImage;

    @TempDir
    Path folder;

    private record Outcome(int code, List<String> out, List<String> err) {}

    @BeforeAll
    static void startServers() {
        forApache = Cluster.start(new Shape(Product.SYNOD, 1));
        forImage = Cluster.start(new Shape(Product.SYNOD, 1));
    }

    @AfterAll
    static void stopServers() {
        forApache.close();
        forImage.close();
    }

    private Outcome run(List<String> program, Cluster servers, String script, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("-server", servers.connectString()));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(Files.writeString(folder.resolve("in"), script).toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        builder.environment().put("LC_ALL", "C.UTF-8");
        int code = builder.start().waitFor();
        return new Outcome(code, lines("out"), lines("err"));
    }

    private List<String> lines(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file)).stream()
                .filter(line -> !line.matches(GREETING + "|" + ADVICE))
                .map(line -> line.replaceFirst("(Zxid = 0x|zxid: |Owner = 0x(?!0$))\\p{XDigit}+", "$1")
                        .replaceFirst("time = \\w{3} \\w{3} \\d\\d [\\d:]{8} \\S+ \\d{4}", "time")
                        .replaceFirst("^org\\.apache\\.commons\\.cli\\.\\w+: ", "")
                        .replaceFirst("^(Command not found|Acl is not valid).*", "$1"))
                .toList();
    }

    private Outcome apache(String script, String... words) throws IOException, InterruptedException {
        return run(List.of("../benchmarks/zkcli"), forApache, script, words);
    }

    private Outcome image(String script, String... words) throws IOException, InterruptedException {
        return run(JavaCommand.of("synod.cli.container.Main", "zkcli"), forImage, script, words);
    }

    private Outcome compare(String script, String... words) throws IOException, InterruptedException {
        Outcome expected = apache(script, words);
        Outcome actual = image(script, words);
        assertThat(actual.out).containsExactlyElementsOf(expected.out);
        assertThat(actual.err).containsExactlyElementsOf(expected.err);
        assertThat(actual.code).isEqualTo(expected.code);
        return actual;
    }

    /** ZooKeeper's client prints events in another thread. A {@code sync} waits for them. */
    @Test
    void scriptGivesTheSameResults() throws Exception {
        Outcome outcome = compare(Files.readString(Path.of("src/test/resources/zkcli-script.txt")));
        assertThat(outcome.out).contains("{\"k\":\"v\"}", "#ff0000", "/tree/a/deep");
    }

    @ParameterizedTest
    @CsvSource({"get /none, 1", "get /none;ls /zookeeper, 0", "get /none;quit;ls /, 1", "rmr /a, 127"})
    void lastCommandGivesTheExitCode(String script, int code) throws Exception {
        assertThat(compare("sync /\n" + script.replace(';', '\n')).code).isEqualTo(code);
    }

    @Test
    void argumentsAreOneCommandAndKeepTheirQuotes() throws Exception {
        assertThat(compare("ls /", "-timeout", "20000", "create", "/word", "\"a b\"", "world:anyone:r").code)
                .isZero();
        assertThat(compare("sync /\nget /word\ngetAcl /word").out).contains("\"a b\"", ": r");
    }

    @Test
    void wrongNumberEndsTheScript() throws Exception {
        String script = "create /ends\nset -v x /ends 1\ndelete /ends";
        assertThat(image(script).code).isEqualTo(apache(script).code).isEqualTo(1);
        assertThat(compare("sync /\nls /ends").out).contains("[]");
    }
}
