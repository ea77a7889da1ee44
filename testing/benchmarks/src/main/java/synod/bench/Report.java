package synod.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.trial.Figure;
import synod.bench.trial.Trial;
import synod.bench.trial.TrialSettings;
import synod.bench.trial.Trials;

/** Results of a comparison as Markdown tables and as charts. */
final class Report {
    private static final String BEGIN = "<!-- results: begin (written by bin/synod bench compare) -->";
    private static final String END = "<!-- results: end -->";
    private static final List<String> COLORS = List.of("#b9b3a7", "#2f6f9f", "#c47a2c");
    private static final List<Measure> CHARTED = List.of(Measure.THROUGHPUT, Measure.P99, Measure.SERVER_CPU);

    private final Comparison.Settings settings;
    private final Comparison.Outcome outcome;
    private final TrialSettings trialSettings;
    private final Trials.Outcome trials;
    private final Machine machine;
    private final String baseline;
    private final String command;
    private final String date;

    /**
     * Creates the report of one comparison.
     *
     * @param baseline commit and folder of the baseline; empty if there is none
     * @param command the command line that made the results
     * @param date day of the comparison
     */
    Report(
            Comparison.Settings settings,
            Comparison.Outcome outcome,
            TrialSettings trialSettings,
            Trials.Outcome trials,
            Machine machine,
            String baseline,
            String command,
            String date) {
        this.settings = settings;
        this.outcome = outcome;
        this.trialSettings = trialSettings;
        this.trials = trials;
        this.machine = machine;
        this.baseline = baseline;
        this.command = command;
        this.date = date;
    }

    /** Returns the command, date, commit, machine and Java version of a benchmark. */
    static String origin(String command, String date, Machine machine, List<String> javaOptions) {
        return "Made by `" + command + "` on " + date + ", commit " + machine.commit() + ".\n\n- Machine: "
                + machine.processor() + ", " + machine.memory() + ", " + machine.kernel() + ", " + machine.fileSystem()
                + ".\n- Java of all processes: " + machine.java() + "; servers with `"
                + String.join(" ", javaOptions) + "`.\n";
    }

    /** Returns the settings and all tables. */
    String markdown() {
        StringBuilder text = new StringBuilder(origin(command, date, machine, settings.javaOptions()));
        if (!baseline.isEmpty()) {
            text.append("- Synod: commit ").append(machine.commit()).append(", this folder.\n");
            text.append("- Synod, baseline: ").append(baseline).append(".\n");
        }
        if (!settings.scenarios().isEmpty()) {
            text.append("- ").append(settings.rounds()).append(" interleaved rounds; each scenario ");
            text.append(settings.seconds()).append(" s per round, after ").append(settings.warmUpSeconds());
            text.append(" s of warm-up per start; values of ")
                    .append(settings.payloadBytes())
                    .append(" bytes");
            text.append(settings.connections() == 0 ? "" : ", " + settings.connections() + " connections");
            text.append(".\n");
            if (settings.scenarios().stream().anyMatch(LoadScenario::isLatency)) {
                text.append("- With one outstanding request all systems run at the same time, and slices of one second")
                        .append(" alternate, ")
                        .append(settings.seconds())
                        .append(
                                " of each system in a round. Ratios are medians of the ratios of neighbouring slices.\n");
            }
        }
        if (!trialSettings.trials().isEmpty()) {
            text.append("- ").append(trialSettings.rounds()).append(" interleaved rounds of the trials.\n");
        }
        text.append("- Medians, with minimum and maximum in brackets.\n");
        if (IntStream.range(0, settings.contenders().size() - 1).anyMatch(settings::isSameProduct)) {
            text.append(
                            "- A change is the mean of the changes in all rounds, with its 95% confidence interval in brackets.")
                    .append(" It is *noise* if the interval contains zero.\n");
        }
        for (int size : settings.scenarios().isEmpty() ? List.<Integer>of() : settings.sizes()) {
            text.append("\n### ")
                    .append(size == 1 ? "Standalone" : size + " nodes")
                    .append("\n\n");
            table(text, size);
        }
        for (Trial trial : trialSettings.trials()) {
            trial(text, trial);
        }
        return text.toString();
    }

