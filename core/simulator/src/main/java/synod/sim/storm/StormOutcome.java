package synod.sim.storm;

import java.util.List;

/**
 * Result of one run of a scenario.
 *
 * @param isGood true if the servers kept their promises
 * @param missedGoals the goals that the run has missed, although the service stayed useful
 * @param figures the measured values, in a fixed order
 * @param offered the requests of the clients in each second
 * @param goodput the useful answers in each second
 */
public record StormOutcome(
        boolean isGood, List<String> missedGoals, List<Figure> figures, List<Double> offered, List<Double> goodput) {
    /**
     * One measured value.
     *
     * @param unit the unit, or empty for a number
     */
    public record Figure(String name, double value, String unit) {}

    /** Returns the figure with this name. */
    public double figure(String name) {
        return figures.stream()
                .filter(figure -> figure.name.equals(name))
                .findFirst()
                .orElseThrow()
                .value;
    }
}
