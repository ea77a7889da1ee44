package synod.server.process;

import org.jspecify.annotations.Nullable;

/**
 * History of stalls of this server: pauses of the event loop and slow fsyncs. The event loop pauses when the process is
 * stopped, the machine is overloaded or the garbage collector runs. For the event loop only, except {@link #onFsync}.
 */
public final class StallHistory {
    /** Shorter delays are normal and not recorded. */
    public static final long MIN_NANOS = 250_000_000L;

    private static final int KEPT = 64;

    /** End and length of the latest stalls of one kind. */
    private static final class Times {
        private final long[] ends = new long[KEPT];
        private final long[] lengths = new long[KEPT];
        private long count;

        synchronized void add(long end, long length) {
            int at = (int) (count++ % KEPT);
            ends[at] = end;
            lengths[at] = length;
        }

        /**
         * Returns the number, the total length and the maximum length of the stalls that ended within {@code nanos}
         * before {@code now}.
         */
        synchronized long[] within(long now, long nanos) {
            long[] found = new long[3];
            for (int i = 0; i < Math.min(count, KEPT); i++) {
                if (now - ends[i] <= nanos) {
                    found[0]++;
                    found[1] += lengths[i];
                    found[2] = Math.max(found[2], lengths[i]);
                }
            }
            return found;
        }
    }

    private final Times stops = new Times();
    private final Times fsyncs = new Times();

    /** Records a delay of the event loop. */
    public void onLate(long now, long nanos) {
        if (nanos >= MIN_NANOS) {
            stops.add(now, nanos);
        }
    }

    /** Records the duration of an fsync. Any thread may call it. */
    public void onFsync(long now, long nanos) {
        if (nanos >= MIN_NANOS) {
            fsyncs.add(now, nanos);
        }
    }

    /**
     * Describes the stalls within {@code nanos} before {@code now}, as a part of a sentence. Returns null if there were
     * none.
     *
     * @param runningFsyncNanos the time since the start of the current fsync; 0 if none is running
     */
    @Nullable
    public String within(long now, long nanos, long runningFsyncNanos) {
        long[] stopped = stops.within(now, nanos);
        long[] slow = fsyncs.within(now, nanos);
        boolean isFsyncRunning = runningFsyncNanos >= MIN_NANOS;
        if (stopped[0] + slow[0] == 0 && !isFsyncRunning) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        if (stopped[0] > 0) {
            text.append("this server was paused for ").append(Seconds.text(stopped[1]));
            if (stopped[0] > 1) {
                text.append(" (").append(stopped[0]).append(" times)");
            }
        }
        if (slow[0] > 0) {
            text.append(text.isEmpty() ? "" : ", ").append(slow[0]).append(" slow fsync(s) took up to ");
            text.append(Seconds.text(slow[2]));
        }
        if (isFsyncRunning) {
            text.append(text.isEmpty() ? "" : ", ").append("an fsync has been running for ");
            text.append(Seconds.text(runningFsyncNanos));
        }
        return text.toString();
    }
}
