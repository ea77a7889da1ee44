package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.ShownOutput;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.it.cluster.Logins;
import synod.it.cluster.LongReply;
import synod.it.thirdparty.Patroni;
import synod.it.thirdparty.SteadyWriters;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Moves ensembles of Apache ZooKeeper 3.8 with {@code synod migrate takeover}. They have no admin port, and each server lists
 * itself as 0.0.0.0. The test prints the time of each command, and the longest pause of each client. {@code -Dsynod.it.znodes} sets the size of the tree.
 */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class TakeoverIT {
    private static final int ZNODES = Integer.getInteger("synod.it.znodes", 1_000);
    private static final int CHILDREN = 500;
    private static final int OPEN_MULTIS = 4;
    private static final int SESSION_MILLIS = 60_000;

    private final Cluster cluster =
            Cluster.prepare(new Shape(Product.APACHE, 3), List.of(MigrationSteps.LONG_SESSIONS));
    private final ServerProcess first = cluster.servers().get(0);
    private final List<String> options = new ArrayList<>(Logins.serverOptions());
    private final List<String> steps = new ArrayList<>();
    private final Map<String, Long> longestPauses = new TreeMap<>();

    @Test
    void thereAndBackWithSaslAndTls(@TempDir Path folder) throws Exception {
        Logins.install();
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Machines machines = start(authority)) {
            awaitServing();
            fill();
            String file = Files.readString(MigrationSteps.fileOf(first));
            ZKClientConfig secure = authority.clientConfig(first.folder(), authority.issue("CN=bob"));
            secure.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Bob");
            secure.setProperty("zookeeper.fips-mode", "false");
            // The servers of 3.8 have no other version by default.
            secure.setProperty("zookeeper.ssl.protocol", "TLSv1.2");
            secure.setProperty("zookeeper.ssl.enabledProtocols", "TLSv1.2");
            try (SteadyWriters writers = new SteadyWriters(cluster);
                    Patroni database = new Patroni(cluster, folder, "primary");
                    CuratorFramework curator = CuratorFrameworkFactory.builder()
                            .connectString(cluster.connectString())
                            .sessionTimeoutMs(SESSION_MILLIS)
                            .zkClientConfig(secure)
                            .ensembleTracker(false)
                            .retryPolicy(new RetryUntilElapsed(2 * SESSION_MILLIS, 100))
                            .build()) {
                database.await("CREATE TABLE rows AS SELECT 1 AS n", 1);
                long lock = database.lockVersion();
                curator.start();
                curator.create()
                        .withMode(CreateMode.EPHEMERAL)
                        .withACL(Ids.CREATOR_ALL_ACL)
                        .forPath("/bob");
                System.out.println("longest pauses before the move in ms: " + writers.awaitWrites());
                for (ServerProcess server : cluster.servers()) {
                    step(
                            "takeover of " + name(server),
                            () -> machines.replace(server, "takeover", "--watch=0"),
                            writers);
                }
                step("switch", () -> machines.migrate(leader(), "switch"), writers);
                assertThat(new String(curator.getConfig().forEnsemble(), StandardCharsets.UTF_8).lines())
                        .filteredOn(line -> line.contains("=127.0.0.1:"))
                        .hasSize(3);
                assertThat(machines.migrate(first, "takeover", "--back").err()).contains("switch --to zab first");
                shown(
                        "to-zab",
                        step("switch --to zab", () -> machines.migrate(leader(), "switch", "--to=zab"), writers));
                for (ServerProcess server : cluster.servers()) {
                    Commands.Outcome back = step(
                            "takeover --back of " + name(server),
                            () -> machines.migrate(server, "takeover", "--back", "--watch=0"),
                            writers);
                    if (server.equals(first)) {
                        shown("back", back);
                    }
                    assertThat(server.ask("srvr").orElseThrow()).contains("version: 3.8.4");
                }

                System.out.println("With " + ZNODES + " znodes:\n" + String.join("\n", steps));
                System.out.println("longest pauses of the whole move in ms: " + longestPauses);
                writers.audit();
                assertThat(database.lockVersion())
                        .as("Patroni has kept its session")
                        .isEqualTo(lock);
                database.await("INSERT INTO rows VALUES (2)", 1);
                assertThat(curator.setData().forPath("/bob").getEphemeralOwner())
                        .isEqualTo(curator.getZookeeperClient().getZooKeeper().getSessionId());
            }
            assertThat(MigrationSteps.fileOf(first)).hasContent(file);
            assertThat(first.folder().resolve("units/zookeeper.service.d")).isEmptyDirectory();
        } finally {
            Logins.uninstall();
        }
    }

    @Test
    void checksStopItBeforeAndAfterAStepAndFinishAsks() throws Exception {
        options.add("-Xmx256m");
        try (Machines machines = new Machines(cluster, options)) {
            awaitServing();
            ServerProcess second = cluster.servers().get(1);
            Commands remote = new Commands(first.folder(), cluster.connectString());
            assertThat(remote.run("", "migrate", "check", "--config=" + MigrationSteps.fileOf(first))
                            .out())
                    .contains("Problem: the servers offer SASL, and Synod would not");
            shown("check", machines.replace(first, "check"));
            assertThat(machines.replace(second, "check").out())
                    .contains(
                            "-Xmx256m -Djava.security.auth.login.config ",
                            "will pause writes for about",
                            "Synod can take over server 2");
            assertThat(second.folder().resolve("data/synod")).doesNotExist();

            failsWithWrongLogins(machines, second);

            for (ServerProcess server : cluster.servers()) {
                // The session of the wrong login expires meanwhile.
                Commands.Outcome takeover = machines.replace(server, "takeover", "--watch=0", "--tolerate=1");
                done(takeover);
                if (server.equals(first)) {
                    shown("takeover", takeover);
                }
            }
            shown("switch", machines.migrate(leader(), "switch"));
            ServerProcess follower = cluster.servers().get(leader().id() % 3);
            assertThat(machines.migrate(follower, "finish").err()).contains("add --apply");
            assertThat(machines.migrate(follower, "finish", "--dry-run").out()).contains("Nothing was changed");
            assertThat(follower.folder().resolve("data/synod/migration")).exists();
            shown("finish", machines.migrate(follower, "finish", "--apply"));
            await("no folder selects ZAB")
                    .until(() -> cluster.servers().stream()
                            .noneMatch(server -> Files.exists(server.folder().resolve("data/synod/migration"))));
        }
    }

    @Test
    void checkNamesTheHeapForTheUseOfTheEnsemble() throws Exception {
        options.add("-Xmx256m");
        cluster.servers().forEach(server -> server.configure("4lw.commands.whitelist=*"));
        try (Machines machines = new Machines(cluster, options)) {
            awaitServing();
            LongReply.read(cluster.servers().get(1), 10);
            Commands.Outcome small = machines.replace(first, "check", "--heap=128m");
            assertThat(small.out()).contains("each server needs -Xmx238m or more");
            assertThat(small.err()).contains("Synod would refuse replies of this ensemble", "add --heap 238m");
            done(machines.replace(first, "check", "--heap=238m"));
        }
    }

    private void failsWithWrongLogins(Machines machines, ServerProcess server) throws Exception {
        FutureTask<Commands.Outcome> takeover =
                new FutureTask<>(() -> machines.replace(server, "takeover", "--watch=120"));
        new Thread(takeover, "takeover").start();
        await("Synod serves")
                .until(() -> takeover.isDone() || server.ask("srvr").orElse("").contains("-synod-"));
        Logins.install();
        try (ZooKeeper wrong = Logins.connect("Wrong", server, new LinkedBlockingQueue<>())) {
            assertThat(takeover.get().err())
                    .contains("logins have failed", "1 at " + server.address(), "Apache ZooKeeper serves again");
        } finally {
            Logins.uninstall();
        }
        assertThat(server.ask("srvr").orElseThrow()).contains("version: 3.8.4");
    }

    private Machines start(CertificateAuthority authority) throws Exception {
        Path key = authority.issue("CN=server").write(first.folder().resolve("server key.p12"));
        Path trust = authority.writeTrust(first.folder().resolve("trust.p12"));
        for (String prefix : List.of("-Dzookeeper.ssl.", "-Dzookeeper.ssl.quorum.")) {
            options.addAll(List.of(
                    prefix + "keyStore.location=" + key,
                    prefix + "keyStore.password=" + CertificateAuthority.SECRET,
                    prefix + "trustStore.location=" + trust,
                    prefix + "trustStore.password=" + CertificateAuthority.SECRET));
        }
        options.add("-Xmx" + (256 + ZNODES / 1_000) + "m");
        if (ZNODES >= 100_000) {
            // Apache's servers take most of the time of the fill and of each comparison. In production they have this
            // compiler.
            options.add("-XX:TieredStopAtLevel=4");
        }
        options.add("-Dzookeeper.fips-mode=false");
        options.add("-Dzookeeper.authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider");
        options.add("-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
        for (ServerProcess server : cluster.servers()) {
            server.configure("sslQuorum=true");
            server.configure("client.portUnification=true");
            Path file = MigrationSteps.fileOf(server);
            String own = "server." + server.id() + "=";
            Files.writeString(file, Files.readString(file).replace(own + "127.0.0.1", own + "0.0.0.0"));
        }
        return new Machines(cluster, options);
    }

    private void awaitServing() {
        await("all servers serve")
                .until(() -> cluster.servers().stream()
                        .noneMatch(server -> server.mode().isEmpty()));
    }

    private ServerProcess leader() {
        return await("a leader")
                .until(
                        () -> cluster.servers().stream()
                                .filter(server -> server.mode().equals("leader"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void fill() throws Exception {
        try (ZooKeeper client = Clients.connect(cluster.connectString(), SESSION_MILLIS, event -> {})) {
            Semaphore room = new Semaphore(OPEN_MULTIS);
            Set<Integer> codes = ConcurrentHashMap.newKeySet();
            for (int parent = 0; parent < ZNODES / CHILDREN; parent++) {
                List<Op> creates = new ArrayList<>();
                for (int i = 0; i < CHILDREN; i++) {
                    String path = "/p" + parent + (i == 0 ? "" : "/" + i);
                    creates.add(Op.create(path, new byte[100], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                }
                room.acquire();
                client.multi(
                        creates,
                        (code, path, context, results) -> {
                            codes.add(code);
                            room.release();
                        },
                        null);
            }
            room.acquire(OPEN_MULTIS);
            assertThat(codes).isSubsetOf(KeeperException.Code.OK.intValue());
        }
    }

    private static void done(Commands.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.out() + outcome.err()).isZero();
    }

    private static void shown(String command, Commands.Outcome outcome) throws IOException {
        done(outcome);
        ShownOutput.check("move/migrate.md", "migrate-" + command, outcome.out() + outcome.err());
    }

    private static String name(ServerProcess server) {
        return "server " + server.id() + " (" + server.mode() + ")";
    }

    /** Runs a command, and records its time and the pauses of the clients. */
    private Commands.Outcome step(String name, Callable<Commands.Outcome> command, SteadyWriters writers)
            throws Exception {
        long start = System.nanoTime();
        Commands.Outcome outcome = command.call();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        done(outcome);
        Map<String, Long> pauses = writers.awaitWrites();
        pauses.forEach((client, pause) -> longestPauses.merge(client, pause, Math::max));
        String line = name + ": " + millis + " ms, longest pauses in ms: " + pauses;
        steps.add(line);
        System.out.println(outcome.out() + line);
        return outcome;
    }
}
