package synod.sim.storm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects the figures of a run. */
final class OutcomeBuilder {
    private final List<StormOutcome.Figure> figures = new ArrayList<>();
    private final List<String> missedGoals = new ArrayList<>();
    private boolean isGood = true;

    OutcomeBuilder add(String name, double value, String unit) {
        figures.add(new StormOutcome.Figure(name, value, unit));
        return this;
    }

    OutcomeBuilder count(String name, long value) {
        return add(name, (double) value, "");
    }

    /** Adds a condition that a server with flow control must meet. */
    OutcomeBuilder require(boolean holds) {
        isGood &= holds;
        return this;
    }

    /** Adds a goal that the servers do not reach yet. The report names it if it is missed. */
    OutcomeBuilder goal(String text, boolean isReached) {
        if (!isReached) {
            missedGoals.add(text);
        }
        return this;
    }

    StormOutcome of(Meter meter) {
        return new StormOutcome(
                isGood,
                List.copyOf(missedGoals),
                List.copyOf(figures),
                Arrays.stream(meter.offered()).boxed().toList(),
                Arrays.stream(meter.goodput()).boxed().toList());
    }
}
