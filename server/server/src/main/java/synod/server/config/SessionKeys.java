package synod.server.config;

import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.replica.ReplicaSettings;
import synod.service.zookeeper.SessionRules;

/** The configuration keys of sessions and of the other durations of a server. */
final class SessionKeys {
    /** ZooKeeper's minimum time without a leader before it serves clients in read-only mode. */
    private static final int MIN_READ_ONLY_MILLIS = 2_000;

    private static final int DEFAULT_TICK_MILLIS = 3000;

    static final Key<Integer> TICK = Key.exactNumber(
                    "tickTime", DEFAULT_TICK_MILLIS, 1, Integer.MAX_VALUE / 20, "the unit of session timeouts")
            .fileOnly();
    private static final Key<Integer> MIN_TIMEOUT = Key.number(
                    "minSessionTimeout", -1, -1, "minimum negotiated session timeout")
            .fileOnly()
            .defaultIs("2 ticks");
    private static final Key<Integer> MAX_TIMEOUT = Key.number(
                    "maxSessionTimeout", -1, -1, "maximum negotiated session timeout")
            .fileOnly()
            .defaultIs("20 ticks");
    private static final Key<Integer> HEARTBEAT = Key.number(
            "synod.heartbeatMillis",
            Timing.DEFAULT_HEARTBEAT_MILLIS,
            1,
            Integer.MAX_VALUE / 4,
            "interval between heartbeats of the leader. If unset, an idle leader uses a fifteenth of the heartbeat timeout if that is longer, so usually 100 ms. A higher value slows failover, because an unset election timeout is at least six heartbeats");
    private static final Key<Integer> ELECTION_TIMEOUT = Key.number(
            "synod.electionTimeoutMillis",
            Timing.DEFAULT_ELECTION_TIMEOUT_MILLIS,
            1,
            Integer.MAX_VALUE / 4,
            "minimum election timeout; at least three times `synod.heartbeatMillis`. If set, it also"
                    + " replaces the 1,500 ms heartbeat timeout. Both adapt to latency, up to four times this value,"
                    + " or 3 s if unset");
    private static final Key<Integer> STOP_PATIENCE = Key.number(
            "synod.stop.patienceMillis",
            Timing.DEFAULT_STOP_PATIENCE_MILLIS,
            0,
            "how long a graceful shutdown waits for other voters and for clients; 0 stops at once");
    static final Key<Boolean> LOCAL = Key.flag(
                    "localSessionsEnabled",
                    false,
                    "new sessions are known only to their server and cannot own ephemeral znodes")
            .fileOnly();
    private static final Key<Boolean> UPGRADING = Key.flag(
                    "localSessionsUpgradingEnabled",
                    false,
                    "a local session becomes a global one when it creates its first ephemeral znode")
            .fileOnly();
    private static final Key<Boolean> READ_ONLY = Key.flag(
                    "readonlymode.enabled",
                    false,
                    "a server without a leader for two seconds, or for one tick if that is longer, serves read-only"
                            + " clients")
            .bare();
    private static final int CHANGE_BYTES = 100;
    private static final Key<Integer> KEPT_CHANGES = Key.number(
                    "synod.keptChanges",
                    SessionRules.DEFAULT_KEPT_CHANGES,
                    0,
                    1 << 24,
                    "recent changes kept in memory, about 100 bytes each, to replay to persistent watches after a"
                            + " reconnect. 0: none")
            .defaultIs("65536; fewer with a heap below 625 MiB");

    static final List<Key<?>> KEYS = List.of(
            TICK,
            MIN_TIMEOUT,
            MAX_TIMEOUT,
            HEARTBEAT,
            ELECTION_TIMEOUT,
            STOP_PATIENCE,
            LOCAL,
            UPGRADING,
            READ_ONLY,
            KEPT_CHANGES);

    private final ConfigurationValues values;

    SessionKeys(ConfigurationValues values) {
        this.values = values;
    }

    Timing timing() {
        int tick = values.get(TICK);
        int min = values.get(MIN_TIMEOUT);
        int max = values.get(MAX_TIMEOUT);
        int heartbeat = values.get(HEARTBEAT);
        int election = values.get(ELECTION_TIMEOUT, Math.max(Timing.DEFAULT_ELECTION_TIMEOUT_MILLIS, 6 * heartbeat));
        int silence = values.isGiven(ELECTION_TIMEOUT) ? election : Math.max(election, Timing.DEFAULT_SILENCE_MILLIS);
        int idleHeartbeat = values.isGiven(HEARTBEAT)
                ? heartbeat
                : (int) ReplicaSettings.usualIdleHeartbeat(heartbeat, election, silence);
        int patience = values.get(STOP_PATIENCE);
        min = min == -1 ? 2 * tick : Math.max(1, min);
        max = max == -1 ? 20 * tick : max;
        values.showEffective(MIN_TIMEOUT.name(), Integer.toString(min));
        values.showEffective(MAX_TIMEOUT.name(), Integer.toString(max));
        try {
            return new Timing(tick, min, max, heartbeat, idleHeartbeat, election, silence, patience);
        } catch (ConfigurationException e) {
            values.problem(String.valueOf(e.getMessage()));
            return new Timing(DEFAULT_TICK_MILLIS, 2, 2, 1, 1, 3, 3, 0);
        }
    }

    /**
     * Returns the rules for sessions.
     *
     * @param isAlone true if this server has no peers; local sessions and read-only mode then have no effect
     */
    SessionRules sessions(boolean isAlone, int tickMillis, MemoryBudget memory) {
        boolean isLocal = values.get(LOCAL);
        boolean upgrades = values.get(UPGRADING);
        boolean isReadOnly = values.get(READ_ONLY);
        // A list that grows exists twice for a moment.
        long affordable = memory.bytes(MemoryShare.CACHES) / 2 / CHANGE_BYTES;
        int kept = values.get(KEPT_CHANGES, (int) Math.min(SessionRules.DEFAULT_KEPT_CHANGES, affordable));
        if (upgrades && !isLocal) {
            values.warn("localSessionsUpgradingEnabled has no effect without localSessionsEnabled");
        }
        if (isAlone && (isLocal || isReadOnly)) {
            // In ZooKeeper, too, these keys only have an effect in an ensemble.
            values.warn((isLocal ? "localSessionsEnabled" : "readonlymode.enabled")
                    + " has no effect on a standalone server");
        }
        return new SessionRules(
                isLocal && !isAlone,
                upgrades,
                isReadOnly && !isAlone
                        ? TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_READ_ONLY_MILLIS, tickMillis))
                        : SessionRules.NEVER,
                kept);
    }
}
