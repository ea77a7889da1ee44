package synod.sim.world;

import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.DurabilityNote;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.log.Durability;
import synod.replica.log.ReplyBacklog;
import synod.replica.migration.ProtocolEnd;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/** Connects the servers of a world to its workloads, its checkers and its restarts. */
final class WorldOwner implements ServerOwner {
    private static final JournalSettings LARGE_JOURNAL = new JournalSettings(1 << 20, 1 << 16, 1 << 22, 1);

    /** The log after a switch begins with a snapshot of this slot, which the other protocol has committed. */
    private static final long SLOT_OF_SWITCH = 1;

    private final World world;
    private final UnaryOperator<ZooKeeperSettings> service;

    /** Each switch to Multi-Paxos begins a new log. The key is the zxid of the switch, or 0. */
    private final TreeMap<Long, WorldChecker> checkers = new TreeMap<>();

    /** Zxids grow across switches, and a replaced server forgets its last one. So one checker follows all of ZAB. */
    private final ZabLogChecker zabChecker;

    final ExpiryChecker expiries;

    /** @param service changes the settings of the ZooKeeper service of all servers */
    WorldOwner(World world, UnaryOperator<ZooKeeperSettings> service) {
        this.world = world;
        this.service = service;
        this.expiries = new ExpiryChecker(world);
        this.zabChecker = new ZabLogChecker(world);
    }

    WorldChecker checker(SimServer node) {
        return checkers.computeIfAbsent(
                node.lastSwitch(),
                zxid -> new WorldChecker(world, zxid == 0 ? world.workloads.seededSlot() : SLOT_OF_SWITCH));
    }

    @Override
    public ServerSetup setup(SimServer node) {
        boolean isTiny = world.settings().tiny();
        ReplicaSettings usual = isTiny
                ? ReplicaSettings.tiny(node.id, world.membership()).withTinyLog()
                : ReplicaSettings.defaults(node.id, world.membership(), 2_000);
        ReplicaSettings own = world.workloads.settings(node, usual.withZooKeeper(service.apply(usual.zookeeper())));
        return new ServerSetup(
                own,
                world.workloads.services(own),
                world.workloads.journal(node, isTiny ? JournalSettings.tiny() : LARGE_JOURNAL),
                world.workloads.protocols(own));
    }

    @Override
    public HostLimits limits(SimServer node) {
        return world.workloads.limits(node);
    }

    @Override
    public void onRequestsChecked() {
        world.judge(Check.REQUEST_MEMORY);
    }

    @Override
    public ReplyBacklog backlog(SimServer node) {
        return world.workloads.backlog(node);
    }

