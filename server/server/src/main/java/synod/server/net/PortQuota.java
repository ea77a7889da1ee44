package synod.server.net;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.metrics.MetricsSink;
import synod.server.process.RateLimitedLog;

/** The part of one port in the {@link ConnectionBudget}. It also logs and counts the refusals of that port. For any thread. */
public final class PortQuota {
    private static final Logger log = LoggerFactory.getLogger("limits");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;

    /** A limit of a port. */
    public enum Limit {
        /** The connections of the port. */
        CONNECTIONS,
        /** The connections of one address. */
        ADDRESS,
        /** The requests in process, and their memory. */
        REQUESTS,
        /** The memory of the bytes that clients have not read, or have sent only in part. */
        BUFFERS
    }

    /** A number of file descriptors and bytes, and the part of them that is in use. */
    static final class Room {
        private final long maxFiles;
        private final long maxBytes;
        private long limitBytes;
        private long files;
        private long bytes;

        Room(long maxFiles, long maxBytes) {
            this.maxFiles = Math.max(1, maxFiles);
            this.maxBytes = Math.max(1, maxBytes);
            this.limitBytes = this.maxBytes;
        }

        synchronized long usedBytes() {
            return bytes;
        }

        synchronized void limit(long newBytes) {
            limitBytes = Math.max(1, Math.min(maxBytes, newBytes));
        }

        private void add(int moreFiles, int moreBytes) {
            files += moreFiles;
            bytes += moreBytes;
        }

        private double used() {
            return Math.max((double) files / maxFiles, (double) bytes / limitBytes);
        }
    }

    private final ConnectionBudget.Port port;
    private final Room own;

    /** Another port may use this room too, so it is the lock for all fields. */
    private final Room shared;

    private final Map<Limit, Long> refusals = new EnumMap<>(Limit.class);
    private final RateLimitedLog lines = new RateLimitedLog(LOG_INTERVAL_NANOS);

    PortQuota(ConnectionBudget.Port port, Room own, Room shared) {
        this.port = port;
        this.own = own;
        this.shared = shared;
    }

    /** Returns the name of the port in log lines. */
    public String portName() {
        return port.word();
    }

    /** Returns the maximum number of connections, if no other port has any. */
    public int maxConnections(boolean haveTls) {
        return (int) Math.min(own.maxFiles, own.maxBytes / port.bytes(haveTls));
    }

    void limit(long bytes) {
        synchronized (shared) {
            own.limit(bytes);
        }
    }

    /** Returns true if a further connection fits. */
    public boolean hasRoom(boolean hasTls) {
        synchronized (shared) {
            return hasFiles(1) && hasBytes(port.bytes(hasTls));
        }
    }

    private boolean hasFiles(int more) {
        return own.files + more <= own.maxFiles && shared.files + more <= shared.maxFiles;
    }

    private boolean hasBytes(int more) {
        return own.bytes + more <= own.limitBytes && shared.bytes + more <= shared.limitBytes;
    }

    /**
     * Counts a new connection. The caller reports its end with {@link #onClosed}.
     *
     * @param from the address of the client, for a log line
     * @return false if it does not fit; the caller then closes it
     */
    public boolean admits(Object from, boolean hasTls) {
        return take(from, 1, port.bytes(hasTls));
    }

    /** Adds the memory of TLS to a connection that was counted without it. The caller reports its end with {@link #onTlsEnded}. */
    public boolean admitsTls(Object from) {
        return take(from, 0, ConnectionBudget.TLS_BYTES);
    }

    /** Reports the end of a connection that {@link #admitsTls} has counted. */
    public void onTlsEnded() {
        synchronized (shared) {
            add(0, -ConnectionBudget.TLS_BYTES);
        }
    }

    private boolean take(Object from, int files, int bytes) {
        String cause;
        synchronized (shared) {
            if (hasFiles(files) && hasBytes(bytes)) {
                add(files, bytes);
                return true;
            }
            cause = own.files + " connections use all of this port's part of the "
                    + (hasFiles(files) ? "heap. Raise -Xmx" : "file descriptors. Raise ulimit -n or LimitNOFILE");
        }
        report(Limit.CONNECTIONS, "refused a connection from " + from + ": " + cause);
        return false;
    }

    /** Reports the end of a connection that {@link #admits} has counted. */
    public void onClosed(boolean hadTls) {
        synchronized (shared) {
            add(-1, -port.bytes(hadTls));
        }
    }

    private void add(int files, int bytes) {
        own.add(files, bytes);
        shared.add(files, bytes);
    }

    /** Counts that a limit has refused or closed something, and logs the text unless it has just logged one for this limit. */
    public void report(Limit limit, String text) {
        long omitted;
        synchronized (shared) {
            refusals.merge(limit, 1L, Long::sum);
            omitted = lines.allows(limit.name(), System.nanoTime());
        }
        if (omitted >= 0) {
            log.warn("{} port: {}{}", port.word(), text, omitted > 0 ? " (" + omitted + " similar lines omitted)" : "");
        }
    }

    /** Returns the number of open connections. */
    public long connections() {
        synchronized (shared) {
            return own.files;
        }
    }

    /** Returns the used part of the scarcest resource; at 1 the port is full. */
    public double used() {
        synchronized (shared) {
            return Math.max(own.used(), shared.used());
        }
    }

    /** Returns how often a limit has refused or closed something. */
    public long refusals(Limit limit) {
        synchronized (shared) {
            return refusals.getOrDefault(limit, 0L);
        }
    }

    void writeRefusals(MetricsSink text) {
        for (Limit limit : Limit.values()) {
            text.sample(
                    "",
                    refusals(limit),
                    "port",
                    port.word(),
                    "limit",
                    limit.name().toLowerCase(Locale.ROOT));
        }
    }
}
