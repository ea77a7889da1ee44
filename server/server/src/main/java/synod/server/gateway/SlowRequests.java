package synod.server.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.gateway.stats.ConnectionStats;
import synod.server.gateway.stats.OpenRequest;
import synod.server.gateway.stats.RequestClass;
import synod.server.process.RateLimitedLog;
import synod.server.process.StallHistory;
import synod.service.zookeeper.tree.LimitPaths;
import synod.tree.Paths;

/** Logs slow requests with their client, their path and the parts of their duration, but never with a value. For the event loop only. */
public final class SlowRequests {
    private static final Logger log = LoggerFactory.getLogger("clients");
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The connection of a request. */
    interface Client {
        ConnectionStats stats();

        /** Returns the login, or else the address, as in the name of a rate limit. */
        String identity();

        /** Returns the remote address and port. */
        String remote();
    }

    private final long slowNanos;
    private final StallHistory stalls;

    /** A client that is always slow, as under a rate limit, must leave lines for the others. */
    private final RateLimitedLog identities = new RateLimitedLog(TimeUnit.MINUTES.toNanos(1));

    private long nextLineNanos;
    private long omitted;

    /**
     * @param slowMillis the duration from which a request is slow; 0 for no log
     * @param now monotonic nanoseconds
     */
    public SlowRequests(long slowMillis, StallHistory stalls, long now) {
        this.slowNanos = slowMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(slowMillis);
        this.stalls = stalls;
        this.nextLineNanos = now;
    }

    /**
     * Checks the oldest request of a connection, before the statistics forget it.
     *
     * @param isAnswered false if the connection has closed. The slowest requests end so, because their clients give up
     */
    void onEnd(Client connection, long now, boolean isAnswered) {
        if (connection.stats().oldestAgeNanos(now) >= slowNanos) {
            onSlow(connection, now, isAnswered);
        }
    }

    private void onSlow(Client connection, long now, boolean isAnswered) {
        ConnectionStats stats = connection.stats();
        if (stats.oldestKind() == RequestClass.PING) {
            return;
        }
        OpenRequest request = now - nextLineNanos < 0 ? null : stats.oldest();
        if (request == null || identities.allows(connection.identity(), now) < 0) {
            omitted++;
            return;
        }
        long nanos = now - request.arrivedNanos();
        String stall = stalls.within(now, nanos, 0);
        String line = request.kind().name().toLowerCase(Locale.ROOT)
                + (request.path().length() == 0 ? "" : " " + LimitPaths.withoutHash(Paths.text(request.path())))
                + " (" + request.bytes() + " bytes) of " + connection.identity() + " at " + connection.remote()
                + ", session 0x" + Long.toHexString(stats.session())
                + (isAnswered
                        ? ", took " + millis(nanos) + ": " + parts(request, stats.answeredNanos(), now)
                        : ", had no reply when its connection closed after " + millis(nanos))
                + (stall == null ? "" : ". Meanwhile, " + stall)
                + (omitted == 0 ? "" : " (" + omitted + " slow requests omitted)");
        // Clients choose their names and paths, and must not be able to forge a line.
        log.info("slow request: {}", line.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?"));
        nextLineNanos = now + LINE_NANOS;
        omitted = 0;
    }

    /** @param lastReplyNanos the time of the previous reply to this connection; 0 if there was none */
    private static String parts(OpenRequest request, long lastReplyNanos, long now) {
        List<String> parts = new ArrayList<>();
        long from = request.arrivedNanos();
        OpenRequest.LateStart start = request.lateStart();
        if (start != null) {
            parts.add(millis(start.nanos() - from)
                    + (start.isRateLimited() ? " waiting for a rate limit" : " queued at this busy server"));
            from = start.nanos();
        }
        // The writes of a connection are replicated side by side, but a read waits for all requests before it.
        if (!request.kind().needsQuorum() && lastReplyNanos != 0 && lastReplyNanos - from > 0) {
            parts.add(millis(lastReplyNanos - from) + " behind earlier requests of its connection");
            from = lastReplyNanos;
        }
        parts.add(millis(now - from)
                + (request.kind().needsQuorum() ? " in replication" : " until the reply could leave"));
        return String.join(", ", parts);
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
