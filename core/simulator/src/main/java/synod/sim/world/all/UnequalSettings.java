package synod.sim.world.all;

import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogSettings;
import synod.replica.snapshot.SnapshotSettings;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** Gives each start of each server other limits for its batches and snapshots. No result may depend on them. */
final class UnequalSettings implements Workload {
    private final SplittableRandom random;
    private @Nullable World created;

    UnequalSettings(long seed) {
        random = new SplittableRandom(seed ^ 0x5e77L);
    }

    @Override
    public void onCreated(World world) {
        created = world;
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        Objects.requireNonNull(created).count("start with other limits");
        LogSettings log = usual.log();
        SnapshotSettings snapshots = usual.snapshots();
        return new ReplicaSettings(
                usual.self(),
                usual.membership(),
                usual.leaderlessNanos(),
                usual.paxos(),
                new LogSettings(
                        log.retransmitNanos(),
                        1 + random.nextInt(log.requestBatchBytes()),
                        log.commandBytes(),
                        log.waitingBytes(),
                        random.nextInt(1, 9),
                        log.digestSlots()),
                usual.upgrade(),
                new SnapshotSettings(
                        10 << random.nextInt(6),
                        snapshots.logBytes(),
                        2 << random.nextInt(6),
                        snapshots.retransmitNanos(),
                        snapshots.memoryBytes()),
                usual.members(),
                usual.zookeeper(),
                usual.flow());
    }
}
