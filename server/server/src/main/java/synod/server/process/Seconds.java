package synod.server.process;

/** Writes durations for the log. The first {@code String.format} of a fraction would load locale data, and stall the event loop for 30 ms. */
public final class Seconds {
    private Seconds() {}

    /** Returns a text such as "1.5 s". */
    public static String text(long nanos) {
        return Math.round(nanos / 1e8) / 10.0 + " s";
    }
}
