package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.paxos.Ballot;

/**
 * Lets only the messages of peers with the same {@link Lineage} through. It exchanges lineages with all other peers, until one of the two
 * has adopted that of the other, or has to yield to a quorum. The rules are in {@code docs/internals/decisions/0081-servers-match-their-logs.md}.
 *
 * <p>The public methods change nothing. The host sends {@link #lineageId} with each message, as it was when the core ordered that message.
 */
public final class LogMatching {
    /** A report to a peer that cannot match soon is repeated after this many intervals of a retransmission. */
    private static final int SLOW_REPEAT = 5;

    /**
     * A quorum with a conflicting history, as one of its voters reports it.
     *
     * @param hasOwnChange true if it has a membership change that this replica lacks
     * @param lacksChange true if it lacks a membership change of this replica
     */
    public record OtherQuorum(NodeId voter, boolean hasOwnChange, boolean lacksChange) {}

    private enum Verdict {
        OPEN,
        MATCHED,
        DIVERGED
    }

    /** The comparison with one connected peer. */
    private static final class Comparison {
        Verdict verdict = Verdict.OPEN;
        Message.@Nullable LineageReport report;
        long heardAt;
        long sentAt = Progress.NEVER;
        long dueAt = Progress.NEVER;

        /** True if the peer has reported a vote while it was diverged. */
        boolean votes;

        /** The time since which only the side of this peer has a quorum with this replica. */
        long neededSince = Long.MAX_VALUE;
    }

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final IdentityStore identityStore;
    private final LineageStore store;
    private final Learner learner;
    private final LongPredicate isInQuorum;
    private final BooleanSupplier isVoting;
    private final long salt;
    private final TreeMap<NodeId, Comparison> peers = new TreeMap<>();
    private LongSupplier membersVersion;
    private boolean isAllowed;

    /** The last watermark of a working quorum with this lineage, and its time. */
    private long confirmedUpTo;

    private long confirmedAt = Progress.NEVER;

    /** The time of the last report of a member with another history. Unlike a verdict, it outlasts the connection. */
    private long memberDivergedAt = Progress.NEVER;

    /** No report is due before this time. */
    private long dueAt = Long.MAX_VALUE;

    /**
     * @param isInQuorum tests whether this replica votes and, at a time, hears its leader or leads a quorum
     * @param coin 64 random bits, drawn for this start
     */
    LogMatching(
            MembershipIndex members,
            PaxosSettings settings,
            IdentityStore identityStore,
            LineageStore store,
            Learner learner,
            LongPredicate isInQuorum,
            BooleanSupplier isVoting,
            long coin) {
        this.members = members;
        this.settings = settings;
        this.identityStore = identityStore;
        this.store = store;
        this.learner = learner;
        this.isInQuorum = isInQuorum;
        this.isVoting = isVoting;
        this.membersVersion = members::slot;
        this.salt = TickRandom.mixed(coin);
    }

    /** Sets the source of the slot of the last membership change. A host can leave out the changes that only add or drop a learner. */
    void takeMembersVersionFrom(LongSupplier source) {
        membersVersion = source;
    }

    /** Lets this replica begin a lineage. All members must understand lineages, and any two prepare quorums must intersect. */
    void allow() {
        isAllowed = true;
    }

    /** Returns the lineage, which each snapshot must contain; null until the ensemble matches its logs. */
    public @Nullable Lineage lineage() {
        return store.lineage();
    }

    /** Returns the id of {@link #lineage}, or null. */
    public @Nullable Ballot lineageId() {
        Lineage own = store.lineage();
        return own == null ? null : own.id();
    }

    /** Returns true if the state of a peer may be copied or compared: it is known to have this lineage, or there is none. */
    public boolean isMatched(NodeId peer) {
        Comparison known = peers.get(peer);
        return store.lineage() == null || (known != null && known.verdict == Verdict.MATCHED);
    }

    /** Returns true if the log of a peer contradicts that of this replica, by its recent report. */
    public boolean isDiverged(long now, NodeId peer) {
        Comparison known = peers.get(peer);
        return known != null
                && known.verdict == Verdict.DIVERGED
                && now - known.heardAt < settings.longestSilenceNanos();
    }

    /** Takes the only fact that counts in the progress report of a diverged peer. */
    void onDivergedProgress(NodeId peer, boolean votes) {
        of(peer).votes = votes;
    }

    /** Returns the members that {@linkplain #isDiverged have diverged}, in ascending order. */
    public List<NodeId> divergedMembers(long now) {
        List<NodeId> diverged = new ArrayList<>();
        for (NodeId peer : peers.keySet()) {
            if (isDiverged(now, peer) && members.isMember(peer)) {
                diverged.add(peer);
            }
        }
        return diverged;
    }

