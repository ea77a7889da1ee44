package synod.service.flow.load;

import java.util.Arrays;
import java.util.EnumSet;
import synod.replica.log.OutgoingBatches;

/**
 * Limits the writes of this server that are in the log and not applied. Without a limit, a new write would wait for all earlier
 * ones, also those of other clients. There is one limit for their number and one for their bytes.
 *
 * <p>Each limit is twice the product of the highest recent rate and the lowest recent latency. If more writes in the log make the
 * ensemble faster, for example because one fsync covers more of them, the rate grows, and so does the limit. The idea is from N.
 * Cardwell et al., <i>BBR: Congestion-Based Congestion Control</i>, ACM Queue 14(5), 2016.
 */
public final class WriteWindow {
    private static final long WINDOW_NANOS = 500_000_000L;
    private static final double SECOND = 1e9;
    private static final int RATES = 20;
    private static final int LATENCIES = 120;
    private static final int MAX = 1_000_000;
    private static final int FIRST = 10;
    private static final EnumSet<Lane> ALL_LANES = EnumSet.allOf(Lane.class);
    private static final EnumSet<Lane> NO_LONG_WRITES = EnumSet.of(Lane.VITAL, Lane.READ, Lane.BULK, Lane.WRITE);
    private static final EnumSet<Lane> NO_WRITES = EnumSet.of(Lane.VITAL, Lane.READ, Lane.BULK);

    private final OutgoingBatches outgoing;
    private final WritePace pace;
    private final int min;
    private final int minBytes;
    private final double[] rates = new double[RATES];
    private final double[] byteRates = new double[RATES];
    private final long[] latencies = new long[LATENCIES];
    private int windows;
    private long windowNanos;
    private long appliedBefore;
    private long appliedBytesBefore;
    private long lowestNanos = Long.MAX_VALUE;

    /** The number of the write whose latency is measured, and the time at which it entered the log; 0 if there is none. */
    private long sampled;

    private long sampledNanos;
    private long longestNanos;

    /** The latency of the last measured write; 0 if the log was empty since then. */
    private long lastNanos;

    private int limit;
    private long limitBytes;

    public WriteWindow(FlowSettings settings, OutgoingBatches outgoing, WritePace pace, long now) {
        this.pace = pace;
        this.outgoing = outgoing;
        this.min = settings.writes();
        this.limit = settings.isOn() ? min * FIRST : Integer.MAX_VALUE;
        this.minBytes = settings.writeBytes();
        this.limitBytes = settings.isOn() ? minBytes : Long.MAX_VALUE;
        this.windowNanos = now;
        Arrays.fill(latencies, Long.MAX_VALUE);
    }

    public boolean hasRoom() {
        return pace.isOpen() && outgoing.pendingRequests() < limit && hasRoomForBytes();
    }

    /** Returns the lanes whose requests may run now. The caller must not change the set. */
    public EnumSet<Lane> openLanes() {
        if (!pace.isOpen() || outgoing.pendingRequests() >= limit) {
            return NO_WRITES;
        }
        return hasRoomForBytes() ? ALL_LANES : NO_LONG_WRITES;
    }

    /** Returns false while a lane waits for the memory of the log. The limit on the number of writes only protects the latency. */
    public boolean hasMemoryFor(Lane lane) {
        return NO_WRITES.contains(lane) || (pace.isOpen() && (lane != Lane.LONG_WRITE || hasRoomForBytes()));
    }

    private boolean hasRoomForBytes() {
        return outgoing.pendingBytes() < Math.min(limitBytes, pace.windowBytes());
    }

    /** Returns true if the log has at least half of the writes or of the bytes that it may have. */
    boolean isCrowded() {
        return outgoing.pendingRequests() >= limit / 2 || outgoing.pendingBytes() >= limitBytes / 2;
    }

    public int limit() {
        return limit;
    }

    /**
     * Returns the latency of the slowest write that was applied since the last call. A write that is not applied yet does not count:
     * it may wait for a leader, which is no overload. The last latency still applies while the next write needs about as long.
     */
    long takeLongest(long now) {
        long longest = Math.max(longestNanos, pendingNanos(now) <= 2 * lastNanos ? lastNanos : 0);
        longestNanos = 0;
        return longest;
    }

    /** Returns the time for which a write has been in the log without being applied; 0 if there is none. */
    public long pendingNanos(long now) {
        return sampled == 0 ? 0 : now - sampledNanos;
    }

    /** Returns the lowest latency of the last minute; 0 if there was no write. */
    long base() {
        long lowest = lowestNanos;
        for (long latency : latencies) {
            lowest = Math.min(lowest, latency);
        }
        return lowest == Long.MAX_VALUE ? 0 : lowest;
    }

    /** Ends a turn of the event loop. */
    public void onTurn(long now) {
        long applied = outgoing.appliedRequests();
        if (sampled != 0 && applied >= sampled) {
            long latency = now - sampledNanos;
            lowestNanos = Math.min(lowestNanos, latency);
            longestNanos = Math.max(longestNanos, latency);
            lastNanos = outgoing.pendingRequests() > 0 ? latency : 0;
            sampled = 0;
        }
        if (sampled == 0 && outgoing.pendingRequests() > 0) {
            sampled = applied + outgoing.pendingRequests();
            sampledNanos = now;
        }
        if (now - windowNanos >= WINDOW_NANOS) {
            close(now, applied);
        }
    }

    private void close(long now, long applied) {
        rates[windows % RATES] = (applied - appliedBefore) * SECOND / (now - windowNanos);
        byteRates[windows % RATES] = (outgoing.appliedBytes() - appliedBytesBefore) * SECOND / (now - windowNanos);
        latencies[windows % LATENCIES] = lowestNanos;
        windows++;
        lowestNanos = Long.MAX_VALUE;
        appliedBefore = applied;
        appliedBytesBefore = outgoing.appliedBytes();
        windowNanos = now;
        if (limit != Integer.MAX_VALUE && base() > 0) {
            limit = (int) Math.max(min, Math.min(MAX, wanted(rates)));
            limitBytes = Math.max(minBytes, (long) wanted(byteRates));
        }
    }

    private double wanted(double[] recentRates) {
        double highest = 0;
        for (double rate : recentRates) {
            highest = Math.max(highest, rate);
        }
        return 2 * highest * base() / SECOND;
    }
}
