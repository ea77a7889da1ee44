package synod.multipaxos;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/**
 * Knows which slots are chosen, and delivers them in order. Asks other replicas for missing slots.
 */
final class Learner {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final TickRandom random;
    private final Acceptor acceptor;
    private final SlotLog log;
    private final LogMemory memory;
    private final DeliveryMarks marks;
    private final Peers peers;
    private final OwnDisk disk;
    private final long startSlot;
    private final long forgotten;

    /** Peers that were asked since the last useful answer, by number. */
    private final BitSet asked = new BitSet();

    /** The number of offers of a snapshot since the last useful answer. */
    private int offers;

    /** This replica has decided to fetch a snapshot, because no peer has this slot. */
    private long snapshotFor;

    /** Every slot up to this one is delivered. */
    private long chosenUpTo;

    /** Some replica has reported that every slot up to this one is chosen. */
    private long knownChosenUpTo;

    /** Ballot of the latest known leader. {@link #watermark} is what this leader reported. */
    private Ballot watermarkBallot = Ballot.ZERO;

    private long watermark;

    /** A slot that was accepted while earlier ones were not delivered. Later proposals have usually arrived too. */
    private long acceptedAhead;

    private long observersUpTo = Long.MAX_VALUE;
    private long lastWatermarkRecord;
    private long bytesSinceWatermarkRecord;

    private final WatermarkSchedule recording = new WatermarkSchedule();

    private final LearnTimer timer;

    /** The membership that applies after {@link #chosenUpTo}; null for the first one. */
    private @Nullable ChosenMembership membership;

    /**
     * @param snapshotSlot every slot up to this one is in a snapshot
     * @param forgotten see {@link ReplayedRecords#forgotten}
     * @param membership the membership that applies after the snapshot; null for the first one
     */
    Learner(
            MembershipIndex members,
            PaxosSettings settings,
            TickRandom random,
            Acceptor acceptor,
            OwnDisk disk,
            long snapshotSlot,
            long forgotten,
            @Nullable ChosenMembership membership) {
        this.members = members;
        this.settings = settings;
        this.random = random;
        this.acceptor = acceptor;
        this.log = acceptor.log();
        this.marks = new DeliveryMarks(settings, snapshotSlot);
        this.peers = new Peers(members, settings, marks);
        this.disk = disk;
        this.startSlot = snapshotSlot;
        this.chosenUpTo = snapshotSlot;
        this.forgotten = forgotten;
        this.knownChosenUpTo = Math.max(snapshotSlot, forgotten);
        this.lastWatermarkRecord = snapshotSlot;
        this.memory = new LogMemory(settings, log, snapshotSlot);
        this.membership = membership;
        this.timer = new LearnTimer(settings);
    }

    long chosenUpTo() {
        return chosenUpTo;
    }

    /** Returns the membership that applies after {@link #chosenUpTo}; null for the first one. */
    @Nullable
    ChosenMembership membership() {
        return membership;
    }

    /** Returns the last watermark of the latest known leader. */
    long watermark() {
        return watermark;
    }

    /** Returns the slot of the newest snapshot on this node's disk. */
    long lastSnapshot() {
        return memory.lastSnapshot();
    }

    LogMemory memory() {
        return memory;
    }

    /** Returns the highest chosen slot that was lost with a snapshot and is still missing, or 0. */
    long forgotten() {
        return chosenUpTo < forgotten ? forgotten : 0;
    }

    long missingSlots() {
        return Math.max(0, knownChosenUpTo - chosenUpTo);
    }

    /** Returns true if chosen slots are missing here. */
    boolean isBehind() {
        return knownChosenUpTo > chosenUpTo;
    }

    long deadline() {
        return mayAsk() ? timer.dueAt() : Long.MAX_VALUE;
    }

    private boolean mayAsk() {
        return isBehind() && !memory.isFull() && !sources().isEmpty();
    }

    private boolean isDown(NodeId peer) {
        return peers.of(peer).isDown();
    }

    /** Returns the records of the peers, which measure their distance from this learner. */
    Peers peers() {
        return peers;
    }

    /** Returns how this replica gets the log. */
    PeerState state() {
        if (!isBehind()) {
            return PeerState.REPLICATING;
        }
        return snapshotFor > chosenUpTo ? PeerState.FROM_SNAPSHOT : PeerState.FROM_JOURNAL;
    }

