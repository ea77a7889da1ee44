package synod.sim.world;

/** The timers of the client libraries, as their sources have them. Times are sixtieths of the session timeout. */
public enum ClientProfile {
    /** Also ZooKeeperNetEx. */
    JAVA(20, PingAfter.REQUEST, GivesUpOn.SILENCE, 40),
    C(20, PingAfter.REQUEST, GivesUpOn.SILENCE, 40),
    GO(20, PingAfter.PING, GivesUpOn.SILENCE, 40),
    KAZOO(20, PingAfter.REQUEST, GivesUpOn.SECOND_PING, 0),
    KAZOO_2_8(20, PingAfter.TRAFFIC, GivesUpOn.SECOND_PING, 0),
    NODE(20, PingAfter.TRAFFIC, GivesUpOn.NOTHING, 0),
    AIOZK(20, PingAfter.REPLY, GivesUpOn.NO_REPLY, 60),
    RUST_ZOOKEEPER(40, PingAfter.TRAFFIC, GivesUpOn.NOTHING, 0),
    TOKIO_ZOOKEEPER(40, PingAfter.REQUEST, GivesUpOn.NOTHING, 0),
    RUST_ZOOKEEPER_CLIENT(9, PingAfter.REQUEST, GivesUpOn.SILENCE, 24),

    /** It also gives up a request after a third of the timeout, and never continues a session. */
    CLICKHOUSE(20, PingAfter.PING, GivesUpOn.SILENCE, 60);

    private static final int PARTS = 60;
    private static final long NEVER = Long.MAX_VALUE;

    private enum PingAfter {
        PING,
        REQUEST,
        REPLY,
        TRAFFIC
    }

    private enum GivesUpOn {
        SILENCE,
        NO_REPLY,

        /** The next ping is due while the last one has no reply. */
        SECOND_PING,
        NOTHING
    }

    /**
     * The last traffic of a connection. Pings count as requests.
     *
     * @param waitingSince the sending of the oldest open request that is no ping; {@link Long#MAX_VALUE} if there is none
     */
    record Traffic(
            long timeoutNanos,
            long pingAt,
            long requestAt,
            long replyAt,
            long frameAt,
            long waitingSince,
            boolean hasOpenPing) {}

    private final int pingParts;
    private final PingAfter pingAfter;
    private final GivesUpOn givesUpOn;
    private final int patienceParts;

    ClientProfile(int pingParts, PingAfter pingAfter, GivesUpOn givesUpOn, int patienceParts) {
        this.pingParts = pingParts;
        this.pingAfter = pingAfter;
        this.givesUpOn = givesUpOn;
        this.patienceParts = patienceParts;
    }

    /** Returns the time of the next ping, unless there is traffic before. */
    long pingsAt(Traffic last) {
        if (((this == C || this == RUST_ZOOKEEPER) && last.waitingSince != NEVER)
                || (last.hasOpenPing && hasOnePingAtATime())) {
            return NEVER;
        }
        long since = switch (pingAfter) {
            case PING -> last.pingAt;
            case REQUEST -> last.requestAt;
            case REPLY -> last.replyAt;
            case TRAFFIC -> Math.max(last.requestAt, last.frameAt);
        };
        return since + last.timeoutNanos * pingParts / PARTS;
    }

    private boolean hasOnePingAtATime() {
        return this == AIOZK || this == RUST_ZOOKEEPER || this == RUST_ZOOKEEPER_CLIENT;
    }

    /** Returns the time at which the client ends the connection, unless there is traffic before. */
    long givesUpAt(Traffic last) {
        if (this == CLICKHOUSE && last.waitingSince != NEVER) {
            return last.waitingSince + last.timeoutNanos / 3;
        }
        long patienceNanos = last.timeoutNanos * patienceParts / PARTS;
        return switch (givesUpOn) {
            case SILENCE -> last.frameAt + patienceNanos;
            case NO_REPLY -> last.replyAt + patienceNanos;
            case SECOND_PING -> last.hasOpenPing ? pingsAt(last) : NEVER;
            case NOTHING -> NEVER;
        };
    }

    /** Returns true if the client gives up a silent server within two thirds of the timeout. All others need fencing tokens. */
    public boolean noticesSilence() {
        return givesUpOn == GivesUpOn.SILENCE && 3 * patienceParts <= 2 * PARTS;
    }

    /** Returns true if an idle client pings within a third of the timeout. */
    public boolean isPunctual(boolean receivesEvents) {
        return 3 * pingParts <= PARTS && !(receivesEvents && pingAfter == PingAfter.TRAFFIC);
    }

    /** Returns true if the client stays while it reads a backlog, behind which its replies wait. */
    public boolean outlastsABacklog() {
        return this != KAZOO && this != AIOZK && this != CLICKHOUSE;
    }
}
