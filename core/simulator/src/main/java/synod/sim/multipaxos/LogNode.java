package synod.sim.multipaxos;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.kernel.Outbox;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.Damage;
import synod.multipaxos.DiskPressure;
import synod.multipaxos.DiskReplacedException;
import synod.multipaxos.Event;
import synod.multipaxos.Hosting;
import synod.multipaxos.Message;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.Notice;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.multipaxos.Restored;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.wire.peer.ValueCodec;

/**
 * Node with the core of the log only. Its journal is a list in memory, and its state machine is a digest of the
 * delivered values. It is much faster than a whole server, so the rules of the log are tested with many more seeds.
 */
final class LogNode extends ClusterNode implements Effects<Message, Record, Value> {
    private static final long FETCH_NANOS = 50_000_000;
    private static final int MAX_HELD = 100_000;

    /** The pressure on the disk rises by one level with this many records that wait for it. */
    private static final int RECORDS_PER_PRESSURE = 8;

    /** State after a slot. The membership is null until it changes for the first time. */
    record State(long slot, long digest, @Nullable ChosenMembership membership) {
        static final State EMPTY = new State(0, 0, null);
    }

    /** The content of a disk. */
    private static final class Disk {
        final int number;
        final List<Record> journal = new ArrayList<>();
        State snapshot = State.EMPTY;
        boolean isBlank = true;
        Damage damage = Damage.NONE;

        Disk(int number) {
            this.number = number;
        }
    }

    private final PaxosSettings settings;
    private final int snapshotSlots;
    private final ReadChecker reads;

    // On disk.
    private Disk disk = new Disk(0);
    private boolean mayBeDamaged;
    private boolean wasDamaged;
    private int lastDiskNumber;

    /** A disk that was taken out of this machine. */
    private @Nullable Disk spare;

    /** True if the core has refused the disk. The operator then starts it with an empty one. */
    private boolean isDiskRefused;

    // In memory.
    private @Nullable MultiPaxos core;
    private final List<Record> unsynced = new ArrayList<>();
    private Outbox outbox = new Outbox(0);
    private boolean isSyncing;
    private DiskPressure pressure = DiskPressure.NONE;
    private long persisted;
    private long durable;
    private State state = State.EMPTY;
    private boolean isSaving;
    private boolean isFetching;

    /** True if this node could vote when it last wrote a record. */
    private boolean isVoting = true;

    /** @param snapshotSlots number of delivered slots between two snapshots */
    LogNode(
            LogCluster cluster,
            int number,
            NodeClock clock,
            PaxosSettings settings,
            int snapshotSlots,
            ReadChecker reads) {
        super(cluster, number, clock);
        this.settings = settings;
        this.snapshotSlots = snapshotSlots;
        this.reads = reads;
    }

    MultiPaxos core() {
        if (core == null) {
            throw new IllegalStateException("n" + number + " is down");
        }
        return core;
    }

    State state() {
        return state;
    }

    /** Returns a number that is different for each disk of this machine. */
    int diskNumber() {
        return disk.number;
    }

    boolean isLeaseValid() {
        return core != null && core.liveness(nowNanos()).isLeaseValid();
    }

    // Start and end.

    @Override
    void restore() {
        VoteLedger.Restored found = new VoteLedger.Restored(disk.snapshot.slot);
        for (Record entry : disk.journal) {
            switch (entry) {
                case Record.Accepted accepted -> {
                    if (!(accepted.value() instanceof Value.Damaged)) {
                        found.accepted(accepted.slot(), accepted.ballot());
                    }
                }
                case Record.ChosenUpTo _, Record.EarlyVotes _, Record.Adopted _ -> {
                    // None is a promise.
                }
                case Record.Promised promise -> found.promised(promise.ballot());
                case Record.Identified identified ->
                    found.identified(identified.identity().generations());
            }
        }
        cluster.ledger().restored(number, found, wasDamaged);
        wasDamaged = false;
        state = disk.snapshot;
        Restored restored = new Restored(
                cluster.configuredMembership(this, disk.isBlank),
                disk.snapshot.slot,
                disk.snapshot.membership,
                recordsAfter(disk.snapshot.slot),
                disk.damage,
                disk.isBlank,
                cluster.coin(this));
        core = MultiPaxos.restore(id, settings, restored, Hosting.BARE, nowNanos());
        pressure = DiskPressure.NONE;
        persisted = 0;
        durable = 0;
        isSaving = false;
        isFetching = false;
    }

