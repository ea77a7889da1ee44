package synod.service.zookeeper.clients;

/**
 * The monotonic clock, plus the time that it has missed while the machine was suspended. A jump of the wall clock is the only sign of that.
 * A clock that was merely set forward looks the same, so this time may only make a server wait, and never end anything.
 */
final class SuspendAwareClock {
    private static final long MILLISECOND = 1_000_000L;

    /** The two clocks are not read at the same moment. */
    private static final long TOLERANCE_MILLIS = 10;

    private static final long MAX_JUMP_MILLIS = Integer.MAX_VALUE;

    private long nanos;
    private long missedNanos;
    private long lastNow;
    private long lastWallMillis = Long.MAX_VALUE;

    SuspendAwareClock(long now) {
        this.nanos = now;
    }

    /** Sets the time, and returns the time that the monotonic clock has missed since the last call. */
    long advance(long now, long wallMillis) {
        long jumpNanos = 0;
        if (wallMillis != lastWallMillis) {
            long jumpMillis =
                    wallMillis < lastWallMillis ? 0 : wallMillis - lastWallMillis - (now - lastNow) / MILLISECOND;
            jumpNanos = jumpMillis > TOLERANCE_MILLIS ? Math.min(jumpMillis, MAX_JUMP_MILLIS) * MILLISECOND : 0;
            missedNanos += jumpNanos;
            lastNow = now;
            lastWallMillis = wallMillis;
        }
        nanos = now + missedNanos;
        return jumpNanos;
    }

    /** Returns the time. Only differences of it have a meaning, because it can overflow. */
    long nanos() {
        return nanos;
    }
}
