package synod.bench.figures;

import static synod.bench.figures.Section.CAPACITY;
import static synod.bench.figures.Section.DISTANCE;
import static synod.bench.figures.Section.DURABILITY;
import static synod.bench.figures.Section.EVERYDAY;
import static synod.bench.figures.Section.FAULTS;
import static synod.bench.figures.Section.HISTORY;
import static synod.bench.figures.Section.IDLE;
import static synod.bench.figures.Section.LAGGARD;
import static synod.bench.figures.Section.MILLIONS;
import static synod.bench.figures.Section.OVERWRITE;
import static synod.bench.figures.Section.QUOTA;
import static synod.bench.figures.Section.SIZES;
import static synod.bench.figures.Section.SPEED;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.bench.BarChart;
import synod.bench.HistoryCost;
import synod.bench.abuse.OverwriteBench;
import synod.bench.conditions.Condition;
import synod.bench.conditions.Conditions;
import synod.bench.conditions.Gauge;
import synod.bench.trial.Distance;
import synod.bench.trial.LargeEnsemble;

/** Makes the tables and the chart from the values of a run. Bold marks each figure in which Synod is behind. */
record FigureTables(RunOrigin origin, Map<Section, Samples> samples) {
    /** The headlines of the README and the chart show no figure with fewer rounds. */
    static final int README_ROUNDS = 5;

    /** Each of these has a block with its name, which states its own origin. All other blocks share one origin. */
    private static final List<Section> SEPARATE = List.of(DISTANCE, EVERYDAY, QUOTA, IDLE, SIZES, MILLIONS, OVERWRITE);

    /** A figure of both systems, with its name in the saved values. */
    private record Row(String label, Section section, String key, boolean isMoreBetter) {}

    private static final Row WRITES = more("writes per second, 256 at a time", SPEED, "set rate");
    private static final Row READS = more("reads per second, 256 at a time", SPEED, "get rate");
    private static final Row ONE_WRITE = less("time of a single write, ms", SPEED, "one p50");
    private static final Row ONE_WRITE_P99 = less("99th percentile of a single write, ms", SPEED, "one p99");
    private static final Row KILLED = own("failover if the leader is killed, s", FAULTS, "kill");
    private static final Row FROZEN = own("failover if the leader freezes for 13 s, s", FAULTS, "paused-leader");
    private static final Row SMALL = more("znodes of 100 bytes in 256 MiB", CAPACITY, "small");
    private static final Row LARGE = more("znodes of 20,000 bytes in 256 MiB", CAPACITY, "large");
    private static final Row MEMORY = less(
            "live heap with a million znodes, MiB", SIZES, Measurements.key(Measurements.MILLION, LargeEnsemble.HEAP));
    private static final List<Row> HEADLINES = List.of(WRITES, READS, ONE_WRITE, ONE_WRITE_P99, KILLED, FROZEN, MEMORY);
    private static final List<Row> CHART_ROWS =
            List.of(WRITES, READS, ONE_WRITE, ONE_WRITE_P99, KILLED, FROZEN, SMALL, LARGE);

    private static final List<Row> SPEED_ROWS = List.of(
            WRITES,
            less("99th percentile of these writes, ms", SPEED, "set p99"),
            more("writes per second, 8 at a time", SPEED, "set-8 rate"),
            READS,
            more("requests per second of 1,000 clients, 10 % writes", SPEED, "crowd rate"),
            ONE_WRITE,
            ONE_WRITE_P99);

    private static final List<Row> RECOVERY_ROWS = List.of(
            KILLED,
            FROZEN,
            own("failover if the leader is cut off, s", FAULTS, "cut-off-leader"),
            own("time until a returning voter serves, s", LAGGARD, "busy-laggard"));

    private static final List<Row> CAPACITY_ROWS =
            List.of(SMALL, more("znodes of 1,000 bytes in 256 MiB", CAPACITY, "medium"), LARGE);

    private static final List<Row> IDLE_ROWS = List.of(
            less("peak resident memory, MiB", IDLE, "peak resident memory"),
            less("processor time when idle, % of a core", IDLE, "idle"));

