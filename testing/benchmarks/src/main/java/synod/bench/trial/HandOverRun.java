package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.locks.CuratorHandOvers;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/** Measures how fast a lock of Curator passes from one client to the next. */
final class HandOverRun implements TrialRun {
    private static final int CLIENTS = 9;
    private static final int WARM_UP_MILLIS = 15_000;
    private static final int MILLIS = 5_000;

    private final TrialSettings settings;

    HandOverRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.HAND_OVER);
    }

    @Override
    public int servers() {
        return 3;
    }

    @Override
    public List<String> javaOptions(Contender contender) {
        return settings.javaOptions();
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(2);
    }

    @Override
    public String description(Trial trial) {
        return CLIENTS + " clients of three servers acquire and release one InterProcessMutex of Curator.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        try (CuratorHandOvers clients = new CuratorHandOvers()) {
            for (int i = 0; i < CLIENTS; i++) {
                clients.connect(ensemble.address(i % servers()));
            }
            clients.run(WARM_UP_MILLIS);
            double before = ProcessUsage.cpuSeconds(ensemble.pids());
            long turns = clients.run(MILLIS);
            double cpuMillis = 1e3 * (ProcessUsage.cpuSeconds(ensemble.pids()) - before);
            figures.accept(Figure.compared(Trial.HAND_OVER, "time per hand-over", "ms", (double) MILLIS / turns));
            figures.accept(Figure.compared(Trial.HAND_OVER, "processor time per hand-over", "ms", cpuMillis / turns));
        }
    }
}
