package synod.service.zookeeper;

import java.util.List;
import synod.kernel.Bytes;
import synod.replica.log.LogSettings;

/**
 * The settings of the ZooKeeper service on one server.
 *
 * @param reads the guarantee of a read
 * @param minSessionTimeoutMillis the shortest timeout that a session can have
 * @param maxSessionTimeoutMillis the longest timeout that a session can have
 * @param tickNanos a silent session ends at most this time after its timeout
 * @param maxAgeNanos a server answers no client from a state that may be older than this
 * @param connectionRequests a connection is not read while it has this many unanswered requests
 * @param totalRequests a connection with unanswered requests is not read while all connections together have this many
 * @param sessionSecret the secret from which passwords of sessions are derived; the same on all servers
 * @param rules the rights of clients on this server
 * @param sessions the kinds of sessions that this server offers
 * @param expiry the removal of containers and of znodes with a time to live
 * @param reconfig the rules for clients that change the members
 * @param limits the memory that clients may use
 * @param protocol the parts of the protocol that only some clients know
 */
public record ZooKeeperSettings(
        ReadMode reads,
        int minSessionTimeoutMillis,
        int maxSessionTimeoutMillis,
        long tickNanos,
        long maxAgeNanos,
        int connectionRequests,
        int totalRequests,
        Bytes sessionSecret,
        ClientRules rules,
        SessionRules sessions,
        ZnodeExpirySettings expiry,
        ReconfigRules reconfig,
        ClientLimits limits,
        ProtocolOptions protocol) {
    private static final long MILLISECOND = 1_000_000L;

    /** Short ticks do not make elections or disks faster. */
    private static final long SHORTEST_MAX_AGE_MILLIS = 10_000;
    /** The secret of all servers, so that a session can move between them, and into an ensemble that begins with a snapshot. */
    public static final Bytes DEFAULT_SESSION_SECRET =
            Bytes.wrap(new byte[] {0x53, 0x79, 0x6e, 0x6f, 0x64, 0x20, 0x31});

    /** @throws IllegalArgumentException if a value is out of range or two contradict each other */
    public ZooKeeperSettings {
        if (minSessionTimeoutMillis < 1 || maxSessionTimeoutMillis < minSessionTimeoutMillis) {
            throw new IllegalArgumentException("session timeouts from " + minSessionTimeoutMillis + " ms to "
                    + maxSessionTimeoutMillis + " ms are no range");
        }
        LogSettings.positive("tickNanos", tickNanos);
        LogSettings.positive("maxAgeNanos", maxAgeNanos);
        LogSettings.positive("connectionRequests", connectionRequests);
        LogSettings.positive("totalRequests", totalRequests);
    }

    /** Returns the settings of a server without other configuration; {@code tickMillis} is ZooKeeper's tickTime. */
    public static ZooKeeperSettings defaults(int tickMillis) {
        return new ZooKeeperSettings(
                ReadMode.LOCAL,
                2 * tickMillis,
                20 * tickMillis,
                tickMillis * MILLISECOND,
                Math.max(5L * tickMillis, SHORTEST_MAX_AGE_MILLIS) * MILLISECOND,
                2_000,
                50_000,
                DEFAULT_SESSION_SECRET,
                ClientRules.DEFAULTS,
                SessionRules.DEFAULTS,
                ZnodeExpirySettings.DEFAULTS,
                ReconfigRules.DEFAULTS,
                ClientLimits.NONE,
                ProtocolOptions.DEFAULTS);
    }

    /** Returns limits so small that tests reach them. */
    public static ZooKeeperSettings tiny() {
        return new ZooKeeperSettings(
                ReadMode.LOCAL,
                400,
                8_000,
                200 * MILLISECOND,
                SHORTEST_MAX_AGE_MILLIS * MILLISECOND,
                8,
                64,
                DEFAULT_SESSION_SECRET,
                new ClientRules(null, "SHA-1", true, true, true, false, List.of()),
                new SessionRules(false, false, SessionRules.NEVER, 40),
                new ZnodeExpirySettings(300 * MILLISECOND, 6_000, 1_500),
                new ReconfigRules(true, true),
                ClientLimits.NONE,
                ProtocolOptions.DEFAULTS.withExactCodes());
    }

    /** Returns the same settings with another guarantee for reads. */
    public ZooKeeperSettings withReads(ReadMode other) {
        return with(other, sessionSecret, rules, sessions, expiry, limits);
    }

    /** Returns the same settings with another key for the passwords of sessions. */
    public ZooKeeperSettings withSecret(Bytes other) {
        return with(reads, other, rules, sessions, expiry, limits);
    }

    /** Returns the same settings with other rights of clients. */
    public ZooKeeperSettings withRules(ClientRules other) {
        return with(reads, sessionSecret, other, sessions, expiry, limits);
    }

    /** Returns the same settings with other kinds of sessions. */
    public ZooKeeperSettings withSessions(SessionRules other) {
        return with(reads, sessionSecret, rules, other, expiry, limits);
    }

    /** Returns the same settings with another removal of expired znodes. */
    public ZooKeeperSettings withExpiry(ZnodeExpirySettings other) {
        return with(reads, sessionSecret, rules, sessions, other, limits);
    }

    /** Returns the same settings with other limits of memory. */
    public ZooKeeperSettings withLimits(ClientLimits other) {
        return with(reads, sessionSecret, rules, sessions, expiry, other);
    }

    /** Returns the same settings with other options of the protocol. */
    public ZooKeeperSettings withProtocol(ProtocolOptions other) {
        return new ZooKeeperSettings(
                reads,
                minSessionTimeoutMillis,
                maxSessionTimeoutMillis,
                tickNanos,
                maxAgeNanos,
                connectionRequests,
                totalRequests,
                sessionSecret,
                rules,
                sessions,
                expiry,
                reconfig,
                limits,
                other);
    }

    private ZooKeeperSettings with(
            ReadMode newReads,
            Bytes newSecret,
            ClientRules newRules,
            SessionRules newSessions,
            ZnodeExpirySettings newExpiry,
            ClientLimits newLimits) {
        return new ZooKeeperSettings(
                newReads,
                minSessionTimeoutMillis,
                maxSessionTimeoutMillis,
                tickNanos,
                maxAgeNanos,
                connectionRequests,
                totalRequests,
                newSecret,
                newRules,
                newSessions,
                newExpiry,
                reconfig,
                newLimits,
                protocol);
    }
}
