package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.bench.conditions.DataCenter;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.bench.system.Surroundings;

/** Measures writes with the delays of a usual network and disk. */
final class DataCenterRun implements TrialRun {
    private static final int WARM_UP_MILLIS = 15_000;
    private static final int MILLIS = 4_000;

    private final TrialSettings settings;
    private @Nullable DataCenter place;

    DataCenterRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.DATA_CENTER);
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
    public Surroundings newSurroundings() {
        place = new DataCenter(servers(), 1, 1);
        return place;
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(2);
    }

    @Override
    public String description(Trial trial) {
        return "Relays add 1 ms to each round trip between three servers, and each fsync takes 1 ms longer. It needs the C compiler cc.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException {
        LoadResult many = LoadGenerator.run(WarmUp.plan(ensemble, LoadScenario.SET, WARM_UP_MILLIS, MILLIS));
        LoadResult one = LoadGenerator.run(WarmUp.plan(ensemble, LoadScenario.ONE, MILLIS / 4, MILLIS / 2));
        LoadResult far = LoadGenerator.run(WarmUp.plan(ensemble, LoadScenario.FAR, MILLIS / 4, MILLIS / 2));
        Objects.requireNonNull(place).checkEffect();
        figures.accept(Figure.perOperation(Trial.DATA_CENTER, "256 outstanding, time per write", many));
        figures.accept(Figure.cpuPerOperation(Trial.DATA_CENTER, "256 outstanding, processor time per write", many));
        figures.accept(Figure.compared(Trial.DATA_CENTER, "one write at the leader", "ms", one.p50Micros() / 1e3));
        figures.accept(Figure.compared(Trial.DATA_CENTER, "one write at a follower", "ms", far.p50Micros() / 1e3));
    }
}
