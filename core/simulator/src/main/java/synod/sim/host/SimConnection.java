package synod.sim.host;

import synod.kernel.Bytes;
import synod.replica.log.CloseReason;

/** The client's end of a connection to a simulated server. */
public interface SimConnection {
    /** Returns the number of the present connection. */
    long connection();

    /** Takes frames that the node has written. */
    void receive(Bytes frames, long connection);

    /** The node has closed the connection. */
    void closedByServer(long connection, CloseReason reason);

    /** The connection was lost. */
    void onClosed(String why);

    /** The node stops or resumes reading. A client with only a few pending requests can ignore it. */
    default void setReading(long connection, boolean on) {}

    /** The node allows more of the backlog to leave. */
    default void resumeSending(long connection) {}
}
