package synod.feature.console;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import synod.feature.console.MetricSamples.Series;

/** Earlier samples of some metrics, at a fixed step and for a limited time. */
final class MetricHistory {
    private static final int MIN_POINTS_OF_A_TREND = 3;

    private record Point(long nanos, MetricSamples samples) {}

    private final Set<String> names;
    private final long stepNanos;
    private final int maxPoints;
    private final ArrayDeque<Point> points = new ArrayDeque<>();

    MetricHistory(int stepMinutes, int minutes, String... names) {
        this.names = Set.of(names);
        this.stepNanos = TimeUnit.MINUTES.toNanos(stepMinutes);
        this.maxPoints = minutes / stepMinutes + 1;
    }

    /** Keeps the samples if a step has passed since the last ones. */
    void add(long nanos, MetricSamples samples) {
        if (points.isEmpty() || nanos - points.getLast().nanos >= stepNanos) {
            points.addLast(new Point(nanos, samples.only(names)));
        }
        if (points.size() > maxPoints) {
            points.removeFirst();
        }
    }

    /** Returns the value of a counter some steps ago; 0 if the server is younger. */
    double before(Series series, int steps) {
        int index = points.size() - 1 - steps;
        return index < 0 ? 0 : List.copyOf(points).get(index).samples.value(series);
    }

    /** Returns the change of a gauge per second, by the method of least squares; 0 with too few points. */
    double slope(Series series) {
        if (points.size() < MIN_POINTS_OF_A_TREND) {
            return 0;
        }
        long first = points.getFirst().nanos;
        double middle = points.stream()
                        .mapToDouble(point -> (point.nanos - first) / 1e9)
                        .sum()
                / points.size();
        double products = 0;
        double squares = 0;
        for (Point point : points) {
            double seconds = (point.nanos - first) / 1e9 - middle;
            products += seconds * point.samples.value(series);
            squares += seconds * seconds;
        }
        return products / squares;
    }
}
