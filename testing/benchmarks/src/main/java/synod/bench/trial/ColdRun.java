package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/** Measures the first minute of new servers, in which Java compiles their code. */
final class ColdRun implements TrialRun {
    private static final int PART_MILLIS = 20_000;

    private final TrialSettings settings;

    ColdRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.COLD);
    }

    @Override
    public int servers() {
        return 3;
    }

    @Override
    public List<String> javaOptions(Contender contender) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(settings.javaOptions());
        options.addAll(contender.startOptions());
        options.add("-XX:-UseDynamicNumberOfCompilerThreads");
        return options;
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(3);
    }

    @Override
    public String description(Trial trial) {
        return "Three servers get 256 outstanding setData for a minute, from the moment in which they serve.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException {
        LoadResult first = LoadGenerator.run(WarmUp.plan(ensemble, LoadScenario.SET, 0, PART_MILLIS));
        LoadResult last = LoadGenerator.run(WarmUp.plan(ensemble, LoadScenario.SET, PART_MILLIS, PART_MILLIS));
        double compilerSeconds = ensemble.pids().stream()
                .mapToDouble(ProcessUsage::compilerSeconds)
                .sum();
        figures.accept(Figure.perOperation(Trial.COLD, "first 20 s, time per write", first));
        figures.accept(Figure.compared(Trial.COLD, "first 20 s, p99", "ms", first.p99Micros() / 1e3));
        figures.accept(Figure.perOperation(Trial.COLD, "last 20 s, time per write", last));
        figures.accept(Figure.cpuPerOperation(Trial.COLD, "last 20 s, processor time per write", last));
        figures.accept(Figure.compared(Trial.COLD, "processor time of the compilers", "s", compilerSeconds));
    }
}
