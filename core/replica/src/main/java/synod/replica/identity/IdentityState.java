package synod.replica.identity;

import java.util.List;
import synod.kernel.InvariantViolationException;

/**
 * The state that decides what a running member may do. {@link IdentityRules} chooses it. Whether an {@link #ACTIVE} member has a quorum
 * is a matter of the log, which {@link Diagnosis} only explains.
 */
enum IdentityState {
    /** The first state. A server whose members are no quorum of its file stays here until the voters in that file have answered. */
    STARTING,

    /** A new timeline has its data on one disk, and waits until a quorum of its voters has copied it. */
    AWAITING_VOTERS,

    /** Nothing speaks against the data, so the server takes clients whenever its log has a quorum. */
    ACTIVE,

    /** Another ensemble runs under the same member list, and may be the one that clients expect. */
    FOREIGN,

    /** The node is about to end, for example for a quarantine. */
    STOPPING;

    /** Returns the other states that may follow this one. */
    List<IdentityState> successors() {
        return switch (this) {
            case STARTING -> List.of(AWAITING_VOTERS, ACTIVE, FOREIGN, STOPPING);
            case AWAITING_VOTERS -> List.of(ACTIVE, FOREIGN, STOPPING);
            // An empty server is active, and then learns that the log which it copies is a new timeline.
            case ACTIVE -> List.of(AWAITING_VOTERS, FOREIGN, STOPPING);
            case FOREIGN -> List.of(STARTING, AWAITING_VOTERS, ACTIVE, STOPPING);
            case STOPPING -> List.of();
        };
    }

    /**
     * Returns the next state.
     *
     * @throws InvariantViolationException if it may not follow this one
     */
    IdentityState become(IdentityState next) {
        if (next != this && !successors().contains(next)) {
            throw new InvariantViolationException("the identity state " + next + " may not follow " + this);
        }
        return next;
    }

    boolean admitsClients() {
        return this == ACTIVE;
    }
}
