package synod.it.zab;

import static synod.testkit.Await.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.thirdparty.SteadyWriters;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Kills a server at each step of a switch of the protocol, while clients write. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class SwitchKillsIT {
    private enum Moment {
        /** A follower has not received the switch. */
        BEFORE_PROPOSAL,
        /** Only the leader has logged the switch. */
        AFTER_LOGGING,
        /** The server knows that the switch is committed, and writes its new files. */
        AFTER_COMMIT,
        /** The new files are durable. The next protocol has no leader yet. */
        AFTER_LEAVING
    }

    /** With five servers, each moment belongs to a switch in the other direction. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void killsLoseNothing(int size) throws Exception {
        Cluster cluster = Cluster.prepare(new Shape(Product.ZAB, size), List.of(MigrationSteps.LONG_SESSIONS));
        MigrationSteps steps = new MigrationSteps(cluster);
        for (ServerProcess server : cluster.servers()) {
            steps.toSynod(server);
        }
        String protocol = size == 3 ? "zab" : "paxos";
        steps.switchTo(protocol);
        try (SteadyWriters writers = new SteadyWriters(cluster)) {
            for (Moment moment : Moment.values()) {
                protocol = protocol.equals("zab") ? "paxos" : "zab";
                kill(cluster, steps, moment, "migration_switch?to=" + protocol);
                writers.awaitWrites();
                cluster.startAll();
                steps.switchTo(protocol);
            }
            writers.audit();
        }
        TreeCopy.assertEqual(cluster.servers());
    }

    private static void kill(Cluster cluster, MigrationSteps steps, Moment moment, String request) throws Exception {
        ServerProcess leader = steps.awaitReady();
        List<ServerProcess> others =
                cluster.servers().stream().filter(server -> server != leader).toList();
        switch (moment) {
            case BEFORE_PROPOSAL -> {
                others.get(0).pause();
                steps.ask(leader, request);
                others.get(0).kill();
            }
            case AFTER_LOGGING -> {
                others.forEach(ServerProcess::pause);
                steps.ask(leader, request);
                others.forEach(ServerProcess::kill);
                leader.kill();
                others.forEach(ServerProcess::start);
            }
            case AFTER_COMMIT -> killAtChange(cluster, steps, request, leader, () -> leader.countInLog("switching to"));
            case AFTER_LEAVING -> {
                Path marker = others.get(1).folder().resolve("data/synod/journal/protocol");
                killAtChange(
                        cluster,
                        steps,
                        request,
                        others.get(1),
                        () -> marker.toFile().lastModified());
            }
        }
    }

    private static void killAtChange(
            Cluster cluster, MigrationSteps steps, String request, ServerProcess victim, LongSupplier sign) {
        long before = sign.getAsLong();
        Iterator<ServerProcess> asked =
                Stream.generate(cluster::servers).flatMap(List::stream).iterator();
        await("the step of the switch").pollInterval(Duration.ofMillis(2)).until(() -> {
            steps.ask(asked.next(), request);
            return sign.getAsLong() != before;
        });
        victim.kill();
    }
}
