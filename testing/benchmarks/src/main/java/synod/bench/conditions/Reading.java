package synod.bench.conditions;

import java.util.Map;

/**
 * The figures of one system in one round of a row.
 *
 * @param problem the reason why the row has ended early; empty if it has not
 */
public record Reading(Map<Gauge, Double> values, String problem) {
    /** The value of a wait that has not ended within the limit. It is worse than every other. */
    static final double UNFINISHED = Double.POSITIVE_INFINITY;

    double value(Gauge gauge) {
        return values.getOrDefault(gauge, UNFINISHED);
    }
}
