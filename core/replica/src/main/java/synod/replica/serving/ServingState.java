package synod.replica.serving;

import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.replica.log.ServingMode;

/** The clients that a server serves. {@link ServingRules} chooses the state, and {@link #mayBecome} lists the legal transitions. */
public sealed interface ServingState {
    /** The first state. The server has no clients, and only waits until it has caught up with a leader. */
    record Joining() implements ServingState {}

    /** The server takes all clients. Its state has been as new as the ensemble's since it found its leader. */
    record Open() implements ServingState {}

    /**
     * The server takes no new clients. It keeps its connections, because some applications give up their session with the connection. The
     * session leases protect those clients, and disconnect each in time.
     */
    record Draining(Obstacle obstacle) implements ServingState {}

    /** The server has no leader, and takes only clients that accept a read-only server. */
    record ReadOnly() implements ServingState {}

    /** The server is no member, and disconnects its clients one after the other. */
    record Leaving() implements ServingState {}

    /** The server has no clients, and needs more than an answer of the leader to take any. */
    record Closed(Obstacle obstacle) implements ServingState {}

    /** Returns the reason why the server does not take all clients; null if it does. */
    default @Nullable Obstacle obstacle() {
        return switch (this) {
            case Joining _ -> Obstacle.CATCHING_UP;
            case Open _ -> null;
            case Draining(Obstacle obstacle) -> obstacle;
            case ReadOnly _ -> Obstacle.NO_LEADER;
            case Leaving _ -> Obstacle.REMOVED;
            case Closed(Obstacle obstacle) -> obstacle;
        };
    }

    /** Returns the clients that the services take in this state. */
    default ServingMode mode() {
        return switch (this) {
            case Joining _, Closed _ -> ServingMode.NONE;
            case Open _ -> ServingMode.ALL;
            case Draining _ -> ServingMode.CONNECTED;
            case ReadOnly _ -> ServingMode.READ_ONLY;
            case Leaving _ -> ServingMode.LEAVING;
        };
    }

    /** Returns true if another state may follow this one. The obstacle of a state may change at any time. */
    default boolean mayBecome(ServingState next) {
        return switch (next) {
            case Open _, Leaving _, Closed _ -> true;
            // Only these have clients that can write.
            case Draining _ -> this instanceof Open || this instanceof Draining || this instanceof Leaving;
            // Each client decides for itself whether it accepts a read-only server, so all have to connect again.
            case ReadOnly _ -> mode() == ServingMode.NONE;
            // A server that takes new clients stops only for an obstacle.
            case Joining _ -> !(this instanceof Open || this instanceof ReadOnly);
        };
    }

    /**
     * Returns the next state.
     *
     * @throws InvariantViolationException if it may not follow this one
     */
    default ServingState become(ServingState next) {
        if (!next.equals(this) && !mayBecome(next)) {
            throw new InvariantViolationException("the serving state " + next + " may not follow " + this);
        }
        return next;
    }
}
