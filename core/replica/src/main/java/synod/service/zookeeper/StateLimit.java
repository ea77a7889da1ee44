package synod.service.zookeeper;

/**
 * Divides the limit of the replicated state. The results decide commands of the log, so other formulas need a new feature level.
 *
 * <p>The data gets all but three small reserves: for sessions, for locks and elections, and for work that cannot be refused.
 * Sessions borrow from the data when they need more than their reserve.
 */
public final class StateLimit {
    /** A session in the table, in a snapshot and in the leader's timers. */
    public static final int SESSION_BYTES = 200;

    /** A tiny limit still leaves room for some hundred sessions. */
    private static final long MIN_SESSION_BYTES = 64 << 10;

    private StateLimit() {}

    /** Returns the limit of the data, while the sessions are within their reserve. */
    public static long forData(long limitBytes) {
        return forData(limitBytes, 0);
    }

    /** Returns the limit of the data. It leaves room for new sessions, because an operator needs one to delete data. */
    public static long forData(long limitBytes, long sessionBytes) {
        long reserve = sessionReserve(limitBytes);
        long forSessions = Math.max(reserve, Math.min(limitBytes / 10, sessionBytes + reserve / 2));
        return Math.max(1, limitBytes - limitBytes / 50 - forSessions);
    }

    /** Returns the limit whose part for data is this large. */
    public static long withReserves(long dataBytes) {
        long limitBytes = dataBytes;
        while (forData(limitBytes) < dataBytes) {
            limitBytes += dataBytes - forData(limitBytes);
        }
        return limitBytes;
    }

    /** Returns the limit of the sessions next to this much data. */
    public static long forSessions(long limitBytes, long dataBytes) {
        return Math.max(sessionReserve(limitBytes), Math.min(limitBytes / 10, limitBytes - dataBytes));
    }

    private static long sessionReserve(long limitBytes) {
        return Math.max(limitBytes / 50, Math.min(limitBytes / 10, MIN_SESSION_BYTES));
    }

    /** Returns the reserve for locks and elections. */
    public static long forLocks(long limitBytes) {
        return limitBytes / 100;
    }
}
