package synod.bench.figures;

import java.util.List;
import java.util.Locale;
import synod.bench.load.Spread;
import synod.bench.trial.Figure;

/** The rounds of one figure, of a reference and of the system that is compared with it. */
record Pair(List<Double> reference, List<Double> own, boolean isMoreBetter) {
    static final String NOT_MEASURED = "not measured";

    int rounds() {
        return Math.min(reference.size(), own.size());
    }

    /** Returns true if the median is worse than that of the reference, by a difference that a table shows. */
    boolean isBehind() {
        return rounds() > 0
                && !show(median(own)).equals(show(median(reference)))
                && (median(own) < median(reference)) == isMoreBetter;
    }

    /** Returns the ratio of the medians; empty if it is no number. */
    String ratio() {
        if (rounds() == 0 || Double.isInfinite(median(reference))) {
            return "";
        }
        double ratio = median(own) / median(reference);
        return Double.isFinite(ratio) ? String.format(Locale.ROOT, ratio < 10 ? "%.2f" : "%.1f", ratio) : "";
    }

    /** Returns the median, and the range if the rounds differ. */
    static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return NOT_MEASURED;
        }
        Spread spread = spread(values);
        String minimum = show(spread.minimum());
        String maximum = show(spread.maximum());
        return show(spread.median()) + (minimum.equals(maximum) ? "" : " (" + minimum + " to " + maximum + ")");
    }

    static double median(List<Double> values) {
        return spread(values).median();
    }

    private static Spread spread(List<Double> values) {
        return Spread.of(values.stream().mapToDouble(Double::doubleValue).toArray());
    }

    private static String show(double value) {
        return Double.isInfinite(value) ? "did not finish" : Figure.show(value);
    }
}
