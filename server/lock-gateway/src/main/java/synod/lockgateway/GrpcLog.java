package synod.lockgateway;

import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;
import synod.server.process.RateLimitedLog;

/**
 * Passes the messages of gRPC to the server's log, at most one per source and interval. Otherwise each bad request would write a
 * stack trace to the standard error, on the thread of all KeepAlives.
 */
final class GrpcLog extends Handler {
    private static final org.slf4j.Logger log = LoggerFactory.getLogger("locks");
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    /** This reference keeps the settings, because Java's loggers can be collected. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private final RateLimitedLog lineLimit = new RateLimitedLog(INTERVAL_NANOS);

    private GrpcLog() {}

    /** Takes over the messages of gRPC in this process. Later calls have no effect. */
    static synchronized void install() {
        if (GRPC.getUseParentHandlers()) {
            GRPC.setUseParentHandlers(false);
            GRPC.addHandler(new GrpcLog());
        }
    }

    @Override
    public synchronized void publish(LogRecord entry) {
        long omitted = lineLimit.allows(entry.getLoggerName(), System.nanoTime());
        if (omitted >= 0) {
            Throwable cause = entry.getThrown();
            String text = new SimpleFormatter().formatMessage(entry) + (cause == null ? "" : ": " + cause);
            // The text can contain bytes of a client.
            log.warn(
                    "gRPC on the lock port: {}{}",
                    text.replaceAll("\\p{Cntrl}", "?"),
                    omitted > 0 ? " (" + omitted + " similar lines omitted)" : "");
            log.debug("the stack trace of gRPC", cause);
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
