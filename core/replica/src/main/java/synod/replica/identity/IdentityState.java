package synod.replica.identity;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.replica.identity.data.StopMark;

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

    /** A later timeline has had a working quorum. The server waits until it can be replaced, or until an operator decides. */
    SUPERSEDED,

    /** A new timeline has heard a working quorum of the one that it replaces, so its recovery was a rehearsal or a mistake. */
    SUSPENDED,

    /** The node is about to end, for example for a quarantine. */
    STOPPING;

    /** Returns the first state of a node. */
    static IdentityState after(@Nullable StopMark mark) {
        if (mark == null) {
            return STARTING;
        }
        return mark == StopMark.SUPERSEDED ? SUPERSEDED : SUSPENDED;
    }

    /** Returns the other states that may follow this one. */
    List<IdentityState> successors() {
        return switch (this) {
            case STARTING -> List.of(AWAITING_VOTERS, ACTIVE, FOREIGN, SUPERSEDED, SUSPENDED, STOPPING);
            // An empty server is active, and then learns that the log which it copies is a new timeline.
            case ACTIVE -> List.of(AWAITING_VOTERS, FOREIGN, SUPERSEDED, SUSPENDED, STOPPING);
            case AWAITING_VOTERS -> List.of(ACTIVE, FOREIGN, SUPERSEDED, SUSPENDED, STOPPING);
            case FOREIGN -> List.of(STARTING, AWAITING_VOTERS, ACTIVE, SUPERSEDED, SUSPENDED, STOPPING);
            case SUPERSEDED, SUSPENDED -> List.of(STOPPING);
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

    /** Returns true if the state is recorded on disk. The server then has no links, so it does not vote. */
    boolean isRecorded() {
        return this == SUPERSEDED || this == SUSPENDED;
    }
}
