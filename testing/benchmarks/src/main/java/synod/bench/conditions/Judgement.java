package synod.bench.conditions;

import java.util.Arrays;
import java.util.List;
import synod.bench.conditions.Condition.Trait;
import synod.bench.load.Spread;

/** Compares the rounds of one system in a row with those of a reference. */
record Judgement(Condition row, List<Reading> reference, List<Reading> judged) {
    /** The gap after a kill of the leader must stay below this share of ZooKeeper's. */
    static final double GAP_SHARE = 0.4;

    /** Returns the gauges that a row has. */
    static List<Gauge> gauges(Condition row) {
        return Arrays.stream(Gauge.values())
                .filter(gauge -> gauge != Gauge.OWN || !row.figure().isEmpty())
                .toList();
    }

    static Spread spread(List<Reading> rounds, Gauge gauge) {
        return Spread.of(rounds.stream().mapToDouble(each -> each.value(gauge)).toArray());
    }

    /** Returns true if each round has all its figures. */
    static boolean isFinished(Condition row, List<Reading> rounds) {
        return rounds.stream().allMatch(each -> each.problem().isEmpty())
                && gauges(row).stream().allMatch(gauge -> unfinished(rounds, gauge) == 0);
    }

    /** Returns the figures that are worse beyond the noise. */
    List<Gauge> worse() {
        return gauges(row).stream().filter(this::isWorse).toList();
    }

    /** Returns the ratio of the medians of the row's own figure; not a number if the reference has none. */
    double ownRatio() {
        double base = spread(reference, Gauge.OWN).median();
        return base == Reading.UNFINISHED
                ? Double.NaN
                : spread(judged, Gauge.OWN).median() / base;
    }

    boolean meetsGapGoal() {
        return ownRatio() < GAP_SHARE;
    }

    /** The noise is the range of the reference's finished rounds, and the part that a single measurement cannot resolve. */
    private boolean isWorse(Gauge gauge) {
        if (unfinished(judged, gauge) != unfinished(reference, gauge)) {
            return unfinished(judged, gauge) > unfinished(reference, gauge);
        }
        if (unfinished(reference, gauge) == reference.size()) {
            return false;
        }
        double worst = spread(finished(reference, gauge), gauge).maximum();
        double allowance = gauge == Gauge.ELECTIONS && row.has(Trait.HARMS_LEADER)
                ? 1
                : Math.max(gauge.absoluteNoise, gauge.relativeNoise * worst);
        return spread(finished(judged, gauge), gauge).median() > worst + allowance;
    }

    private static List<Reading> finished(List<Reading> rounds, Gauge gauge) {
        return rounds.stream()
                .filter(each -> each.value(gauge) < Reading.UNFINISHED)
                .toList();
    }

    private static int unfinished(List<Reading> rounds, Gauge gauge) {
        return rounds.size() - finished(rounds, gauge).size();
    }
}