    /** Returns true if a member has recently reported another history, even if its connection has ended since. */
    public boolean hasMetDivergedMember(long now) {
        return now - memberDivergedAt < settings.longestSilenceNanos();
    }

    /** Returns true if a peer is diverged, and works in no quorum by its recent report. */
    public boolean isStranded(long now, NodeId peer) {
        return isDiverged(now, peer) && ofWorkingQuorum(now, peer, settings.longestSilenceNanos()) == null;
    }

    /**
     * Returns true if so many voters have another history that this replica can have no quorum. It may still believe in one, because
     * delayed answers look new.
     */
    public boolean isOutnumbered(long now) {
        long mask = 0;
        for (NodeId voter : members.otherVoters()) {
            if (isDiverged(now, voter)) {
                mask |= members.bit(voter);
            }
        }
        return mask != 0 && canReplaceThisReplica(mask);
    }

    /** Returns the diverged peers, members or not, that work in a quorum. Quorums of different members need not intersect, so this replica may have one too. */
    public List<OtherQuorum> otherQuorums(long now) {
        List<OtherQuorum> found = new ArrayList<>();
        for (NodeId peer : peers.keySet()) {
            Message.LineageReport report = ofWorkingQuorum(now, peer, settings.longestSilenceNanos());
            if (report != null) {
                long fork = store.orEmpty().forkSlot(report.lineage());
                long own = membersVersion.getAsLong();
                long theirs = report.membershipSlot();
                found.add(new OtherQuorum(peer, theirs > own || theirs >= fork, own > theirs || own >= fork));
            }
        }
        return found;
    }

    /** Returns a ballot of this node above a known one and above the lineage. With a lineage, not even a restored disk repeats it. */
    Ballot ballotAbove(Ballot known) {
        Ballot id = lineageId();
        int self = members.self().value();
        return id == null ? new Ballot(known.round() + 1, self) : (id.isAbove(known) ? id : known).next(self, salt);
    }

    List<Record> standingRecords() {
        Lineage own = store.lineage();
        return own == null ? List.of() : List.of(new Record.Adopted(own, List.of()));
    }

    void begin(@Nullable Lineage ofSnapshot, Effects<Message, Record, Value> out) {
        store.restore(ofSnapshot, out);
    }

    /** Begins the lineage if that is allowed. Not for a candidate: its voters must have stored a lineage before their promises. */
    void enableIfAllowed(Effects<Message, Record, Value> out) {
        if (isAllowed && store.lineage() == null && isFormed()) {
            adopt(Lineage.EMPTY, out);
        }
    }

    private boolean isFormed() {
        return identityStore.identity().isFormed();
    }

    /** Returns the slot up to which a peer with this lineage has just reported the log as chosen, or 0. */
    long reportedUpTo(long now, NodeId id) {
        Comparison peer = peers.get(id);
        if (peer == null || peer.verdict != Verdict.MATCHED || peer.report == null) {
            return 0;
        }
        return now - peer.heardAt < settings.longestSilenceNanos() ? peer.report.chosenUpTo() : 0;
    }

    /** Appends a leadership of this node, and sends the lineage ahead of all its messages. */
    void onElected(long now, LeaderTerm elected, Effects<Message, Record, Value> out) {
        if (store.append(elected, out)) {
            compareAgain();
            sendDueReports(now, out);
        }
    }

    private void adopt(Lineage next, Effects<Message, Record, Value> out) {
        store.adopt(next, out);
        compareAgain();
    }

    private void compareAgain() {
        learner.onLineageChanged();
        confirmedUpTo = 0;
        for (Comparison peer : peers.values()) {
            peer.verdict = Verdict.OPEN;
            peer.neededSince = Long.MAX_VALUE;
            plan(peer, Progress.NEVER);
        }
    }

    void onLink(NodeId peer, boolean isUp) {
        peers.remove(peer);
        if (isUp) {
            plan(of(peer), Progress.NEVER);
        }
    }

    private Comparison of(NodeId peer) {
        return peers.computeIfAbsent(peer, absent -> new Comparison());
    }

    // ---- receiving

