package synod.lockgateway;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Memory that the connections of the lock port share. The first bytes of each connection belong to the connection itself, so a modest
 * client never depends on the others. For any thread.
 */
final class SharedBytes {
    private final long maxBytes;
    private final int ownBytes;

    /** The open accounts that use shared bytes. */
    private final Set<Account> users = new HashSet<>();

    private long used;

    /** @param ownBytes the bytes that each connection has in addition */
    SharedBytes(long maxBytes, int ownBytes) {
        this.maxBytes = maxBytes;
        this.ownBytes = ownBytes;
    }

    long maxBytes() {
        return maxBytes;
    }

    synchronized long used() {
        return used;
    }

    /** Returns the open account that has most bytes; null if none uses shared bytes. */
    synchronized @Nullable Account largest() {
        return users.isEmpty() ? null : Collections.max(users, Comparator.comparingLong(Account::shared));
    }

    /** The bytes of one connection. */
    final class Account {
        final GrpcConnection connection;
        private long bytes;
        private long sharingSinceNanos;
        private boolean isClosed;

        Account(GrpcConnection connection) {
            this.connection = connection;
        }

        private long shared() {
            return Math.max(0, isClosed ? bytes : bytes - ownBytes);
        }

        /**
         * Takes bytes if they fit. One connection gets half of the shared bytes, and all together get three quarters.
         *
         * @param isUrgent true to permit a further quarter in both cases
         */
        boolean take(long more, boolean isUrgent) {
            synchronized (SharedBytes.this) {
                long quarter = maxBytes / 4;
                long extra = isUrgent ? quarter : 0;
                boolean fits = (!isClosed && bytes + more <= ownBytes)
                        || (shared() + more <= 2 * quarter + extra && used + more <= 3 * quarter + extra);
                if (fits) {
                    add(more);
                }
                return fits;
            }
        }

        /** Counts bytes that exist already, or gives bytes back if the number is negative. */
        void add(long more) {
            synchronized (SharedBytes.this) {
                long before = shared();
                bytes += more;
                used += shared() - before;
                if (shared() == 0 && before > 0) {
                    users.remove(this);
                } else if (shared() > 0 && before == 0 && !isClosed) {
                    users.add(this);
                    sharingSinceNanos = System.nanoTime();
                }
            }
        }

        /** Returns the time since this account last had only its own bytes. */
        long sharingNanos() {
            synchronized (SharedBytes.this) {
                return System.nanoTime() - sharingSinceNanos;
            }
        }

        /** The connection has ended. All bytes that its calls still have now count as shared. */
        void close() {
            synchronized (SharedBytes.this) {
                long before = shared();
                isClosed = true;
                used += shared() - before;
                users.remove(this);
            }
        }
    }
}
