package synod.service.zookeeper.watch;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.EventType;
import synod.tree.RearmedWatches;
import synod.tree.WatchKind;

/**
 * Sends the events that a client missed to its persistent watches, when the client sets them again after a reconnect.
 *
 * <p>If {@link RecentChanges} contains all changes since then, the watches receive the same events as without the
 * interruption, in order and with the zxids of the changes. Otherwise, or for more than {@link #MOST_EVENTS} events,
 * they receive a summary with zxid -1. A plain watch then receives the difference to the current znode. A recursive
 * watch receives a data change of its own znode, which means that the client must read everything below it again.
 */
public final class MissedEvents {
    /** The maximum number of events. For more, it is cheaper for the client to read again. */
    public static final int MOST_EVENTS = 1000;

    private final Tree tree;
    private final long connection;
    private final WatchFilter filter;
    private final WatchSink sink;

    private MissedEvents(Tree tree, long connection, WatchFilter filter, WatchSink sink) {
        this.tree = tree;
        this.connection = connection;
        this.filter = filter;
        this.sink = sink;
    }

    /**
     * Sends the missed events to the persistent watches in these lists.
     *
     * @param since the last zxid up to which the client knows all changes; earlier events are not sent
     * @param lists the watches that are set again
     * @param filter decides who may receive an event, as for new events
     */
    public static void tell(
            Tree tree,
            RecentChanges past,
            long connection,
            long since,
            RearmedWatches lists,
            WatchFilter filter,
            WatchSink sink) {
        if (past.isKept()
                && !(lists.persistent().isEmpty() && lists.persistentRecursive().isEmpty())) {
            new MissedEvents(tree, connection, filter, sink)
                    .tell(past, since, lists.persistent(), lists.persistentRecursive());
        }
    }

    private void tell(RecentChanges past, long since, List<Bytes> persistent, List<Bytes> recursive) {
        Watches again = new Watches();
        persistent.forEach(path -> again.add(WatchKind.PERSISTENT, path, connection));
        recursive.forEach(path -> again.add(WatchKind.PERSISTENT_RECURSIVE, path, connection));
        Changes missed = new Changes();
        if (since >= past.floor() && collect(past, since, persistent, recursive, again, missed) <= MOST_EVENTS) {
            again.trigger(missed, filter, sink);
        } else {
            Znode node = new Znode();
            persistent.forEach(path -> compare(path, node, since));
            recursive.forEach(path -> pointTo(path, node));
        }
    }

    /** Adds the changes with events to {@code missed}, and returns the number of events. Stops when there are too many. */
    private int collect(
            RecentChanges past,
            long since,
            List<Bytes> persistent,
            List<Bytes> recursive,
            Watches again,
            Changes missed) {
        int[] count = {0};
        WatchSink counter = (id, type, path, zxid) -> count[0]++;
        Changes one = new Changes();
        past.search().search(past.firstAfter(since), persistent, recursive, tree.work(), index -> {
            int before = count[0];
            tree.work().add(WorkMeter.LOOKUP);
            one.clear();
            past.copy(index, one);
            again.trigger(one, filter, counter);
            if (count[0] > before) {
                past.copy(index, missed);
            }
            return count[0] <= MOST_EVENTS;
        });
        return count[0];
    }

    private void compare(Bytes path, Znode node, long since) {
        if (!tree.find(path, node)) {
            sink.onEvent(connection, EventType.DELETED, path, -1);
        } else if (filter.mayRead(connection, node.acl())) {
            if (node.czxid() > since) {
                sink.onEvent(connection, EventType.CREATED, path, -1);
            } else if (node.mzxid() > since) {
                sink.onEvent(connection, EventType.DATA_CHANGED, path, -1);
            }
            if (node.pzxid() > Math.max(since, node.czxid())) {
                sink.onEvent(connection, EventType.CHILDREN_CHANGED, path, -1);
            }
        }
    }

    private void pointTo(Bytes path, Znode node) {
        if (!tree.find(path, node)) {
            sink.onEvent(connection, EventType.DELETED, path, -1);
        } else if (filter.mayRead(connection, node.acl())) {
            sink.onEvent(connection, EventType.DATA_CHANGED, path, -1);
        }
    }
}
