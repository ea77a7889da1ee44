package synod.server;

import synod.server.gateway.ThrottleSettings;

/** Reader for the configuration keys that limit requests. */
final class ThrottleKeys {
    private static final int NEW_SESSION_WEIGHT = 3;
    private static final int LOCAL_SESSION_WEIGHT = 1;
    private static final int OLD_SESSION_WEIGHT = 2;

    private final ConfigurationValues values;

    ThrottleKeys(ConfigurationValues values) {
        this.values = values;
    }

    /**
     * Returns the limits.
     *
     * @param hasLocal true if new sessions are local
     */
    ThrottleSettings throttle(boolean hasLocal) {
        int threshold = values.number("largeRequestThreshold", -1, -1, Integer.MAX_VALUE);
        int most = values.number(
                "largeRequestMaxBytes", Math.toIntExact(ThrottleSettings.DEFAULT_LARGE_BYTES), 1, Integer.MAX_VALUE);
        int requests = values.number("request_throttle_max_requests", 0, 0, Integer.MAX_VALUE);
        int late = values.number("throttled_op_wait_time", 0, 0, Integer.MAX_VALUE);
        boolean closesOverdue = values.flag("request_stale_latency_check", false);
        if (requests == 0) {
            warnWithoutQueue("throttled_op_wait_time", late > 0);
            warnWithoutQueue("request_stale_latency_check", closesOverdue);
        }
        // ZooKeeper also treats 0 as no threshold.
        return new ThrottleSettings(
                threshold == 0 ? -1 : threshold, most, requests, late, closesOverdue, connects(hasLocal));
    }

    private void warnWithoutQueue(String key, boolean isSet) {
        if (isSet) {
            values.warn(key + " has no effect without request_throttle_max_requests: no request waits");
        }
    }

    private ThrottleSettings.Connects connects(boolean hasLocal) {
        String prefix = "connection_throttle_";
        int tokens = values.number(prefix + "tokens", 0, 0, Integer.MAX_VALUE);
        int fillTime = values.number(prefix + "fill_time", 1, 1, Integer.MAX_VALUE);
        int fillCount = values.number(prefix + "fill_count", 1, 1, Integer.MAX_VALUE);
        int freezeTime = values.number(prefix + "freeze_time", -1, -1, Integer.MAX_VALUE);
        double increase = values.share(prefix + "drop_increase", 0.02);
        double decrease = values.share(prefix + "drop_decrease", 0.002);
        double ratio = values.share(prefix + "decrease_ratio", 0);
        boolean isWeighted = values.flag(prefix + "weight_enabled", false);
        int fresh = values.number(prefix + "global_session_weight", NEW_SESSION_WEIGHT, 1, Integer.MAX_VALUE);
        int local = values.number(prefix + "local_session_weight", LOCAL_SESSION_WEIGHT, 1, Integer.MAX_VALUE);
        int renewed = values.number(prefix + "renew_session_weight", OLD_SESSION_WEIGHT, 1, Integer.MAX_VALUE);
        int began = hasLocal ? local : fresh;
        return new ThrottleSettings.Connects(
                tokens,
                fillTime,
                fillCount,
                freezeTime,
                increase,
                decrease,
                ratio,
                isWeighted ? began : 1,
                isWeighted ? renewed : 1);
    }
}
