package synod.bench.conditions;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.bench.conditions.Condition.Trait;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The figures of all rounds with their verdicts, as a table or as JSON. It judges the last system against the first. */
public final class ConditionsReport {
    private static final String UNFINISHED = "did not finish";

    private final List<Contender> systems;

    /** For each row and system, the readings of the rounds. */
    private final Map<Condition, List<List<Reading>>> readings = new LinkedHashMap<>();

    ConditionsReport(List<Condition> rows, List<Contender> systems) {
        this.systems = systems;
        for (Condition row : rows) {
            readings.put(
                    row,
                    systems.stream()
                            .<List<Reading>>map(each -> new ArrayList<>())
                            .toList());
        }
    }

    void add(Condition row, int system, Reading reading) {
        rounds(row, system).add(reading);
    }

    /** Returns the line of progress for one reading. */
    static String line(Condition row, Reading reading) {
        String figures = Judgement.gauges(row).stream()
                .map(gauge -> name(row, gauge) + " " + show(gauge, reading.value(gauge)))
                .collect(Collectors.joining(", "));
        return reading.problem().isEmpty() ? figures : figures + " (" + reading.problem() + ")";
    }

    /** Returns true if the last system has finished each row, is nowhere worse, and meets the goal for the gap. */
    public boolean isGood() {
        return readings.keySet().stream().allMatch(this::isGood);
    }

    /** Returns the table. Each cell has the medians of all systems, with their ranges. */
    public String markdown() {
        StringBuilder text = new StringBuilder("Each cell: ");
        text.append(systems.stream().map(Contender::title).collect(Collectors.joining(" / ")));
        text.append(". Bold is worse beyond the noise.\n\n| Row |");
        Arrays.stream(Gauge.values())
                .forEach(gauge -> text.append(' ').append(gauge.title).append(" |"));
        text.append(" verdict |\n| --- |").append(" ---: |".repeat(Gauge.values().length));
        text.append(" --- |\n");
        for (Condition row : readings.keySet()) {
            text.append("| ").append(row.id()).append(" |");
            for (Gauge gauge : Gauge.values()) {
                text.append(Judgement.gauges(row).contains(gauge) ? " " + cell(row, gauge) : "");
                text.append(" |");
            }
            text.append(' ').append(verdict(row)).append(" |\n");
        }
        if (readings.keySet().stream().anyMatch(row -> rounds(row, 0).size() < 3)) {
            text.append("\nFewer than three rounds say little about the noise: repeat a row that is worse.\n");
        }
        return text.toString();
    }

