package synod.service.zookeeper.clients;

import java.util.List;
import java.util.function.BooleanSupplier;
import synod.kernel.Bytes;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.watch.Watches;
import synod.tree.RearmedWatches;
import synod.tree.WatchKind;

/**
 * Divides the room for watches. In an ensemble, new watches may fill less than half of it, so that the watches of a failed server
 * fit. The last part is for connections with few watches, such as those of locks and elections.
 */
final class WatchBudget {
    /** A connection has few watches if they need at most this much, and at most a 64th of the room. */
    private static final int FEW_BYTES = 4 << 10;

    /** A connection with many watches may have this multiple of the memory that is still free for new watches. */
    private static final int MULTIPLE_OF_FREE = 16;

    private final PoolLoans loans;
    private final Watches watches;
    private final ClientPort port;

    WatchBudget(PoolLoans loans, Watches watches, ClientPort port) {
        this.loans = loans;
        this.watches = watches;
        this.port = port;
    }

    /** Returns true if a connection may set a watch. */
    boolean admits(ClientState connection, WatchKind kind, Bytes path) {
        return fitsWithoutLeftovers(() -> fits(connection, kind, path)) || refuse(connection, loans.newWatchRoom());
    }

    private boolean fits(ClientState connection, WatchKind kind, Bytes path) {
        long cost = Watches.cost(path.length());
        long total = watches.memoryBytes() + cost;
        long limit = loans.newWatchRoom();
        if (total <= limit / 2) {
            return true;
        }
        long own = watches.memoryBytesOf(connection.id) + cost;
        // A client sets a watch again after its event. That must also work next to the clients of a failed server.
        boolean isRenewal = own <= watches.peakBytesOf(connection.id);
        return own <= MULTIPLE_OF_FREE * (limit - total)
                || ((isRenewal || isFew(own)) && total <= limitAgain(own))
                || watches.contains(kind, path, connection.id);
    }

    /** Returns true if a connection may set its watches again. It gets more room than for new ones: another server may have failed. */
    boolean admitsAgain(ClientState connection, RearmedWatches lists) {
        long cost = cost(lists.data())
                + cost(lists.exists())
                + cost(lists.children())
                + cost(lists.persistent())
                + cost(lists.persistentRecursive());
        long limit = limitAgain(watches.memoryBytesOf(connection.id) + cost);
        return cost == 0
                || fitsWithoutLeftovers(() -> watches.memoryBytes() + cost <= limit)
                || refuse(connection, limit);
    }

    /**
     * Removes watches of closed connections until a request fits. Subtracting their memory would admit too much, because open connections
     * can watch the same paths.
     */
    private boolean fitsWithoutLeftovers(BooleanSupplier fits) {
        while (!fits.getAsBoolean()) {
            if (!watches.hasLeftovers()) {
                return false;
            }
            watches.removeLeftovers();
        }
        return true;
    }

    private boolean isFew(long ownBytes) {
        return ownBytes <= Math.min(FEW_BYTES, loans.watchRoom() / 64);
    }

    private long limitAgain(long ownBytes) {
        return isFew(ownBytes) ? loans.watchRoom() : PoolLoans.forMovedWatches(loans.watchRoom());
    }

    private static long cost(List<Bytes> paths) {
        long sum = 0;
        for (Bytes path : paths) {
            sum += Watches.cost(path.length());
        }
        return sum;
    }

    private boolean refuse(ClientState connection, long limit) {
        port.note(new ClientNote.LimitReached(ClientLimit.WATCHES, connection.address(), limit));
        return false;
    }
}
