package synod.sim.world.all;

import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.MemoryBudget;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogSettings;
import synod.replica.snapshot.SnapshotSettings;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Gives all servers the windows, batches, turns and journal of a real server with a small heap. Tiny limits hide the code for many
 * entries in one message or many requests in one turn. The timers stay short, and snapshots stay frequent.
 */
final class DefaultLimits implements Workload {
    static final String START = "start with default limits";

    private static final MemoryBudget MEMORY = new MemoryBudget(64L << 20, 64L << 20);
    private static final int TICK_MILLIS = 2_000;

    private final SplittableRandom random;
    private @Nullable World created;

    DefaultLimits(long seed) {
        random = new SplittableRandom(seed ^ 0xdefaL);
    }

    @Override
    public void onCreated(World world) {
        created = world;
    }

    @Override
    public Workload atMirror() {
        return new DefaultLimits(random.nextLong());
    }

    @Override
    public JournalSettings journal(SimServer node, JournalSettings usual) {
        return JournalSettings.defaults();
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        Objects.requireNonNull(created).count(START);
        ReplicaSettings real = ReplicaSettings.defaults(usual.self(), usual.membership(), TICK_MILLIS)
                .withLogMemory(MEMORY);
        return new ReplicaSettings(
                usual.self(),
                usual.membership(),
                usual.leaderlessNanos(),
                real.paxos().withShortestSilence(),
                new LogSettings(
                        usual.log().retransmitNanos(),
                        real.log().requestBatchBytes(),
                        real.log().commandBytes(),
                        real.log().waitingBytes(),
                        real.log().inFlightCommands(),
                        usual.log().digestSlots()),
                usual.upgrade(),
                new SnapshotSettings(
                        random.nextBoolean()
                                ? real.snapshots().requests()
                                : usual.snapshots().requests(),
                        usual.snapshots().logBytes() << random.nextInt(9),
                        real.snapshots().sliceItems(),
                        usual.snapshots().retransmitNanos(),
                        real.snapshots().memoryBytes()),
                usual.members(),
                usual.zookeeper(),
                real.flow());
    }
}
