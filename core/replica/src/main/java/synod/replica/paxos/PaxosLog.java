package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.kernel.Outbox;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.DiskPressure;
import synod.multipaxos.DiskReplacedException;
import synod.multipaxos.Entry;
import synod.multipaxos.Event;
import synod.multipaxos.JournalNote;
import synod.multipaxos.Lineage;
import synod.multipaxos.LineageNote;
import synod.multipaxos.Liveness;
import synod.multipaxos.LogExtent;
import synod.multipaxos.LogMatching;
import synod.multipaxos.LogMemory;
import synod.multipaxos.LogStatus;
import synod.multipaxos.Message;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.Notice;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.catchup.JournalSource;
import synod.replica.log.Confirmation;
import synod.replica.log.DivergedException;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.LineageCodec;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.ValueCodec;

/**
 * The ordered log on Multi-Paxos. It carries out the effects of the core: records go to the journal, and messages that rest
 * on them leave when they are durable. The core decides about every message; this class only tells it how the disks are doing.
 */
public final class PaxosLog implements OrderedLog {
    private final NodeId self;
    private final Membership first;
    private final MultiPaxos core;
    private final Ports ports;
    private final LogJournal journal;
    private final boolean isLeaseEnough;
    private final Outbox outbox;

    /** The messages that wait only for the kernel. */
    private final Outbox earlyOutbox;

    private final JournalSource source;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final ArrayDeque<Note> reports = new ArrayDeque<>();
    private final CoreEffects effects = new CoreEffects();
    private @Nullable LogDelivery delivery;
    private Event.DiskChanged disk = new Event.DiskChanged(DiskPressure.NONE, false, false);
    private LongFunction<ClusterId> clusters = ClusterId::first;
    private boolean isOutOfSpace;
    private boolean isHeld;
    private boolean hasSentHeartbeat;
    private @Nullable Runnable handOver;

    /** The end of the records that this server has written as an old copy. */
    private long oldCopyPosition;

    private boolean wasFull;
    private long memoryWaits;
    /** The answer to the last change of the members; null if it was proposed. */
    private @Nullable ChangeRefusal changeRefusal;

    /**
     * @param first the first members, which apply until the log has others
     * @param core restored from the journal
     * @param isLeaseEnough true if a leader may answer {@link #readIndex} from its lease, without a quorum
     */
    PaxosLog(
            NodeId self,
            Membership first,
            MultiPaxos core,
            PaxosSettings settings,
            LogJournal journal,
            boolean isLeaseEnough,
            Ports ports) {
        this.self = self;
        this.first = first;
        this.core = core;
        this.outbox = new Outbox(journal.durable());
        this.earlyOutbox = new Outbox(journal.durable());
        this.isLeaseEnough = isLeaseEnough;
        this.ports = ports;
        this.journal = journal;
        this.source =
                new JournalSource(self, settings, journal.index(), core.memory().lastSnapshot(), ports, ports::note);
    }

    /** Registers the receiver of the slots, once and before any input. Its parts need this log, so it cannot exist earlier. */
    void start(LogDelivery receiver) {
        delivery = receiver;
    }

    /** See {@link MultiPaxos#status}. */
    public LogStatus status() {
        return core.status();
    }

    Liveness liveness(long now) {
        return core.liveness(now);
    }

    LogMatching matching() {
        return core.matching();
    }

    long deadline() {
        return core.deadline();
    }

    /** See {@link MultiPaxos#inform}. */
    public void inform(Notice notice) {
        core.inform(notice);
    }

    public ReplicaIdentity identity() {
        return status().identity();
    }

    /** See {@link LogExtent#intactUpTo}. */
    public long intactUpTo() {
        return core.extent().intactUpTo();
    }

    /** See {@link LogMatching#isStranded}. */
    public boolean isStranded(long now, NodeId peer) {
        return core.matching().isStranded(now, peer);
    }

    /** See {@link LogExtent#highestSlot}. */
    public long highestSlot() {
        return core.extent().highestSlot();
    }

    /** Returns true if this server has just heard another one that leads. */
    public boolean hearsLeader(long now) {
        return !status().isLeading() && liveness(now).isInTouch();
    }

    /** See {@link LogStatus#isInDoubt}. */
    public boolean isInDoubt() {
        return status().isInDoubt();
    }

    /** Returns true until the disk has all that this server has learnt again as an old copy. */
    public boolean isOldCopyOnDisk() {
        return status().isOldCopy() || journal.durable() < oldCopyPosition;
    }

    /** Returns true if the journal has a lineage, which it has from feature level 5 on. */
    public boolean matchesLogs() {
        return core.matching().lineage() != null;
    }

