package synod.server.config;

import synod.kernel.HostPort;

/**
 * Settings of the HTTP server for commands.
 *
 * @param address the address to listen on
 * @param root the path that lists the commands and precedes their names; it starts with a slash and does not end with
 *     one
 * @param idleMillis the maximum time without traffic on a connection
 * @param givesSnapshots true to allow the command {@code snapshot}
 * @param snapshotIntervalMillis the minimum time between two snapshots
 */
public record AdminSettings(
        HostPort address, String root, long idleMillis, boolean givesSnapshots, long snapshotIntervalMillis) {
    /** ZooKeeper's default port. */
    public static final int DEFAULT_PORT = 8080;

    /** ZooKeeper's default path. */
    public static final String DEFAULT_ROOT = "/commands";

    /** ZooKeeper's default idle timeout. */
    public static final int DEFAULT_IDLE_MILLIS = 30_000;

    /** ZooKeeper's default of {@code admin.rateLimiterIntervalInMS}. */
    public static final int DEFAULT_SNAPSHOT_INTERVAL_MILLIS = 300_000;

    /** Creates settings with ZooKeeper's defaults for snapshots. */
    public AdminSettings(HostPort address, String root, long idleMillis) {
        this(address, root, idleMillis, true, DEFAULT_SNAPSHOT_INTERVAL_MILLIS);
    }
}