    private static final List<Gauge> GAUGES =
            List.of(Gauge.SLOWEST_WRITE, Gauge.DISCONNECTS, Gauge.EXPIRED, Gauge.ELECTIONS, Gauge.LOCK_FREE);

    /** Returns the text for each pair of marks in the README. */
    Map<String, String> readme() {
        StringBuilder text = head("Three servers and their clients on one machine", Samples.ZOOKEEPER, Samples.SYNOD);
        HEADLINES.forEach(row -> comparison(text, row.label, headline(row)));
        Row write =
                less("write at a follower, ms", DISTANCE, Distance.label(40, false, Distance.Operation.FOLLOWER_WRITE));
        StringBuilder apart = head("Round trips of 40 ms between the servers", Samples.ZOOKEEPER, Samples.SYNOD);
        comparison(apart, write.label, headline(write));
        return Map.of("headlines", signed(text.toString()), DISTANCE.id(), apart.toString());
    }

    /** Returns true if this run replaces a block. Blocks with one origin change together, so that none names a wrong commit. */
    boolean renews(String block) {
        return SEPARATE.stream()
                .filter(section -> section.id().equals(block))
                .findFirst()
                .map(this::isMeasured)
                .orElseGet(this::renewsSharedBlocks);
    }

    boolean renewsSharedBlocks() {
        return samples.keySet().stream().anyMatch(section -> !SEPARATE.contains(section) && isMeasured(section));
    }

    private boolean isMeasured(Section section) {
        return !of(section).rows().isEmpty();
    }

    private String signed(String table) {
        return table + "\n" + origin.sentences();
    }

    /** Returns the text for each pair of marks in the page of the benchmarks. */
    Map<String, String> page() {
        Map<String, String> blocks = new LinkedHashMap<>();
        blocks.put("origin", origin.sentences());
        blocks.put("speed", table("Three servers", SPEED_ROWS));
        blocks.put("recovery", table("Three servers", RECOVERY_ROWS));
        blocks.put("conditions", conditions());
        blocks.put("disk", table("Both wait for the disk", durability("disk")));
        blocks.put("replicas", table("Neither waits for the disk", durability("replicas")));
        blocks.put("capacity", table("One server", CAPACITY_ROWS));
        blocks.put(DISTANCE.id(), signed(distance()));
        blocks.put(EVERYDAY.id(), signed(everyday("Three servers", EVERYDAY)));
        blocks.put(QUOTA.id(), signed(everyday("Half a core per server", QUOTA)));
        blocks.put(IDLE.id(), signed(table("One server", IDLE_ROWS)));
        blocks.put("history", history());
        blocks.put(SIZES.id(), signed(table("Znodes", treeRows(SIZES, List.of(Measurements.MILLION)))));
        blocks.put(MILLIONS.id(), signed(wholeTable("Znodes", treeRows(MILLIONS, Measurements.LARGE_TREES))));
        blocks.put(OVERWRITE.id(), signed(wholeTable("Heap", overwriteRows())));
        return blocks;
    }

    /** Draws the main results. They differ by orders of magnitude, so each has its own scale. */
    String chart() {
        List<BarChart.Group> groups = new ArrayList<>();
        for (Row row : CHART_ROWS) {
            Pair pair = headline(row);
            if (pair.rounds() > 0) {
                double most = Math.max(Pair.median(pair.reference()), Pair.median(pair.own()));
                groups.add(new BarChart.Group(
                        row.label + (row.isMoreBetter ? " ↑" : " ↓"),
                        List.of(
                                bar("#b9b3a7", Samples.ZOOKEEPER, Pair.median(pair.reference()), most),
                                bar("#2f6f9f", Samples.SYNOD, Pair.median(pair.own()), most))));
            }
        }
        return new BarChart(
                        "ZooKeeper " + origin.zooKeeper() + " and Synod: ↑ more is better, ↓ less is better", groups)
                .svg();
    }

    private static BarChart.Bar bar(String color, String system, double median, double most) {
        return new BarChart.Bar(color, median == most ? 1 : median / most, system + " " + Pair.cell(List.of(median)));
    }