    /** Returns true if this server has sent or answered a heartbeat since the last call. */
    boolean takeHeartbeat() {
        boolean hadSent = hasSentHeartbeat;
        hasSentHeartbeat = false;
        return hadSent;
    }

    JournalSource source() {
        return source;
    }

    void onMessage(long now, NodeId from, PeerMessage.Paxos paxos) {
        Message message = paxos.message();
        long persisted = journal.persisted();
        step(now, new Event.Received(from, message, paxos.lineageId()));
        if (message instanceof Message.Learned && journal.persisted() > persisted) {
            journal.onLearnt();
        }
    }

    void onProgress(long now, NodeId peer, PeerMessage.Progress progress) {
        long learnt = progress.appliedSlot();
        // The peer may have caught up without a request to this server.
        if (learnt >= Math.max(memory().firstSlot() - 1, memory().lastSnapshot())) {
            source.release(peer);
        }
        step(now, new Event.Reported(peer, learnt, progress.completeSlot(), progress.isVoting(), progress.health()));
    }

    /** The disk has read chosen values from the journal, for a peer or for this server. */
    void onJournalRead(long now, NodeId reader, long firstSlot, List<Entry> entries) {
        step(now, source.onRead(now, reader, firstSlot, entries));
    }

    /** All records up to this position of the journal are durable. */
    void onDurable(long now, long journalPosition) {
        journal.onDurable(journalPosition);
        earlyOutbox.onDurable(journalPosition);
        outbox.onDurable(journalPosition);
        run(now);
    }

    /** The kernel has all records up to this position of the journal. */
    void onWritten(long now, long journalPosition) {
        earlyOutbox.onDurable(journalPosition);
        run(now);
    }

    /** The server stops, and its journal writes all that it has got. */
    void onStop() {
        core.lastRecords().forEach(journal::persist);
    }

    /** The next record of the journal waits for space. */
    void onJournalFull(long now) {
        journal.onFull();
        run(now);
    }

    boolean isJournalFull() {
        return journal.isFull();
    }

    void onSpace(long now, boolean isGone) {
        isOutOfSpace = isGone;
        run(now);
    }

    /** Returns true if the disk limits the commands that this server takes. */
    boolean isDiskSlow() {
        return disk.pressure() != DiskPressure.NONE || memory().isFull();
    }

    @Override
    public boolean isReplaying() {
        return status().isReplaying();
    }

    @Override
    public boolean isPartlyLoaded() {
        return status().isReplaying() || source.awaitsRetry(core.chosenUpTo() + 1);
    }

    @Override
    public Health health(long now) {
        return core.health(now);
    }

    @Override
    public void propose(long now, Bytes command) {
        step(now, new Event.Propose(command));
    }

    @Override
    public void readIndex(long token, Confirmation confirmation, @Nullable NodeId asker, @Nullable AskerVote vote) {
        boolean usesLease = isLeaseEnough && confirmation == Confirmation.LEASE;
        events.addLast(new Event.ReadIndex(token, usesLease, confirmation == Confirmation.NEXT_ROUND, asker, vote));
    }

    @Override
    public @Nullable AskerVote askerVote() {
        return core.askerVote();
    }

    @Override
    public void transfer(long now, @Nullable NodeId to) {
        if (status().isLeading()) {
            step(now, new Event.Transfer(to));
        }
    }

    @Override
    public @Nullable ChangeRefusal changeMembership(long now, Membership membership, ChangeMode mode) {
        changeRefusal = null;
        step(now, new Event.ChangeMembership(membership, mode));
        return changeRefusal;
    }

    @Override
    public LogMemory memory() {
        return core.memory();
    }

    /**
     * Makes the log take no commands, from this server or from peers, or ends that. Due for each batch of inputs: it also reports when
     * commands begin to wait for any other lack of memory.
     */
    void holdCommands(long now, boolean isNowHeld) {
        if (isHeld != isNowHeld) {
            isHeld = isNowHeld;
            run(now);
        }
        boolean isFull = disk.pressure().compareTo(DiskPressure.BEHIND) >= 0 || memory().isFull();
        if (isFull && !wasFull) {
            memoryWaits++;
            // A disk that is too slow for a transfer is reported by CatchUpWatch.
            if (isHeld || memory().isFull() || !journal.isLearning()) {
                ports.note(new LogNote.WritesWait(memory().bytes()));
            }
        }
        wasFull = isFull;
    }

    /** Returns how often commands have begun to wait for memory. */
    public long memoryWaits() {
        return memoryWaits;
    }