    /** Returns the readings of all rounds, and the verdicts. A figure that did not finish is null. */
    public String json(String origin) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject()
                    .writeStringProperty("origin", origin.strip())
                    .writeBooleanProperty("good", isGood())
                    .writeArrayPropertyStart("rows");
            readings.keySet().forEach(row -> write(row, out));
            out.writeEndArray().writeEndObject();
        }
        return text.toString();
    }

    private void write(Condition row, JsonGenerator out) {
        out.writeStartObject()
                .writeStringProperty("id", row.id())
                .writeStringProperty("description", row.description())
                .writeStringProperty("ownFigure", row.figure())
                .writeBooleanProperty("good", isGood(row))
                .writeStringProperty("verdict", verdict(row))
                .writeArrayPropertyStart("worse");
        worse(row).forEach(gauge -> out.writeString(gauge.key));
        out.writeEndArray().writeArrayPropertyStart("systems");
        for (int i = 0; i < systems.size(); i++) {
            out.writeStartObject()
                    .writeStringProperty("system", systems.get(i).kind().id)
                    .writeArrayPropertyStart("rounds");
            rounds(row, i).forEach(reading -> write(row, reading, out));
            out.writeEndArray().writeEndObject();
        }
        out.writeEndArray().writeEndObject();
    }

    private static void write(Condition row, Reading reading, JsonGenerator out) {
        out.writeStartObject();
        for (Gauge gauge : Judgement.gauges(row)) {
            double value = reading.value(gauge);
            if (value == Reading.UNFINISHED) {
                out.writeNullProperty(gauge.key);
            } else {
                out.writeNumberProperty(gauge.key, Math.round(value * 1e3) / 1e3);
            }
        }
        out.writeStringProperty("problem", reading.problem()).writeEndObject();
    }

    private boolean isGood(Condition row) {
        return isFinished(row)
                && hasReference(row)
                && worse(row).isEmpty()
                && gapJudgement(row).map(Judgement::meetsGapGoal).orElse(true);
    }

    private String verdict(Condition row) {
        List<String> parts = new ArrayList<>();
        if (!isFinished(row)) {
            parts.add(UNFINISHED);
        }
        if (!hasReference(row)) {
            parts.add("no comparison");
        }
        if (!worse(row).isEmpty()) {
            parts.add("worse: "
                    + worse(row).stream().map(gauge -> name(row, gauge)).collect(Collectors.joining(", ")));
        }
        if (parts.isEmpty()) {
            parts.add(systems.size() > 1 ? "not worse" : "finished");
        }
        gapJudgement(row)
                .ifPresent(gap -> parts.add(String.format(
                        Locale.ROOT,
                        "ratio of the gaps %.2f, %s %.1f",
                        gap.ownRatio(),
                        gap.meetsGapGoal() ? "below" : "not below",
                        Judgement.GAP_SHARE)));
        return String.join("; ", parts);
    }

    private String cell(Condition row, Gauge gauge) {
        String values = IntStream.range(0, systems.size())
                .mapToObj(system -> show(gauge, Judgement.spread(rounds(row, system), gauge)))
                .collect(Collectors.joining(" / "));
        return (gauge == Gauge.OWN ? row.figure() + ": " : "")
                + (worse(row).contains(gauge) ? "**" + values + "**" : values);
    }

    private static String name(Condition row, Gauge gauge) {
        return gauge == Gauge.OWN ? row.figure() : gauge.title.replace(", s", "");
    }

    private static String show(Gauge gauge, Spread spread) {
        String minimum = show(gauge, spread.minimum());
        String maximum = show(gauge, spread.maximum());
        return show(gauge, spread.median()) + (minimum.equals(maximum) ? "" : " (" + minimum + " to " + maximum + ")");
    }

    private static String show(Gauge gauge, double value) {
        if (value == Reading.UNFINISHED) {
            return UNFINISHED;
        }
        boolean isWhole = gauge.isCount() && value == Math.rint(value);
        return String.format(Locale.ROOT, isWhole ? "%.0f" : gauge.isCount() || value >= 10 ? "%.1f" : "%.2f", value);
    }

    private boolean isFinished(Condition row) {
        return Judgement.isFinished(row, rounds(row, systems.size() - 1));
    }

    /** Returns false if the first system has not reached the condition in a round, so that it has no figures at all. */
    private boolean hasReference(Condition row) {
        return systems.size() == 1
                || rounds(row, 0).stream().noneMatch(each -> each.values().isEmpty());
    }

    private List<Gauge> worse(Condition row) {
        return systems.size() > 1 ? judgement(row).worse() : List.of();
    }

    /** The goal for the gap applies only next to ZooKeeper. */
    private Optional<Judgement> gapJudgement(Condition row) {
        boolean applies = row.has(Trait.GAP_GOAL)
                && systems.get(0).kind() == Contender.Kind.APACHE
                && systems.get(systems.size() - 1).isSynod();
        return applies ? Optional.of(judgement(row)) : Optional.empty();
    }

    private Judgement judgement(Condition row) {
        return new Judgement(row, rounds(row, 0), rounds(row, systems.size() - 1));
    }

    /** Returns the readings of the system with this index. */
    public List<Reading> rounds(Condition row, int system) {
        return Objects.requireNonNull(readings.get(row)).get(system);
    }
}
