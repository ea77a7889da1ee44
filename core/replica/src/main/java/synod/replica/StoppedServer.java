package synod.replica;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.JournalReader;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Entry;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.SlotRange;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.StateLoader;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.RecordCodec;
import synod.service.leaps.Leaps;
import synod.service.mirror.state.ShippingState;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.snapshot.SnapshotFile;
import synod.snapshot.SnapshotInfo;
import synod.tree.ErrorCode;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;

/**
 * Everything that the disk of a stopped server knows: its state, the slots that are known to be chosen, and the values that it
 * has accepted after them. Recovery after the loss of a quorum uses it.
 *
 * <p>The values are read when they are needed, so the disk of the journal must stay as it is until then.
 */
public final class StoppedServer implements DiskReader {
    private static final int TICK_MILLIS = 2_000;
    private static final int BATCHES = 1;

    private final NodeId self;
    private final Services services = Services.all(ZooKeeperSettings.defaults(TICK_MILLIS));
    private final StateLoader state = new StateLoader(FeatureLevel.SUPPORTED, services.hosted());
    private final AcceptedValues accepted = new AcceptedValues();
    private final Set<Long> ensembles = new TreeSet<>();
    private ReplicaIdentity identity = ReplicaIdentity.UNKNOWN;
    private long hint;

    /** A recovery gives up the later slots, although they may be chosen. */
    private long keptUpTo = Long.MAX_VALUE;

    private long earlyVotesUpTo;
    private boolean isDamaged;

    /** The name of the newest snapshot, if it is damaged and no other one has its slot. */
    private @Nullable String lostSnapshot;

    private @Nullable LogApplier applier;
    private @Nullable JournalReader reader;

    private StoppedServer(NodeId self) {
        this.self = self;
    }

    /**
     * Reads the disks of a stopped server.
     *
     * @param serverLines the lines that the server has shown in {@code /zookeeper/config}. Requests below the third feature level read them
     * @throws synod.journal.UnusableFormatException if the files have a newer format
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws UnusableStateException if another version wrote the data
     */
    public static StoppedServer read(
            NodeId self, Disk journal, Disk snapshots, JournalSettings settings, Bytes serverLines) {
        StoppedServer server = new StoppedServer(self);
        NodeStorage storage = NodeStorage.open(journal, snapshots, settings, server);
        server.isDamaged = !storage.opened().damage().isEmpty();
        server.lostSnapshot = snapshots.list().stream()
                .filter(name -> SnapshotFile.slotOf(name) > server.state.slot())
                .max(Comparator.comparingLong(SnapshotFile::slotOf))
                .orElse(null);
        server.reader = new JournalReader(journal, storage.journal().identity());
        storage.journal().close();
        server.applier = server.load(serverLines);
        return server;
    }

    /** Returns the state from which the server itself would replay. In an ensemble, each later leadership begins an epoch. */
    private LogApplier load(Bytes serverLines) {
        LogApplier loaded = state.finish();
        if (state.isSeed()) {
            zookeeper().shipping().onRestored(zookeeper().zxid());
        }
        // The header of a snapshot has the newest known members, which can be ahead of its state.
        ChosenMembership chosen = SnapshotMembers.chosenIn(state.logState());
        Membership known = state.membership();
        VoterList first = identity.firstVoters();
        if (chosen != null) {
            loaded.restoreMembership(chosen.membership(), false);
        } else if (known != null) {
            loaded.restoreMembership(first == null ? known : first.membership(List.of(), known.addresses()), false);
        } else if (first != null) {
            loaded.beginMembership(first.membership(List.of(), serverLines));
        }
        return loaded;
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
        Record decoded;
        try {
            decoded = RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("the journal's record " + position + " cannot be read (" + e.getMessage()
                    + "): another version of Synod wrote it; use that version");
        }
        switch (decoded) {
            case Record.Accepted value -> {
                if (value.slot() > state.slot()) {
                    accepted.add(position, value);
                }
            }
            case Record.ChosenUpTo chosen -> hint = chosen.extend(Math.max(hint, state.slot()));
            case Record.Identified identified -> {
                identity = identified.identity();
                ensembles.add(identity.ensembleId());
            }
            case Record.EarlyVotes early -> earlyVotesUpTo = early.upTo();
            case Record.Adopted adopted -> adopted.superseded().forEach(accepted::remove);
            case Record.Promised _ -> {}
        }
    }

