package synod.multipaxos;

import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Sends the durable votes of a leader to the followers that are a quorum with it, see {@link FollowerVotes}. These may then answer a write
 * before the leader knows that it is chosen, so reads must wait for it. The votes therefore pause while such a slot could stay open for long.
 */
final class LeaderVotes {
    /** A disk as fast as the leader's votes one round trip after it. Beyond two and this time, reads would lose more than writes gain. */
    private static final long JITTER_NANOS = 1_000_000L;

    /** Measures how much later than the leader another voter has a slot on its disk, for one slot at a time. */
    private static final class Lag {
        final Progress voter;

        /** The slot that is being measured; 0 for none. */
        long slot;

        long since;
        boolean wasLong;

        Lag(Progress voter) {
            this.voter = voter;
        }

        void begin(long now, long durable) {
            if (slot == 0 && voter.accepted() >= durable) {
                wasLong = false;
            } else if (slot == 0) {
                slot = durable;
                since = now;
            }
        }

        void endIfAccepted(long now) {
            if (slot != 0 && voter.accepted() >= slot) {
                wasLong = isOverdue(now);
                slot = 0;
            }
        }

        boolean isOverdue(long now) {
            return slot != 0 && now - since > 2 * voter.lastRoundTripNanos() + JITTER_NANOS;
        }
    }

    private final PaxosSettings settings;
    private final Learner learner;
    private final VoteFilter filter;
    private final Ballot ballot;
    private final List<Lag> lags;
    private final List<Progress> receivers;

    /** The newest run of ordinary commands. */
    private long firstOrdinary;

    private long lastOrdinary = -1;

    /** The last vote that was sent. */
    private Message.Accepted sent;

    LeaderVotes(MembershipIndex members, PaxosSettings settings, Learner learner, VoteFilter filter, Ballot ballot) {
        this.settings = settings;
        this.learner = learner;
        this.filter = filter;
        this.ballot = ballot;
        this.sent = new Message.Accepted(ballot, 0, 0, NodeNumbers.NONE);
        List<Progress> voters =
                members.otherVoters().stream().map(learner.peers()::of).toList();
        long self = members.bit(members.self());
        this.lags = voters.stream().map(Lag::new).toList();
        this.receivers = voters.stream()
                .filter(voter -> members.quorums().isAcceptQuorum(self | members.bit(voter.peer())))
                .toList();
    }

    /** Notes the proposal of a command that a follower may learn before the leader. */
    void onOrdinary(long slot) {
        firstOrdinary = slot == lastOrdinary + 1 ? firstOrdinary : slot;
        lastOrdinary = slot;
    }

    /** Notes that another voter has voted. */
    void onAccepted(long now) {
        for (int i = 0; i < lags.size(); i++) {
            lags.get(i).endIfAccepted(now);
        }
    }

    /**
     * The leader's disk has the slots up to this one.
     *
     * @param isLeaseInUse true if reads use the lease. They would no longer be answered at once
     */
    void onDurable(long now, long durable, boolean isLeaseInUse, Effects<Message, Record, Value> out) {
        if (receivers.isEmpty()) {
            return;
        }
        long last = Math.min(durable, lastOrdinary);
        if (last >= firstOrdinary && last > position() && !isLeaseInUse && areVotersPrompt(now)) {
            sent = new Message.Accepted(ballot, firstOrdinary, last, filter.known());
            for (int i = 0; i < receivers.size(); i++) {
                send(receivers.get(i).peer(), out);
            }
        }
        for (int i = 0; i < lags.size(); i++) {
            lags.get(i).begin(now, durable);
        }
    }

    /** Repeats an open vote. A follower that has lost a part of its data then does not take the leader for behind its own log. */
    void onLinkUp(Progress peer, Effects<Message, Record, Value> out) {
        if (sent.lastSlot() > learner.chosenUpTo() && receivers.contains(peer)) {
            send(peer.peer(), out);
        }
    }

    private void send(NodeId to, Effects<Message, Record, Value> out) {
        // Safe before the disk: the values of the vote are durable, and later records do not concern it.
        out.sendAhead(to, sent);
    }

    /** Returns true if each other voter is there, and its disk is about as fast as the leader's. */
    boolean areVotersPrompt(long now) {
        for (int i = 0; i < lags.size(); i++) {
            Lag lag = lags.get(i);
            Progress voter = lag.voter;
            boolean isThere = !voter.isDown() && voter.isHeardWithin(now, settings.electionTimeoutNanos());
            if (!isThere || !voter.canVote() || lag.wasLong || lag.isOverdue(now)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the last slot that any replica can have delivered under this leader. */
    long position() {
        return Math.max(learner.chosenUpTo(), sent.lastSlot());
    }

    /** Returns the last slot that a replica can have delivered before a round began; {@link Long#MAX_VALUE} until all receivers have answered it. */
    long deliveredBefore(long round) {
        long last = learner.chosenUpTo();
        for (Progress voter : receivers) {
            last = Math.max(last, voter.round() >= round ? voter.deliveredAtMost() : Long.MAX_VALUE);
        }
        return last;
    }
}
