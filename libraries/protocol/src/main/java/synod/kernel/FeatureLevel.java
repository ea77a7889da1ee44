package synod.kernel;

/**
 * The feature levels, one for each release that changed the meaning of the log.
 *
 * <p>The log holds requests, and each server computes their results. Two releases that compute a result differently would
 * end with different states. So an ensemble has one feature level, which is part of the replicated state. A server behaves
 * as the release of that level did, whatever its own release is. The leader raises the level when all servers support the
 * new one.
 *
 * <p>These changes need a new level: another result of a request, a new kind of command, a new service, and another layout
 * of the journal, of snapshots or of the messages between servers. All changes of one release share one level. The old
 * behaviour stays in the state machines, because journals of earlier releases must have the same result as before. All other code
 * can rely on {@link #LOWEST_SERVED}.
 */
public final class FeatureLevel {
    /** The state before the first leader has chosen a level. Only commands from data folders of format 1 are applied at this level. */
    public static final int NONE = 0;

    /** Everything that the first release can do. */
    public static final int FIRST = 1;

    /**
     * The voters announce the data that their memory can hold, and the log refuses growth beyond the smallest amount. Limits of
     * flow control have more fields and stricter names. The log takes the writes of ClickHouse Keeper.
     */
    public static final int SECOND = 2;

    /**
     * No result depends on the text that a configuration file gives to {@code /zookeeper/config}. Every session can own ephemeral
     * znodes, also one whose id looks like a time to live. A snapshot names its ensemble. A promoted part of a mirror cannot be
     * replaced during the pause of a switch. A new master of the locks records the sessions whose leases it renews. A heartbeat can ask for a short lease.
     */
    public static final int THIRD = 3;

    /**
     * A late command cannot overtake its client: an attachment names the one that it replaces, and the write of a local session is void
     * once another server has refused that session. An admin can revoke a session of either service.
     * Servers that support this level confirm the reports about sessions at any level.
     * A server line can have a port for TLS, and an ACL can name a certificate by a URI.
     */
    public static final int FOURTH = 4;

    /**
     * Servers match their logs. The journal and the snapshots record the leaderships that have shaped the log, each message names the
     * last of them, and ballots have a random part. A request to promote a mirror does not apply to a later mirror of the same name.
     */
    public static final int FIFTH = 5;

    /**
     * A service replicates the hashes of admin tokens and their revocations. A leader may do without a lease, and a session report may
     * wait for a regular heartbeat. A recovered mirror or fenced source takes the leap of its recovery when it becomes writable.
     * A site that stops being frozen refuses the writes that were sent before.
     */
    public static final int SIXTH = 6;

    /**
     * The level of version 0.5.0. A planned switch carries the files of the lock service. A restored cluster keeps the tokens of its mirrors
     * for fencing, and its lock service does not repeat the leap of its seed.
     * An operator can replace the fingerprint of a resource in the outcome registry.
     * The ACLs of limits keep the password hashes and protected paths in their names from everyone.
     * The raise to this level closes existing limits too. A purge of the history is replicated.
     * An ACL can mark a subtree whose znodes inherit their ACLs. A limit can name a certificate by a URI.
     * Servers exchange their leader priorities.
     * A server marks a silent session before it ends it, so that a reconnect can get its answer before its attachment.
     * A follower counts the votes of its leader, and confirms the leader for its own reads.
     */
    public static final int SEVENTH = 7;

    /** The levels whose commands this release can apply. */
    public static final LevelRange SUPPORTED = new LevelRange(FIRST, SEVENTH);

    /**
     * The level that every peer must support. With Multi-Paxos, a leader raises older data to it before any request, and no server takes
     * clients below it, except in the read-only mode.
     */
    public static final int LOWEST_SERVED = SIXTH;

    private FeatureLevel() {}
}