    @Override
    public void checkMembers() {
        state.refuseOtherEnsemble(ensembles);
    }

    /** Returns the random number of the ensemble; 0 if it was never formed. */
    public long ensembleId() {
        return identity.ensembleId();
    }

    /** Returns the voters of the ensemble, as far as this disk knows; null if it was never formed. */
    public @Nullable VoterList voters() {
        return identity.voters();
    }

    /** Returns true if the server had all its promises and voted. */
    public boolean isVoting() {
        return identity.isVoting() && !isDamaged;
    }

    /** Returns true if the server may have given votes that never reached this disk. */
    public boolean isInDoubt() {
        return earlyVotesUpTo > chosenUpTo();
    }

    /** Returns the slot up to which everything is known to be chosen. */
    public long chosenUpTo() {
        VoterList voters = voters();
        // An observer of a single voter can have gaps, and values from its time as a voter.
        boolean isAlone = voters != null && voters.voters().equals(List.of(self));
        long known = isAlone && accepted.lastSlot() > 0 ? accepted.lastSlot() : Math.max(hint, state.slot());
        return Math.min(known, keptUpTo);
    }

    /** Returns the last slot in which the server has accepted a value, or that its snapshot contains. */
    public long lastAccepted() {
        return Math.max(state.slot(), accepted.lastSlot());
    }

    /** Returns the accepted values that are not known to be chosen, by slot. */
    public SortedMap<Long, Entry> undecided() {
        try (JournalReader.Cursor journal = openJournal()) {
            return accepted.after(chosenUpTo(), journal);
        }
    }

    private JournalReader.Cursor openJournal() {
        return Objects.requireNonNull(reader).open();
    }

    /** Returns the values of {@link #undecided} up to the first gap. Without other voters, they are the rest of the log. */
    public SortedMap<Long, Entry> undecidedWithoutGap() {
        return undecided().headMap(lastWithoutGap() + 1);
    }

    private long lastWithoutGap() {
        long last = chosenUpTo();
        while (accepted.has(last + 1)) {
            last++;
        }
        return last;
    }

    /** Returns the time of the last write that the server has accepted, in milliseconds since 1970; 0 if it has none. */
    public long lastMillis() {
        return accepted.lastMillis();
    }

    /** Returns the time of a command with requests; 0 for every other value. */
    public static long timeOf(Value value) {
        if (!(value instanceof Value.Command command)) {
            return 0;
        }
        try {
            ByteReader in = new ByteReader(command.bytes());
            int kind = in.readByte();
            return kind == BATCHES || kind == LogApplier.CONVERTED_BATCHES ? in.readLong() : 0;
        } catch (MalformedBytesException e) {
            return 0;
        }
    }

    /**
     * Applies all chosen slots, then these values, and returns the state.
     *
     * @param decided the values after {@link #chosenUpTo}, by slot, without gaps
     * @throws UnusableStateException if a chosen value is lost on this disk
     */
    public LogApplier apply(SortedMap<Long, Entry> decided) {
        try (JournalReader.Cursor journal = openJournal()) {
            return apply(decided, journal);
        }
    }

    private LogApplier apply(SortedMap<Long, Entry> decided, JournalReader.Cursor journal) {
        LogApplier log = Objects.requireNonNull(applier);
        OutgoingBatches nobody = new OutgoingBatches(NodeId.of(0), 1, 1);
        long last = decided.isEmpty() ? chosenUpTo() : decided.lastKey();
        boolean hasGap = false;
        for (long slot = log.appliedSlot() + 1; slot <= last; slot++) {
            Entry entry = slot <= chosenUpTo() ? accepted.read(slot, journal) : decided.get(slot);
            if (entry == null || entry.value() instanceof Value.Damaged) {
                throw new UnusableStateException(
                        "slot " + slot + " is lost on this disk: use the disk of another server");
            }
            if (slot > chosenUpTo()) {
                // A loss need not leave a gap: the disks may have an earlier proposal for that slot.
                log.allowLostSlots();
            }
            // Only the requests of a converted journal come before the first feature level.
            boolean needsLevel = hasGap ? timeOf(entry.value()) > 0 : isOfKind(entry.value(), BATCHES);
            if (log.followsLostSlot() && log.featureLevel() == FeatureLevel.NONE && needsLevel) {
                throw new UnusableStateException("these disks have no snapshot, and lack the beginning of the log:"
                        + " inspect the disk of another server, or restore a backup");
            }
            hasGap |= entry.ballot().equals(Ballot.ZERO) && entry.value() instanceof Value.NoOp;
            apply(log, slot, entry.value(), nobody);
        }
        return log;
    }