    @Override
    public @Nullable MirrorPort mirrors(SimServer node) {
        return world.workloads.mirrors(node);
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

    // ---- start and end

    @Override
    public void onStarted(SimServer node, NodeStorage storage) {

        if (node.usesZab()) {
            zabChecker.onStarted(node, storage);
        } else {
            checker(node).onStarted(node, storage);
        }
        world.workloads.forEach(
                workload -> workload.onStarted(node, storage.journal().lastPosition()));
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        checker(node).onEnded(node);
        world.workloads.onEnded(node, style);
    }

    @Override
    public void onCrashed(SimServer node) {
        world.planRestart(node);
    }

    @Override
    public void onRefused(SimServer node, String why) {
        if (node.mayLoseDisk() && why.contains("Move the data directory away")) {
            count("unusable data at start");
            reformat(node);
        } else {
            world.workloads.onRefused(node, why);
        }
        world.planRestart(node);
    }

    /** A node may refuse to start with its data only if its disk may lose data. */
    @Override
    public void onCannotStart(SimServer node, RuntimeException reason) {
        if (!node.mayLoseDisk()) {
            throw new ViolationException(node + " cannot start, but its disk has no faults: " + reason.getMessage());
        }
        count("unusable data at start");
        reformat(node);
        world.planRestart(node);
    }

    /** Replaces the disk by an empty one. Call this only while the process is down. */
    void reformat(SimServer node) {
        exchangeDisk(node, node.newDisk());
        trace(node.id, "gets an empty disk");
        world.onDiskReplaced();
    }

    SimDisk exchangeDisk(SimServer node, SimDisk other) {
        checkers.values().forEach(checker -> checker.onDiskExchanged(node, other));
        return node.exchange(other);
    }

    @Override
    public void onLeft(SimServer node, ProtocolEnd end) {
        zabChecker.onLeft(node, end.change());
        world.workloads.forEach(workload -> workload.onLeft(node, end));
    }

    // ---- events of the log

    @Override
    public void onPersist(SimServer node, JournalRecord entry) {
        world.workloads.forEach(workload -> workload.onRecord(node, entry));
        if (node.usesZab()) {
            zabChecker.onPersist(node, entry);
        } else {
            checker(node).onPersist(node, entry);
            world.workloads.forEach(workload -> workload.onPersist(node));
        }
    }

    @Override
    public void onForced(SimServer node, long position) {
        if (node.usesZab()) {
            zabChecker.onForced(node, position);
        } else {
            checker(node).onForced(node, position);
            world.workloads.forEach(workload -> workload.onForced(node, position));
        }
    }

    @Override
    public Durability.Mode durability(SimServer node) {
        Durability.Mode[] mode = {Durability.Mode.DISK};
        world.workloads.forEach(workload -> mode[0] = workload.durability(node, mode[0]));
        return mode[0];
    }

    @Override
    public void onWritten(SimServer node, long position) {
        checker(node).onWritten(node, position);
    }

    @Override
    public void onNewBoot(SimServer node) {
        checker(node).onNewBoot(node);
    }

    @Override
    public void onLoaded(SimServer node, ZooKeeperState state) {
        world.workloads.forEach(workload -> workload.onLoaded(node, state));
    }

    @Override
    public void syncHistory(SimServer node) {
        world.workloads.forEach(workload -> workload.syncHistory(node));
    }

    @Override
    public void onSnapshotSaved(SimServer node, long slot) {
        if (!node.usesZab()) {
            checker(node).onSnapshotSaved(node, slot);
        }
    }

    @Override
    public void onSend(SimServer node, PeerMessage message) {
        checker(node).onSend(node, message);
        if (message instanceof PeerMessage.SwitchReport report && report.hasStoredSwitch()) {
            world.workloads.forEach(workload -> workload.onSwitchStored(node));
        }
    }

    @Override
    public void onReply(SimServer node, Node running) {
        if (running instanceof PaxosReplica replica) {

            checker(node).onReply(node, replica);
        } else {
            zabChecker.onReply(node, running);
        }
    }

    @Override
    public void onTurn(SimServer node, Node running) {
        if (running instanceof PaxosReplica replica) {
            checker(node).onTurn(node, replica);
        } else {
            zabChecker.onTurn(node, running);
        }
        if (!running.divergedPeers().isEmpty()) {
            throw new ViolationException(
                    node + " has diverged from " + running.divergedPeers() + ", but no disk was rolled back");
        }
        world.workloads.forEach(workload -> workload.onState(node, running));
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof ConsensusNote.Ignored ignored) {
            if (ignored.reason() == ConsensusNote.IgnoreReason.LOG_FULL) {
                count(LeaderLosses.NO_ROOM);
            }
            return;
        }
        if (world.isTraced()) {
            trace(node.id, note.toString());
        }
        if (note instanceof ReplicaNote.Restored restored) {
            checker(node).onRestored(node, restored.journalSlot());
        }
        world.workloads.forEach(workload -> workload.onNote(node, note));
        if (note instanceof ConsensusNote ofLog) {
            onConsensusNote(node, ofLog);
        } else if (note instanceof DurabilityNote.AllInDoubt loss) {
            checker(node).onAllInDoubt(loss.keptUpTo());
        } else if (note instanceof ClientNote.SessionSilent silent) {
            expiries.onSilent(silent);
        } else if (note instanceof ClientNote.SessionExpired expired) {
            count("session expired");
            if (!expiries.onExpired(expired.session())) {
                checker(node).onExpired(node.id, expiries.graceMillis(node.id, expired.session()));
            }
        } else if (note instanceof SnapshotNote.SnapshotAbandoned) {
            count(LeaderLosses.NO_SNAPSHOT);
        } else if (note instanceof SnapshotNote.SnapshotFetched snapshot) {
            count("snapshot fetched");
            checker(node).onFetched(node, snapshot.slot());
        }
    }

    private void onConsensusNote(SimServer node, ConsensusNote note) {
        switch (note) {
            case ConsensusNote.Elected _ -> {
                if (!world.isVoter(node.id) && !world.workloads.changesMembers()) {
                    throw new ViolationException(node + " leads, but is not a voter");
                }
                count("election");
                checker(node).onElected(node.id);
                expiries.onElected(node.id);
            }
            case ConsensusNote.SteppedDown stepped -> {
                checker(node).onSteppedDown(node.id);
                expiries.onSteppedDown(stepped);
            }
            case ConsensusNote.Recovered _ -> count("recovered from a lost disk");
            case ConsensusNote.SlotRepaired _ -> count("slot repaired");
            case ConsensusNote.ReadReady _,
                    ConsensusNote.Campaigning _,
                    ConsensusNote.LeaderChanged _,
                    ConsensusNote.SeedRejected _,
                    ConsensusNote.QuorumLost _,
                    ConsensusNote.QuorumRegained _,
                    ConsensusNote.Ignored _,
                    ConsensusNote.ReadRefused _,
                    ConsensusNote.NeedsSnapshot _,
                    ConsensusNote.ProposalDropped _,
                    ConsensusNote.TransferFailed _,
                    ConsensusNote.ValueLost _,
                    ConsensusNote.EnsembleFormed _,
                    ConsensusNote.Recovering _,
                    ConsensusNote.PromisesLost _,
                    ConsensusNote.MembershipChanged _,
                    ConsensusNote.MembershipComplete _,
                    ConsensusNote.MembershipChangeRefused _ -> {
                // The trace is sufficient.
            }
        }
    }
}