    private void trial(StringBuilder text, Trial trial) {
        text.append("\n### ").append(trial.title).append("\n\n");
        text.append(Trials.description(trialSettings, trial)).append("\n\n");
        header(text, "`" + trial.id + "`");
        for (Trials.Row each : trials.rows(trial, settings.contenders().size())) {
            List<double[]> values = each.values().stream()
                    .map(own -> own.stream().mapToDouble(Double::doubleValue).toArray())
                    .toList();
            List<String> cells = new ArrayList<>(List.of(each.label()));
            values.forEach(own -> cells.add(figures(own)));
            cells.addAll(each.isCompared() ? comparisons(settings, values, Report::ratio) : noComparisons());
            row(text, cells);
        }
        for (Trials.Failure failure : trials.failures()) {
            if (failure.trials().contains(trial)) {
                text.append("\nNot measured, or not completely: ")
                        .append(settings.titles().get(failure.contender()));
                text.append(", round ").append(failure.round()).append(": ");
                text.append(failure.firstLine()).append(".\n");
            }
        }
    }

    private static String figures(double[] values) {
        if (values.length == 0) {
            return "not measured";
        }
        Spread spread = Spread.of(values);
        return spread.minimum() == spread.maximum()
                ? Figure.show(spread.median())
                : Figure.show(spread.median()) + " (" + Figure.show(spread.minimum()) + " to "
                        + Figure.show(spread.maximum()) + ")";
    }

    /** Returns the charts by file name. */
    Map<String, String> charts() {
        Map<String, String> charts = new LinkedHashMap<>();
        for (Measure measure : CHARTED) {
            BarChart chart = chart(measure);
            if (!chart.groups().isEmpty()) {
                charts.put(measure.name().toLowerCase(Locale.ROOT).replace('_', '-') + ".svg", chart.svg());
            }
        }
        return charts;
    }

    /**
     * Writes the tables into a document and the charts next to it. In an existing document, the method replaces only the
     * text between the two marks.
     */
    void writeTo(Path file) throws IOException {
        Path charts = file.toAbsolutePath().resolveSibling("benchmarks");
        Files.createDirectories(charts);
        StringBuilder block = new StringBuilder(markdown());
        block.append("\n");
        for (Map.Entry<String, String> chart : charts().entrySet()) {
            Files.writeString(charts.resolve(chart.getKey()), chart.getValue(), StandardCharsets.UTF_8);
            block.append("![")
                    .append(chart.getKey())
                    .append("](benchmarks/")
                    .append(chart.getKey())
                    .append(")\n");
        }
        replaceIn(file, BEGIN, END, block.toString());
    }

    /** Replaces the text between two marks of a document, or appends it. A new document starts with a heading. */
    static void replaceIn(Path file, String beginMark, String endMark, String block) throws IOException {
        String before = Files.exists(file) ? Files.readString(file, StandardCharsets.UTF_8) : "# Benchmarks\n\n";
        Files.writeString(file, replaceBlock(before, beginMark, endMark, block), StandardCharsets.UTF_8);
    }

    private static String replaceBlock(String document, String beginMark, String endMark, String block) {
        String marked = beginMark + "\n" + block + endMark + "\n";
        int begin = document.indexOf(beginMark);
        int end = document.indexOf(endMark);
        if (begin < 0 || end < begin) {
            return document + marked;
        }
        String rest = document.substring(end + endMark.length());
        return document.substring(0, begin) + marked + (rest.startsWith("\n") ? rest.substring(1) : rest);
    }

    private void header(StringBuilder text, String... columns) {
        List<String> cells = new ArrayList<>(List.of(columns));
        cells.addAll(settings.titles());
        cells.addAll(settings.comparisonTitles());
        row(text, cells);
        text.append("|").append(" --- |".repeat(columns.length));
        text.append(" ---: |".repeat(cells.size() - columns.length)).append("\n");
    }

    private void table(StringBuilder text, int size) {
        header(text, "Scenario", "Measure");
        for (LoadScenario scenario : settings.scenarios()) {
            String title = scenario.title;
            for (Measure measure : rows(scenario)) {
                List<double[]> values = values(size, scenario, measure);
                if (values.stream().allMatch(each -> each.length > 0) && isKnown(measure, values)) {
                    List<String> cells = new ArrayList<>(List.of(title, measure.title));
                    values.forEach(each -> cells.add(measure.show(Spread.of(each))));
                    cells.addAll(
                            comparisons(settings, values, scenario.isLatency() ? Report::pairedRatio : Report::ratio));
                    row(text, cells);
                    title = "";
                }
            }
            fsyncs(text, size, scenario);
            bare(text, size, scenario);
        }
    }

    /** Returns the values of each system. */
    private List<double[]> values(int size, LoadScenario scenario, Measure measure) {
        return IntStream.range(0, settings.contenders().size())
                .mapToObj(contender -> outcome.values(contender, size, scenario, measure))
                .toList();
    }

