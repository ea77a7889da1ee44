package synod.server.process;

import java.util.HashMap;
import java.util.Map;

/**
 * Limit for repeated log lines: at most one line per subject and interval, and lines for at most 64 subjects per
 * interval. It prevents that repeated errors fill the log. For one thread.
 */
public final class RateLimitedLog {
    private static final int SUBJECTS = 64;

    /** A subject can contain text of a client. Only its beginning counts. */
    private static final int SUBJECT_CHARS = 256;

    private static final class Kept {
        long nextNanos;
        long dropped;
    }

    private final long intervalNanos;
    private final Map<String, Kept> kept = new HashMap<>();

    /** @param intervalNanos the minimum time between two lines about one subject */
    public RateLimitedLog(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    /**
     * Decides if a line may be logged now.
     *
     * @return -1 if not; otherwise the number of lines about this subject that were omitted since the last one
     */
    public long allows(String subject, long now) {
        String key = subject.substring(0, Math.min(SUBJECT_CHARS, subject.length()));
        Kept entry = kept.get(key);
        if (entry == null) {
            if (kept.size() >= SUBJECTS) {
                kept.values().removeIf(old -> now - old.nextNanos >= 0);
            }
            if (kept.size() >= SUBJECTS) {
                return -1;
            }
            entry = new Kept();
            entry.nextNanos = now;
            kept.put(key, entry);
        }
        if (now - entry.nextNanos < 0) {
            entry.dropped++;
            return -1;
        }
        long dropped = entry.dropped;
        entry.dropped = 0;
        entry.nextNanos = now + intervalNanos;
        return dropped;
    }
}
