package synod.zab;

/**
 * Settings of ZAB. The names of ZooKeeper's settings are in parentheses.
 *
 * @param tickNanos unit of the limits (tickTime)
 * @param initTicks maximum duration of discovery and of synchronization, in ticks (initLimit)
 * @param syncTicks time without a message after which a connection ends, in ticks (syncLimit)
 * @param finalizeNanos time that a server waits for a better vote after a quorum agrees
 * @param resendMinNanos time after which a server first repeats its vote; each further repetition waits twice as long
 * @param resendMaxNanos maximum time between two repetitions
 * @param connectAttempts number of attempts to connect to an elected leader
 * @param connectDelayNanos time before the second attempt; each further one waits twice as long
 * @param windowTransactions maximum number of transactions that the leader has proposed and not committed
 * @param retainedTransactions number of transactions below the snapshot that a server keeps for others
 * @param maxCounter highest counter in an epoch; at most {@link Zxid#MAX_COUNTER}
 * @param isReconfigurable true if transactions may change the members (reconfigEnabled); the same on all servers
 */
public record ZabSettings(
        long tickNanos,
        int initTicks,
        int syncTicks,
        long finalizeNanos,
        long resendMinNanos,
        long resendMaxNanos,
        int connectAttempts,
        long connectDelayNanos,
        int windowTransactions,
        int retainedTransactions,
        long maxCounter,
        boolean isReconfigurable) {
    private static final long MILLISECOND = 1_000_000L;

    /** @throws IllegalArgumentException if a value is out of range */
    public ZabSettings {
        positive("tickNanos", tickNanos);
        positive("initTicks", initTicks);
        positive("syncTicks", syncTicks);
        positive("finalizeNanos", finalizeNanos);
        positive("resendMinNanos", resendMinNanos);
        positive("connectAttempts", connectAttempts);
        positive("connectDelayNanos", connectDelayNanos);
        positive("windowTransactions", windowTransactions);
        positive("maxCounter", maxCounter);
        if (resendMaxNanos < resendMinNanos) {
            throw new IllegalArgumentException("resendMaxNanos (" + resendMaxNanos
                    + ") must not be less than resendMinNanos (" + resendMinNanos + ")");
        }
        if (retainedTransactions < 0) {
            throw new IllegalArgumentException(
                    "retainedTransactions must not be negative, but is " + retainedTransactions);
        }
        if (maxCounter > Zxid.MAX_COUNTER) {
            throw new IllegalArgumentException("maxCounter is too high: " + maxCounter);
        }
    }

    /** Returns the default settings of ZooKeeper, with the limits of its example configuration. */
    public static ZabSettings defaults() {
        return new ZabSettings(
                2_000 * MILLISECOND,
                10,
                5,
                200 * MILLISECOND,
                200 * MILLISECOND,
                60_000 * MILLISECOND,
                5,
                100 * MILLISECOND,
                1_000,
                500,
                Zxid.MAX_COUNTER,
                false);
    }

    /** Returns settings with very small limits, so that short tests reach them. */
    public static ZabSettings tiny() {
        return new ZabSettings(
                100 * MILLISECOND,
                10,
                5,
                20 * MILLISECOND,
                50 * MILLISECOND,
                400 * MILLISECOND,
                5,
                20 * MILLISECOND,
                8,
                5,
                300,
                false);
    }

    /** Returns the same settings for members that may change, or for fixed ones. */
    public ZabSettings withReconfiguration(boolean isEnabled) {
        return new ZabSettings(
                tickNanos,
                initTicks,
                syncTicks,
                finalizeNanos,
                resendMinNanos,
                resendMaxNanos,
                connectAttempts,
                connectDelayNanos,
                windowTransactions,
                retainedTransactions,
                maxCounter,
                isEnabled);
    }

    /** Returns the maximum duration of discovery and of synchronization. */
    public long initNanos() {
        return initTicks * tickNanos;
    }

    /** Returns the time without a message after which a connection ends. */
    public long syncNanos() {
        return syncTicks * tickNanos;
    }

    private static void positive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }
}