    private Pair headline(Row row) {
        Pair pair = pair(row);
        return pair.rounds() >= README_ROUNDS || origin.isQuick()
                ? pair
                : new Pair(List.of(), List.of(), row.isMoreBetter);
    }

    private static List<Row> durability(String mode) {
        return List.of(
                less("a single write at the leader, ms", DURABILITY, mode + " leader p50"),
                less("a single write at a follower, ms", DURABILITY, mode + " follower p50"),
                more("writes per second of 64 clients", DURABILITY, mode + " many rate"),
                less("99th percentile of these writes, ms", DURABILITY, mode + " many p99"));
    }

    private String table(String title, List<Row> rows) {
        return wholeTable(title, shown(rows));
    }

    /** Keeps the rows of a single round, for the tables that guide sizing. */
    private String wholeTable(String title, List<Row> rows) {
        StringBuilder text = head(title, Samples.ZOOKEEPER, Samples.SYNOD);
        rows.forEach(row -> comparison(text, row.label, pair(row)));
        return text.toString();
    }

    /** A single round may be noise, so it supports no claim for Synod. A loss stays, because leaving it out would flatter. */
    private List<Row> shown(List<Row> rows) {
        return rows.stream()
                .filter(row ->
                        origin.isQuick() || pair(row).rounds() != 1 || pair(row).isBehind())
                .toList();
    }

    /** A baseline has the last column, and no part in the ratio. */
    private String everyday(String title, Section section) {
        List<Row> rows = new ArrayList<>();
        for (String minute : List.of(EverydayLoad.FIRST, EverydayLoad.FOURTH)) {
            rows.addAll(List.of(cpu(section, minute), memory(section, minute), p99(section, minute)));
        }
        rows.addAll(List.of(cpu(section, EverydayLoad.IDLE), memory(section, EverydayLoad.IDLE)));
        List<String> titles = new ArrayList<>(List.of(Samples.ZOOKEEPER, Samples.SYNOD, "Ratio", "Rounds"));
        List<String> baselines = of(section).columns().stream()
                .filter(each -> !titles.contains(each))
                .toList();
        titles.addAll(baselines);
        StringBuilder text = head(List.of(title), titles);
        for (Row row : shown(rows)) {
            List<String> cells = new ArrayList<>(cells(row.label, pair(row), markedRatio(pair(row))));
            baselines.forEach(each -> cells.add(Pair.cell(of(section).values(row.key, each))));
            line(text, cells);
        }
        return text.toString();
    }

    private String distance() {
        List<String> tables = new ArrayList<>();
        for (int millis : Distance.ROUND_TRIPS_MILLIS) {
            List<Row> rows = new ArrayList<>();
            for (boolean hasLoad : List.of(false, true)) {
                for (Distance.Operation each : Distance.Operation.values()) {
                    String label = (hasLoad ? "with load: " : "") + each.title;
                    rows.add(less(label, DISTANCE, Distance.label(millis, hasLoad, each)));
                }
            }
            tables.add(table("Round trips of " + millis + " ms; times in ms", rows));
        }
        return String.join("\n", tables);
    }

    private String history() {
        Samples rates = of(HISTORY);
        StringBuilder text = head("Writes per second", "Without a history", "With the history");
        for (String values : rates.rows()) {
            Pair pair =
                    new Pair(rates.values(values, HistoryCost.WITHOUT), rates.values(values, HistoryCost.WITH), true);
            line(text, cells(values, pair, pair.ratio()));
        }
        return rates.rows().isEmpty() ? notMeasured() : text.toString();
    }

    private static List<Row> treeRows(Section section, List<Integer> sizes) {
        List<Row> rows = new ArrayList<>();
        for (int znodes : sizes) {
            for (String label : LargeEnsemble.LABELS) {
                String size = znodes / Measurements.MILLION + " million: ";
                rows.add(less(size + label, section, Measurements.key(znodes, label)));
            }
        }
        return rows;
    }

