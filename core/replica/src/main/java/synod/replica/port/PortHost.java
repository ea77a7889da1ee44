package synod.replica.port;

import java.util.function.Consumer;
import synod.kernel.Bytes;

/** The sockets, the timer and the node around {@link RequestLimits}. */
public interface PortHost {
    /** Passes a request to the node. */
    void pass(long connection, Bytes frame);

    /** Passes a request that has waited too long. If it is an operation, the node refuses it in order. */
    void passLate(long connection, Bytes frame);

    /** Visits all open connections. */
    void forEachConnection(Consumer<LimitedConnection> visitor);

    /** Closes a connection at once, and logs the reason. */
    void closeForMemory(long connection, String reason);

    /** Logs that a request of this length waits for memory. It is called after each second of the wait. */
    void reportWaitForMemory(long connection, int length);

    /** Runs a task on the event loop after a delay. */
    void runAfter(int millis, Runnable task);

    /** Draws a number from 0 to 1, without 1. */
    double random();
}
