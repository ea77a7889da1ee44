package synod.multipaxos;

import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Sends the durable votes of a leader to the followers that are a quorum with it, see {@link FollowerVotes}. These may then answer a write
 * before the leader knows that it is chosen, so reads must wait for it. The votes therefore pause while such a slot could stay open for long,
 * and the leader withdraws those for a slot that does.
 */
final class LeaderVotes {
    /** A disk as fast as the leader's votes one round trip after it. Beyond two and this time, reads would lose more than writes gain. */
    private static final long JITTER_NANOS = 1_000_000L;

    /** No start has this id, because the ids are odd. */
    private static final long NO_START = 0;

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

    /** A follower that is a quorum with the leader. */
    private static final class Receiver {
        final Progress voter;
        long startId = NO_START;

        /** It can have learnt the slots up to this one from the votes. */
        long learntAtMost;

        /** True from a vote until it has answered a later withdrawal. */
        boolean isCounting;

        Receiver(Progress voter) {
            this.voter = voter;
        }
    }

    private final PaxosSettings settings;
    private final Learner learner;
    private final VoteFilter filter;
    private final Ballot ballot;
    private final List<Lag> lags;
    private final List<Receiver> receivers;

    /** The newest run of ordinary commands. */
    private long firstOrdinary;

    private long lastOrdinary = -1;

    /** The last vote that was sent. */
    private Message.Accepted sent;

    /** The value of {@link #withdrawals} at that time. */
    private long sentAfter;

    private long withdrawals;
    private long withdrawAt;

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
                .map(Receiver::new)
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
        if (last >= firstOrdinary
                && last > Math.max(sent.lastSlot(), learner.chosenUpTo())
                && !isLeaseInUse
                && isAnyDistant(now)
                && areVotersPrompt(now)) {
            sent = new Message.Accepted(ballot, firstOrdinary, last, filter.known());
            sentAfter = withdrawals;
            long roundTripNanos = 0;
            for (int i = 0; i < receivers.size(); i++) {
                Receiver receiver = receivers.get(i);
                receiver.learntAtMost = last;
                receiver.isCounting = true;
                roundTripNanos = Math.max(roundTripNanos, receiver.voter.lastRoundTripNanos());
                send(receiver.voter.peer(), receiver.startId, out);
            }
            withdrawAt = now + 2 * roundTripNanos + settings.heartbeatNanos();
        }
        for (int i = 0; i < lags.size(); i++) {
            lags.get(i).begin(now, durable);
        }
    }

    /** Shows an open vote, which nobody may count. A peer that has lost a part of its data then does not take the leader for behind its own log. */
    void onLinkUp(NodeId peer, Effects<Message, Record, Value> out) {
        if (position() > learner.chosenUpTo()) {
            send(peer, NO_START, out);
        }
    }

    private void send(NodeId to, long startId, Effects<Message, Record, Value> out) {
        // Safe before the disk: the values of the vote are durable, and later records do not concern it.
        out.sendAhead(to, new Message.LeaderVote(sent, sentAfter, startId));
    }

    /** Returns the time for {@link #onTick}; {@link Long#MAX_VALUE} if no follower can count a vote for an open slot. */
    long withdrawAt() {
        for (int i = 0; sent.lastSlot() > learner.chosenUpTo() && i < receivers.size(); i++) {
            if (receivers.get(i).isCounting) {
                return withdrawAt;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Withdraws the votes if their slots stay open, and repeats that until all receivers have answered. */
    void onTick(long now, Effects<Message, Record, Value> out) {
        if (now < withdrawAt()) {
            return;
        }
        withdrawals = sentAfter + 1;
        withdrawAt = now + settings.retransmitNanos();
        for (Receiver receiver : receivers) {
            if (receiver.isCounting) {
                // Safe before the disk: the message depends on no durable state.
                out.sendAhead(receiver.voter.peer(), new Message.Withdraw(ballot, withdrawals));
            }
        }
    }

    /** Takes the answer of a voter. The caller has checked its generation. */
    void onWithdrawn(NodeId from, Message.Withdrawn answer) {
        for (Receiver receiver : receivers) {
            if (receiver.voter.peer().equals(from)) {
                receiver.startId = answer.startId();
                if (answer.number() > sentAfter) {
                    receiver.isCounting = false;
                    receiver.learntAtMost = Math.min(receiver.learntAtMost, answer.learntUpTo());
                }
            }
        }
    }

    private boolean isAnyDistant(long now) {
        for (int i = 0; i < receivers.size(); i++) {
            if (!receivers.get(i).voter.isNear(now)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if each other voter is there, and its disk is about as fast as the leader's. */
    private boolean areVotersPrompt(long now) {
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
        long last = learner.chosenUpTo();
        for (int i = 0; i < receivers.size(); i++) {
            last = Math.max(last, receivers.get(i).learntAtMost);
        }
        return last;
    }
}