    private static boolean isOfKind(Value value, int kind) {
        return value instanceof Value.Command command
                && command.bytes().length() > 0
                && command.bytes().at(0) == kind;
    }

    /** Applies one chosen value. */
    static void apply(LogApplier log, long slot, Value value, OutgoingBatches nobody) {
        switch (value) {
            case Value.Command command -> log.apply(slot, command.bytes(), nobody);
            case Value.Lead _ -> log.beginLeadership(slot);
            case Value.Configure configure -> log.changeMembership(slot, configure.membership());
            case Value.NoOp _, Value.Damaged _, Value.Superseded _ -> log.skip(slot);
        }
    }

    /**
     * Returns the state of {@link #apply} for a server that continues with it.
     *
     * @throws UnusableStateException also if that state is older than a damaged snapshot
     */
    public LogApplier applyToContinue(SortedMap<Long, Entry> decided) {
        LogApplier log = apply(decided);
        if (isBeforeLostSnapshot(log.appliedSlot())) {
            throw new UnusableStateException(lostSnapshot + " is damaged, and the other files reach only slot "
                    + log.appliedSlot() + ": use the disk of another server, or restore a backup."
                    + " To give up the later writes instead, move that file out of synod/snapshots");
        }
        return log;
    }

    private boolean isBeforeLostSnapshot(long slot) {
        return lostSnapshot != null && slot < SnapshotFile.slotOf(lostSnapshot);
    }

    /** Returns the state of {@link #applyToContinue} as a new ensemble needs it: in a later epoch, and waiting for its mirrors. */
    public LogApplier recover(SortedMap<Long, Entry> decided) {
        LogApplier recovered = recover(decided, ShippingState::mirrorsToAwait);
        revokeSessions(zookeeper(), recovered.featureLevel());
        if (recovered.featureLevel() >= FeatureLevel.SECOND && ensembleOfLocks() == 0) {
            // The lost writes may contain the first grant of a lock.
            Objects.requireNonNull(services.commands().locks()).onReplaced(ensembleId());
        }
        return recovered;
    }

    /** Does the same for a single server that continues under another number. It has lost nothing, so it begins no wait for its mirrors. */
    public LogApplier renumber() {
        return recover(undecidedWithoutGap(), ShippingState::awaitedMirrors);
    }

    private LogApplier recover(SortedMap<Long, Entry> decided, Function<ShippingState, List<String>> mirrors) {
        LogApplier recovered = applyToContinue(decided);
        ShippingState shipping = zookeeper().shipping();
        List<String> awaited = mirrors.apply(shipping);
        restore(recovered);
        shipping.await(awaited, zookeeper().zxid());
        return recovered;
    }

    private void restore(LogApplier recovered) {
        if (recovered.appliedSlot() == 0) {
            // A server that loses a snapshot of slot 0 would replay its journal on the empty state, and notice nothing.
            recovered.skip(1);
        }
        // Before the leap, or a mirror that has the lost writes would look as if it were merely behind.
        zookeeper().shipping().onRestored(zookeeper().zxid());
        // A whole mirror or a fenced source continues with the zxids of another ensemble, and would go back from its
        // own. So it leaps when it becomes writable.
        if (!zookeeper().shipping().isFrozen()) {
            beginLaterEpoch(zookeeper(), recovered.featureLevel(), lastMillis());
        } else {
            zookeeper().shipping().postponeLeap();
        }
    }

    /**
     * Makes the next zxid higher than all that clients can have seen. The lost servers may have elected many leaders, and each
     * of them began an epoch.
     */
    static void beginLaterEpoch(ZooKeeperState zookeeper, int featureLevel, long timeMillis) {
        moveTo(zookeeper, Leaps.afterRecovery(zookeeper.zxid(), featureLevel), timeMillis);
    }

