package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryUntilElapsed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.feature.migration.ServerReplacement;
import synod.it.Commands;
import synod.server.Features;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Migrates an ensemble and rolls it back under {@link RandomTransactions}, while Curator holds locks.
 *
 * <p>{@code -Dsynod.it.znodes=1000000} sets the size. {@code -Dsynod.measure=true} adds sessions whose timeout just exceeds the printed pause
 * to each switch, which needs an idle machine.
 */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class BusyMigrationIT {
    private static final int ZNODES = Integer.getInteger("synod.it.znodes", 20_000);
    private static final Pattern PAUSE =
            Pattern.compile("pause writes for about ([0-9.]+) s. The shortest session timeout");
    private static final int REQUESTS = 200;

    private final Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, 3), RandomTransactions.SETTINGS);
    private final MigrationSteps steps = new MigrationSteps(cluster);
    private final SplittableRandom random = new SplittableRandom(Long.getLong("synod.it.seed", 1));

    /** A client with a lock, which it must still have when it is closed. */
    private final class LockHolder implements AutoCloseable {
        private final String path = "/lock-" + random.nextLong();
        private final List<ConnectionState> states = new CopyOnWriteArrayList<>();
        private final CuratorFramework client;

        LockHolder(int timeoutMillis) throws Exception {
            client = CuratorFrameworkFactory.builder()
                    .connectString(cluster.connectString())
                    .ensembleTracker(false)
                    .sessionTimeoutMs(timeoutMillis)
                    .retryPolicy(new RetryUntilElapsed(Cluster.SESSION_MILLIS, 100))
                    .build();
            client.getConnectionStateListenable().addListener((source, state) -> states.add(state));
            client.start();
            new InterProcessMutex(client, path).acquire();
        }

        @Override
        public void close() throws Exception {
            try (client) {
                List<String> locks = client.getChildren().forPath(path);
                assertThat(states).doesNotContain(ConnectionState.LOST);
                assertThat(client.checkExists()
                                .forPath(path + "/" + locks.get(0))
                                .getEphemeralOwner())
                        .isEqualTo(client.getZookeeperClient().getZooKeeper().getSessionId());
            }
        }
    }

    @Test
    void treesStayEqualAndLocksAreKept() throws Exception {
        for (ServerProcess server : cluster.servers()) {
            server.configure("snapCount=" + Math.max(500, ZNODES / 200));
            server.configure("preAllocSize=1024");
            server.editConfiguration(text -> text.replace("initLimit=40", "initLimit=240"));
            server.javaOptions("-Xmx" + (256 + ZNODES / 600) + "m");
        }
        cluster.startAndWait();
        RandomTransactions.fill(cluster.connectString(), ZNODES);
        try (LockHolder holder = new LockHolder(Cluster.SESSION_MILLIS);
                RandomTransactions load = new RandomTransactions(cluster.connectString(), random)) {
            for (ServerProcess server : cluster.servers()) {
                load.awaitRequests(REQUESTS);
                steps.toSynod(server);
                cluster.awaitServing();
            }
            switchTo("paxos", load);
            assertEqualTrees();
            switchTo("zab", load);
            for (ServerProcess server : cluster.servers()) {
                server.kill();
                ServerReplacement.export(Features.ALL.parser(), MigrationSteps.fileOf(server));
                MigrationSteps.startApache(server);
                cluster.awaitServing();
                load.awaitRequests(REQUESTS);
            }
        }
        assertEqualTrees();
    }

    private void switchTo(String protocol, RandomTransactions load) throws Exception {
        steps.awaitReady();
        Matcher printed = PAUSE.matcher(migrate("status"));
        assertThat(printed.find()).isTrue();
        int pauseMillis = (int) (1_000 * Double.parseDouble(printed.group(1)));
        try (LockHolder holder =
                new LockHolder(Boolean.getBoolean("synod.measure") ? pauseMillis + 200 : Cluster.SESSION_MILLIS)) {
            load.takeLongestPauseMillis();
            assertThat(migrate("switch", "--to=" + protocol))
                    .containsPattern(PAUSE)
                    .doesNotContain("Warning");
            load.awaitRequests(REQUESTS);
            System.out.printf(
                    "switch to %s: expected %d ms, paused %d ms%n",
                    protocol, pauseMillis, load.takeLongestPauseMillis());
        }
    }

    private String migrate(String... words) throws Exception {
        Path home = cluster.awaitLeader().folder();
        List<String> line = new ArrayList<>(List.of("migrate", "--data-dir=" + home.resolve("data")));
        line.addAll(1, List.of(words));
        Commands.Outcome outcome = new Commands(home, cluster.connectString()).run("", line.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private void assertEqualTrees() throws Exception {
        Commands.Outcome outcome =
                new Commands(cluster.awaitLeader().folder(), cluster.connectString()).run("", "migrate", "compare");
        assertThat(outcome.code()).as(outcome.out() + outcome.err()).isZero();
        Matcher count =
                Pattern.compile("([0-9]+) znodes are equal on 3 servers").matcher(outcome.out());
        assertThat(count.find()).as(outcome.out()).isTrue();
        assertThat(Integer.parseInt(count.group(1))).isGreaterThan(ZNODES);
    }
}
