package synod.commit.paxos;

import java.util.List;
import java.util.TreeSet;
import synod.kernel.NodeId;

/**
 * Settings of Paxos Commit. They must be equal at all processes.
 *
 * @param acceptors 2F + 1 acceptors; only the first F + 1 are used if there are no failures
 * @param notifiesMembers true if acceptors notify the participants directly, which saves a message delay but needs more
 *     messages
 * @param phaseTimeoutNanos time after which a working participant without a request to vote aborts, and a leader without
 *     answers starts a ballot; above 0
 * @param resendNanos time before a message without an answer is sent again, above 0; it doubles with each time, up to eight
 *     times this value, and a random time of up to the same length is added
 */
public record PaxosCommitSettings(
        List<NodeId> acceptors, boolean notifiesMembers, long phaseTimeoutNanos, long resendNanos) {
    private static final int MAX_DOUBLINGS = 3;

    /** @throws IllegalArgumentException if the number of different acceptors is not odd, or a time is not above 0 */
    public PaxosCommitSettings {
        if (acceptors.size() % 2 == 0 || new TreeSet<>(acceptors).size() != acceptors.size()) {
            throw new IllegalArgumentException("the number of different acceptors must be odd: " + acceptors);
        }
        if (phaseTimeoutNanos <= 0 || resendNanos <= 0) {
            throw new IllegalArgumentException("times must be above 0: " + phaseTimeoutNanos + ", " + resendNanos);
        }
    }

    /** Returns F + 1. */
    int quorum() {
        return acceptors.size() / 2 + 1;
    }

    /** Returns the acceptors that are used if there are no failures. */
    List<NodeId> first() {
        return acceptors.subList(0, quorum());
    }

    /** Returns the time to wait after {@code tries} repetitions. */
    long pauseNanos(int tries, long coin) {
        long pause = resendNanos << Math.min(tries, MAX_DOUBLINGS);
        return pause + Long.remainderUnsigned(coin, pause);
    }
}
