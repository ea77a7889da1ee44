package synod.server.gateway.stats;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.metrics.Latencies;

/** Statistics of one connection, for the four-letter command {@code cons}. */
public final class ConnectionStats {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Code of the connect request, which has none in the protocol. */
    private static final int CONNECT = -10;

    /** Position of the session id in a connect request. */
    private static final int SESSION_OFFSET = 16;

    /** Code for a connection without requests. */
    private static final int NONE = Integer.MIN_VALUE;

    /** The requests in process; null if there are none. */
    private @Nullable ArrivalTimes arrivals;

    private final long establishedMillis;
    private final long establishedNanos = System.nanoTime();
    private long received;
    private long sent;
    private long session;
    private long lastZxid = -1;
    private long answers;
    private long totalNanos;
    private int minMillis;
    private int maxMillis;
    private int lastMillis;
    private int timeoutMillis;
    private int lastXid = -1;
    private int lastOperation = NONE;
    private long answeredNanos;

    public ConnectionStats(long establishedMillis) {
        this.establishedMillis = establishedMillis;
    }

    public void onConnectRequest(Bytes frame, long now, ArrivalPool pool) {
        received++;
        lastOperation = CONNECT;
        lastXid = 0;
        boolean hasSession = frame.length() >= SESSION_OFFSET + Long.BYTES
                && (intAt(frame, SESSION_OFFSET) | intAt(frame, SESSION_OFFSET + Integer.BYTES)) != 0;
        arrived(frame, now, hasSession ? RequestClass.CONTINUE_SESSION : RequestClass.CREATE_SESSION, pool);
    }

    public void onRequest(Bytes frame, long now, ArrivalPool pool) {
        received++;
        int xid = intAt(frame, 0);
        // Pings and other internal requests have negative numbers. ZooKeeper shows the last ordinary request.
        lastXid = xid >= 0 ? xid : lastXid;
        lastOperation = intAt(frame, 4);
        arrived(frame, now, RequestClass.of(lastOperation), pool);
    }

    private void arrived(Bytes frame, long now, RequestClass kind, ArrivalPool pool) {
        ArrivalTimes mine = arrivals;
        if (mine == null) {
            mine = pool.take();
            arrivals = mine;
        }
        mine.add(now, frame.length(), kind, lastOperation == CONNECT ? null : RequestHead.shortened(frame));
    }

    /** Returns the kind of the last request after the connect request. */
    public RequestClass lastKind() {
        return RequestClass.of(lastOperation);
    }

    /** Records that a request in process has left a queue. */
    public void onLateStart(Bytes frame, OpenRequest.LateStart start) {
        if (arrivals != null && session != 0) {
            arrivals.onLateStart(RequestHead.xid(frame), start);
        }
    }

    /** Returns the time since the arrival of the oldest request in process; 0 if there is none. */
    public long oldestAgeNanos(long now) {
        return arrivals == null ? 0 : now - arrivals.oldestNanos();
    }

    /** Returns the oldest request in process, or null. */
    public @Nullable OpenRequest oldest() {
        return arrivals == null ? null : arrivals.oldest();
    }

    /** Counts a four-letter command. */
    public void onWord() {
        received++;
    }

    public void onSession(int timeout, long id) {
        sent++;
        timeoutMillis = timeout;
        session = id;
    }

    public void onReply(long zxid) {
        sent++;
        lastZxid = Math.max(lastZxid, zxid);
    }

    public void onNotification() {
        sent++;
    }

    /** Counts a reply to the oldest request and returns the time since its arrival. */
    public long answered(long now, ArrivalPool pool) {
        ArrivalTimes mine = arrivals;
        long nanos = mine == null ? 0 : now - mine.remove(now);
        if (mine != null && mine.size() == 0) {
            arrivals = null;
            pool.giveBack(mine);
        }
        int millis = (int) Math.min(Integer.MAX_VALUE, nanos / NANOS_PER_MILLI);
        minMillis = answers == 0 ? millis : Math.min(minMillis, millis);
        maxMillis = Math.max(maxMillis, millis);
        lastMillis = millis;
        answeredNanos = now;
        totalNanos += nanos;
        answers++;
        return nanos;
    }

    /** Returns the length of the oldest request in process; 0 if there is none. */
    public int oldestBytes() {
        return arrivals == null ? 0 : arrivals.oldestBytes();
    }

    /** Returns the kind of the oldest request in process; {@code OTHER} if there is none. */
    public RequestClass oldestKind() {
        return arrivals == null ? RequestClass.OTHER : arrivals.oldestKind();
    }

