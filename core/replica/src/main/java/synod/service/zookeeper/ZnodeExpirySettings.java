package synod.service.zookeeper;

/**
 * The removal of empty containers and of znodes whose time to live has passed.
 *
 * @param checkNanos the pause between two passes over all of them
 * @param perMinute the maximum number of removals in a minute, evenly spaced; at least 1
 * @param unusedMillis containers that never had a child are removed after this time; 0 for never
 */
public record ZnodeExpirySettings(long checkNanos, int perMinute, long unusedMillis) {
    /** The defaults of ZooKeeper: a pass every minute, and at most 10,000 removals a minute. Unused containers stay. */
    public static final ZnodeExpirySettings DEFAULTS = new ZnodeExpirySettings(60_000_000_000L, 10_000, 0);

    /** @throws IllegalArgumentException if a value is out of range */
    public ZnodeExpirySettings {
        if (checkNanos < 1 || perMinute < 1 || unusedMillis < 0) {
            throw new IllegalArgumentException("looking every " + checkNanos + " ns, removing " + perMinute
                    + " a minute, unused ones after " + unusedMillis + " ms");
        }
    }
}
