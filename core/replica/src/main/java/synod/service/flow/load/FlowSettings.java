package synod.service.flow.load;

import synod.replica.log.LogSettings;

/**
 * The settings for the admission of requests on one server.
 *
 * @param isOn false to pass on every request at once, as Apache ZooKeeper does
 * @param turnNanos the wanted maximum duration of one turn of the event loop
 * @param minTurnUnits the minimum work of one turn; a small read is one unit
 * @param maxTurnUnits the maximum work of one turn
 * @param heldBytes a connection is not read while this many bytes of its requests wait
 * @param joins the maximum number of clients that the log gives a session at once; others wait
 * @param writes the minimum number of writes that may be in the log at once
 * @param writeBytes the minimum length of the writes that may be in the log at once
 * @param events the maximum number of connections that one turn writes only watch events to
 * @param scanNanos the time between two checks of the clients whose requests wait
 */
public record FlowSettings(
        boolean isOn,
        long turnNanos,
        int minTurnUnits,
        int maxTurnUnits,
        int heldBytes,
        int joins,
        int writes,
        int writeBytes,
        int events,
        long scanNanos) {
    private static final long MILLISECOND = 1_000_000L;

    /** The settings of a server without other configuration. */
    public static final FlowSettings DEFAULTS = new FlowSettings(
            true, 5 * MILLISECOND, 256, 100_000, 64 << 10, 256, 1_000, 4 << 20, 512, 250 * MILLISECOND);

    /** Limits so small that tests reach them. */
    public static final FlowSettings TINY =
            new FlowSettings(true, 5 * MILLISECOND, 8, 8, 256, 2, 4, 4_096, 2, 50 * MILLISECOND);

    /** @throws IllegalArgumentException if a value is not positive */
    public FlowSettings {
        LogSettings.positive("turnNanos", turnNanos);
        LogSettings.positive("minTurnUnits", minTurnUnits);
        LogSettings.positive("maxTurnUnits", maxTurnUnits);
        LogSettings.positive("heldBytes", heldBytes);
        LogSettings.positive("joins", joins);
        LogSettings.positive("writes", writes);
        LogSettings.positive("writeBytes", writeBytes);
        LogSettings.positive("events", events);
        LogSettings.positive("scanNanos", scanNanos);
    }

    /** Returns the same settings, switched on or off. */
    public FlowSettings with(boolean on) {
        return new FlowSettings(
                on, turnNanos, minTurnUnits, maxTurnUnits, heldBytes, joins, writes, writeBytes, events, scanNanos);
    }
}
