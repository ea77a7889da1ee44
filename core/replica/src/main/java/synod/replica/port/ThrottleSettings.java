package synod.replica.port;

/**
 * Limits for clients that together send too many requests. By default there are none.
 *
 * @param largeRequestBytes a longer request counts as large; -1 if none does
 * @param maxLargeBytes the maximum total length of the large requests in process; a connection that sends more is
 *     closed
 * @param requests the maximum number of requests in process; further requests wait in order of arrival; 0 for no limit
 * @param lateMillis the time after which a waiting operation is refused; 0 for no limit
 * @param closesOverdue true to close the connection if a request waits longer than the session timeout
 * @param connects the limits for connect requests
 */
public record ThrottleSettings(
        int largeRequestBytes,
        long maxLargeBytes,
        int requests,
        long lateMillis,
        boolean closesOverdue,
        Connects connects) {
    /** ZooKeeper's default for {@code largeRequestMaxBytes}. */
    public static final long DEFAULT_LARGE_BYTES = 100L << 20;

    /** @throws IllegalArgumentException if a value is outside its range */
    public ThrottleSettings {
        check(largeRequestBytes >= -1, "largeRequestThreshold must be -1 or more", largeRequestBytes);
        check(maxLargeBytes >= 1, "largeRequestMaxBytes must be positive", maxLargeBytes);
        check(requests >= 0, "request_throttle_max_requests must be 0 or more", requests);
        check(lateMillis >= 0, "throttled_op_wait_time must be 0 or more", lateMillis);
    }

    /** Returns settings without limits. */
    public static ThrottleSettings none() {
        return new ThrottleSettings(-1, DEFAULT_LARGE_BYTES, 0, 0, false, Connects.free());
    }

    /**
     * Token bucket for connect requests. Each connect request takes tokens. If there are not enough, the server closes
     * the connection. If the bucket is often empty, the server also refuses a growing share of the requests at random.
     * This spreads many simultaneous clients over time.
     *
     * @param tokens the capacity of the bucket; 0 for no limit
     * @param fillMillis the interval between two fillings
     * @param fillTokens the number of tokens per filling
     * @param freezeMillis the minimum time between two changes of the refused share; -1 to refuse none at random
     * @param increase the growth of the refused share when the bucket is empty, from 0 to 1
     * @param decrease the reduction of the refused share when the bucket is nearly full, from 0 to 1
     * @param fullShare the bucket counts as nearly full if at most this share of its tokens is missing, from 0 to 1
     * @param newSessionTokens the tokens for a new session
     * @param oldSessionTokens the tokens to resume a session
     */
    public record Connects(
            int tokens,
            long fillMillis,
            int fillTokens,
            long freezeMillis,
            double increase,
            double decrease,
            double fullShare,
            int newSessionTokens,
            int oldSessionTokens) {
        /** @throws IllegalArgumentException if a value is outside its range */
        public Connects {
            check(tokens >= 0, "connection_throttle_tokens must be 0 or more", tokens);
            check(fillMillis >= 1, "connection_throttle_fill_time must be positive", fillMillis);
            check(fillTokens >= 1, "connection_throttle_fill_count must be positive", fillTokens);
            check(freezeMillis >= -1, "connection_throttle_freeze_time must be -1 or more", freezeMillis);
            checkShare("connection_throttle_drop_increase", increase);
            checkShare("connection_throttle_drop_decrease", decrease);
            checkShare("connection_throttle_decrease_ratio", fullShare);
            check(
                    newSessionTokens >= 1,
                    "connection_throttle_global_session_weight must be positive",
                    newSessionTokens);
            check(oldSessionTokens >= 1, "connection_throttle_renew_session_weight must be positive", oldSessionTokens);
        }

        /** Returns settings without a limit. */
        public static Connects free() {
            return new Connects(0, 1, 1, -1, 0.02, 0.002, 0, 1, 1);
        }

        private static void checkShare(String name, double value) {
            if (!(value >= 0 && value <= 1)) {
                throw new IllegalArgumentException(name + " must be from 0 to 1, not " + value);
            }
        }
    }

    private static void check(boolean holds, String rule, long value) {
        if (!holds) {
            throw new IllegalArgumentException(rule + ", not " + value);
        }
    }
}
