package synod.service.zookeeper.session;

/**
 * The times of the rule that keeps a session from ending under a connected client.
 *
 * <p>A leader that confirms a report has received it after it was sent, and each later leader begins after that. So the session lasts
 * for its timeout and the grace, from the sending. A client gives up two thirds of the timeout after the last byte. Therefore its server may
 * send for one third and half of the grace. The other half is for the way of the bytes, and for the speed of the clocks.
 */
public record LeaseTimes(long tickNanos) {
    private static final long MILLISECOND = 1_000_000L;

    /** Returns the time between two reports of a server. Each can cost a round of heartbeats, so short ticks get fewer. */
    public long reportNanos() {
        return Math.max(tickNanos / 8, Math.min(tickNanos * 3 / 8, 125 * MILLISECOND));
    }

    /** Returns the interval at which a lagging server looks for clients to send away. */
    public long checkNanos() {
        return reportNanos() / 8;
    }

    /** Returns the time that a leader waits in addition to each timeout. */
    public long graceNanos() {
        return tickNanos / 2;
    }

    /** Returns the time from a ping to the confirmation of its report within which an idle client notices no delay. */
    public long slackNanos() {
        return graceNanos() / 2;
    }

    /** Returns the time after the sending of a confirmed report in which the server may send to the client. */
    public long sendingNanos(int timeoutMillis) {
        return timeoutMillis * MILLISECOND / 3 + slackNanos();
    }

    /** Returns the time after the sending of a confirmed report in which no leader decides to end the session. */
    public long leaseNanos(int timeoutMillis) {
        return timeoutMillis * MILLISECOND + slackNanos();
    }

    /** Returns the silence of a client after which its server stops sending. ZooKeeper has ended the session by then. */
    public long silenceNanos(int timeoutMillis) {
        return timeoutMillis * MILLISECOND + tickNanos;
    }

    /**
     * Returns the age of its last answered report at which a server sends a client away. The client's last ping in a report can be a
     * third of the timeout older, and it needs a quarter to find another server.
     */
    public long sendAwayNanos(int timeoutMillis) {
        return timeoutMillis * MILLISECOND * 5 / 12 + graceNanos() - checkNanos();
    }
}