    private List<Record> recordsAfter(long snapshotSlot) {
        List<Record> recordsAfter = new ArrayList<>();
        for (Record entry : disk.journal) {
            if (!(entry instanceof Record.Accepted accepted) || accepted.slot() > snapshotSlot) {
                recordsAfter.add(entry);
            }
        }
        return recordsAfter;
    }

    @Override
    void onEnded(boolean isPowerLoss) {
        core = null;
        outbox = new Outbox(0);
        isSyncing = false;
        // After a power loss, only a part of the unsynced records remains. A killed process loses none.
        int survivors = isPowerLoss ? cluster.diskRandom().nextInt(unsynced.size() + 1) : unsynced.size();
        for (Record entry : unsynced.subList(0, survivors)) {
            store(entry);
        }
        unsynced.clear();
        if (isDiskRefused) {
            isDiskRefused = false;
            eraseDisk();
        }
    }

    private void store(Record entry) {
        disk.isBlank = false;
        disk.journal.add(entry);
        VoteLedger ledger = cluster.ledger();
        switch (entry) {
            case Record.Accepted accepted ->
                ledger.accepted(
                        number, accepted.slot(), accepted.ballot(), ValueCodec.encode(accepted.value()), isVoting);
            case Record.ChosenUpTo chosen -> cluster.memberships().onStored(this, chosen.slot());
            case Record.Promised promise -> ledger.promised(number, promise.ballot());
            case Record.Identified identified ->
                ledger.identified(number, identified.identity().generations());
            case Record.EarlyVotes _, Record.Adopted _ -> {}
        }
    }

    // Turns.

    @Override
    void begin(long now) {}

    @Override
    void decide(long now) {
        if (core().deadline() <= nowNanos()) {
            step(new Event.Tick(cluster.coin(this)));
        }
    }

    @Override
    void end(long now) {
        flush();
        boolean isDue = state.slot - disk.snapshot.slot >= snapshotSlots && !isSaving && !isFetching;
        if (isDue) {
            save();
        }
    }

    @Override
    long deadline() {
        return core().deadline();
    }

    void step(Event event) {
        try {
            reportDisk();
            core().step(nowNanos(), event, this);
            core().inform(Notice.Allowed.ASKER_VOTES);
            if (number % 2 == 0) {
                // As in an upgrade, some leaders ask for the full lease in each round, and others only for what their
                // reads need.
                core().inform(Notice.Allowed.SHORT_LEASES);
            }
        } catch (DiskReplacedException e) {
            if (!mayBeDamaged) {
                throw new LogViolationException("MC9: n" + number + " refuses its only disk");
            }
            cluster.note(this, "refuses its disk");
            isDiskRefused = true;
            int ended = incarnation() + 1;
            cluster.queue().at(cluster.queue().now() + FETCH_NANOS, () -> {
                if (incarnation() == ended) {
                    start();
                }
            });
            throw new NodeCrashException();
        }
    }

    private void reportDisk() {
        DiskPressure[] levels = DiskPressure.values();
        DiskPressure now = levels[Math.min(unsynced.size() / RECORDS_PER_PRESSURE, levels.length - 1)];
        if (now != pressure) {
            pressure = now;
            core().step(nowNanos(), new Event.DiskChanged(now, false, false), this);
        }
    }

    @Override
    void receive(int from, Object message) {
        if (cluster.trace().isEnabled()) {
            cluster.trace().line("n" + number, "from n" + from + ": " + message);
        }
        input(() -> step(new Event.Received(NodeId.of(from), (Message) message)));
    }

    @Override
    void linkUp(NodeId peer) {
        step(new Event.LinkUp(peer));
    }

    @Override
    void linkDown(NodeId peer) {
        step(new Event.LinkDown(peer));
    }

    @Override
    void handOver() {
        step(new Event.Transfer(null));
    }

    @Override
    void check() {
        cluster.applied(this, state.slot, state.slot, state.digest);
        reads.checkLeases(this);
        cluster.memberships().check(this);
        if (core().chosenUpTo() != state.slot) {
            throw new LogViolationException("n" + number + " reports slots up to " + core().chosenUpTo()
                    + " as delivered, but has delivered slots up to " + state.slot);
        }
        if (outbox.size() > MAX_HELD) {
            throw new LogViolationException("n" + number + " has " + outbox.size() + " waiting messages");
        }
    }

