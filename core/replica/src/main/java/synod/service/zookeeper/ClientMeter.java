package synod.service.zookeeper;

import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.tree.EventType;

/** Receiver of frequent events for metrics. It has no effect on the server. */
public interface ClientMeter {
    /** The meter of a server without metrics. */
    ClientMeter NONE = new ClientMeter() {};

    /**
     * Counts a transaction that this server applies while it serves clients.
     *
     * @param ageMillis the time since its timestamp; negative if the clock of the leader is ahead
     */
    default void onTransaction(boolean isLeading, long ageMillis) {}

    /** Counts the znodes that a transaction changes while this server serves clients. They are valid during the call only. */
    default void onChanges(Changes changes) {}

    /**
     * Counts a successful read of data, of a Stat or of the names of children.
     *
     * @param resultBytes the length of the data, or of the names
     */
    default void onRead(Bytes path, int resultBytes) {}

    /** Reports that a request starts after a notable wait, for a rate limit or else for a busy server. */
    default void onLateStart(long connection, Bytes frame, boolean isRateLimited) {}

    /** Counts a client that continues its session on a new connection. */
    default void onSessionContinued(boolean isOwnClient, boolean isLeading) {}

    /** Counts an event of a watch. */
    default void onWatchEvent(EventType type) {}

    /** Ends the watch events of one transaction. */
    default void endWatchEvents() {}
}
