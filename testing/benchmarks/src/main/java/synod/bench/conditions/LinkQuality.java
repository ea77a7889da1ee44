package synod.bench.conditions;

/**
 * The delay and bandwidth of a link.
 *
 * @param roundTripMillis minimum round trip
 * @param jitterMillis maximum random addition to the round trip
 * @param bitsPerSecond bandwidth of each direction; 0 for no limit
 */
record LinkQuality(int roundTripMillis, int jitterMillis, long bitsPerSecond) {
    static final LinkQuality LOCAL = roundTrip(0);

    static LinkQuality roundTrip(int millis) {
        return new LinkQuality(millis, 0, 0);
    }
}
