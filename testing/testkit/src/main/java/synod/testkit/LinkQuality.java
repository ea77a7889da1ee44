package synod.testkit;

/**
 * The delay and bandwidth of a link.
 *
 * @param roundTripMillis minimum round trip
 * @param jitterMillis maximum random addition to the round trip
 * @param bitsPerSecond bandwidth of each direction; 0 for no limit
 */
public record LinkQuality(int roundTripMillis, int jitterMillis, long bitsPerSecond) {
    public static final LinkQuality LOCAL = roundTrip(0);

    /** Returns a link with a fixed delay and no bandwidth limit. */
    public static LinkQuality roundTrip(int millis) {
        return new LinkQuality(millis, 0, 0);
    }

    /** Returns a link without a delay. Zero means no limit. */
    public static LinkQuality bandwidth(long bitsPerSecond) {
        return new LinkQuality(0, 0, bitsPerSecond);
    }
}
