package synod.sim.world;

/**
 * Settings of a simulation.
 *
 * @param nodes the number of voters, 1 to 7; 0 if the seed decides
 * @param clients the number of clients
 * @param safetyNanos the duration of the first phase, in which faults occur
 * @param livenessNanos the time limit for the healthy nodes to make progress in the second phase
 * @param operationsPerSecond the approximate rate of all clients together
 * @param faults true if faults occur
 * @param tiny true for very small limits, which tests reach often; false for the limits of a server, for measurements
 */
public record WorldSettings(
        int nodes,
        int clients,
        long safetyNanos,
        long livenessNanos,
        int operationsPerSecond,
        boolean faults,
        boolean tiny) {
    private static final long SECOND = 1_000_000_000L;

    /** Returns the settings of {@code bin/synod sim} and of the tests, so that a seed gives the same run in both. */
    public static WorldSettings usual() {
        return new WorldSettings(0, 4, 30 * SECOND, 60 * SECOND, 50, true, true);
    }

    /** Returns settings to measure the speed of the simulator: five nodes, no faults, 100 operations per second. */
    public static WorldSettings steady(long seconds) {
        return new WorldSettings(5, 8, seconds * SECOND, 60 * SECOND, 100, false, false);
    }

    /** Returns the same settings with another number of voters. */
    public WorldSettings withNodes(int count) {
        return new WorldSettings(count, clients, safetyNanos, livenessNanos, operationsPerSecond, faults, tiny);
    }
}
