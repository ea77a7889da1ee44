package synod.replica;

import java.util.function.UnaryOperator;
import synod.journal.JournalSettings;
import synod.kernel.MemoryBudget;
import synod.multipaxos.PaxosSettings;
import synod.replica.log.LogSettings;
import synod.replica.snapshot.SnapshotSettings;

/** Gives an {@link Ensemble} the log, the timers and the snapshots of real servers. */
final class RealSizes {
    private RealSizes() {}

    /** Restarts all nodes with the sizes for this heap, and waits until they serve. */
    static void restart(Ensemble ensemble, long heapBytes, UnaryOperator<ReplicaSettings> change) {
        ensemble.journalSettings = new JournalSettings(1 << 20, 1 << 16, 1 << 20, 1);
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            ReplicaSettings tiny = node.settings;
            ReplicaSettings real = new ReplicaSettings(
                    node.id,
                    tiny.membership(),
                    ReplicaSettings.defaults(node.id, tiny.membership(), 2_000).leaderlessNanos(),
                    PaxosSettings.defaults(),
                    LogSettings.DEFAULTS,
                    tiny.upgrade(),
                    SnapshotSettings.DEFAULTS,
                    tiny.members(),
                    tiny.zookeeper(),
                    tiny.flow());
            node.settings = change.apply(real.withLogMemory(new MemoryBudget(heapBytes, heapBytes)));
            node.start();
        }
        ensemble.runUntilServing();
    }

    /** Lets each running node begin a snapshot. Real servers take them too seldom for a test. */
    static void takeSnapshots(Ensemble ensemble) {
        ensemble.all().stream()
                .filter(Ensemble.Node::isUp)
                .forEach(node -> node.replica().onSnapshotWanted());
    }
}