    /** Does the work that is due after each event. */
    void afterEvent(long now) {
        marks.mark(now);
        memory.shrink();
    }

    void onLink(NodeId peer) {
        timer.onLink(peer);
    }

    void onLineageChanged() {
        timer.onLineageChanged();
    }

    /** The peer has the lineage of this replica, so it can answer a request that the change of the lineage has outdated. */
    void onMatched(NodeId peer, Effects<Message, Record, Value> out) {
        if (timer.takeOutdated(peer) && mayAsk()) {
            sendRequest(peer, out);
        }
    }

    /** Returns the watermark for a peer. An observer must not learn a value that is on no disk, because it may outlive all voters. */
    long watermarkFor(NodeId peer) {
        return members.isVoter(peer) ? chosenUpTo : Math.min(chosenUpTo, observersUpTo);
    }

    /** Limits {@link #watermarkFor} an observer; {@link Long#MAX_VALUE} for no limit. */
    void holdBackAfter(long slot) {
        observersUpTo = slot;
    }

    Record watermarkRecord() {
        return new Record.ChosenUpTo(chosenUpTo, startSlot);
    }

    /** After a restart: delivers the slots that the journal reports as chosen, as far as their values are intact. */
    void replayHint(long upTo, Effects<Message, Record, Value> out) {
        while (chosenUpTo < upTo && log.isIntact(chosenUpTo + 1)) {
            deliverNext(out);
        }
        knownChosenUpTo = Math.max(knownChosenUpTo, upTo);
    }

    /** After a restart: delivers chosen values that the journal has, and that did not fit into the memory. */
    void onRecalled(List<Entry> entries, Effects<Message, Record, Value> out) {
        for (Entry entry : entries) {
            if (entry.slot() == chosenUpTo + 1) {
                if (log.ballotAt(entry.slot()).isBelow(entry.ballot()) || !log.isIntact(entry.slot())) {
                    log.put(entry.slot(), entry.ballot(), entry.value());
                }
                acceptor.requireSame(LogRule.CHOSEN_STAYS, entry.slot(), entry.value());
                deliverNext(out);
            }
        }
    }

    /** Notes that another replica knows every slot up to {@code upTo} to be chosen. */
    void onKnownChosen(long upTo) {
        knownChosenUpTo = Math.max(knownChosenUpTo, upTo);
    }

    /** Forgets that peers have reported this slot or later ones as chosen, because that was on another branch of the log. */
    void forgetReportsFrom(long slot) {
        knownChosenUpTo = Math.max(chosenUpTo, Math.min(knownChosenUpTo, slot - 1));
        watermark = Math.min(watermark, slot - 1);
    }

    /** Handles the watermark of a leader: every slot up to {@code upTo} is chosen. */
    void onWatermark(Ballot ballot, long upTo, long now, Effects<Message, Record, Value> out) {
        if (ballot.isAbove(watermarkBallot)) {
            watermarkBallot = ballot;
            watermark = upTo;
        } else if (ballot.equals(watermarkBallot)) {
            watermark = Math.max(watermark, upTo);
        }
        knownChosenUpTo = Math.max(knownChosenUpTo, upTo);
        advance(out);
        ask(now, out);
    }

    /**
     * Delivers slots up to the watermark if this replica has accepted them under the leader's ballot or a higher one.
     */
    void advance(Effects<Message, Record, Value> out) {
        while (hasChosenValue(chosenUpTo + 1)) {
            deliverNext(out);
        }
    }

    private boolean hasChosenValue(long slot) {
        return slot <= watermark && log.isIntact(slot) && !log.ballotAt(slot).isBelow(watermarkBallot);
    }

    /** Notes that this replica has accepted the proposals from this slot on. */
    void onAccepted(long firstSlot) {
        if (acceptedAhead <= chosenUpTo + 1) {
            acceptedAhead = firstSlot;
        }
    }

