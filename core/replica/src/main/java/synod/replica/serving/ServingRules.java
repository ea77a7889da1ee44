package synod.replica.serving;

import org.jspecify.annotations.Nullable;
import synod.replica.serving.ServingFacts.Data;
import synod.replica.serving.ServingFacts.Disk;
import synod.replica.serving.ServingFacts.History;
import synod.replica.serving.ServingFacts.Progress;
import synod.replica.serving.ServingFacts.Trust;
import synod.replica.serving.ServingState.Closed;
import synod.replica.serving.ServingState.Draining;
import synod.replica.serving.ServingState.Joining;
import synod.replica.serving.ServingState.Leaving;
import synod.replica.serving.ServingState.Open;
import synod.replica.serving.ServingState.ReadOnly;

/**
 * Maps the serving state and the facts to the next state. It is a pure function, so a test can try all its inputs.
 *
 * <p>There are two kinds of obstacles. A <i>bar</i> means that the data may be wrong, so all clients must leave at once. A <i>lapse</i> only
 * means that another server would serve better. No guarantee depends on noticing a lapse, because the session leases protect the clients.
 */
public final class ServingRules {
    private ServingRules() {}

    /** Returns the state after one transition. The caller repeats this until the state stays, because each transition has its effects. */
    public static ServingState next(ServingState state, ServingFacts facts) {
        Obstacle bar = barOf(facts);
        if (bar != null) {
            return new Closed(bar);
        }
        if (facts.isRemoved()) {
            return new Leaving();
        }
        if (facts.progress() == Progress.CAUGHT_UP && mayOpen(facts)) {
            return new Open();
        }
        return switch (state) {
            case Open _ -> afterOpen(facts);
            // The members can take a server back before it has sent all its clients away.
            case Draining _, Leaving _ ->
                keepsConnections(facts) ? new Draining(obstacleOf(facts)) : withoutClients(facts);
            case ReadOnly _ -> mayShowState(facts) ? state : withoutClients(facts);
            case Joining _, Closed _ -> beginsReadOnly(facts) ? new ReadOnly() : withoutClients(facts);
        };
    }

    /** Returns true if a server opens as soon as it has caught up with the leader. */
    public static boolean mayOpen(ServingFacts facts) {
        return barOf(facts) == null && !facts.isRemoved() && lapseOf(facts) == null;
    }

    private static @Nullable Obstacle barOf(ServingFacts facts) {
        if (facts.trust() != Trust.TRUSTED) {
            return facts.trust() == Trust.WRONG ? Obstacle.WRONG_STATE : Obstacle.REPAIR;
        }
        if (facts.isHeld()) {
            return Obstacle.HELD;
        }
        return facts.history() == History.OVERTAKEN ? Obstacle.OVERTAKEN : null;
    }

    private static @Nullable Obstacle lapseOf(ServingFacts facts) {
        if (facts.disk() != Disk.KEEPS_UP) {
            return Obstacle.DISK;
        }
        return switch (facts.contact()) {
            case RECENT -> facts.isTooOld() ? Obstacle.TOO_OLD : null;
            case ONE_WAY -> Obstacle.UNHEARD;
            case LOST -> Obstacle.NO_LEADER;
        };
    }

    private static ServingState afterOpen(ServingFacts facts) {
        if (facts.progress() == Progress.NEEDS_SNAPSHOT) {
            // Until the snapshot is loaded, no write could be answered. So the clients should find another server now.
            return withoutClients(facts);
        }
        Obstacle lapse = lapseOf(facts);
        return lapse == null ? new Open() : new Draining(lapse);
    }

    private static boolean keepsConnections(ServingFacts facts) {
        return facts.hasSessions()
                && facts.history() == History.MATCHED
                && facts.progress() != Progress.NEEDS_SNAPSHOT
                && facts.disk() != Disk.FULL
                && !beginsReadOnly(facts);
    }

    /** No quorum vouches for a read-only server. An empty one would tell its clients that their znodes do not exist. */
    private static boolean mayShowState(ServingFacts facts) {
        return facts.history() == History.MATCHED && facts.data() != Data.MISSING;
    }

    private static boolean beginsReadOnly(ServingFacts facts) {
        return facts.isReadOnlyDue() && mayShowState(facts) && facts.data() == Data.LOADED;
    }

    private static ServingState withoutClients(ServingFacts facts) {
        Obstacle obstacle = obstacleOf(facts);
        return obstacle == Obstacle.CATCHING_UP ? new Joining() : new Closed(obstacle);
    }

    /** Returns the most specific reason why a member without a bar is not open. */
    private static Obstacle obstacleOf(ServingFacts facts) {
        if (facts.history() == History.DISPUTED) {
            return Obstacle.DISPUTED;
        }
        if (facts.data() == Data.MISSING) {
            return Obstacle.NO_DATA;
        }
        Obstacle lapse = lapseOf(facts);
        if (facts.progress() == Progress.NEEDS_SNAPSHOT && (lapse == null || lapse == Obstacle.TOO_OLD)) {
            return Obstacle.SNAPSHOT;
        }
        return lapse == null ? Obstacle.CATCHING_UP : lapse;
    }
}