    // Effects.

    @Override
    public void persist(Record entry) {
        beforeEffect();
        isVoting = !cluster.changesMembership() || core().status().isVoting();
        unsynced.add(entry);
        persisted++;
        long slot = entry instanceof Record.Accepted accepted ? accepted.slot() : 0;
        cluster.trace().mix(number, slot);
    }

    @Override
    public void send(NodeId to, Message message) {
        beforeEffect();
        cluster.memberships().onSent(this, to, message);
        outbox.performAfter(persisted, () -> dispatch(to, message));
    }

    @Override
    public void sendAhead(NodeId to, Message message) {
        beforeEffect();
        cluster.memberships().onSent(this, to, message);
        dispatch(to, message);
    }

    private void dispatch(NodeId to, Message message) {
        if (message instanceof Message.Promise promise) {
            cluster.ledger().onPromiseSent(number, promise.ballot());
        } else if (message instanceof Message.Accepted accepted) {
            cluster.ledger().onAcceptedSent(number, accepted.ballot(), accepted.firstSlot(), accepted.lastSlot());
        }
        if (message instanceof Message.LeaderVote leaders) {
            Message.Accepted vote = leaders.vote();
            cluster.ledger().onAcceptedSent(number, vote.ballot(), vote.lastSlot(), vote.lastSlot());
        }
        if (to.equals(id)) {
            input(() -> step(new Event.Received(id, message)));
        } else {
            cluster.trace().mix(number << 8 | to.value(), 0);
            cluster.network().send(number, to.value(), message);
        }
    }

    @Override
    public void deliver(long slot, Value value) {
        if (slot != state.slot + 1) {
            throw new LogViolationException("n" + number + " delivers slot " + slot + " after slot " + state.slot);
        }
        Bytes bytes = ValueCodec.encode(value);
        state = new State(
                slot, 31 * state.digest + bytes.hashCode(), core().status().chosenMembership());
        cluster.applied(this, state.slot, state.slot, state.digest);
        reads.delivered(slot);
    }

    /**
     * LEASE: while a leader may answer reads alone, no quorum promises a higher ballot. The quorum of an earlier membership
     * does not count, because it can choose nothing new.
     */
    private void requireNoLeaseBelow(Ballot ballot) {
        for (ClusterNode node : cluster.nodes()) {
            LogNode other = (LogNode) node;
            if (other != this
                    && other.isLeaseValid()
                    && other.membershipSlot() <= membershipSlot()
                    && other.core().status().ballot().isBelow(ballot)) {
                throw new LogViolationException("LEASE: n" + number + " has the promises of a quorum for " + ballot
                        + " while n" + other.number + " has a valid lease under "
                        + other.core().status().ballot());
            }
        }
    }

    private long membershipSlot() {
        ChosenMembership membership = core().status().chosenMembership();
        return membership == null ? 0 : membership.slot();
    }

    @Override
    public void note(Note note) {
        if (note instanceof ConsensusNote consensus) {
            check(consensus);
        }
        if (cluster.trace().isEnabled() && !(note instanceof ConsensusNote.Ignored)) {
            cluster.trace().line("n" + number, note.toString());
        }
    }

    private void check(ConsensusNote note) {
        switch (note) {
            case ConsensusNote.ReadReady ready -> reads.ready(this, ready.token(), ready.slot());
            case ConsensusNote.Elected elected -> cluster.ledger().elected(number, elected.ballot());
            case ConsensusNote.LeaderChanged changed -> {
                if (id.equals(changed.leader())) {
                    requireNoLeaseBelow(changed.ballot());
                }
            }
            case ConsensusNote.NeedsSnapshot need -> fetch(need.from());
            case ConsensusNote.MembershipComplete complete -> {
                long slot = complete.slot();
                cluster.memberships().onComplete(this, slot);
                cluster.onMembershipComplete(slot, core().status().membership());
            }
            case ConsensusNote.Recovering recovering -> cluster.onRecovering(this, recovering.generation());
            case ConsensusNote.Recovered recovered -> cluster.memberships().onRecovered(this, recovered.generation());
            case ConsensusNote.PromisesLost _, ConsensusNote.ValueLost _ ->
                throw new LogViolationException("n" + number + " stops although a quorum has intact copies: " + note);
            case ConsensusNote.Campaigning _,
                    ConsensusNote.SteppedDown _,
                    ConsensusNote.SeedRejected _,
                    ConsensusNote.QuorumLost _,
                    ConsensusNote.QuorumRegained _,
                    ConsensusNote.Ignored _,
                    ConsensusNote.ReadRefused _,
                    ConsensusNote.ProposalDropped _,
                    ConsensusNote.TransferFailed _,
                    ConsensusNote.SlotRepaired _,
                    ConsensusNote.EnsembleFormed _,
                    ConsensusNote.MembershipChanged _,
                    ConsensusNote.MembershipChangeRefused _ -> {}
        }
    }

