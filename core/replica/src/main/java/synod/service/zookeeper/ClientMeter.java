package synod.service.zookeeper;

import synod.tree.EventType;

/** Receiver of frequent events for metrics. It has no effect on the server. */
public interface ClientMeter {
    /** The meter of a server without metrics. */
    ClientMeter NONE = new ClientMeter() {};

    /** Counts a transaction that this server applies while it serves clients. */
    default void onTransaction(boolean isLeading) {}

    /** Counts a client that continues its session on a new connection. */
    default void onSessionContinued(boolean isOwnClient, boolean isLeading) {}

    /** Counts an event of a watch. */
    default void onWatchEvent(EventType type) {}

    /** Ends the watch events of one transaction. */
    default void endWatchEvents() {}
}