    /** Compares each system with what the machine allows for writes, fsyncs and replies. */
    private void bare(StringBuilder text, int size, LoadScenario scenario) {
        Measure measure = scenario.isLatency() ? Measure.P50 : Measure.THROUGHPUT;
        double[] bare = outcome.values(Comparison.BARE, size, scenario, measure);
        if (bare.length > 0) {
            String limit = measure.show(Spread.of(bare));
            List<String> cells = new ArrayList<>(List.of(
                    "",
                    scenario.isLatency()
                            ? "p50 over that of a bare server, " + limit + " us"
                            : "operations/s over those of a bare server, " + limit));
            values(size, scenario, measure).forEach(own -> cells.add(pairedRatio(bare, own)));
            cells.addAll(noComparisons());
            row(text, cells);
        }
    }

    /** Returns false if the kernel does not count the bytes that it writes to the device. */
    private static boolean isKnown(Measure measure, List<double[]> values) {
        return measure != Measure.WRITTEN
                || values.stream().anyMatch(each -> Spread.of(each).maximum() > 0);
    }

    private void fsyncs(StringBuilder text, int size, LoadScenario scenario) {
        List<double[]> values = IntStream.range(0, settings.contenders().size())
                .mapToObj(contender -> outcome.fsyncs(contender, size, scenario))
                .toList();
        if (scenario.readPercent < 100 && values.stream().anyMatch(each -> each.length > 0)) {
            List<String> cells = new ArrayList<>(List.of("", "fsyncs per operation"));
            values.forEach(each -> cells.add(
                    each.length == 0
                            ? "not reported"
                            : String.format(Locale.ROOT, "%.3f", Spread.of(each).median())));
            cells.addAll(noComparisons());
            row(text, cells);
        }
    }

    /** Returns empty cells for a row that compares nothing. */
    private List<String> noComparisons() {
        return Collections.nCopies(settings.contenders().size() - 1, "");
    }

    static void row(StringBuilder text, List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private static List<Measure> rows(LoadScenario scenario) {
        List<Measure> rows = new ArrayList<>(List.of(Measure.THROUGHPUT, Measure.P50, Measure.P99, Measure.SERVER_CPU));
        if (scenario.readPercent < 100) {
            rows.add(Measure.WRITTEN);
        }
        return rows;
    }

    /**
     * Compares the last system with each other one.
     *
     * @param ratio compares two products
     */
    static List<String> comparisons(
            Comparison.Settings settings, List<double[]> values, BiFunction<double[], double[], String> ratio) {
        double[] last = values.get(values.size() - 1);
        return IntStream.range(0, values.size() - 1)
                .mapToObj(i -> settings.isSameProduct(i)
                        ? Change.between(values.get(i), last).show()
                        : ratio.apply(values.get(i), last))
                .toList();
    }

    /** Returns the ratio of the medians. */
    static String ratio(double[] other, double[] last) {
        return other.length == 0 || last.length == 0
                ? ""
                : ratio(Spread.of(other).median(), Spread.of(last).median());
    }

    /** Returns the median of the ratios of neighbouring slices. A slow minute of the machine does not change it. */
    private static String pairedRatio(double[] other, double[] last) {
        double[] ratios = IntStream.range(0, Math.min(other.length, last.length))
                .filter(i -> other[i] > 0)
                .mapToDouble(i -> last[i] / other[i])
                .toArray();
        return ratios.length == 0 ? "" : ratio(1, Spread.of(ratios).median());
    }

    private static String ratio(double other, double last) {
        return other == 0 ? "" : String.format(Locale.ROOT, "**%.2f**", last / other);
    }

    /** Scales each group to the median of the first system, because the scenarios differ by orders of magnitude. */
    private BarChart chart(Measure measure) {
        List<BarChart.Group> groups = new ArrayList<>();
        for (int size : settings.sizes()) {
            for (LoadScenario scenario : settings.scenarios()) {
                List<double[]> values = values(size, scenario, measure);
                if (values.stream().anyMatch(each -> each.length == 0)
                        || Spread.of(values.get(0)).median() == 0) {
                    continue;
                }
                double unit = Spread.of(values.get(0)).median();
                List<BarChart.Bar> bars = new ArrayList<>();
                for (int i = 0; i < values.size(); i++) {
                    double median = Spread.of(values.get(i)).median();
                    String text = settings.titles().get(i) + " " + measure.show(median);
                    bars.add(new BarChart.Bar(COLORS.get(i), median / unit, text));
                }
                groups.add(new BarChart.Group((size == 1 ? "1 node: " : size + " nodes: ") + scenario.id, bars));
            }
        }
        return new BarChart(measure.title + "; " + settings.titles().get(0) + " = 1", groups);
    }
}
