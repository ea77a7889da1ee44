package synod.service.zookeeper.watch;

import synod.kernel.Bytes;
import synod.tree.EventType;

/** Receives the events of watches. */
@FunctionalInterface
public interface WatchSink {
    /**
     * Sends one event to one connection.
     *
     * @param path the changed znode; the parent for {@link EventType#CHILDREN_CHANGED}. It may be a slice of a larger
     *     array
     * @param zxid the zxid of the change; -1 for a change that happened before the watch was set again
     */
    void onEvent(long connection, EventType type, Bytes path, long zxid);
}
