package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;

/** Comparison that is repeated with one dimension larger at a time. It shows how the costs grow. */
final class Growth {
    /** A dimension that grows. All others are as in the comparison, on one server. */
    enum Axis {
        SERVERS("servers", "Servers", 1, 3, 5),
        CONNECTIONS(
                "connections", "Connections, with 256 requests outstanding on all of them together", 1, 100, 10_000),
        VALUES("values", "Bytes in each value", 100, 1_024, 65_536),
        CHILDREN("children", "Znodes read and written, all children of one directory", 1_000, 100_000, 1_000_000);

        final String id;
        final String title;
        private final int small;
        private final int medium;
        private final int large;

        Axis(String id, String title, int small, int medium, int large) {
            this.id = id;
            this.title = title;
            this.small = small;
            this.medium = medium;
            this.large = large;
        }

        static Optional<Axis> of(String id) {
            return Stream.of(values()).filter(each -> each.id.equals(id)).findFirst();
        }

        static String ids() {
            return Stream.of(values()).map(each -> each.id).collect(Collectors.joining(", "));
        }

        private Comparison.Settings settings(Comparison.Settings base, int size) {
            return base.with(
                    List.of(this == SERVERS ? size : 1),
                    this == CONNECTIONS ? size : 0,
                    this == CHILDREN ? size : Comparison.KEYS,
                    this == VALUES ? size : base.payloadBytes());
        }
    }

    /** One line of a table. A failed measurement has a reason instead of an outcome. */
    record Point(Axis axis, int size, Comparison.@Nullable Outcome outcome, String reason) {}

    private static final String BEGIN = "<!-- growth: begin (written by bin/synod bench grow) -->";
    private static final String END = "<!-- growth: end -->";

    private final Comparison.Settings base;
    private final List<Point> points;

    Growth(Comparison.Settings base, List<Point> points) {
        this.base = base;
        this.points = List.copyOf(points);
    }

    /** Measures all points of these axes. If a point fails, the method continues with the next one. */
    static Growth run(Comparison.Settings base, List<Axis> axes, PrintStream progress) throws InterruptedException {
        List<Point> points = new ArrayList<>();
        for (Axis axis : axes) {
            for (int size : List.of(axis.small, axis.medium, axis.large)) {
                progress.printf(Locale.ROOT, "-- %s: %,d%n", axis.id, size);
                points.add(measure(base, axis, size, progress));
            }
        }
        return new Growth(base, points);
    }

    private static Point measure(Comparison.Settings base, Axis axis, int size, PrintStream progress)
            throws InterruptedException {
        try {
            return new Point(axis, size, Comparison.run(axis.settings(base, size), progress), "");
        } catch (IOException e) {
            progress.println("failed: " + e.getMessage());
            return new Point(
                    axis,
                    size,
                    null,
                    String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /** Returns the reason of the first failure. Empty if all points were measured. */
    Optional<String> failure() {
        return points.stream()
                .map(Point::reason)
                .filter(each -> !each.isEmpty())
                .findFirst();
    }

    /**
     * Returns a table for each axis.
     *
     * @param origin the text that {@link Report#origin} returns
     */
    String markdown(String origin) {
        StringBuilder text = new StringBuilder(origin);
        text.append(String.format(
                Locale.ROOT,
                "- %d interleaved rounds of %d s, after %d s of warm-up; medians. CPU is that of all servers, in"
                        + " seconds per 100,000 operations.\n",
                base.rounds(),
                base.seconds(),
                base.warmUpSeconds()));
        for (Axis axis : Axis.values()) {
            List<Point> own = points.stream().filter(each -> each.axis == axis).toList();
            if (!own.isEmpty()) {
                table(text, axis, own);
            }
        }
        return text.toString();
    }

    /** Replaces these tables in a document, or appends them. */
    static void write(String markdown, Path file) throws IOException {
        Report.replaceIn(file, BEGIN, END, markdown);
    }

    private void table(StringBuilder text, Axis axis, List<Point> own) {
        List<String> header = new ArrayList<>(List.of(axis.id));
        for (LoadScenario scenario : base.scenarios()) {
            header.addAll(titles(scenario.id + "/s", true));
            header.addAll(titles(scenario.id + " p99 us", false));
            header.addAll(titles(scenario.id + " CPU", true));
        }
        text.append("\n### ").append(axis.title).append("\n\n");
        Report.row(text, header);
        text.append("|").append(" ---: |".repeat(header.size())).append("\n");
        for (Point point : own) {
            List<String> cells = new ArrayList<>(List.of(String.format(Locale.ROOT, "%,d", point.size)));
            if (point.outcome == null) {
                cells.add("not measured");
                cells.addAll(Collections.nCopies(header.size() - 2, ""));
            } else {
                int servers = axis == Axis.SERVERS ? point.size : 1;
                for (LoadScenario scenario : base.scenarios()) {
                    cells.addAll(cells(point.outcome, servers, scenario, Measure.THROUGHPUT, true));
                    cells.addAll(cells(point.outcome, servers, scenario, Measure.P99, false));
                    cells.addAll(cells(point.outcome, servers, scenario, Measure.SERVER_CPU, true));
                }
            }
            Report.row(text, cells);
        }
        for (Point point : own) {
            if (!point.reason.isEmpty()) {
                text.append(String.format(Locale.ROOT, "\nNot measured at %,d: %s.\n", point.size, point.reason));
            }
        }
    }

    /** Returns the column titles of one measure. The first title starts with the name of the measure. */
    private List<String> titles(String measure, boolean hasRatios) {
        List<String> titles = new ArrayList<>(base.titles());
        titles.set(0, measure + ", " + titles.get(0));
        if (hasRatios) {
            titles.addAll(base.comparisonTitles());
        }
        return titles;
    }

    private List<String> cells(
            Comparison.Outcome outcome, int servers, LoadScenario scenario, Measure measure, boolean hasRatios) {
        List<double[]> values = IntStream.range(0, base.contenders().size())
                .mapToObj(each -> outcome.values(each, servers, scenario, measure))
                .toList();
        List<String> cells = new ArrayList<>();
        values.forEach(each -> cells.add(measure.show(Spread.of(each).median())));
        if (hasRatios) {
            cells.addAll(Report.comparisons(base, values, Report::ratio));
        }
        return cells;
    }
}
