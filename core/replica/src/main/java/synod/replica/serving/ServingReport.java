package synod.replica.serving;

import synod.replica.log.ServingMode;

/**
 * The serving state of a server, as its services, the log, the health checks and the console see it.
 *
 * @param isHandingOver true if the server is about to stop. Its state continues, but it takes no new clients
 */
public record ServingReport(ServingState state, boolean isHandingOver) {
    /** The report of a node that has just started. */
    public static final ServingReport FIRST = new ServingReport(new ServingState.Joining(), false);

    /** Returns the report after a transition, see {@link ServingState#become}. */
    public ServingReport become(ServingState next) {
        return new ServingReport(state.become(next), isHandingOver);
    }

    /** Returns the report of a server that is about to stop. */
    public ServingReport handOver() {
        return new ServingReport(state, true);
    }

    public boolean isOpen() {
        return state instanceof ServingState.Open;
    }

    public boolean isReadOnly() {
        return state instanceof ServingState.ReadOnly;
    }

    /** Returns the clients that the services take. */
    public ServingMode mode() {
        return isHandingOver && (isOpen() || isReadOnly()) ? ServingMode.CONNECTED : state.mode();
    }

    /** Returns true if the server lacks more than a leader and its log, so that {@link #reason} has news for the operator. */
    public boolean hasOwnObstacle() {
        return switch (state.obstacle()) {
            case null -> false;
            case NO_DATA, NO_LEADER, SNAPSHOT, TOO_OLD, CATCHING_UP -> false;
            case WRONG_STATE, REPAIR, HELD, OVERTAKEN, REMOVED, DISPUTED, DISK, UNHEARD -> true;
        };
    }

    /** Returns the reason for the state, as a sentence without a full stop. */
    public String reason() {
        Obstacle obstacle = state.obstacle();
        return obstacle == null ? "this server serves clients" : obstacle.text();
    }
}
