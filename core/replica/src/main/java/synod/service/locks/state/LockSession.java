package synod.service.locks.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * The session of a client. The master knows its lease.
 *
 * @param id a number that no other session has had
 * @param key a random number that a client must present to continue the session
 * @param isSuper true if the client may do everything
 * @param principals the identities that the client has proved, in the form in which access lists contain them
 * @param label the host and the process of the client, for operators
 * @param leaseMillis the duration of the lease, between {@link #MIN_LEASE_MILLIS} and {@link #MAX_LEASE_MILLIS}
 * @param cached the nodes that the client may have cached; null if the session began at feature level 1, which does not record them
 * @param isRevoked true after {@link LockCommand.Revoke}
 */
public record LockSession(
        long id,
        long key,
        boolean isSuper,
        List<Bytes> principals,
        Bytes label,
        int leaseMillis,
        @Nullable CacheMarks cached,
        boolean isRevoked) {
    /** The shortest lease. A change of the master takes about this long. */
    public static final int MIN_LEASE_MILLIS = 1_000;

    /** The lease of a client that has no special needs. */
    public static final int DEFAULT_LEASE_MILLIS = 12_000;

    /** The longest lease. */
    public static final int MAX_LEASE_MILLIS = 60_000;

    /** The highest factor by which a busy master lengthens leases. The default lease then is the longest one. */
    public static final int MAX_STRETCH = MAX_LEASE_MILLIS / DEFAULT_LEASE_MILLIS;

    /** The maximum number of open sessions. */
    public static final int MAX_SESSIONS = 100_000;

    /** The longest label. */
    public static final int MAX_LABEL_BYTES = 256;

    private static final Bytes ADDRESS = Bytes.wrap(new byte[] {'i', 'p', ':'});

    /** Copies the list. */
    public LockSession {
        principals = List.copyOf(principals);
    }

    /** Creates a session of feature level 1. */
    public LockSession(long id, long key, boolean isSuper, List<Bytes> principals, Bytes label, int leaseMillis) {
        this(id, key, isSuper, principals, label, leaseMillis, null, false);
    }

    /** Returns true if the session began at feature level 1. */
    public boolean isOfFirstLevel() {
        return cached == null;
    }

    /**
     * Returns false if no master has allowed the client to cache a path.
     *
     * @param node the node with this path, or null
     */
    public boolean mayHaveCached(Bytes path, @Nullable LockNode node) {
        return cached == null || cached.covers(path, node);
    }

    LockSession withCached(CacheMarks marks) {
        return new LockSession(id, key, isSuper, principals, label, leaseMillis, marks, isRevoked);
    }

    LockSession revoked() {
        return new LockSession(id, key, isSuper, principals, label, leaseMillis, cached, true);
    }

    /**
     * Returns the principal whose quota this session uses: its certificate or password, and without those its address. The result
     * is empty for a super user, who has no quota of its own.
     */
    public Bytes owner() {
        if (isSuper || principals.isEmpty()) {
            return Bytes.EMPTY;
        }
        for (Bytes principal : principals) {
            if (!isAddress(principal)) {
                return principal;
            }
        }
        return principals.get(0);
    }

    /** Returns the IP address from which the client has opened the session, or null. */
    public @Nullable Bytes address() {
        for (Bytes principal : principals) {
            if (isAddress(principal)) {
                return principal.slice(ADDRESS.length(), principal.length() - ADDRESS.length());
            }
        }
        return null;
    }

    private static boolean isAddress(Bytes principal) {
        return principal
                .slice(0, Math.min(principal.length(), ADDRESS.length()))
                .equals(ADDRESS);
    }
}
