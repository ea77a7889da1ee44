package synod.service.zookeeper.clients;

import java.util.List;
import synod.kernel.Bytes;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.watch.Watches;
import synod.tree.RearmedWatches;
import synod.tree.WatchKind;

/**
 * Limits the memory of watches. The last quarter is for connections with few watches. A connection with many gets more only while
 * some of the rest stays free for others.
 */
final class WatchBudget {
    /** A connection has few watches if they need at most this part of the limit. */
    private static final int FEW = 1024;

    /** A connection with many watches may have this multiple of the memory that is still free for such connections. */
    private static final int MULTIPLE_OF_FREE = 8;

    private final long limit;
    private final Watches watches;
    private final ClientPort port;

    WatchBudget(ClientLimits limits, Watches watches, ClientPort port) {
        this.limit = limits.watchBytes();
        this.watches = watches;
        this.port = port;
    }

    /** Returns true if a connection may set a watch. */
    boolean admits(ClientState connection, WatchKind kind, Bytes path) {
        long cost = Watches.cost(path.length());
        long total = watches.memoryBytes() + cost;
        if (total <= limit / FEW) {
            return true;
        }
        long own = watches.memoryBytesOf(connection.id) + cost;
        boolean fits = own <= limit / FEW ? total <= limit : own <= MULTIPLE_OF_FREE * (limit - limit / 4 - total);
        return fits || watches.contains(kind, path, connection.id) || refuse(connection);
    }

    /** Returns true if a connection may set its watches again. It gets more room than for new ones: another server may have failed. */
    boolean admitsAgain(ClientState connection, RearmedWatches lists) {
        long cost = cost(lists.data())
                + cost(lists.exists())
                + cost(lists.children())
                + cost(lists.persistent())
                + cost(lists.persistentRecursive());
        boolean hasFew = watches.memoryBytesOf(connection.id) + cost <= limit / FEW;
        return cost == 0 || watches.memoryBytes() + cost <= (hasFew ? limit : limit - limit / 10) || refuse(connection);
    }

    private static long cost(List<Bytes> paths) {
        long sum = 0;
        for (Bytes path : paths) {
            sum += Watches.cost(path.length());
        }
        return sum;
    }

    private boolean refuse(ClientState connection) {
        port.note(new ClientNote.LimitReached(ClientLimit.WATCHES, connection.address(), limit));
        return false;
    }
}
