package synod.multipaxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Sends the open proposals of a leader to its peers, and repeats those that a voter has not accepted. */
final class ProposalSender {
    /** One message with proposals that were lost, as were all that the voter has not accepted up to a time. */
    private record Repetition(long firstSlot, long lastSlot, long lostUntil) {}

    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Learner learner;
    private final ProposalWindow window;
    private final Ballot ballot;

    /** Number of repetitions that were due and that each voter has not answered, by index. */
    private final int[] unanswered;

    /** Time of the last repetition to each voter, by index. */
    private final long[] repeatedAt;

    /** The last repetition to each voter, by index; null once it is answered. */
    private final @Nullable Repetition[] awaited;

    /** The last slot with a large value that each voter was seen to have received, and the time of that, by index. */
    private final long[] arrivedSlot;

    private final long[] arrivedAt;

    private long repeatAt = Long.MAX_VALUE;

    ProposalSender(
            MembershipIndex members,
            PaxosSettings settings,
            Acceptor acceptor,
            Learner learner,
            ProposalWindow window,
            Ballot ballot) {
        this.members = members;
        this.settings = settings;
        this.acceptor = acceptor;
        this.learner = learner;
        this.window = window;
        this.ballot = ballot;
        this.unanswered = new int[members.voters().size()];
        this.repeatedAt = new long[members.voters().size()];
        this.awaited = new Repetition[members.voters().size()];
        this.arrivedSlot = new long[members.voters().size()];
        this.arrivedAt = new long[members.voters().size()];
        Arrays.fill(repeatedAt, Long.MIN_VALUE);
    }

    /**
     * Sends a proposal before it is durable here. This is safe because a proposal does not say that this node has
     * accepted the value. If this node crashes before that, it returns with a higher ballot: this one was durable
     * before phase 1, so the node never proposes under it again.
     */
    private void propose(NodeId peer, Message.Accept accept, Effects<Message, Record, Value> out) {
        out.sendAhead(peer, accept);
    }

    /** Proposes new slots to all peers that take them. A held peer gets only the repetitions of slots that lack a quorum. */
    void sendNew(long first, long last, Effects<Message, Record, Value> out) {
        learner.peers().of(members.self()).onProposed(last);
        Message.Accept single =
                first == last ? new Message.Accept(ballot, first, List.of(valueAt(first)), learner.chosenUpTo()) : null;
        for (NodeId peer : members.others()) {
            Progress progress = learner.peers().of(peer);
            if (!progress.onProposed(last) || (!members.isVoter(peer) && progress.needsPages())) {
                continue;
            }
            if (single == null || learner.watermarkFor(peer) < single.chosenUpTo()) {
                sendRun(peer, first, last, out);
            } else {
                propose(peer, single, out);
            }
        }
    }

    /** Proposes consecutive open slots to one peer, in messages of limited size. */
    private void sendRun(NodeId peer, long first, long last, Effects<Message, Record, Value> out) {
        List<Value> values = new ArrayList<>();
        long weight = 0;
        long start = first;
        for (long slot = first; slot <= last; slot++) {
            Value value = valueAt(slot);
            if (!values.isEmpty() && weight + value.weight() > settings.messageBytes()) {
                propose(peer, new Message.Accept(ballot, start, values, learner.watermarkFor(peer)), out);
                values = new ArrayList<>();
                weight = 0;
                start = slot;
            }
            values.add(value);
            weight += value.weight();
        }
        propose(peer, new Message.Accept(ballot, start, values, learner.watermarkFor(peer)), out);
    }

    Value valueAt(long slot) {
        Value value = acceptor.log().valueAt(slot);
        if (value == null || value instanceof Value.Damaged) {
            throw LogRule.DAMAGE_NEVER_SPREADS.broken("slot " + slot + " was proposed and contains " + value);
        }
        return value;
    }

    /**
     * Repeats the next lost proposals as soon as a voter has accepted the last repetition. With a timer for each message, a lost window
     * could hold up all writes for many seconds. A vote for other slots answers a first copy, which a slow disk has only delayed.
     */
    void onAccepted(long now, NodeId voter, Message.Accepted accepted, Effects<Message, Record, Value> out) {
        int index = members.indexOf(voter);
        unanswered[index] = 0;
        Repetition last = awaited[index];
        if (last != null && last.firstSlot == accepted.firstSlot() && last.lastSlot == accepted.lastSlot()) {
            awaited[index] = null;
            sendMissing(now, last.lostUntil, voter, out);
        }
    }

    /** Repeats proposals to a voter at once, because they may have been lost with the old connection. */
    void onLinkUp(long now, NodeId voter, Effects<Message, Record, Value> out) {
        unanswered[members.indexOf(voter)] = 0;
        sendMissing(now, now, voter, out);
    }

    /**
     * Repeats proposals to a voter that does not accept them, at growing intervals. A proposal is only repeated after the
     * voter has answered a later heartbeat. Until then it may be on its way, and a copy would delay everything behind it.
     *
     * @param roundNanos the measured time that the links and disks of a quorum need
     */
    void repeat(long now, NodeId voter, long roundNanos, Effects<Message, Record, Value> out) {
        long answeredSentAt = learner.peers().of(voter).roundSentAt();
        if (answeredSentAt == Progress.NEVER) {
            return;
        }
        int index = members.indexOf(voter);
        // The voter's disk needs longer for large values.
        long waitNanos = settings.retransmitNanos() * (1 + window.weight() / (4L * settings.messageBytes()));
        long sentBefore = Math.min(answeredSentAt - 1, now - Math.max(waitNanos, roundNanos));
        if (repeatedAt[index] > sentBefore || window.sentAt(window.low()) > sentBefore) {
            return;
        }
        if (settings.transferNanos(valueAt(window.low()).weight()) > 0) {
            // A slow link may have used up the wait, so the disk gets its own. Only a copy of a small value is cheaper
            // than that.
            if (arrivedSlot[index] != window.low()) {
                arrivedSlot[index] = window.low();
                arrivedAt[index] = now;
            }
            if (now - arrivedAt[index] < settings.retransmitNanos() + roundNanos) {
                return;
            }
        }
        int round = unanswered[index]++;
        if (round < 4 || (round & 15) == 0) {
            sendMissing(now, sentBefore, voter, out);
        }
    }

    /** Proposes the open slots again that the voter has not accepted, up to the size of one message. One value always fits. */
    private void sendMissing(long now, long sentBefore, NodeId voter, Effects<Message, Record, Value> out) {
        int index = members.indexOf(voter);
        long bit = members.bit(voter);
        long weight = 0;
        boolean isFull = false;
        for (long slot = window.low(); slot < window.next() && !isFull; slot++) {
            long first = slot;
            while (slot < window.next() && (window.votes(slot) & bit) == 0 && window.sentAt(slot) <= sentBefore) {
                isFull = weight > 0 && weight + valueAt(slot).weight() > settings.messageBytes();
                if (isFull) {
                    break;
                }
                weight += valueAt(slot).weight();
                slot++;
            }
            if (slot > first) {
                repeatedAt[index] = now;
                awaited[index] = new Repetition(first, slot - 1, sentBefore);
                sendRun(voter, first, slot - 1, out);
            }
        }
    }

    /** Returns the time to repeat unanswered proposals; {@link Long#MAX_VALUE} if there are none. */
    long repeatAt() {
        return window.isEmpty() ? Long.MAX_VALUE : repeatAt;
    }

    /** Starts the wait before the next repetition. */
    void planRepeat(long now) {
        repeatAt = now + settings.retransmitNanos();
    }
}
