package synod.service.flow.load;

/**
 * Limits the work of one turn of the event loop, so that the answers to the most urgent requests never wait long. The limit
 * follows the time that a unit of work has taken in the last turns.
 */
public final class TurnWork {
    private static final int SMOOTHING = 8;

    /** Turns with less work say little about the time that a unit takes. */
    private static final int MEASURED_UNITS = 16;

    private static final long FIRST_NANOS_PER_UNIT = 2_000;

    /** Work of a refusal, in parts of one unit. */
    private static final int REFUSALS_PER_UNIT = 16;

    /** The reads of bursts end a turn after this part of its work. */
    private static final int BURST_PARTS = 16;

    /** The bytes of a long reply that cost one unit. */
    private static final int REPLY_BYTES_PER_UNIT = 1_024;

    private final FlowSettings settings;
    private int limit;
    private int units;
    private int refusals;
    private int burstUnits;
    private boolean isShort;
    private long beganNanos;
    private long nanosPerUnit = FIRST_NANOS_PER_UNIT;
    private long longestNanos;

    public TurnWork(FlowSettings settings) {
        this.settings = settings;
        this.limit = settings.isOn() ? clamp(settings.turnNanos() / nanosPerUnit) : Integer.MAX_VALUE;
    }

    private int clamp(long wanted) {
        return (int) Math.max(settings.minTurnUnits(), Math.min(settings.maxTurnUnits(), wanted));
    }

    /** Begins a turn. */
    public void begin(long now) {
        beganNanos = now;
        units = 0;
        refusals = 0;
        burstUnits = 0;
        isShort = false;
    }

    /** Ends a turn, after the answers were written to the sockets. */
    public void end(long now) {
        long duration = now - beganNanos;
        // A turn with little work is long only if other processes use the processor.
        longestNanos = units < limit ? longestNanos : Math.max(longestNanos, duration);
        if (units < MEASURED_UNITS || limit == Integer.MAX_VALUE) {
            return;
        }
        long measured = Math.max(1, duration / units);
        if (units < settings.minTurnUnits()) {
            // One pause of the process in a small turn must not delay the requests that arrived during the pause.
            measured = Math.min(measured, 2 * nanosPerUnit);
        }
        // A turn that is too long harms the clients, so the limit falls faster than it rises.
        long difference = measured - nanosPerUnit;
        if (isShort && difference > 0 && duration < settings.turnNanos()) {
            // The fixed work of a turn must not make short turns even shorter.
            return;
        }
        nanosPerUnit += difference / (difference > 0 ? 2 : SMOOTHING);
        limit = clamp(settings.turnNanos() / Math.max(1, nanosPerUnit));
    }

    /** Returns the duration of the longest turn since the last call that had as much work as it may have. */
    long takeLongestBusy() {
        long longest = longestNanos;
        longestNanos = 0;
        return longest;
    }

    /** Returns true if this time is before the present turn. */
    public boolean isEarlier(long nanos) {
        return nanos < beganNanos;
    }

    public boolean hasRoom() {
        return units < limit && !isShort;
    }

    public void add(int more) {
        units += more;
    }

    /** Adds the work of long replies, which the requests did not show. */
    public void addReplies(long bytes) {
        units += (int) (bytes / REPLY_BYTES_PER_UNIT);
    }

    /** Returns true if this many waiting requests of one connection are a burst, for example of a cache that loads. */
    public boolean isBurst(int requests) {
        return requests >= Math.max(BURST_PARTS, settings.minTurnUnits());
    }

    /**
     * Some of the added work was a read of a burst. Such reads would fill every turn, and a write of another client needs several turns
     * on several servers. So they end the turn early.
     */
    public void onBurst(int more) {
        burstUnits += more;
        isShort = burstUnits >= limit / BURST_PARTS;
    }

    public void addRefusal() {
        if (++refusals == REFUSALS_PER_UNIT) {
            refusals = 0;
            units++;
        }
    }

    /** Returns the maximum work of one turn. */
    public int limit() {
        return limit;
    }
}