    /** Delivers the next slot. This node has accepted it under {@code ballot}, and has counted a quorum of that ballot. */
    void onQuorum(Ballot ballot, long slot, Effects<Message, Record, Value> out) {
        if (slot != chosenUpTo + 1 || !log.ballotAt(slot).equals(ballot)) {
            throw LogRule.LEARNT_UNDER_BALLOT.broken("slot " + slot + " was accepted under " + log.ballotAt(slot)
                    + ", counted under " + ballot + ", delivered up to " + chosenUpTo);
        }
        knownChosenUpTo = Math.max(knownChosenUpTo, slot);
        deliverNext(out);
    }

    /** Handles a chosen slot that another replica reports. */
    void onChosen(Entry entry, Effects<Message, Record, Value> out) {
        if (entry.value() instanceof Value.Damaged) {
            throw LogRule.DAMAGE_NEVER_SPREADS.broken("received a damaged value as chosen in slot " + entry.slot());
        }
        if (entry.slot() <= chosenUpTo) {
            if (log.isIntact(entry.slot())) {
                acceptor.requireSame(LogRule.CHOSEN_STAYS, entry.slot(), entry.value());
            }
        } else if (entry.slot() == chosenUpTo + 1 && memory.admitsChosen(entry)) {
            if (acceptor.learn(entry.ballot(), entry.slot(), entry.value(), out)) {
                out.note(new ConsensusNote.SlotRepaired(entry.slot()));
            }
            knownChosenUpTo = Math.max(knownChosenUpTo, entry.slot());
            deliverNext(out);
        }
    }

    private void deliverNext(Effects<Message, Record, Value> out) {
        long slot = chosenUpTo + 1;
        Value value = log.valueAt(slot);
        if (value == null || value instanceof Value.Superseded || slot <= lastSnapshot()) {
            throw LogRule.IN_ORDER.broken("slot " + slot + " contains " + value + ", snapshot at " + lastSnapshot());
        }
        if (value instanceof Value.Damaged) {
            throw LogRule.DAMAGE_NEVER_SPREADS.broken("would deliver the damaged value of slot " + slot);
        }
        chosenUpTo = slot;
        out.deliver(slot, value instanceof Value.Configure configure && !apply(slot, configure) ? Value.NO_OP : value);
        // After a restart, an election has to carry all values above the recorded watermark.
        bytesSinceWatermarkRecord += value.weight();
        if (chosenUpTo - lastWatermarkRecord >= settings.hintSlots()
                || bytesSinceWatermarkRecord >= settings.windowBytes()) {
            recordWatermark(out);
        }
        memory.onDelivered(value);
        marks.onDelivered(value);
    }

    private void recordWatermark(Effects<Message, Record, Value> out) {
        lastWatermarkRecord = chosenUpTo;
        bytesSinceWatermarkRecord = 0;
        out.persist(watermarkRecord());
    }

    /** Keeps the recorded watermark recent. After a rollback of other disks, it tells answered writes from failed proposals. */
    void refreshWatermarkRecord(long now, Effects<Message, Record, Value> out) {
        boolean isWanted = lastWatermarkRecord < chosenUpTo && !members.others().isEmpty();
        if (recording.isDue(now, log.lastLive(), isWanted && !disk.isStalled() && !disk.isOutOfSpace())) {
            recordWatermark(out);
        }
    }

    /** Returns false if another membership was chosen since this one was proposed. Then it has no effect. */
    private boolean apply(long slot, Value.Configure configure) {
        if (configure.replacedSlot() != (membership == null ? 0 : membership.slot())) {
            return false;
        }
        membership = new ChosenMembership(
                slot, log.ballotAt(slot), configure.membership(), configure.diskIds(), configure.generations());
        return true;
    }

    /** Tells a peer how many slots are chosen, so that it asks for those that it lacks. */
    void tell(NodeId peer, Effects<Message, Record, Value> out) {
        // Safe before the disk: chosen slots stay chosen.
        out.sendAhead(peer, new Message.Learned(chosenUpTo + 1, List.of(), log.first(), chosenUpTo));
    }

    // ---- asking

    void onTick(long now, Effects<Message, Record, Value> out) {
        ask(now, out);
    }

    private void ask(long now, Effects<Message, Record, Value> out) {
        if (now >= timer.dueAt() && mayAsk()) {
            // More than lost proposals are missing, so the peer reads its disk. A second peer would send the same
            // pages.
            boolean isFarBehind = missingSlots() > settings.windowSlots();
            ask(now, choosePeer(sources()), isFarBehind ? settings.messageBytes() / 4 : 0, out);
        }
    }

