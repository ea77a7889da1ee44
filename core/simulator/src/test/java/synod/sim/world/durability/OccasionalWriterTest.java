package synod.sim.world.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.replica.log.Durability;
import synod.sim.host.SimServer;
import synod.sim.world.DiskCondition;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.tree.CreateMode;
import synod.wire.zookeeper.ClientRequest;

/** Measures what the quiet period costs a writer, with fsyncs of 20 ms. {@code -Dsynod.measure=true} prints the medians. */
@Tag("full")
final class OccasionalWriterTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int FSYNC_MILLIS = 20;
    private static final int ROUNDS = 21;

    @Test
    void writesWithinTheQuietPeriodDoNotWaitForTheDisk() {
        assertThat(medians(Durability.Mode.REPLICAS, 500, 1).get(0)).isLessThan(FSYNC_MILLIS / 2.0);
    }

    @Test
    void aRareWriteCostsAsMuchAsInTheDefaultMode() {
        double usual = medians(Durability.Mode.DISK, 3_000, 1).get(0);
        assertThat(medians(Durability.Mode.REPLICAS, 3_000, 1).get(0)).isBetween(usual - 2, usual + 2);
    }

    @Test
    void onlyTheFirstTwoWritesOfABurstWait() {
        List<Double> millis = medians(Durability.Mode.REPLICAS, 3_000, 4);
        assertThat(millis.subList(0, 2)).allMatch(time -> time < 1.5 * FSYNC_MILLIS);
        assertThat(millis.subList(2, 4)).allMatch(time -> time < FSYNC_MILLIS / 2.0);
    }

    /** Returns the median latency of each write of a burst, in milliseconds. */
    private static List<Double> medians(Durability.Mode mode, int pauseMillis, int burst) {
        Bursts writer = new Bursts(mode, pauseMillis, burst);
        WorldSettings settings = new WorldSettings(3, 1, SECOND, 60 * SECOND, 1, false, false);
        assertThat(new World(settings, 1, null, List.of(writer)).run().failure())
                .isNull();
        List<Double> medians = writer.millis.stream()
                .map(times -> times.stream().sorted().toList().get(times.size() / 2))
                .toList();
        if (Boolean.getBoolean("synod.measure")) {
            System.out.println(mode + ", pauses of " + pauseMillis + " ms: " + medians);
        }
        return medians;
    }

    private static final class Bursts implements Workload {
        private final Durability.Mode mode;
        private final int pauseMillis;
        private final List<List<Double>> millis = new ArrayList<>();
        private int znodes;

        Bursts(Durability.Mode mode, int pauseMillis, int burst) {
            this.mode = mode;
            this.pauseMillis = pauseMillis;
            for (int i = 0; i < burst; i++) {
                millis.add(new ArrayList<>());
            }
        }

        @Override
        public Durability.Mode durability(SimServer node, Durability.Mode usual) {
            return mode;
        }

        @Override
        public void onFormed(World world) {
            long fsync = FSYNC_MILLIS * MILLISECOND;
            world.nodes().forEach(node -> world.setDisk(node, new DiskCondition(fsync, fsync, 0, 0)));
            SimClient client = world.clients().get(0);
            SplittableRandom jitter = new SplittableRandom(1);
            for (int round = 0; round < ROUNDS; round++) {
                world.await("a session", 60 * SECOND, client::isConnected);
                write(world, client, 0);
                world.runUntil(world.now() + (pauseMillis + jitter.nextLong(200)) * MILLISECOND);
            }
            // The last phase of a world waits for a write.
            client.script().offer(1, (key, value) -> client.send(create(), reply -> {}));
        }

        private void write(World world, SimClient client, int index) {
            long began = world.now();
            client.send(create(), reply -> {
                millis.get(index).add((world.now() - began) / (double) MILLISECOND);
                if (index + 1 < millis.size()) {
                    write(world, client, index + 1);
                }
            });
        }

        private ClientRequest create() {
            return new ClientRequest.Write(SimRequests.create("/n" + znodes++, "", CreateMode.PERSISTENT));
        }
    }
}
