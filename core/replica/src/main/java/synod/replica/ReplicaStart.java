package synod.replica;

import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.replica.log.LogApplier;
import synod.replica.log.ServerStart;
import synod.replica.migration.WayBack;
import synod.replica.paxos.PaxosLog;
import synod.replica.paxos.PaxosLogLoader;
import synod.replica.snapshot.StateLoader;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionSecrets;
import synod.snapshot.SnapshotInfo;

/**
 * Restores a replica from its disk: from the newest good snapshot, if there is one, then from all records of the journal in
 * order, then from the damage that the journal found. {@link NodeStorage#open} reads the disk in this order.
 */
public final class ReplicaStart implements DiskReader {
    private final ReplicaSettings settings;
    private final Services services;
    private final StateLoader state;
    private final PaxosLogLoader log;
    private @Nullable WayBack wayBack;
    private long waitedNanos;

    /** Creates a start without data. */
    public ReplicaStart(ReplicaSettings settings) {
        this(settings, Services.all(settings.zookeeper()));
    }

    /**
     * Creates a start without data.
     *
     * @param services without data; they belong to this start
     */
    public ReplicaStart(ReplicaSettings settings, Services services) {
        this.settings = settings;
        this.services = services;
        this.state = new StateLoader(settings.upgrade().levels(), services.hosted());
        this.log = new PaxosLogLoader(
                settings.self(),
                settings.membership(),
                settings.paxos(),
                settings.zookeeper().reads() != ReadMode.QUORUM);
    }

    /**
     * Lets the first election begin without the usual wait. This is safe only for the first start of a disk that a switch
     * names: after any earlier start, this server may have granted a lease.
     */
    public void skipFirstWait() {
        waitedNanos = settings.paxos().electionTimeoutNanos();
    }

    /** Allows the replica to return to ZAB. */
    public void allow(WayBack way) {
        wayBack = way;
    }

    @Override
    public void snapshot(SnapshotInfo info) {
        state.begin(info);
    }

    @Override
    public void abandonSnapshot() {
        state.clear();
    }

    @Override
    public void block(Bytes block) {
        state.block(block);
    }

    @Override
    public void record(long position, JournalRecord entry) {
        log.record(position, entry, state.slot());
    }

    @Override
    public void checkMembers() {
        // With server lines, a server has a port for other members, whichever servers they list.
        if (settings.members().listed().length() == 0
                && settings.membership().observers().isEmpty()) {
            log.refuseMissingVoters(state.membership());
        }
    }

    /** Starts a simulated replica. Its passwords follow from the coin. */
    public Replica start(OpenedJournal opened, Ports ports, long now, long wallMillis, long coin) {
        return start(opened, ports, new ServerStart(settings.self(), now, wallMillis, coin));
    }

    /**
     * Starts the replica.
     *
     * @param opened the journal and its damage
     * @throws synod.replica.log.UnusableStateException if the data cannot be used and no other server can repair them
     */
    public Replica start(OpenedJournal opened, Ports ports, ServerStart start) {
        LogApplier loaded = state.finish();
        long seed = state.isSeed() ? loaded.identity() : 0;
        if (state.isSeed()) {
            services.zookeeper().shipping().onRestored(services.zookeeper().zxid());
        }
        PaxosLog paxos = log.start(
                opened,
                state.slot(),
                state.hasSnapshot(),
                state.membership(),
                state.logState(),
                seed,
                ports,
                ports,
                ports::note,
                start.now() - waitedNanos,
                start.coin());
        Replica replica = new Replica(settings, ports, paxos, loaded, services, start, opened.diskId(), wayBack);
        ZooKeeperState zookeeper = services.zookeeper();
        if (state.isSeed() && zookeeper.isMigrating()) {
            // A new ensemble has no way back to ZAB, so its sessions do not need the passwords of Apache ZooKeeper.
            replica.switcher().finish(new SessionSecrets(start.key()).nextEnsembleKey());
        }
        ports.note(new ReplicaNote.Restored(
                state.slot(),
                log.lastSlot(),
                zookeeper.zxid(),
                zookeeper.tree().nodeCount(),
                zookeeper.sessions().size()));
        return replica;
    }
}