    /** Returns the nodes that may have missing slots. All known members may be gone, so an unknown leader is among them. */
    private List<NodeId> sources() {
        NodeId leader = NodeId.of(watermarkBallot.node());
        if (watermark <= chosenUpTo || members.isMember(leader)) {
            return members.others();
        }
        List<NodeId> all = new ArrayList<>(members.others());
        all.add(leader);
        return all;
    }

    private void ask(long now, NodeId peer, long expectedBytes, Effects<Message, Record, Value> out) {
        timer.onAsked(now, peer, chosenUpTo + 1, expectedBytes);
        sendRequest(peer, out);
    }

    private void sendRequest(NodeId peer, Effects<Message, Record, Value> out) {
        Message.LearnRequest request = new Message.LearnRequest(chosenUpTo + 1, lastWantedSlot());
        if (disk.isAtLeast(DiskPressure.FILLING)) {
            // The peer sends further pages for each request, so the requests must follow the disk.
            out.send(peer, request);
        } else {
            // Safe before the disk: the request depends on no durable state.
            out.sendAhead(peer, request);
        }
    }

    /** Leaves out the proposals that have arrived during a catch-up, so that they do not cross the link twice. */
    private long lastWantedSlot() {
        return acceptedAhead > chosenUpTo + 1 && hasChosenValue(acceptedAhead) ? acceptedAhead - 1 : knownChosenUpTo;
    }

    /**
     * Returns a random one of these replicas, preferably a connected one. Each gets its turn before one is asked again, because a
     * peer can be lost without notice. A voter that stays behind soon has no room for proposals, and the quorum may need it.
     */
    private NodeId choosePeer(List<NodeId> others) {
        if (others.stream().allMatch(peer -> isDown(peer) || asked.get(peer.value()))) {
            asked.clear();
        }
        int start = (int) random.below(others.size());
        for (int i = 0; i < others.size(); i++) {
            NodeId peer = others.get((start + i) % others.size());
            if (!isDown(peer) && !asked.get(peer.value())) {
                asked.set(peer.value());
                return peer;
            }
        }
        return others.get(start);
    }

    void onLearned(long now, NodeId from, Message.Learned message, Effects<Message, Record, Value> out) {
        timer.onAnswer(now, from, message.firstSlot());
        long before = chosenUpTo;
        long weight = 0;
        for (Entry entry : message.entries()) {
            weight += entry.weight();
            onChosen(entry, out);
        }
        knownChosenUpTo = Math.max(knownChosenUpTo, message.chosenUpTo());
        advance(out);
        if (chosenUpTo > before) {
            asked.clear();
            offers = 0;
        }
        if (!isBehind() || memory.isFull()) {
            return;
        }
        if (chosenUpTo > before) {
            // This peer may have more, and its next answer may be as large as this one.
            ask(now, from, weight, out);
        } else if (message.firstSlot() == chosenUpTo + 1 && message.firstKeptSlot() > chosenUpTo + 1) {
            onSnapshotOffered(now, from, message.firstKeptSlot() - 1, out);
        } else {
            out.note(Ignored.of(IgnoreReason.NOTHING_NEW));
            if (message.entries().isEmpty()) {
                // The peer lacks the slots, so ask another one soon. A second copy of an answer is no such reason.
                timer.hasten(now + settings.retransmitNanos() / 4);
            }
        }
    }

    /** Takes a snapshot only after a question to each peer. The source of the last snapshot keeps the slots after it, but no other does. */
    private void onSnapshotOffered(long now, NodeId from, long slot, Effects<Message, Record, Value> out) {
        List<NodeId> connected =
                sources().stream().filter(peer -> !isDown(peer)).toList();
        asked.set(from.value());
        if (offers < connected.size() - 1) {
            offers++;
            timer.hasten(now);
        } else {
            snapshotFor = chosenUpTo + 1;
            out.note(new ConsensusNote.NeedsSnapshot(from, slot));
            timer.postpone(now + settings.electionTimeoutNanos());
        }
    }

    /** Notes that a snapshot of this slot is durable. */
    void onSnapshotSaved(long now, long slot) {
        memory.onSnapshotSaved(now, Math.min(slot, chosenUpTo));
    }
}
