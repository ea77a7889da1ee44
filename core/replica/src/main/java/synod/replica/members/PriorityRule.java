package synod.replica.members;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.kernel.NodeId;

/**
 * Decides when a leader stores other priorities, and when it hands over to a voter with a strictly higher one. Times are monotonic
 * nanoseconds.
 *
 * <p>Both cost an election, so a voter gains nothing until it has been fit without a break for the steady time. It needs ten times as long
 * if it was slow, or if it did not keep the leadership that its priority gave it. A voter that stays slow has the priority 0 in the log, so
 * that a failover does not prefer it either.
 */
final class PriorityRule {
    static final int SUSPECT_FACTOR = 10;

    /** A voter loses its priority after this many reviews in a row have found it slow. */
    static final int SLOW_REVIEWS = 10;

    /** An operator's transfer has ended after this time, with or without success. */
    private static final long TRANSFER_NANOS = 15_000_000_000L;

    /** After a longer time without a review, the leader does not know how the voters have done. */
    private static final long GAP_NANOS = 5_000_000_000L;

    private static final long NEVER = Long.MAX_VALUE;

    /** The state of a voter in one review. */
    enum Condition {
        /** It is in sync, and could lead. */
        FIT,
        /** It is silent, behind or about to stop. */
        ABSENT,
        /** Its disk is slow or almost full, or its link is slow. */
        SLOW
    }

    /**
     * One voter, which can be the leader.
     *
     * @param stored its priority in the log
     * @param configured its priority in its configuration
     */
    record Voter(NodeId id, int stored, int configured, Condition condition) {}

    /** The result of a review. */
    sealed interface Step {
        /** Proposes the same voters with these priorities. */
        record Store(List<Member> voters) implements Step {}

        /** Transfers the leadership. */
        record HandOver(NodeId successor) implements Step {}

        /** Does nothing. */
        record Stay() implements Step {}
    }

    private static final class History {
        long fitSince = NEVER;
        int slowReviews;
        boolean isSuspect;
    }

    private final NodeId self;
    private final long steadyNanos;
    private final TreeMap<NodeId, History> histories = new TreeMap<>();
    private @Nullable NodeId leader;
    private long leaderSince;
    private long reviewedAt;
    private long transferEndsAt = Long.MIN_VALUE;
    private boolean isKept;

    PriorityRule(NodeId self, long steadyNanos) {
        this.self = self;
        this.steadyNanos = steadyNanos;
    }

    /** Takes the present leader. An election that the same server wins again changes nothing. */
    void onLeader(long now, NodeId present) {
        if (present.equals(leader)) {
            return;
        }
        if (leader != null && now - leaderSince >= SUSPECT_FACTOR * steadyNanos) {
            of(leader).isSuspect = false;
        }
        leader = present;
        leaderSince = now;
        isKept = present.equals(self) && now < transferEndsAt;
        transferEndsAt = Long.MIN_VALUE;
        forgetConditions();
    }

    private void forgetConditions() {
        for (History history : histories.values()) {
            history.fitSince = NEVER;
            history.slowReviews = 0;
        }
    }

    /** A leader begins a transfer because of a priority. */
    void onPreferred(NodeId successor) {
        of(successor).isSuspect = true;
        of(successor).fitSince = NEVER;
    }

    /** A leader begins an operator's transfer. The winner keeps the leadership until it loses it in another way. */
    void onOperatorTransfer(long now) {
        transferEndsAt = now + TRANSFER_NANOS;
    }

    /** An operator has chosen this server, which leads already. */
    void keep() {
        isKept = true;
    }

    boolean isKept() {
        return isKept;
    }

    /** Returns true if this leader has lately found the voter slow. */
    boolean isSlow(NodeId voter) {
        return of(voter).slowReviews > 0;
    }

    /** Takes the state of all voters, about once a second while this server leads. */
    Step review(long now, List<Voter> voters) {
        if (now - reviewedAt > GAP_NANOS) {
            forgetConditions();
        }
        reviewedAt = now;
        voters.forEach(voter -> observe(now, voter));
        int own = voters.stream()
                .filter(voter -> voter.id.equals(self))
                .mapToInt(Voter::configured)
                .sum();
        // The choice of the best voter must not hold against priorities that are set later.
        isKept &= voters.stream().anyMatch(voter -> voter.configured > own);
        if (now < transferEndsAt) {
            return new Step.Stay();
        }
        if (voters.stream().anyMatch(voter -> priority(now, voter) != voter.stored)) {
            return new Step.Store(voters.stream()
                    .map(voter -> new Member(voter.id, priority(now, voter)))
                    .toList());
        }
        Voter best = null;
        for (Voter voter : voters) {
            if (voter.stored > (best == null ? own : best.stored) && isSteady(now, voter)) {
                best = voter;
            }
        }
        return best == null || isKept ? new Step.Stay() : new Step.HandOver(best.id);
    }

    private void observe(long now, Voter voter) {
        History history = of(voter.id);
        history.fitSince = voter.condition == Condition.FIT ? Math.min(history.fitSince, now) : NEVER;
        history.slowReviews = voter.condition == Condition.SLOW ? Math.min(history.slowReviews + 1, SLOW_REVIEWS) : 0;
        history.isSuspect = voter.condition == Condition.SLOW || (history.isSuspect && !isSteady(now, voter));
    }

    private int priority(long now, Voter voter) {
        if (of(voter.id).slowReviews == SLOW_REVIEWS) {
            return 0;
        }
        return isSteady(now, voter) ? voter.configured : Math.min(voter.configured, voter.stored);
    }

    private boolean isSteady(long now, Voter voter) {
        History history = of(voter.id);
        return history.fitSince != NEVER
                && now - history.fitSince >= (history.isSuspect ? SUSPECT_FACTOR * steadyNanos : steadyNanos);
    }

    private History of(NodeId voter) {
        return histories.computeIfAbsent(voter, _ -> new History());
    }
}
