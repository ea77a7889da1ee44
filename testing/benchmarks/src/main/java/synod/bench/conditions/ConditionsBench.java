package synod.bench.conditions;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.bench.conditions.Condition.Trait;
import synod.bench.system.Contender;

/** Runs the rows in rounds. The systems take turns in each row, with new servers. */
public final class ConditionsBench {
    private static final int POLL_MILLIS = 50;

    /**
     * The options of a run.
     *
     * @param systems the first is the reference, and the last is judged
     * @param parallel number of rows that may wait side by side
     * @param logs receives the logs of the servers
     */
    public record Settings(
            List<Contender> systems,
            int rounds,
            int parallel,
            List<String> javaOptions,
            Path folder,
            @Nullable Path logs) {}

    private final Settings settings;
    private final PrintStream progress;

    public ConditionsBench(Settings settings, PrintStream progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /** Divides the rows into groups that run at the same time. */
    static List<List<Condition>> groups(List<Condition> rows, int parallel) {
        List<List<Condition>> groups = new ArrayList<>();
        List<Condition> waiting = new ArrayList<>();
        for (Condition row : rows) {
            if (row.has(Trait.BUSY)) {
                groups.add(List.of(row));
                continue;
            }
            if (waiting.isEmpty() || waiting.size() == parallel) {
                waiting = new ArrayList<>();
                groups.add(waiting);
            }
            waiting.add(row);
        }
        return groups;
    }

    /**
     * Runs all rounds.
     *
     * @throws IOException if the machine fails; the failure of a system is a result
     */
    public ConditionsReport run(List<Condition> rows) throws IOException, InterruptedException {
        return run(rows, 1);
    }

    /** Runs the rounds from this one on. The number of a round decides the order of the systems. */
    public ConditionsReport run(List<Condition> rows, int firstRound) throws IOException, InterruptedException {
        requireCompiler();
        ConditionsReport report = new ConditionsReport(rows, settings.systems());
        for (int round = firstRound; round <= settings.rounds(); round++) {
            for (List<Condition> group : groups(rows, settings.parallel())) {
                for (int system : Contender.order(settings.systems().size(), round)) {
                    run(group, system, round, report);
                }
            }
        }
        return report;
    }

    private static void requireCompiler() throws IOException, InterruptedException {
        try {
            new ProcessBuilder("cc", "--version")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new IOException("conditions needs the C compiler cc; on Debian, install gcc and libc6-dev", e);
        }
    }

    /** All servers of a group start before the first script, and end after the last, so that no start disturbs a measurement. */
    private void run(List<Condition> group, int system, int round, ConditionsReport report)
            throws IOException, InterruptedException {
        Contender contender = settings.systems().get(system);
        List<String> javaOptions = new ArrayList<>(settings.javaOptions());
        javaOptions.addAll(contender.startOptions());
        Map<Condition, Stage> stages = new LinkedHashMap<>();
        Map<Condition, Reading> readings = new LinkedHashMap<>();
        try {
            for (Condition row : group) {
                try {
                    stages.put(row, new Stage(row, contender, settings.folder(), javaOptions));
                } catch (IOException e) {
                    progress.println(e.getMessage());
                    readings.put(row, new Reading(Map.of(), "the servers did not start"));
                }
            }
            stages.values().forEach(Stage::start);
            while (readings.size() < group.size()) {
                Thread.sleep(POLL_MILLIS);
                stages.forEach((row, stage) -> {
                    if (!readings.containsKey(row) && stage.isOver()) {
                        readings.put(row, stage.finish());
                    }
                });
            }
            keepLogs(stages, contender.kind().id + "-round" + round);
        } finally {
            for (Stage stage : stages.values()) {
                stage.close();
            }
        }
        readings.forEach((row, reading) -> {
            report.add(row, system, reading);
            progress.println("round " + round + ", " + row.id() + ", " + contender.title() + ": "
                    + ConditionsReport.line(row, reading));
        });
    }

    private void keepLogs(Map<Condition, Stage> stages, String name) throws IOException {
        Path logs = settings.logs();
        if (logs != null) {
            Files.createDirectories(logs);
            for (Map.Entry<Condition, Stage> each : stages.entrySet()) {
                each.getValue().keepLogs(logs.resolve(each.getKey().id() + "-" + name));
            }
        }
    }
}
