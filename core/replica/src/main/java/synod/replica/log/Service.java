package synod.replica.log;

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
     * Creates the client side for one run of the server.
     *
     * @param state the same on all servers; the client side reads it, and registers for results, but never changes it
     * @param log takes the commands of this service
     * @param port the connections of this service's clients
     * @param start the time and the random number of this start
     */
    ClientSide clientSide(S state, CommandLog log, ClientPort port, ServerStart start);
}
