package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.shell.ClientCommands;
import synod.feature.doctor.CheckedMachine;
import synod.feature.doctor.LocalMachine;
import synod.it.Commands.Outcome;
import synod.it.DurabilityIT;
import synod.server.http.AdminRole;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.LinkQuality;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** Injects faults, lets a real client try to write, and compares the result with {@code doctor}, {@code status} and the console. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class DiagnosisIT {
    /** The commands that read znodes or sessions. Without a quorum, each must fail, or warn on standard error. */
    private static final List<String> READS = List.of(
            "get /",
            "ls",
            "tree",
            "find /",
            "stat /",
            "count",
            "du",
            "acl /",
            "quota",
            "guard",
            "export /",
            "whoami",
            "ephemerals",
            "history /",
            "undo / --all-authors",
            "restore /app --at 1s",
            "delete /app --recursive --dry-run",
            "locks",
            "sessions",
            "limits",
            "tx list bank",
            "tx show bank 1");

    /** The commands that report the state of servers. They work as long as one server answers. */
    private static final List<String> REPORTS = List.of(
            "session 0x1",
            "member list",
            "migrate status",
            "mirror status",
            "mirror log",
            "upgrade check",
            "upgrade status",
            "recover quorum",
            "expire 0x1 --dry-run",
            "overload",
            "top --once",
            "balance --dry-run");

    /** The ways in which one server, or the network, can fail. */
    enum Fault {
        PARTITION,
        ONE_WAY_PARTITION,
        DELAYED_NETWORK,
        RESET_CONNECTIONS,
        FULL_DISK,
        HANGING_DISK,
        FAILED_FSYNC,
        FAILED_WRITE,
        LOST_DISK,
        KILL,
        FREEZE
    }

    @TempDir
    Path folder;

    private ConsoleServers start(String... settings) throws IOException {
        ConsoleServers servers = new ConsoleServers(
                folder,
                Cluster.prepareMixed(Collections.nCopies(3, Product.FAULTY), List.of(), List.of(settings), true));
        Files.writeString(folder.resolve("auth"), "bearer:" + servers.token("olga", AdminRole.ADMIN));
        return servers;
    }

    private static void inject(Fault fault, Cluster cluster, List<ServerProcess> victims) {
        for (ServerProcess server : victims) {
            switch (fault) {
                case KILL -> server.kill();
                case FREEZE -> server.pause();
                case PARTITION -> cluster.net().hold(server.id(), true);
                case ONE_WAY_PARTITION ->
                    cluster.servers().stream()
                            .filter(other -> other.id() != server.id())
                            .forEach(other -> cluster.net().cut(server.id(), other.id()));
                case DELAYED_NETWORK -> cluster.net().changeAll(LinkQuality.roundTrip(1_200_000));
                case RESET_CONNECTIONS -> cluster.net().resetAtRandom(1_000);
                case FULL_DISK -> server.inject("full");
                case HANGING_DISK -> server.inject("slow 600000");
                case FAILED_FSYNC, FAILED_WRITE -> {
                    server.expectEnd();
                    server.inject(fault == Fault.FAILED_FSYNC ? "fail-fsync 1" : "fail-write 1");
                }
                case LOST_DISK -> {
                    server.kill();
                    server.wipe();
                }
            }
        }
        if (fault == Fault.LOST_DISK) {
            cluster.startAll();
        }
    }

    private static Outcome run(ServerProcess server, String line) {
        return run(line + " --server " + server.address());
    }

    /** Runs a command in this process, because this class runs hundreds. */
    private static Outcome run(String line) {
        List<String> words = List.of(line.split(" ", -1));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, Function<VerbContext, Object>> inSession = Verbs.ofShell(Verbs.ALL);
        Function<VerbContext, Object> verb = inSession.get(words.get(0));
        int code;
        try (ClientCommands commands = new ClientCommands(inSession);
                PrintWriter outText = new PrintWriter(out, true, StandardCharsets.UTF_8);
                PrintWriter errText = new PrintWriter(err, true, StandardCharsets.UTF_8)) {
            ConnectionOptions options = new ConnectionOptions();
            CommandLine command = verb == null
                    ? Main.line(Verbs.ALL.stream()
                            .filter(each -> each.name().equals(words.get(0)))
                            .toList())
                    : commands.single(
                            verb, options, new SingleCommand(options, InputStream.nullInputStream(), out, err, false));
            code = command.setOut(outText)
                    .setErr(errText)
                    .execute(words.stream().skip(verb == null ? 0 : 1).toArray(String[]::new));
        }
        return new Outcome(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** The values are large, because a journal on a full disk still has the space that it has allocated. */
    private static boolean canWrite(ServerProcess server) throws IOException, InterruptedException {
        ZooKeeper client = new ZooKeeper(server.address(), 10_000, event -> {});
        try {
            for (int i = 0; i < 10; i++) {
                CompletableFuture<Integer> code = new CompletableFuture<>();
                client.setData(
                        "/",
                        new byte[i < 9 ? 1_000_000 : 0],
                        -1,
                        (result, path, context, stat) -> code.complete(result),
                        null);
                if (code.completeOnTimeout(-1, 10, TimeUnit.SECONDS).join() != 0) {
                    return false;
                }
            }
            return true;
        } finally {
            client.getTestable().injectSessionExpiration();
        }
    }

    private static void awaitVerdict(ConsoleTab tab, String level) {
        tab.await("document.querySelector('.verdict ." + level + "') != null");
    }

    @ParameterizedTest
    @EnumSource
    void noToolLooksHealthyWhileAClientCannotWrite(Fault fault) throws Exception {
        try (ConsoleServers servers = start();
                ConsoleTab tab = ConsoleTab.start(folder)) {
            // The surviving leader is the server that is most likely to believe that all is well.
            ServerProcess home = servers.cluster().awaitLeader();
            servers.logIn(tab, home);
            Await.until(() -> canWrite(home) && run(home, "status --ensemble").code() == 0);
            awaitVerdict(tab, "ok");
            assertThat(run(home, "doctor --ensemble --json").out())
                    .contains("\"availability\"")
                    .doesNotContain("\"area\":\"availability\"", "\"error\"");

            inject(
                    fault,
                    servers.cluster(),
                    servers.cluster().servers().stream()
                            .filter(other -> other.id() != home.id())
                            .toList());
            Await.until(() -> !canWrite(home));

            for (String doctor : List.of(
                    "doctor --server " + home.address(),
                    "doctor "
                            + Path.of("")
                                    .toAbsolutePath()
                                    .relativize(home.folder().toAbsolutePath().resolve("zoo.cfg")))) {
                Outcome outcome = run(doctor);
                assertThat(outcome.out()).as("%s", outcome).containsPattern("^ERROR (no-quorum|writes-stopped)");
                assertThat(outcome.code()).isEqualTo(2);
            }
            assertThat(run(home, "status --ensemble").code()).isNotZero();
            awaitVerdict(tab, "critical");
        }
    }

    @Test
    void waitForAllVotersAfterAPowerLossIsExplained() throws Exception {
        try (ConsoleServers servers = start("synod.durability=replicas");
                ConsoleTab tab = ConsoleTab.start(folder)) {
            assertThat(run(servers.first(), "create /counter").code()).isZero();
            DurabilityIT.writeAheadOfDisksAndKill(servers.cluster());
            List<ServerProcess> back = servers.cluster().servers().subList(0, 2);
            for (ServerProcess server : back) {
                DurabilityIT.imitateNewBoot(server);
                server.start();
            }
            Await.until(() -> back.stream().anyMatch(server -> server.countInLog("Waiting for the others") > 0));
            for (ServerProcess server : back) {
                // A peer counts as silent until its first report, which can come after its promise.
                Await.until(() -> !run(server, "status").out().contains("2 of 3 voters are silent"));
                assertThat(run(server, "doctor --ensemble").out())
                        .startsWith("ERROR no-quorum")
                        .contains("synod.durability=replicas");
                assertThat(run(server, "status").out()).contains("synod.durability=replicas");
            }
            servers.logIn(tab, servers.first());
            tab.awaitText("synod.durability=replicas");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "FREEZE"})
    void readOnlyCommandsEndAndAdmitWhatTheyDoNotKnow(Fault fault) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        SoftAssertions softly = new SoftAssertions();
        try (ConsoleServers servers = start()) {
            ServerProcess home = servers.first();
            assertThat(run(home, "create /app").code()).isZero();
            for (int left = 2; left >= 0; left--) {
                inject(fault, servers.cluster(), servers.cluster().servers().subList(left, left + 1));
                boolean hasQuorum = left == 2;
                Await.until(() -> canWrite(home) == hasQuorum);
                softly.assertThat(run(home, "doctor --ensemble").out())
                        .startsWith(List.of("ERROR no-answer", "ERROR no-quorum", "WARNING degraded")
                                .get(left));
                softly.assertThat(run(home, "status --ensemble").code()).isNotZero();
                Map<String, Future<Outcome>> runs = new LinkedHashMap<>();
                Stream.concat(READS.stream(), REPORTS.stream())
                        .forEach(line -> runs.put(
                                line,
                                threads.submit(() -> run(home, line + " --auth-file " + folder.resolve("auth")))));
                for (Map.Entry<String, Future<Outcome>> each : runs.entrySet()) {
                    Outcome outcome = each.getValue().get(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
                    String name = each.getKey() + " with " + left + " servers: " + outcome;

                    softly.assertThat(outcome.err()).as(name).doesNotContain("\tat ", "nknown option");
                    if (left == 0) {
                        softly.assertThat(outcome.code()).as(name).isNotZero();
                    } else if (!hasQuorum && READS.contains(each.getKey()) && outcome.code() == 0) {
                        softly.assertThat(outcome.err()).as(name).isNotEmpty();
                    } else if (!hasQuorum && each.getKey().equals("member list")) {
                        softly.assertThat(outcome.out())
                                .as(name)
                                .contains("There is none now")
                                .doesNotContain("follows  ");
                    }
                }
            }
        } finally {
            threads.shutdownNow();
        }
        softly.assertAll();
    }

    @Test
    void sameAdminPortAtAnotherAddressIsNoConflict() throws Exception {
        try (ConsoleServers servers = new ConsoleServers(folder, 1);
                ServerSocket other =
                        new ServerSocket(servers.port(servers.first()), 1, InetAddress.getByName("127.0.0.2"))) {
            assertThat(run(servers.first(), "doctor --ensemble").out())
                    .contains("Checked")
                    .doesNotContain("port-taken");
            assertThat(new LocalMachine().owner((InetSocketAddress) other.getLocalSocketAddress()))
                    .extracting(CheckedMachine.PortOwner::pid)
                    .isEqualTo(ProcessHandle.current().pid());
        }
    }
}
