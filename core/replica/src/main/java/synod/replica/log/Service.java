package synod.replica.log;

import java.util.List;
import java.util.Set;
import synod.kernel.SectionLoader;
import synod.kernel.StateMachine;

/**
 * A replicated state machine, with the code that talks to its clients on each server.
 *
 * @param <S> the state machine
 */
public interface Service<S extends StateMachine> {
    /** The id of the ZooKeeper service. Its requests begin with a kind from 1 to 15 instead of an id. */
    int ZOOKEEPER = 1;

    /** The lowest id of all other services. */
    int FIRST_ID = 16;

    /** The highest id. */
    int LAST_ID = 255;

    /** Returns the number of this service in the journal and in snapshots. A number is never used for two services. */
    int id();

    /** Returns a loader for one start of the server. */
    SectionLoader<S> loader();

    /**
     * Connects a state to the services with lower ids, which are loaded by now. Called before its first command, also if the
     * state gets no client side.
     */
    default void onLoaded(S state) {}

    /**
     * Creates the client side for one run of the server.
     *
     * @param state the same on all servers; the client side reads it, also in {@link ServerTask#onApplied}, but never changes it
     */
    ClientSide clientSide(S state, ServiceContext context);

    /** Returns true if a new state could replace this one. A state that is empty again must not issue its numbers a second time. */
    default boolean isUnwritten(S state) {
        return state.isUnused();
    }

    /**
     * Returns the reasons against a switch to ZAB, which loses this state. Each one names the next step for the operator.
     *
     * @param dropped the names of the services whose state the operator gives up, such as {@code locks}
     */
    List<String> obstaclesToZab(S state, Set<String> dropped);
}
