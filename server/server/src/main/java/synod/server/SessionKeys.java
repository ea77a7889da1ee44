package synod.server;

import java.util.concurrent.TimeUnit;
import synod.service.zookeeper.SessionRules;

/** Reader for the configuration keys of sessions. */
final class SessionKeys {
    /** ZooKeeper's minimum time without a leader before it serves clients in read-only mode. */
    private static final int MIN_READ_ONLY_MILLIS = 2_000;

    private final ConfigurationValues values;

    SessionKeys(ConfigurationValues values) {
        this.values = values;
    }

    /**
     * Returns the rules for sessions.
     *
     * @param isAlone true if this server has no peers; local sessions and read-only mode then have no effect
     */
    SessionRules sessions(boolean isAlone, int tickMillis) {
        boolean isLocal = values.flag("localSessionsEnabled", false);
        boolean upgrades = values.flag("localSessionsUpgradingEnabled", false);
        boolean isReadOnly = values.flag("readonlymode.enabled", false);
        int kept = values.number("synod.keptChanges", SessionRules.DEFAULT_KEPT_CHANGES, 0, 1 << 24);
        if (upgrades && !isLocal) {
            values.warn("localSessionsUpgradingEnabled has no effect without localSessionsEnabled");
        }
        if (isAlone && (isLocal || isReadOnly)) {
            // In ZooKeeper, too, these keys only have an effect in an ensemble.
            values.warn(
                    (isLocal ? "localSessionsEnabled" : "readonlymode.enabled") + " has no effect on a server alone");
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