    /** A snapshot of this slot and length is durable. */
    void onSnapshotSaved(long now, long slot, long bytes) {
        source.onSnapshot(slot, bytes);
        step(now, new Event.SnapshotSaved(slot));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The journal must still hold the promises and the identity, which are written once more here, and the values that
     * were accepted for slots after the snapshot.
     */
    @Override
    public long beginSnapshot(long now) {
        source.releaseUnused(now);
        long needed = journal.firstNeeded(core.chosenUpTo());
        core.standingRecords().forEach(journal::persist);
        return needed;
    }

    @Override
    public void recordProgress() {
        journal.persist(core.watermarkRecord());
    }

    /** Gives an event to the core, and carries out all that follows from it. */
    void step(long now, Event event) {
        events.addLast(event);
        run(now);
    }

    /** Runs all events, then all reports of the core, until both queues are empty. */
    void run(long now) {
        while (true) {
            reportDisk(now);
            Event event = events.pollFirst();
            if (event != null) {
                stepCore(now, event);
                continue;
            }
            Note note = reports.pollFirst();
            if (note == null) {
                sendHandOver();
                return;
            }
            ports.note(note);
            if (note instanceof ConsensusNote consensus) {
                report(consensus);
            } else if (note instanceof JournalNote.Read order && !source.read(order, journal.durable())) {
                events.addLast(new Event.JournalRead(order.reader(), order.firstSlot(), List.of(), false));
            } else if (note instanceof JournalNote.SnapshotWanted) {
                delivery().onSnapshotWanted();
            } else if (note instanceof LineageNote.Outvoted outvoted) {
                throw new DivergedException(outvoted.reason());
            }
        }
    }

    /** The successor can be elected within moments, so the session timers that it takes over must leave first. */
    private void sendHandOver() {
        Runnable waiting = handOver;
        handOver = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    private void reportDisk(long now) {
        DiskPressure pressure = isHeld ? DiskPressure.BLOCKED : journal.pressure();
        boolean isStalled = journal.isStalled(now);
        if (pressure != disk.pressure() || isStalled != disk.isStalled() || isOutOfSpace != disk.isOutOfSpace()) {
            disk = new Event.DiskChanged(pressure, isStalled, isOutOfSpace);
            stepCore(now, disk);
        }
    }

    private void stepCore(long now, Event event) {
        try {
            boolean wasOld = status().isOldCopy();
            core.step(now, event, effects);
            oldCopyPosition = wasOld ? journal.persisted() : oldCopyPosition;
        } catch (DiskReplacedException e) {
            throw new UnusableStateException("this data directory is out of date: " + e.getMessage()
                    + ". Start the server with the newer directory. If that is lost, move the directory synod away in dataDir"
                    + " and dataLogDir: the server then copies the data from the others."
                    + " If they have no quorum, keep this directory, and use synod recover inspect");
        }
    }

    private LogDelivery delivery() {
        LogDelivery receiver = delivery;
        if (receiver == null) {
            throw new IllegalStateException("the log has no receiver yet");
        }
        return receiver;
    }

    private void report(ConsensusNote note) {
        switch (note) {
            case ConsensusNote.ReadReady ready -> delivery().onReadIndex(ready.asker(), ready.token(), ready.slot());
            case ConsensusNote.Elected _ -> delivery().onLeading(true);
            case ConsensusNote.SteppedDown stepped -> {
                if (stepped.reason() == ConsensusNote.StepDownReason.TRANSFERRED) {
                    delivery().onHandedOver();
                }
                delivery().onLeading(false);
            }
            case ConsensusNote.LeaderChanged changed -> delivery().onLeader(changed.leader());
            case ConsensusNote.ReadRefused refused -> delivery().onReadIndex(refused.asker(), refused.token(), -1);
            case ConsensusNote.SeedRejected _ -> delivery().onWrongState();
            case ConsensusNote.NeedsSnapshot need -> delivery().onSnapshotNeeded(need.from());
            case ConsensusNote.ProposalDropped _ -> delivery().onProposalsDropped();
            case ConsensusNote.EnsembleFormed _ -> delivery().onFormed();
            case ConsensusNote.MembershipChangeRefused refused -> changeRefusal = refused.reason();
            // Only the operator needs these.
            case ConsensusNote.Campaigning _,
                    ConsensusNote.QuorumLost _,
                    ConsensusNote.QuorumRegained _,
                    ConsensusNote.Ignored _,
                    ConsensusNote.TransferFailed _,
                    ConsensusNote.ValueLost _,
                    ConsensusNote.SlotRepaired _,
                    ConsensusNote.Recovering _,
                    ConsensusNote.Recovered _,
                    ConsensusNote.PromisesLost _,
                    ConsensusNote.MembershipChanged _,
                    ConsensusNote.MembershipComplete _ -> {}
        }
    }

    /** Hands a message to its link, or back to this server through the queue of events. */
    private void dispatch(NodeId to, Message message, @Nullable Ballot lineageId) {
        if (to.equals(self)) {
            events.addLast(new Event.Received(to, message));
        } else {
            ports.send(to, new PeerMessage.Paxos(message, lineageId));
        }
    }

    private void deliver(long slot, Value value) {
        switch (value) {
            case Value.Command command -> delivery().onCommand(slot, command.bytes());
            case Value.Lead _ -> delivery().onLeadership(slot);
            case Value.Configure configure -> delivery().onMembership(slot, configure.membership());
            case Value.NoOp _ -> delivery().onEmptySlot(slot);
            case Value.Damaged _, Value.Superseded _ ->
                throw new IllegalStateException("slot " + slot + " was delivered without its value");
        }
        journal.onApplied(slot);
    }

    private final class CoreEffects implements Effects<Message, Record, Value> {
        @Override
        public void persist(Record entry) {
            journal.persist(entry);
        }

        @Override
        public void send(NodeId to, Message message) {
            outbox.performAfter(journal.persisted(), later(to, message));
        }

        @Override
        public void sendWritten(NodeId to, Message message) {
            earlyOutbox.performAfter(journal.persisted(), later(to, message));
        }

        /** The lineage can change while the message waits for the disk, and the message belongs to the present one. */
        private Runnable later(NodeId to, Message message) {
            Ballot lineageId = core.matching().lineageId();
            return () -> dispatch(to, message, lineageId);
        }

        @Override
        public void sendAhead(NodeId to, Message message) {
            hasSentHeartbeat |= message instanceof Message.Heartbeat || message instanceof Message.HeartbeatAck;
            if (message instanceof Message.TimeoutNow) {
                handOver = later(to, message);
            } else {
                dispatch(to, message, core.matching().lineageId());
            }
        }

        @Override
        public void deliver(long slot, Value value) {
            PaxosLog.this.deliver(slot, value);
        }

        @Override
        public void note(Note note) {
            reports.addLast(note);
        }
    }

    @Override
    public @Nullable NodeId leader() {
        return status().leader();
    }

    @Override
    public boolean isLeading() {
        return status().isLeading();
    }

    @Override
    public boolean isVoting() {
        return status().isVoting();
    }

    @Override
    public boolean hasRoom() {
        return core.hasRoom();
    }

    @Override
    public long chosenUpTo() {
        return core.chosenUpTo();
    }

    @Override
    public long persistedUpTo() {
        return journal.persisted();
    }

    @Override
    public long durableUpTo() {
        return journal.durable();
    }

    @Override
    public long ensembleId() {
        return status().identity().ensembleId();
    }

    /** Sets the cluster for each ensemble id, before any input. */
    void belongTo(LongFunction<ClusterId> known) {
        clusters = known;
    }

    @Override
    public ClusterId cluster() {
        return clusters.apply(ensembleId());
    }

    @Override
    public long round() {
        return status().ballot().election();
    }

    @Override
    public Membership deliveredMembership() {
        ChosenMembership chosen = status().chosenMembership();
        if (chosen != null) {
            return chosen.membership();
        }
        VoterList voters = status().identity().firstVoters();
        return voters == null || voters.equals(VoterList.of(first))
                ? first
                : voters.membership(first.observers(), first.addresses());
    }

    @Override
    public Bytes snapshotState() {
        ByteWriter out = new ByteWriter(64);
        ValueCodec.encodeChosen(status().chosenMembership(), out);
        Lineage lineage = core.matching().lineage();
        if (lineage != null) {
            LineageCodec.encode(lineage, out);
        }
        return out.toBytes();
    }

    @Override
    public Membership membership() {
        return status().membership();
    }

    @Override
    public long membershipSlot() {
        ChosenMembership chosen = status().chosenMembership();
        return chosen == null ? 0 : chosen.slot();
    }

    /** Returns the number of chosen slots that this server lacks; 0 for one that is no member, because nobody sends them to it. */
    long awaitedSlots() {
        return status().membership().contains(self) ? status().missingSlots() : 0;
    }

    @Override
    public long newestMembershipSlot() {
        ChosenMembership recorded = status().identity().membership();
        return Math.max(membershipSlot(), recorded == null ? 0 : recorded.slot());
    }
}
