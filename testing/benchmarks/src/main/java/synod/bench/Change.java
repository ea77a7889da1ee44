package synod.bench;

import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Change of a value from one build to another, with its 95% confidence interval.
 *
 * <p>The value of each round is compared with the value of the other build in the same round. The interval follows from the
 * logarithms of these ratios and Student's t-distribution.
 *
 * @param rounds number of rounds
 * @param ratio geometric mean of the ratios of all rounds
 * @param factor the interval is from {@code ratio / factor} to {@code ratio * factor}; infinite for a single round
 */
record Change(int rounds, double ratio, double factor) {
    /** Fewer rounds say almost nothing about the noise. */
    private static final int MIN_ROUNDS = 3;

    /** Quantiles for 97.5% with 1 to 10 degrees of freedom. */
    private static final double[] QUANTILES = {12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228};

    /** Compares values with the same index. Pairs with a zero have no ratio and are ignored. */
    static Change between(double[] before, double[] after) {
        double[] logarithms = IntStream.range(0, Math.min(before.length, after.length))
                .filter(i -> before[i] > 0 && after[i] > 0)
                .mapToDouble(i -> Math.log(after[i] / before[i]))
                .toArray();
        int rounds = logarithms.length;
        double mean = IntStream.range(0, rounds).mapToDouble(i -> logarithms[i]).sum() / rounds;
        if (rounds < 2) {
            return new Change(rounds, Math.exp(mean), Double.POSITIVE_INFINITY);
        }
        double squares = IntStream.range(0, rounds)
                .mapToDouble(i -> (logarithms[i] - mean) * (logarithms[i] - mean))
                .sum();
        double error = Math.sqrt(squares / (rounds - 1) / rounds);
        return new Change(rounds, Math.exp(mean), Math.exp(quantile(rounds - 1) * error));
    }

    /** Approximates the quantile for more than 10 degrees of freedom. The error is below 0.005. */
    private static double quantile(int freedom) {
        return freedom <= QUANTILES.length ? QUANTILES[freedom - 1] : 1.96 + 2.4 / freedom + 3.0 / freedom / freedom;
    }

    /** Returns true if the interval contains the ratio 1. The measurement then proves no difference. */
    boolean isNoise() {
        return ratio / factor <= 1 && ratio * factor >= 1;
    }

    /** Returns a table cell: the change in percent, bold if it is more than noise, and the interval. */
    String show() {
        if (rounds == 0) {
            return "";
        }
        if (rounds < MIN_ROUNDS) {
            return percent(ratio) + "%, too few rounds";
        }
        String interval = " (" + percent(ratio / factor) + " to " + percent(ratio * factor) + ")";
        return isNoise() ? percent(ratio) + "%" + interval + ", noise" : "**" + percent(ratio) + "%**" + interval;
    }

    private static String percent(double ratio) {
        return String.format(Locale.ROOT, "%+.1f", 100 * (ratio - 1));
    }
}
