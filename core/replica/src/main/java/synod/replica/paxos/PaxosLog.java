package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.kernel.Outbox;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.multipaxos.DiskReplacedException;
import synod.multipaxos.Entry;
import synod.multipaxos.Event;
import synod.multipaxos.Message;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.replica.catchup.CatchUpNote;
import synod.replica.catchup.ChosenPages;
import synod.replica.catchup.JournalRecall;
import synod.replica.catchup.ProposalFlow;
import synod.replica.log.LogNote;
import synod.replica.log.OrderedLog;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.ValueCodec;

/**
 * The ordered log on Multi-Paxos. It carries out the effects of the core: records go to the journal, and messages that rest
 * on them leave when they are durable.
 */
public final class PaxosLog implements OrderedLog {
    private final NodeId self;
    private final Membership first;
    private final MultiPaxos core;
    private final Ports ports;
    private final LogJournal journal;
    private final boolean isLeaseEnough;
    private final Outbox outbox;
    private final LargeAnswers largeAnswers;
    private final ChosenPages pages;
    private final JournalRecall recall;
    private final ProposalFlow flow;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final ArrayDeque<Note> reports = new ArrayDeque<>();
    private final CoreEffects effects = new CoreEffects();
    private @Nullable Listener listener;
    private long eventAt;
    private boolean isHeld;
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
        this.largeAnswers = new LargeAnswers(settings);
        this.outbox = new Outbox(journal.durable());
        this.isLeaseEnough = isLeaseEnough;
        this.ports = ports;
        this.journal = journal;
        this.flow = new ProposalFlow(journal.index(), settings.windowBytes());
        this.pages = new ChosenPages(core, settings, journal.index(), journal::durable, ports, ports, reports::addLast);
        this.recall = new JournalRecall(
                self, core, journal.index(), ports, ports::note, journal.leftOutUpTo(), settings.messageBytes());
    }

    /** Returns the transfers to peers that lag behind. */
    ChosenPages pages() {
        return pages;
    }

    @Override
    public void start(Listener receiver) {
        listener = receiver;
    }

    @Override
    public void onMessage(long now, NodeId from, PeerMessage.Paxos message) {
        Message content = message.message();
        flow.onMessage(from, content, core.chosenUpTo());
        boolean hasNoRoom = content instanceof Message.Learned ? isHeld || journal.isFarBehind() : waitsForDisk();
        if (recall.isRunning() || (hasNoRoom && hasCommands(content))) {
            // The leader repeats its proposals, and this server asks again for chosen values.
            return;
        }
        if (content instanceof Message.LearnRequest request
                && core.identity().isFormed()
                && pages.onRequest(now, from, request)) {
            run(now);
        } else {
            step(now, new Event.Received(from, content));
            if (content instanceof Message.Learned && hasCommands(content)) {
                journal.onLearnt();
            }
        }
    }

    @Override
    public void onJournalRead(long now, NodeId reader, long firstSlot, List<Entry> entries) {
        if (reader.equals(self)) {
            recall.onRead(now, firstSlot, entries);
            events.addLast(new Event.Recalled(entries));
        } else {
            pages.onRead(now, reader, firstSlot, entries);
        }
        run(now);
    }

    @Override
    public long missingSlots() {
        return core.missingSlots();
    }

    @Override
    public boolean isDiskSlow() {
        return isHeld || journal.isFilling() || core.memory().isFull();
    }

    @Override
    public long roundNanos() {
        return core.roundNanos();
    }

    @Override
    public void allowShortLeases() {
        core.allowShortLeases();
    }

    @Override
    public boolean isReplaying() {
        return recall.isRunning();
    }

    @Override
    public void onSnapshotRead(long now, NodeId peer) {
        pages.onSnapshotRead(now, peer);
    }

    @Override
    public void onProgress(NodeId peer, long chosenUpTo) {
        pages.onProgress(peer, chosenUpTo);
    }

    private boolean waitsForDisk() {
        return isHeld || journal.isBehind();
    }

    private static boolean hasCommands(Message message) {
        if (message instanceof Message.Accept accept) {
            return accept.values().stream().anyMatch(value -> value instanceof Value.Command);
        }
        return message instanceof Message.Learned learned
                && learned.entries().stream().anyMatch(entry -> entry.value() instanceof Value.Command);
    }

    @Override
    public void onReceiving(long now, NodeId peer) {
        step(now, new Event.Receiving(peer));
    }

    @Override
    public void onLink(long now, NodeId peer, boolean isUp) {
        largeAnswers.forget(peer);
        pages.onLink(peer);
        flow.onLink(peer);
        step(now, isUp ? new Event.LinkUp(peer) : new Event.LinkDown(peer));
    }

    @Override
    public void onTick(long now, long coin) {
        // A server that still applies its journal takes no part in elections, and asks no peer for values that it has.
        if (!recall.isRunning()) {
            step(now, new Event.Tick(coin));
        }
    }

    @Override
    public void onDurable(long now, long journalPosition) {
        eventAt = now;
        journal.onDurable(journalPosition);
        outbox.onDurable(journalPosition);
        run(now);
    }

    @Override
    public void propose(long now, Bytes command) {
        step(now, new Event.Propose(command));
    }

    @Override
    public void readIndex(long token, boolean needsQuorum) {
        events.addLast(new Event.ReadIndex(token, isLeaseEnough && !needsQuorum));
    }

    @Override
    public void transfer(long now, @Nullable NodeId to) {
        if (core.isLeading()) {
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
    public boolean needsSnapshot() {
        return core.memory().needsSnapshot();
    }

    @Override
    public long snapshotRoomBytes() {
        return core.memory().snapshotRoomBytes();
    }

    @Override
    public long deliveredBytes() {
        return core.memory().deliveredBytes();
    }

    @Override
    public void holdCommands(boolean isNowHeld) {
        isHeld = isNowHeld;
        boolean isFull = waitsForDisk() || core.memory().isFull();
        if (isFull && !wasFull) {
            memoryWaits++;
            // A disk that is too slow for a transfer is reported by CatchUpWatch.
            if (isHeld || core.memory().isFull() || !journal.isLearning()) {
                ports.note(new LogNote.WritesWait(memoryBytes()));
            }
        }
        wasFull = isFull;
    }

    @Override
    public long memoryBytes() {
        return core.memory().bytes();
    }

    @Override
    public long memoryWaits() {
        return memoryWaits;
    }

    @Override
    public long maxMemoryBytes() {
        return core.memory().maxBytes();
    }

    @Override
    public void onSnapshotSaved(long now, long slot, long bytes) {
        pages.onSnapshot(bytes);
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
        pages.releaseUnused(now);
        long needed = journal.firstNeeded(core.chosenUpTo());
        core.standingRecords().forEach(journal::persist);
        return needed;
    }

    @Override
    public void recordProgress() {
        journal.persist(core.watermarkRecord());
    }

    private void step(long now, Event event) {
        events.addLast(event);
        run(now);
    }

    /** Runs all events, then all reports of the core, until both queues are empty. */
    @Override
    public void run(long now) {
        while (true) {
            Event event = events.pollFirst();
            if (event != null) {
                stepCore(now, event);
                continue;
            }
            Note note = reports.pollFirst();
            if (note == null) {
                if (!isHeld) {
                    recall.advance(now, journal.durable());
                }
                return;
            }
            ports.note(note);
            if (note instanceof ConsensusNote consensus) {
                report(consensus);
            } else if (note instanceof CatchUpNote.SnapshotWanted) {
                listener().onSnapshotWanted();
            }
        }
    }

    private void stepCore(long now, Event event) {
        eventAt = now;
        try {
            core.step(now, event, effects);
        } catch (DiskReplacedException e) {
            throw new UnusableStateException("this data directory is out of date: " + e.getMessage()
                    + ". Start the server with the newer directory. If that is lost, move the directory synod away in dataDir"
                    + " and dataLogDir: the server then copies the data from the others");
        }
    }

    private Listener listener() {
        Listener receiver = listener;
        if (receiver == null) {
            throw new IllegalStateException("the log has no listener yet");
        }
        return receiver;
    }

    private void report(ConsensusNote note) {
        switch (note.kind()) {
            case ELECTED -> listener().onLeading(true);
            case STEPPED_DOWN -> {
                if (((ConsensusNote.SteppedDown) note).reason() == ConsensusNote.StepDownReason.TRANSFERRED) {
                    listener().onHandedOver();
                }
                listener().onLeading(false);
            }
            case LEADER_CHANGED -> listener().onLeader(((ConsensusNote.LeaderChanged) note).leader());
            case READ_READY -> {
                ConsensusNote.ReadReady ready = (ConsensusNote.ReadReady) note;
                listener().onReadIndex(ready.token(), ready.slot());
            }
            case READ_REFUSED -> listener().onReadIndex(((ConsensusNote.ReadRefused) note).token(), -1);
            case SEED_REJECTED -> listener().onWrongState();
            case NEEDS_SNAPSHOT -> listener().onSnapshotNeeded(((ConsensusNote.NeedsSnapshot) note).from());
            case PROPOSAL_DROPPED -> listener().onProposalsDropped();
            case ENSEMBLE_FORMED -> listener().onFormed();
            case MEMBERSHIP_CHANGE_REFUSED -> changeRefusal = ((ConsensusNote.MembershipChangeRefused) note).reason();
            // Only the operator needs these.
            case CAMPAIGNING,
                    QUORUM_LOST,
                    QUORUM_REGAINED,
                    IGNORED,
                    TRANSFER_FAILED,
                    VALUE_LOST,
                    SLOT_REPAIRED,
                    RECOVERING,
                    RECOVERED,
                    PROMISES_LOST,
                    MEMBERSHIP_CHANGED,
                    MEMBERSHIP_COMPLETE -> {}
        }
    }

    /** Hands a message to its link, or back to this server through the queue of events. */
    private void dispatch(NodeId to, PeerMessage message) {
        if (!to.equals(self)) {
            if (!(message instanceof PeerMessage.Paxos paxos) || largeAnswers.admits(eventAt, to, paxos.message())) {
                ports.send(to, message);
            }
        } else if (message instanceof PeerMessage.Paxos paxos) {
            events.addLast(new Event.Received(to, paxos.message()));
        }
    }

    private void deliver(long slot, Value value) {
        switch (value.kind()) {
            case COMMAND -> listener().onCommand(slot, ((Value.Command) value).bytes());
            case LEAD -> listener().onLeadership(slot);
            case CONFIGURE -> listener().onMembership(slot, ((Value.Configure) value).membership());
            case NO_OP -> listener().onEmptySlot(slot);
            case DAMAGED -> throw new IllegalStateException("slot " + slot + " was delivered without its value");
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
            outbox.performAfter(journal.persisted(), () -> dispatch(to, new PeerMessage.Paxos(message)));
        }

        @Override
        public void sendAhead(NodeId to, Message message) {
            if (message instanceof Message.LearnRequest && journal.isFilling()) {
                // The peer sends further pages for each request, so the requests must follow the disk.
                send(to, message);
            } else if (!(message instanceof Message.Accept accept) || flow.admits(to, accept)) {
                dispatch(to, new PeerMessage.Paxos(message));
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
    public long deadline() {
        return recall.isRunning() ? Long.MAX_VALUE : core.deadline();
    }

    @Override
    public @Nullable NodeId leader() {
        return core.leader();
    }

    @Override
    public boolean isLeading() {
        return core.isLeading();
    }

    @Override
    public boolean isFollowed(long now) {
        return core.isFollowed(now);
    }

    @Override
    public boolean isInTouch(long now) {
        return core.isInTouch(now);
    }

    @Override
    public boolean isLeaderWorking(long now) {
        return core.isLeaderWorking(now);
    }

    @Override
    public boolean isElecting(long now) {
        return core.isElecting(now);
    }

    @Override
    public long unheardNanos() {
        return core.unheardNanos();
    }

    @Override
    public boolean isVoting() {
        return core.isVoting();
    }

    @Override
    public boolean hasRoom() {
        return core.hasRoom() && !waitsForDisk();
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
        return core.identity().ensembleId();
    }

    @Override
    public long round() {
        return core.ballot().round();
    }

    @Override
    public Membership deliveredMembership() {
        ChosenMembership chosen = core.chosenMembership();
        if (chosen != null) {
            return chosen.membership();
        }
        VoterList voters = core.identity().firstVoters();
        return voters == null || voters.equals(VoterList.of(first))
                ? first
                : voters.membership(first.observers(), first.addresses());
    }

    @Override
    public Bytes snapshotState() {
        ByteWriter out = new ByteWriter(64);
        ValueCodec.encodeChosen(core.chosenMembership(), out);
        return out.toBytes();
    }

    @Override
    public Membership membership() {
        return core.membership();
    }

    @Override
    public long membershipSlot() {
        ChosenMembership chosen = core.chosenMembership();
        return chosen == null ? 0 : chosen.slot();
    }

    @Override
    public long newestMembershipSlot() {
        ChosenMembership recorded = core.identity().membership();
        return Math.max(membershipSlot(), recorded == null ? 0 : recorded.slot());
    }
}
