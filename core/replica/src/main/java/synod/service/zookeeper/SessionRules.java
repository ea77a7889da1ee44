package synod.service.zookeeper;

/**
 * The sessions that one server offers to its clients.
 *
 * @param local true if new sessions are local: only this server knows them, they need no entry of the log, and they end
 *     with the server
 * @param upgradesLocal true if a local session becomes a session of the ensemble when it creates its first ephemeral
 *     znode; otherwise that is refused
 * @param readOnlyNanos after this time without a leader, clients that accept a read-only server are served; {@link
 *     #NEVER} for never
 * @param keptChanges the number of changes that are kept for persistent watches of clients that reconnect; 0 for none
 */
public record SessionRules(boolean local, boolean upgradesLocal, long readOnlyNanos, int keptChanges) {
    /** The value of {@link #readOnlyNanos} without read-only service. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The default number of kept changes. */
    public static final int DEFAULT_KEPT_CHANGES = 65_536;

    /** The settings of a server without other configuration. */
    public static final SessionRules DEFAULTS = new SessionRules(false, false, NEVER, DEFAULT_KEPT_CHANGES);

    /** @throws IllegalArgumentException if a value is out of range */
    public SessionRules {
        if (readOnlyNanos < 1 || keptChanges < 0 || keptChanges > 1 << 24) {
            throw new IllegalArgumentException("read-only after " + readOnlyNanos + " ns, " + keptChanges
                    + " changes kept: the first must be positive, the second from 0 to " + (1 << 24));
        }
    }
}