    /**
     * Keeps the clients of lost writes from continuing their sessions, which then expire after their timeouts. After a leap, their zxids no
     * longer look too new, so a client would go on relying on an ephemeral znode that this state lacks. Frozen data has not leapt yet.
     */
    static void revokeSessions(ZooKeeperState zookeeper, int featureLevel) {
        if (featureLevel >= FeatureLevel.FOURTH && !zookeeper.shipping().isFrozen()) {
            for (long session : zookeeper.sessions().ids()) {
                zookeeper.sessions().revoke(session);
            }
        }
    }

    /** Raises the zxid by a transaction that changes nothing. */
    static void moveTo(ZooKeeperState zookeeper, long zxid, long timeMillis) {
        Txn nothing = new Txn.Failed(zxid, timeMillis, ErrorCode.RUNTIME_INCONSISTENCY);
        new OrderedTransactions(new ZooKeeperCommands(zookeeper))
                .apply(new OrderedTransaction(0, 0, zxid, timeMillis, OpCode.ERROR, 0, nothing));
    }

    /** Applies all values, and returns the use of the state. Damage counts as data. */
    public Services.Use use() {
        SortedMap<Long, Entry> rest = undecidedWithoutGap();
        if (isDamaged || rest.size() < undecided().size() || isBeforeLostSnapshot(lastWithoutGap())) {
            return Services.Use.HOLDS_DATA;
        }
        apply(rest);
        return services.use();
    }

    public ClusterId cluster() {
        return state.clusterOfLog().apply(ensembleId());
    }

    /**
     * Returns the first state of a new timeline: that of {@link #recover}, at feature level 5 or later, and with all sessions ended.
     *
     * @param intactUpTo the end of the intact values, as the running server has judged them
     * @param awaitsMirrors false if the admin has confirmed that no mirror was promoted
     * @param coin 64 random bits
     * @throws UnusableStateException if the files end before {@code intactUpTo}
     */
    public LogApplier recoverWithoutSessions(long intactUpTo, boolean awaitsMirrors, long coin) {
        if (isDamaged) {
            // A damaged slot may still show an earlier proposal.
            accepted.remove(new SlotRange(intactUpTo + 1, intactUpTo + 1));
        }
        if (!accepted.has(intactUpTo + 1)) {
            // The preview has shown that a gap ends the log, such as the one after a snapshot on a reverted volume.
            keptUpTo = Math.max(intactUpTo, state.slot());
        }
        if (lastWithoutGap() < intactUpTo) {
            throw new UnusableStateException("the preview has promised slot " + intactUpTo + ", but "
                    + (lostSnapshot == null ? "the journal" : lostSnapshot)
                    + " is damaged, and the files reach only slot " + lastWithoutGap()
                    + ". Preview the recovery again on each survivor to see what is left, or restore a backup");
        }
        LogApplier recovered = apply(undecidedWithoutGap());
        ShippingState shipping = zookeeper().shipping();
        List<String> awaited = awaitsMirrors ? shipping.mirrorsToAwait() : List.of();
        restore(recovered);
        recovered.apply(
                recovered.appliedSlot() + 1, LogApplier.raise(FeatureLevel.FIFTH), new OutgoingBatches(self, 1, 1));
        ZooKeeperState zookeeper = zookeeper();
        // The lost writes may contain the first grant of a lock, so the next master must wait in any case.
        Objects.requireNonNull(services.commands().locks()).onReplaced(ensembleId());
        // The sessions of a whole mirror belong to its source.
        if (shipping.whole() == null) {
            OrderedTransactions transactions = new OrderedTransactions(services.commands());
            for (long session : zookeeper.sessions().ids()) {
                long zxid = zookeeper.zxid() + 1;
                Txn end = new Txn.CloseSession(
                        zxid, lastMillis(), session, zookeeper.tree().ephemerals(session, Bytes.EMPTY));
                transactions.apply(
                        new OrderedTransaction(session, 0, zxid, lastMillis(), OpCode.CLOSE_SESSION, 0, end));
            }
        }
        shipping.onRecovered(zookeeper.zxid(), coin, awaited);
        return recovered;
    }

    /** Returns the znodes and sessions of the state. */
    public ZooKeeperState zookeeper() {
        return services.zookeeper();
    }

    /** Returns the ensemble that has granted the locks of the state; 0 for none. */
    public long ensembleOfLocks() {
        return Objects.requireNonNull(services.commands().locks()).ensemble();
    }
}
