package synod.tree;

/**
 * The reason why a znode may be deleted automatically, as one number in its record. The reasons are the end of a
 * session, a time after the last child was deleted, or a time without a write. The numbers are ZooKeeper's own, so data
 * can be moved from and to ZooKeeper.
 *
 * <pre>
 * 0                   stays
 * 0x8000000000000000  container
 * 0xff0000tttttttttt  goes after t milliseconds, 40 bits
 * 0xffffffssssssssss  ends with the session 0xff0000ssssssssss
 * any other           the id of the owning session
 * </pre>
 *
 * <p>The sessions of ZooKeeper's server 255 also begin with 0xff. Their next bytes come from the uptime of its machine, so for some
 * hours after a boot they look like a time to live. ZooKeeper tells them apart by {@code extendedTypesEnabled}, but a setting of one
 * server must not decide the meaning of replicated data. So these sessions take the numbers of an uptime of 34 years.
 */
public final class Lifetime {
    public static final long STAYS = 0;
    public static final long CONTAINER = Long.MIN_VALUE;

    private static final long TTL_MARK = 0xff00L << 48;
    private static final long TTL_MASK = 0xff_ffffL << 40;
    private static final long TTL_BITS = (1L << 40) - 1;

    private Lifetime() {}

    /** Returns the number for a znode of this mode. */
    public static long of(CreateMode mode, long session, long ttlMillis) {
        if (mode.isEphemeral()) {
            return ofSession(session);
        }
        if (mode == CreateMode.CONTAINER) {
            return CONTAINER;
        }
        return mode.hasTtl() ? TTL_MARK | (ttlMillis & TTL_BITS) : STAYS;
    }

    /** Returns the number for an ephemeral znode of a session; {@link #STAYS} for the session 0. */
    public static long ofSession(long session) {
        return hasTtl(session) ? session | TTL_MASK : session;
    }

    /** Returns the number that a snapshot of ZooKeeper has for a znode. */
    public static long inZooKeeper(long lifetime) {
        return (lifetime & TTL_MASK) == TTL_MASK ? TTL_MARK | (lifetime & TTL_BITS) : lifetime;
    }

    /** Returns true if the znode is a container. */
    public static boolean isContainer(long lifetime) {
        return lifetime == CONTAINER;
    }

    /** Returns true if the znode has a time to live. */
    public static boolean hasTtl(long lifetime) {
        return lifetime != CONTAINER && isLapsing(lifetime);
    }

    /** Returns true if the znode ends with a session. {@link #owner} returns its id. */
    public static boolean isSession(long lifetime) {
        return lifetime != STAYS && !isLapsing(lifetime);
    }

    /** Returns true if the servers may delete the znode: a container, or a znode with a time to live. */
    public static boolean isLapsing(long lifetime) {
        return lifetime == CONTAINER || (lifetime & TTL_MASK) == TTL_MARK;
    }

    /** Returns the owner that clients see: a session or 0. */
    public static long owner(long lifetime) {
        return isSession(lifetime) ? inZooKeeper(lifetime) : 0;
    }

    /** Returns the time to live in milliseconds, counted from the last write. Only for znodes that have one. */
    public static long ttlMillis(long lifetime) {
        return lifetime & TTL_BITS;
    }
}
