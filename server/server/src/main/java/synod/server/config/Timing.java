package synod.server.config;

/**
 * Durations of one server.
 *
 * @param tickMillis ZooKeeper's basic unit; a silent session ends at most this time after its timeout
 * @param minSessionMillis the minimum session timeout
 * @param maxSessionMillis the maximum session timeout
 * @param heartbeatMillis the interval between a leader's heartbeats
 * @param idleHeartbeatMillis that interval while nothing waits for them
 * @param electionTimeoutMillis the minimum time that a voter gives an election
 * @param silenceMillis the minimum time without a heartbeat before a follower starts an election
 * @param stopPatienceMillis the maximum duration of a {@link synod.server.PoliteStop}
 */
public record Timing(
        int tickMillis,
        int minSessionMillis,
        int maxSessionMillis,
        int heartbeatMillis,
        int idleHeartbeatMillis,
        int electionTimeoutMillis,
        int silenceMillis,
        int stopPatienceMillis) {
    static final int DEFAULT_HEARTBEAT_MILLIS = 50;
    static final int DEFAULT_ELECTION_TIMEOUT_MILLIS = 300;
    static final int DEFAULT_SILENCE_MILLIS = 1_500;

    /** Kubernetes kills a process 30 seconds after the signal. */
    public static final int DEFAULT_STOP_PATIENCE_MILLIS = 20_000;

    public Timing {
        check(tickMillis >= 1, "tickTime must be at least 1 ms, not " + tickMillis);
        check(minSessionMillis >= 1, "minSessionTimeout must be at least 1 ms, not " + minSessionMillis);
        check(
                minSessionMillis <= maxSessionMillis,
                "minSessionTimeout (" + minSessionMillis + " ms) must not be above maxSessionTimeout ("
                        + maxSessionMillis + " ms)");
        check(heartbeatMillis >= 1, "synod.heartbeatMillis must be at least 1, not " + heartbeatMillis);
        check(
                electionTimeoutMillis >= 3L * heartbeatMillis,
                "synod.electionTimeoutMillis (" + electionTimeoutMillis
                        + ") must be at least three times synod.heartbeatMillis (" + heartbeatMillis
                        + "), or one lost heartbeat deposes a healthy leader");
    }

    private static void check(boolean holds, String problem) {
        if (!holds) {
            throw new ConfigurationException(problem);
        }
    }
}
