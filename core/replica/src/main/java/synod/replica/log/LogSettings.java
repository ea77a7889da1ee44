package synod.replica.log;

/**
 * The settings of the way of commands into the log.
 *
 * @param retransmitNanos request batches and read barriers are sent again after this time without an answer
 * @param requestBatchBytes a request batch is closed when it has this length; a single request can be longer
 * @param commandBytes the maximum length of a command of several request batches; a single batch can be longer
 * @param waitingBytes the maximum length of all request batches of other servers that wait for room in the log; a server
 *     sends again what did not fit
 * @param inFlightCommands the number of commands that a leader proposes at once; while that many are not applied,
 *     further ones follow only at intervals, and grow
 * @param digestSlots the number of slots between two comparisons of the servers' states
 */
public record LogSettings(
        long retransmitNanos,
        int requestBatchBytes,
        int commandBytes,
        int waitingBytes,
        int inFlightCommands,
        int digestSlots) {
    private static final long MILLISECOND = 1_000_000L;

    /** The settings of a server without other configuration. */
    public static final LogSettings DEFAULTS =
            new LogSettings(500 * MILLISECOND, 256 << 10, 256 << 10, 16 << 20, 4, 1_000);

    /** Limits so small that tests reach them. */
    public static final LogSettings TINY = new LogSettings(300 * MILLISECOND, 256, 512, 4_096, 2, 5);

    /** @throws IllegalArgumentException if a value is not positive */
    public LogSettings {
        positive("retransmitNanos", retransmitNanos);
        positive("requestBatchBytes", requestBatchBytes);
        positive("commandBytes", commandBytes);
        positive("waitingBytes", waitingBytes);
        positive("inFlightCommands", inFlightCommands);
        positive("digestSlots", digestSlots);
    }

    /** Returns the same settings with this much room for waiting request batches. */
    public LogSettings withWaitingBytes(int bytes) {
        return new LogSettings(retransmitNanos, requestBatchBytes, commandBytes, bytes, inFlightCommands, digestSlots);
    }

    /** Returns the length of the request batches that a server may have on their way to the leader; one batch always may. */
    public int submittedBytes() {
        return waitingBytes / 2;
    }

    /** Checks a setting that must be positive. */
    public static void positive(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }
}