    private static List<Row> overwriteRows() {
        List<Row> rows = new ArrayList<>();
        for (int mib : Measurements.LARGE_HEAPS_MIB) {
            for (String label : OverwriteBench.LABELS) {
                boolean isRate = label.equals(OverwriteBench.RATE);
                rows.add(new Row(mib / 1_024 + " GiB: " + label, OVERWRITE, Measurements.key(mib, label), isRate));
            }
        }
        return rows;
    }

    private String conditions() {
        List<String> titles = new ArrayList<>();
        GAUGES.forEach(gauge -> titles.add(Character.toUpperCase(gauge.title.charAt(0)) + gauge.title.substring(1)));
        titles.add("Rounds");
        StringBuilder text = head(List.of("Condition", "System"), titles);
        Conditions.named(Measurements.FAULTS).forEach(row -> condition(text, FAULTS, row));
        Conditions.named(Measurements.LAGGARD).forEach(row -> condition(text, LAGGARD, row));
        return text.toString();
    }

    private void condition(StringBuilder text, Section section, Condition row) {
        List<String> reference = new ArrayList<>(List.of(row.description(), Samples.ZOOKEEPER));
        List<String> own = new ArrayList<>(List.of("", Samples.SYNOD));
        int rounds = 0;
        for (Gauge gauge : GAUGES) {
            Pair pair = pair(less("", section, Measurements.key(row.id(), gauge)));
            reference.add(Pair.cell(pair.reference()));
            own.add(pair.isBehind() ? "**" + Pair.cell(pair.own()) + "**" : Pair.cell(pair.own()));
            rounds = pair.rounds();
        }
        for (List<String> cells : List.of(reference, own)) {
            cells.add(String.valueOf(rounds));
            line(text, cells);
        }
    }

    private static void comparison(StringBuilder text, String label, Pair pair) {
        line(text, cells(label, pair, markedRatio(pair)));
    }

    private static String markedRatio(Pair pair) {
        String ratio = pair.ratio();
        return pair.isBehind() ? "**" + ratio + (ratio.isEmpty() ? "" : ", ") + "behind**" : ratio;
    }

    private static List<String> cells(String label, Pair pair, String ratio) {
        return List.of(label, Pair.cell(pair.reference()), Pair.cell(pair.own()), ratio, String.valueOf(pair.rounds()));
    }

    private static StringBuilder head(String title, String reference, String own) {
        return head(List.of(title), List.of(reference, own, "Ratio", "Rounds"));
    }

    private static StringBuilder head(List<String> labels, List<String> figures) {
        List<String> cells = new ArrayList<>(labels);
        cells.addAll(figures);
        StringBuilder text = new StringBuilder();
        line(text, cells);
        return text.append('|')
                .append(" --- |".repeat(labels.size()))
                .append(" ---: |".repeat(figures.size()))
                .append('\n');
    }

    private static void line(StringBuilder text, List<String> cells) {
        text.append('|');
        cells.forEach(cell -> text.append(cell.isEmpty() ? "" : " " + cell).append(" |"));
        text.append('\n');
    }

    private static String notMeasured() {
        return "This section was " + Pair.NOT_MEASURED + ".\n";
    }

    private Pair pair(Row row) {
        Samples values = of(row.section);
        return new Pair(
                values.values(row.key, Samples.ZOOKEEPER), values.values(row.key, Samples.SYNOD), row.isMoreBetter);
    }

    private Samples of(Section section) {
        return samples.getOrDefault(section, new Samples());
    }

    private static Row cpu(Section section, String phase) {
        return less(phase + ": CPU per server, % of a core", section, phase + EverydayLoad.CPU);
    }

    private static Row memory(Section section, String phase) {
        return less(phase + ": resident memory per server, MiB", section, phase + EverydayLoad.MEMORY);
    }

    private static Row p99(Section section, String phase) {
        return less(phase + ": p99 latency, ms", section, phase + EverydayLoad.P99);
    }

    private static Row more(String label, Section section, String key) {
        return new Row(label, section, key, true);
    }

    private static Row less(String label, Section section, String key) {
        return new Row(label, section, key, false);
    }

    private static Row own(String label, Section section, String condition) {
        return less(label, section, Measurements.key(condition, Gauge.OWN));
    }
}
