package synod.bench.conditions;

import java.util.Arrays;

/** Collects the successful writes of some clients. All times are nanoseconds of one clock. */
final class WriteTimes {
    /** For each client, the begin of its last successful write. */
    private final long[] lastBegin;

    private long slowest;
    private long lastEnd;
    private long gap;
    private long firstEpoch = Long.MAX_VALUE;
    private long lastEpoch;

    WriteTimes(int clients) {
        lastBegin = new long[clients];
        Arrays.fill(lastBegin, Long.MIN_VALUE);
    }

    synchronized void add(int client, long begin, long end, long zxid) {
        lastBegin[client] = begin;
        slowest = Math.max(slowest, end - begin);
        gap = Math.max(gap, end - lastEnd);
        lastEnd = Math.max(lastEnd, end);
        // In both products, the upper half of a zxid counts the leaderships.
        firstEpoch = Math.min(firstEpoch, zxid >>> Integer.SIZE);
        lastEpoch = Math.max(lastEpoch, zxid >>> Integer.SIZE);
    }

    /** Forgets the warm-up. */
    synchronized void restart(long now) {
        slowest = 0;
        firstEpoch = lastEpoch;
        restartGap(now);
    }

    synchronized void restartGap(long now) {
        gap = 0;
        lastEnd = now;
    }

    /** Returns true if each client has finished a write that began at this time or later. */
    synchronized boolean haveAllWrittenSince(long time) {
        return Arrays.stream(lastBegin).allMatch(begin -> begin >= time);
    }

    synchronized double slowestSeconds() {
        return slowest / 1e9;
    }

    /** Returns the longest time between two successful writes of any clients. */
    synchronized double gapSeconds() {
        return gap / 1e9;
    }

    synchronized long elections() {
        return Math.max(0, lastEpoch - firstEpoch);
    }
}