    /** Returns true if the roles may handle the message of a peer. The call can change the lineage. */
    boolean admits(long now, Event.Received event, Effects<Message, Record, Value> out) {
        if (event.lineageId() == null && store.lineage() == null) {
            return true;
        }
        Comparison peer = of(event.from());
        Message message = event.message();
        Ballot theirs = Objects.requireNonNullElse(event.lineageId(), Ballot.ZERO);
        if (message instanceof Message.LineageReport report) {
            peer.report = report;
            peer.heardAt = now;
        }
        if (!isFormed()) {
            return admitsBeforeJoining(now, event, theirs, out);
        }
        if (store.lineage() == null) {
            adopt(Lineage.EMPTY, out);
        }
        if (message instanceof Message.LineageReport report) {
            onReport(now, event.from(), report, out);
            return false;
        }
        if (theirs.equals(lineageId())) {
            judge(event.from(), peer, Verdict.MATCHED, out);
            if (message instanceof Message.Heartbeat heartbeat) {
                onConfirmed(now, heartbeat.chosenUpTo());
            }
            return true;
        }
        if (peer.verdict != Verdict.DIVERGED) {
            peer.verdict = Verdict.OPEN;
            plan(peer, peer.sentAt + settings.retransmitNanos());
        }
        // A server without data asks these questions, and they change nothing.
        return message instanceof Message.IdentityRequest || message instanceof Message.BootstrapRequest;
    }

    /**
     * The sender may belong to another ensemble, and this replica ignores the log so far. So it takes a lineage only together with a chosen
     * membership, by which it joins that ensemble.
     */
    private boolean admitsBeforeJoining(
            long now, Event.Received event, Ballot theirs, Effects<Message, Record, Value> out) {
        if (!(event.message() instanceof Message.IdentityReply reply) || reply.membership() == null) {
            return true;
        }
        Message.LineageReport report = of(event.from()).report;
        if (report != null && report.lineage().id().equals(theirs)) {
            if (store.lineage() == null) {
                adopt(report.lineage(), out);
            }
            onReport(now, event.from(), report, out);
        }
        return theirs.equals(store.orEmpty().id());
    }

    private void onReport(long now, NodeId from, Message.LineageReport report, Effects<Message, Record, Value> out) {
        Lineage theirs = report.lineage();
        boolean isNewer = theirs.isNewerThan(store.orEmpty());
        boolean isRefused = isNewer && store.contradicts(theirs);
        if (isNewer && !isRefused && !isRuledOut(now, theirs)) {
            adopt(theirs, out);
        }
        Comparison peer = of(from);
        boolean wasDiverged = peer.verdict == Verdict.DIVERGED;
        // Only the older side judges. Its watermark would be no proof here, because a power loss can take back early
        // votes.
        boolean isDiverged = isRefused || store.orEmpty().id().equals(report.refused());
        Verdict compatible = theirs.id().equals(lineageId()) ? Verdict.MATCHED : Verdict.OPEN;
        judge(from, peer, isDiverged ? Verdict.DIVERGED : compatible, out);
        if (isDiverged ? !wasDiverged : report.wantsAnswer()) {
            send(now, from, peer, false, out);
        }
        if (peer.verdict != Verdict.MATCHED) {
            plan(peer, now + SLOW_REPEAT * settings.retransmitNanos());
        } else if (report.isWorking()) {
            onConfirmed(now, report.chosenUpTo());
        }
        if (isDiverged) {
            onDiverged(now, from, report, out);
        }
    }

    private void judge(NodeId id, Comparison peer, Verdict verdict, Effects<Message, Record, Value> out) {
        if (verdict == Verdict.MATCHED && peer.verdict != Verdict.MATCHED) {
            learner.onMatched(id, out);
        }
        peer.verdict = verdict;
    }

    private void onConfirmed(long now, long chosenUpTo) {
        confirmedUpTo = chosenUpTo;
        confirmedAt = now;
    }

    /** Returns true if a lineage contradicts slots that this replica is about to learn from its quorum. */
    private boolean isRuledOut(long now, Lineage other) {
        return now - confirmedAt < settings.silenceNanos() && store.orEmpty().forkSlot(other) <= confirmedUpTo;
    }

    private void onDiverged(long now, NodeId from, Message.LineageReport report, Effects<Message, Record, Value> out) {
        if (members.isMember(from)) {
            memberDivergedAt = now;
        }
        Lineage own = store.orEmpty();
        LineageNote.Diverged divergence = new LineageNote.Diverged(
                from,
                own.forkSlot(report.lineage()),
                new LineageNote.Branch(own.id(), store.settledUpTo(), membersVersion.getAsLong(), isWorking(now)),
                new LineageNote.Branch(
                        report.lineage().id(), report.chosenUpTo(), report.membershipSlot(), report.isWorking()));
        List<NodeId> working = new ArrayList<>();
        long mask = 0;
        for (NodeId voter : members.otherVoters()) {
            Message.LineageReport other = ofWorkingQuorum(now, voter, 2L * SLOW_REPEAT * settings.retransmitNanos());
            if (other != null && other.lineage().id().equals(report.lineage().id())) {
                working.add(voter);
                mask |= members.bit(voter);
            }
        }
        if (isWorking(now) || !canReplaceThisReplica(mask)) {
            out.note(divergence);
            reviewSide(now, from, report, out);
        } else if (store.contradicts(report.lineage())) {
            out.note(new LineageNote.Outvoted(divergence, working));
        } else {
            leaveBranch(now, report, out);
        }
    }

