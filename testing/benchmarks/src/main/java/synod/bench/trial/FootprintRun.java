package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/** Measures the memory of a server at a rate that every system reaches, and its processor time without clients. */
final class FootprintRun implements TrialRun {
    private static final int PER_SECOND = 5_000;
    private static final int LOAD_MILLIS = 10_000;
    private static final int IDLE_MILLIS = 10_000;
    private static final List<LoadScenario> LOADS =
            List.of(LoadScenario.SET, LoadScenario.GET, LoadScenario.SET_LARGE, LoadScenario.CREATE_64);

    private final TrialSettings settings;

    FootprintRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.FOOTPRINT);
    }

    @Override
    public int servers() {
        return 1;
    }

    @Override
    public List<String> javaOptions(Contender contender) {
        List<String> options = new ArrayList<>(settings.javaOptions());
        options.removeIf(each -> each.startsWith("-Xms") || each.startsWith("-Xmx"));
        options.add("-Xmx2g");
        return options;
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(3);
    }

    @Override
    public String description(Trial trial) {
        return String.format(
                Locale.ROOT,
                "One server with -Xmx2g gets %,d requests per second of set, get, set-large and create-64, for %d s each. Then it is"
                        + " idle.",
                PER_SECOND,
                LOAD_MILLIS / 1_000);
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        double lowestRate = PER_SECOND;
        for (LoadScenario scenario : LOADS) {
            LoadResult result = LoadGenerator.run(WarmUp.plan(ensemble, scenario, 0, LOAD_MILLIS), PER_SECOND);
            lowestRate = Math.min(lowestRate, result.operationsPerSecond());
        }
        long pid = ensemble.pid(0);
        figures.accept(Figure.compared(
                Trial.FOOTPRINT, "peak resident memory", "MiB", ProcessUsage.peakResidentBytes(pid) / 1_048_576.0));
        figures.accept(Figure.information(Trial.FOOTPRINT, "lowest rate of a load", "1/s", lowestRate));

        // The compiler and the collector first finish the work of the load.
        Thread.sleep(IDLE_MILLIS);
        double before = ProcessUsage.threadSeconds(pid, "");
        Thread.sleep(IDLE_MILLIS);
        double seconds = ProcessUsage.threadSeconds(pid, "") - before;
        figures.accept(Figure.compared(Trial.FOOTPRINT, "idle", "% of a core", 100 * seconds / (IDLE_MILLIS / 1e3)));
    }
}