    // Disk.

    private void flush() {
        if (isSyncing || unsynced.isEmpty()) {
            return;
        }
        isSyncing = true;
        int count = unsynced.size();
        later(cluster.queue().now() + cluster.fsyncNanos(this), () -> {
            if (cluster.failsFsync(this)) {
                end(true);
                return;
            }
            for (Record entry : unsynced.subList(0, count)) {
                store(entry);
            }
            unsynced.subList(0, count).clear();
            durable += count;
            isSyncing = false;
            input(() -> outbox.onDurable(durable));
            flush();
        });
    }

    /** Saves a snapshot of the state, and removes the records that it replaces. */
    private void save() {
        isSaving = true;
        State saved = state;
        core().standingRecords().forEach(this::persist);
        flush();
        long needed = persisted;
        later(cluster.queue().now() + 2 * cluster.fsyncNanos(this), () -> saveWhenDurable(saved, needed));
    }

    private void saveWhenDurable(State saved, long needed) {
        if (durable < needed) {
            later(cluster.queue().now() + FETCH_NANOS, () -> saveWhenDurable(saved, needed));
            return;
        }
        install(saved);
        isSaving = false;
        input(() -> step(new Event.SnapshotSaved(saved.slot)));
    }

    private void install(State newer) {
        cluster.ledger().snapshot(number, newer.slot);
        cluster.memberships().onStored(this, newer.slot);
        disk.snapshot = newer;
        List<Record> recordsAfter = recordsAfter(newer.slot);
        disk.journal.clear();
        disk.journal.addAll(recordsAfter);
    }

    /** Fetches the snapshot of another node, and restarts with it. */
    private void fetch(NodeId from) {
        if (isFetching) {
            return;
        }
        isFetching = true;
        later(cluster.queue().now() + FETCH_NANOS, () -> {
            isFetching = false;
            LogNode other = (LogNode) cluster.nodes().get(from.value() - 1);
            boolean isReachable = other.isUp() && !cluster.network().isCut(from.value(), number);
            if (isReachable && other.disk.snapshot.slot > state.slot) {
                cluster.note(this, "has fetched a snapshot of slot " + other.disk.snapshot.slot);
                for (Record entry : unsynced) {
                    store(entry);
                }
                unsynced.clear();
                install(other.disk.snapshot);
                cluster.restart(this);
            }
        });
    }

    @Override
    boolean isDamageable() {
        return mayBeDamaged;
    }

    @Override
    void mayBeDamaged(boolean on) {
        mayBeDamaged = on;
    }

    /** Loses the value of an accepted slot, or a whole record. */
    @Override
    @Nullable
    String damage() {
        if (disk.journal.isEmpty()) {
            return null;
        }
        wasDamaged = true;
        int place = cluster.diskRandom().nextInt(disk.journal.size());
        Record entry = disk.journal.get(place);
        if (entry instanceof Record.Accepted accepted && cluster.diskRandom().nextBoolean()) {
            disk.journal.set(place, new Record.Accepted(accepted.ballot(), accepted.slot(), Value.DAMAGED));
            disk.damage = disk.damage == Damage.NONE ? Damage.VALUES : disk.damage;
            return "the value of slot " + accepted.slot();
        }
        disk.journal.remove(place);
        disk.damage = Damage.RECORDS;
        return entry.toString();
    }

    /** Takes the disk out. A machine with a bad disk may get its previous disk back instead of an empty one. */
    @Override
    void loseDisk() {
        Disk previous = spare;
        spare = disk;
        eraseDisk();
        if (previous != null
                && mayBeDamaged
                && cluster.changesMembership()
                && cluster.diskRandom().nextBoolean()) {
            cluster.note(this, "gets its previous disk back");
            disk = previous;
        }
    }

    private void eraseDisk() {
        disk = new Disk(++lastDiskNumber);
        wasDamaged = true;
    }
}