    /** This replica has only heard of its branch, so it has no data to save. The other voters of that branch must not win it back at once. */
    private void leaveBranch(long now, Message.LineageReport report, Effects<Message, Record, Value> out) {
        long forkSlot = store.orEmpty().forkSlot(report.lineage());
        adopt(report.lineage(), out);
        onConfirmed(now, Math.max(report.chosenUpTo(), forkSlot));
    }

    /** Changes to a side that needs this replica for a quorum. Voters of the own side, which may be starting, get some time first. */
    private void reviewSide(long now, NodeId from, Message.LineageReport report, Effects<Message, Record, Value> out) {
        Comparison peer = of(from);
        if (isWorking(now) || !hasQuorumOnlyWith(now, report.lineage()) || store.contradicts(report.lineage())) {
            peer.neededSince = Long.MAX_VALUE;
            return;
        }
        peer.neededSince = Math.min(peer.neededSince, now);
        if (now - peer.neededSince >= settings.longestSilenceNanos()) {
            leaveBranch(now, report, out);
        }
    }

    /** Returns true if this replica completes a quorum of diverged voters that vote, while its own side has none among the connected ones. */
    private boolean hasQuorumOnlyWith(long now, Lineage other) {
        long ours = members.bit(members.self());
        long theirs = ours;
        for (NodeId voter : members.otherVoters()) {
            Comparison peer = peers.get(voter);
            if (peer == null) {
                continue;
            }
            if (peer.verdict != Verdict.DIVERGED) {
                ours |= members.bit(voter);
            } else if (peer.report != null
                    && peer.report.lineage().id().equals(other.id())
                    && isDiverged(now, voter)
                    && peer.votes) {
                theirs |= members.bit(voter);
            }
        }
        return isVoting.getAsBoolean()
                && members.quorums().isPrepareQuorum(theirs)
                && !members.quorums().isPrepareQuorum(ours);
    }

    /** Returns the report of a diverged peer that has a working quorum, unless it is older than a time; otherwise null. */
    private Message.@Nullable LineageReport ofWorkingQuorum(long now, NodeId id, long maxAgeNanos) {
        Comparison peer = peers.get(id);
        if (peer == null || peer.verdict != Verdict.DIVERGED || now - peer.heardAt >= maxAgeNanos) {
            return null;
        }
        return peer.report != null && peer.report.isWorking() ? peer.report : null;
    }

    private boolean canReplaceThisReplica(long voters) {
        Quorums quorums = members.quorums();
        return members.isVoter()
                ? quorums.isRecoveryQuorum(voters, members.indexOf(members.self()))
                : quorums.isAcceptQuorum(voters);
    }

    private boolean isWorking(long now) {
        return isInQuorum.test(now)
                && store.settledUpTo() >= store.orEmpty().last().leadSlot();
    }

    // ---- sending

    private void plan(Comparison peer, long at) {
        peer.dueAt = Math.min(peer.dueAt, at);
        dueAt = Math.min(dueAt, peer.dueAt);
    }

    /** Due after each event, once there is a lineage. A replica with peers has events at short intervals, so the repetitions need no deadline. */
    void afterEvent(long now, Effects<Message, Record, Value> out) {
        store.onGeneration(identityStore.generations().of(members.self()), out);
        sendDueReports(now, out);
    }

    private void sendDueReports(long now, Effects<Message, Record, Value> out) {
        if (now < dueAt || !isFormed()) {
            return;
        }
        dueAt = Long.MAX_VALUE;
        peers.forEach((id, peer) -> {
            if (peer.verdict != Verdict.MATCHED) {
                if (now >= peer.dueAt) {
                    send(now, id, peer, true, out);
                }
                dueAt = Math.min(dueAt, peer.dueAt);
            }
        });
    }

    private void send(long now, NodeId to, Comparison peer, boolean wantsAnswer, Effects<Message, Record, Value> out) {
        peer.sentAt = now;
        peer.dueAt = now + SLOW_REPEAT * settings.retransmitNanos();
        Lineage own = store.orEmpty();
        Ballot refused = peer.verdict == Verdict.DIVERGED
                        && peer.report != null
                        && peer.report.lineage().isNewerThan(own)
                ? peer.report.lineage().id()
                : null;
        // Safe before the disk: a lineage only says what a completed phase 1 has found, and that stays true after a
        // crash.
        out.sendAhead(
                to,
                new Message.LineageReport(
                        own, store.settledUpTo(), membersVersion.getAsLong(), isWorking(now), refused, wantsAnswer));
    }
}