    /** Returns the total length of the requests in process that are longer than {@code threshold}. */
    public long outstandingBytesAbove(int threshold) {
        return arrivals == null ? 0 : arrivals.bytesAbove(threshold);
    }

    public int outstanding() {
        return arrivals == null ? 0 : arrivals.size();
    }

    public long establishedMillis() {
        return establishedMillis;
    }

    /** Returns the time of the connect in monotonic nanoseconds, which no correction of the clock changes. */
    public long establishedNanos() {
        return establishedNanos;
    }

    public long session() {
        return session;
    }

    /** Returns the timeout of the session; 0 if there is no session yet. */
    public int timeoutMillis() {
        return timeoutMillis;
    }

    /** Returns the time of the last reply in monotonic nanoseconds; 0 if there was none. */
    public long answeredNanos() {
        return answeredNanos;
    }

    public void reset() {
        received = 0;
        sent = 0;
        answers = 0;
        totalNanos = 0;
        minMillis = 0;
        maxMillis = 0;
        lastMillis = 0;
        answeredNanos = 0;
        lastOperation = NONE;
        lastXid = -1;
        lastZxid = -1;
    }

    /** Returns the counters in the format of {@code stat}. */
    public String brief() {
        return "queued=" + outstanding() + ",recved=" + received + ",sent=" + sent;
    }

    /** Returns all fields in the format of {@code cons}. */
    public String full() {
        if (session == 0) {
            return brief();
        }
        return brief() + ",sid=0x" + Long.toHexString(session) + ",lop=" + operationName() + ",est=" + establishedMillis
                + ",to=" + timeoutMillis
                + (lastXid < 0 ? "" : ",lcxid=0x" + Integer.toHexString(lastXid))
                + ",lzxid=0x" + Long.toHexString(lastZxid)
                + ",lresp=" + answeredNanos / NANOS_PER_MILLI + ",llat=" + lastMillis
                + ",minlat=" + minMillis
                + ",avglat=" + String.format(Locale.ROOT, "%d", Math.round(Latencies.meanMillis(totalNanos, answers)))
                + ",maxlat=" + maxMillis;
    }

    /**
     * Adds the fields with the names of ZooKeeper's admin server.
     *
     * @param isBrief true to add only the counters
     */
    public void addTo(Map<String, Object> fields, boolean isBrief) {
        fields.put("outstanding_requests", outstanding());
        fields.put("packets_received", received);
        fields.put("packets_sent", sent);
        if (isBrief) {
            return;
        }
        fields.put("session_id", session);
        fields.put("last_operation", operationName());
        fields.put("established", establishedMillis);
        fields.put("session_timeout", timeoutMillis);
        fields.put("last_cxid", lastXid);
        fields.put("last_zxid", lastZxid);
        fields.put("last_response_time", answeredNanos / NANOS_PER_MILLI);
        fields.put("last_latency", lastMillis);
        fields.put("min_latency", minMillis);
        fields.put("avg_latency", Math.round(Latencies.meanMillis(totalNanos, answers)));
        fields.put("max_latency", maxMillis);
    }

    private String operationName() {
        return nameOf(lastOperation);
    }

    /** Returns ZooKeeper's abbreviation of an operation. */
    private static String nameOf(int operation) {
        return switch (operation) {
            case 1, 15, 19, 21, 502 -> "CREA";
            case 2, 20, 503, 505 -> "DELE";
            case 3 -> "EXIS";
            case 4 -> "GETD";
            case 5 -> "SETD";
            case 6 -> "GETA";
            case 7 -> "SETA";
            case 8, 12, 500, 506, 507 -> "GETC";
            case 9 -> "SYNC";
            case 11 -> "PING";
            case 13, 501, 504 -> "CHEC";
            case 14 -> "MULT";
            case 16 -> "RECO";
            case 17 -> "CHKW";
            case 18 -> "REMW";
            case 22 -> "MLTR";
            case 101 -> "SETW";
            case 103 -> "GETE";
            case 104 -> "GETACN";
            case 105 -> "STW2";
            case 106 -> "ADDW";
            case 107 -> "HOMI";
            case -11 -> "CLOS";
            case CONNECT -> "SESS";
            default -> "NA";
        };
    }

    private static int intAt(Bytes bytes, int at) {
        return RequestHead.intAt(bytes.array(), bytes.offset() + at);
    }
}
