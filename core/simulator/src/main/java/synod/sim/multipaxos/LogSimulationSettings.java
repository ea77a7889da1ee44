package synod.sim.multipaxos;

import synod.multipaxos.ChangeMode;

/**
 * Settings of a simulation of the log. The seed decides everything else.
 *
 * @param nodes number of nodes, 1 to 7, or 0 for a random number
 * @param operationsPerSecond number of commands and reads per simulated second
 * @param safetySeconds duration of the phase with faults, in simulated seconds
 * @param livenessSeconds maximum time until the remaining nodes work again, in simulated seconds
 * @param faults true if there are faults
 * @param changesMembership true if the voters change while the simulation runs
 * @param changeMode the condition for a change of the voters
 */
public record LogSimulationSettings(
        int nodes,
        int operationsPerSecond,
        int safetySeconds,
        int livenessSeconds,
        boolean faults,
        boolean changesMembership,
        ChangeMode changeMode) {
    /** @throws IllegalArgumentException if a number is out of its range */
    public LogSimulationSettings {
        if (nodes < 0 || nodes > 7) {
            throw new IllegalArgumentException("at most 7 nodes, not " + nodes);
        }
        if (operationsPerSecond < 1 || safetySeconds < 1 || livenessSeconds < 1) {
            throw new IllegalArgumentException("rates and times must be positive");
        }
    }

    /** Creates settings without changes of the membership. */
    public LogSimulationSettings(
            int nodes, int operationsPerSecond, int safetySeconds, int livenessSeconds, boolean faults) {
        this(nodes, operationsPerSecond, safetySeconds, livenessSeconds, faults, false, ChangeMode.PROPOSE);
    }

    /** Returns the settings of the tests. */
    public static LogSimulationSettings defaults() {
        return new LogSimulationSettings(0, 100, 30, 60, true);
    }

    /** Returns settings with which the voters change about once a second. */
    public static LogSimulationSettings changingMembership() {
        return new LogSimulationSettings(0, 100, 30, 60, true, true, ChangeMode.PROPOSE);
    }

    /** Returns settings with which nodes also become voters while they are down, behind or no members. */
    public static LogSimulationSettings addingAbsentVoters() {
        return new LogSimulationSettings(0, 100, 30, 60, true, true, ChangeMode.PROPOSE_WITH_QUORUM);
    }

    /** Returns a copy with another number of nodes. */
    public LogSimulationSettings withNodes(int number) {
        return new LogSimulationSettings(
                number, operationsPerSecond, safetySeconds, livenessSeconds, faults, changesMembership, changeMode);
    }
}
