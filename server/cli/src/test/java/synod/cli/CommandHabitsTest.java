package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.server.Server;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** Tests the rules that all commands share, with real processes and pipes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// The method with BeforeAll sets the fields.
@SuppressWarnings("NullAway.Init")
@Tag("full")
@Timeout(300)
final class CommandHabitsTest {
    private Path folder;
    private Server server;
    private String address;
    private final LocalServers local = new LocalServers();

    private record Outcome(int code, String out, String err) {}

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        folder = shared;
        server = local.start(ZooCfg.of(folder.resolve("data")).with(ZooCfg.SUPER_USER));
        local.awaitServing();
        address = "127.0.0.1:" + server.clientPort();
        shell("create /app one", "create /app/a two");
    }

    @AfterAll
    void stop() {
        local.close();
    }

    private ProcessBuilder command(String servers, String... words) {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        line.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(line);
        builder.environment().put("SYNOD_SERVER", servers);
        builder.environment().put("XDG_STATE_HOME", folder.toString());
        return builder.redirectError(folder.resolve("err").toFile());
    }

    private Outcome run(String servers, String input, String... words) throws Exception {
        Process process = command(servers, words)
                .redirectInput(Files.writeString(folder.resolve("in"), input).toFile())
                .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), out, Files.readString(folder.resolve("err")));
    }

    private Outcome shell(String... lines) throws Exception {
        return run(address, String.join("\n", lines) + "\n", "shell", "--keep-going");
    }

    @Test
    void closedPipeIsSilentAndFullDiskIsAnError() throws Exception {
        String login = "--auth-file=" + Files.writeString(folder.resolve("login"), "digest:super:test\n");
        for (String line : List.of("ls /app", "export /app", "history /app " + login, "sessions " + login, "--help")) {
            Process process = command(address, line.split(" ", -1)).start();
            process.getInputStream().close();
            assertThat(process.waitFor()).as(line).isZero();
            assertThat(folder.resolve("err")).content().as(line).doesNotContain("Exception", "cannot write");
        }
        for (String line : List.of("export /app", "--help")) {
            Process process = command(address, line.split(" ", -1))
                    .redirectOutput(Path.of("/dev/full").toFile())
                    .start();
            assertThat(process.waitFor()).as(line).isOne();
            assertThat(folder.resolve("err"))
                    .content()
                    .startsWith("synod: cannot write the output: ")
                    .hasLineCount(1);
        }
    }

    @Test
    void environmentSuppliesTheConnectionOptions() throws Exception {
        String nowhere = "127.0.0.1:" + Ports.free();
        String login = Files.writeString(folder.resolve("super"), "digest:super:test\n")
                .toString();
        Map<String, String> admin = Map.of("SYNOD_ADMIN", "127.0.0.1:" + server.adminPort(), "SYNOD_AUTH_FILE", login);
        assertThat(errors(nowhere, admin, "sessions")).isEmpty();
        assertThat(errors(address, admin, "sessions", "--server", nowhere)).contains("cannot find the admin port");
        assertThat(errors(address, Map.of("SYNOD_TLS_KEY", "key.txt"), "ls")).contains("SYNOD_TLS_KEY: unknown type");
        assertThat(errors(address, Map.of("SYNOD_TLS_KEY", "key.txt", "SYNOD_TLS", "false"), "ls"))
                .isEmpty();
        assertThat(errors(address, Map.of("SYNOD_TLS", "ture"), "sessions"))
                .isEqualTo("synod: SYNOD_TLS must be true or false, not ture\n");
        try (ServerSocket silent = Ports.listen()) {
            assertThat(errors("127.0.0.1:" + silent.getLocalPort(), Map.of("SYNOD_REPLY_TIMEOUT", "70ms"), "sessions"))
                    .contains("no reply within 70 ms");
        }
    }

    @Test
    void helpNamesTheVariablesOfTheTimeouts() {
        assertThat(CommandRun.of(List.of("--help")).text())
                .contains("SYNOD_TIMEOUT", "SYNOD_CONNECT_TIMEOUT", "SYNOD_REPLY_TIMEOUT");
    }

    private String errors(String servers, Map<String, String> environment, String... words) throws Exception {
        ProcessBuilder builder = command(servers, words).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment);
        builder.start().waitFor();
        return Files.readString(folder.resolve("err"));
    }

    @Test
    void shellHasRelativePathsAfterCdAndFinds() throws Exception {
        Outcome outcome = shell(
                "get app",
                "create /shell",
                "cd shell",
                "create --parents a/lock-1 10.0.0.7",
                "cd missing",
                "cd a",
                "create -s ./",
                "multi 'create ../b 10.0.0.7'",
                "ls",
                "find .. --name 'l?ck-*'",
                "cd ..",
                "find --data 0.0.7",
                "delete -r ''");

        assertThat(outcome.out().lines())
                .containsExactly(
                        "/shell",
                        "/shell/a/lock-1",
                        "/shell/a/0000000001",
                        "create /shell/b",
                        "0000000001",
                        "lock-1",
                        "/shell/a/lock-1",
                        "/shell/a/lock-1",
                        "/shell/b");
        assertThat(outcome.err())
                .containsSubsequence("\"app\" is not a path", "/shell/missing", "\"\" is not a path")
                .hasLineCount(3);
    }

    @Test
    void commandsWarnIfTheyWillNotDoWhatWasMeant() throws Exception {
        Outcome outcome = shell(
                "create --parents /warn/a",
                "quota set /warn --count 5 --hard-count 1",
                "quota set /typo --count 5",
                "acl /warn/a digest:bob:secret:r",
                "create --hold /warn/b");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err())
                .containsSubsequence(
                        "no warning comes before the hard limit",
                        "above --hard-count already",
                        "the server has enforceQuota=false",
                        "/typo does not exist",
                        "needs the hash of the password",
                        "no entry has the permission admin",
                        "--hold has no effect")
                .hasLineCount(7);
        assertThat(run(address, "", "multi", "create -e /warn/e").err()).contains("end with this command");
    }

    /** No server listens at the address, so the message shows what the command has checked first. */
    @Test
    void commandsCheckTheirFilesAndArgumentsFirst() throws Exception {
        String nowhere = "127.0.0.1:" + Ports.free();

        assertThat(run(nowhere, "", "backup", "save", folder.resolve("in").toString())
                        .err())
                .contains("exists already");
        assertThat(run(nowhere, "", "backup", "save", folder.resolve("no/file").toString())
                        .err())
                .contains("create the directory");
        for (String program : List.of("./none", "no-such-program")) {
            assertThat(run(nowhere, "", "lock", "--locks", nowhere, "--wait=1s", "job", program))
                    .isEqualTo(
                            new Outcome(127, "", "synod: cannot start " + program + ": No such file or directory\n"));
        }
        try (ServerSocket port = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(run(nowhere, "", "doctor", "--ensemble=127.0.0.1:" + port.getLocalPort(), "--kubernetes=none")
                            .err())
                    .contains("there is no file none");
            port.setSoTimeout(1);
            assertThatThrownBy(port::accept).isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(run(nowhere, "", "tx", "show", "bank", "nonsense").code()).isEqualTo(2);
        assertThat(run(nowhere, "", "mirror", "write-back", "--to", "a:b").code())
                .isEqualTo(2);
    }
}
