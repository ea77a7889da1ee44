package synod.sim.world;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.ReplicaNote;
import synod.replica.log.Durability;
import synod.replica.log.ReplyBacklog;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/**
 * Replaces the {@link WorldOwner} after the first rollback of a disk. The checkers of that one assume a single log, in which no voter forgets
 * a promise. From then on, the workload that has caused the rollback judges the histories.
 */
final class RolledBackOwner implements ServerOwner {
    private final World world;
    private final WorldOwner usual;
    private final Map<NodeId, Long> journalSlots = new TreeMap<>();
    private final Map<NodeId, ResourceChecker> resources = new TreeMap<>();

    RolledBackOwner(World world, WorldOwner usual) {
        this.world = world;
        this.usual = usual;
    }

    @Override
    public ServerSetup setup(SimServer node) {
        return usual.setup(node);
    }

    @Override
    public Durability.Mode durability(SimServer node) {
        return usual.durability(node);
    }

    @Override
    public void count(String effect) {
        world.count(effect);
    }

    @Override
    public void trace(@Nullable NodeId node, String what) {
        world.trace(node, what);
    }

    @Override
    public void mix(long one, long other) {
        world.mix(one, other);
    }

    @Override
    public void onStarted(SimServer node, NodeStorage storage) {
        PaxosReplica replica = node.replica();
        if (replica != null) {
            resources.put(
                    node.id, new ResourceChecker(replica, journalSlots.getOrDefault(node.id, 0L), world.workloads));
        }
        world.workloads.forEach(
                workload -> workload.onStarted(node, storage.journal().lastPosition()));
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        world.workloads.onEnded(node, style);
    }

    @Override
    public void onCrashed(SimServer node) {
        world.planRestart(node);
    }

    @Override
    public void onRefused(SimServer node, String why) {
        if (!why.contains("this data directory is out of date")) {
            throw new ViolationException(node + " refuses its data: " + why);
        }
        world.workloads.forEach(workload -> workload.onOutdated(node));
        world.planRestart(node);
    }

    @Override
    public void onDiverged(SimServer node, String why) {
        count("quarantine");
        SimDisk quarantined = node.exchange(node.newDisk());
        world.workloads.forEach(workload -> workload.onQuarantined(node, quarantined));
        if (world.plan().fullDisks()) {
            // The quarantined copy keeps its space.
            world.fillDisk(node);
        }
        world.planRestart(node);
    }

    @Override
    public void onPersist(SimServer node, JournalRecord entry) {
        world.workloads.forEach(workload -> workload.onRecord(node, entry));
    }

    @Override
    public void onForced(SimServer node, long position) {
        if (!node.usesZab()) {
            world.workloads.forEach(workload -> workload.onForced(node, position));
        }
    }

    @Override
    public void onTurn(SimServer node, Node running) {
        ResourceChecker checker = resources.get(node.id);
        if (checker != null && running instanceof PaxosReplica replica) {
            checker.onTurn(node, replica, ReplyBacklog.NONE);
        }
        world.workloads.forEach(workload -> workload.onState(node, running));
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof ReplicaNote.Restored restored) {
            journalSlots.put(node.id, restored.journalSlot());
        }
        if (!(note instanceof ConsensusNote.Ignored)) {
            trace(node.id, note.toString());
            world.workloads.forEach(workload -> workload.onNote(node, note));
        }
    }
}
