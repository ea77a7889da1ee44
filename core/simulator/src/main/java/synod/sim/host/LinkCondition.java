package synod.sim.host;

/**
 * The lasting properties of the way from one server to another. They add to the {@link NetworkFaults}.
 *
 * @param delayNanos the shortest one-way delay
 * @param jitterNanos the longest additional delay
 * @param bytesPerSecond the bandwidth; 0 for no limit
 */
public record LinkCondition(long delayNanos, long jitterNanos, long bytesPerSecond) {
    public static final LinkCondition IDEAL = new LinkCondition(0, 0, 0);
}
