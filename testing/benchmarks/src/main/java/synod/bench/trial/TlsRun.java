package synod.bench.trial;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.bench.load.TlsClients;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;
import synod.bench.system.Surroundings;
import synod.bench.system.TlsStores;

/** Measures writes and reads if all connections have TLS. */
final class TlsRun implements TrialRun, Surroundings {
    private static final int WARM_UP_MILLIS = 25_000;
    private static final int MILLIS = 4_000;

    private final TrialSettings settings;
    private @Nullable TlsStores stores;

    TlsRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.TLS);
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
        return this;
    }

    @Override
    public void prepare(Path folder, List<List<Integer>> peerPorts) throws IOException, InterruptedException {
        stores = new TlsStores(folder);
        stores.create();
    }

    @Override
    public List<String> settings() {
        TlsStores files = Objects.requireNonNull(stores);
        return Stream.concat(files.peerSettings().stream(), files.clientSettings().stream())
                .toList();
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(2);
    }

    @Override
    public String description(Trial trial) {
        return "Three servers use TLS with each other and with " + TlsClients.CONNECTIONS
                + " clients. Each client sends " + TlsClients.WINDOW + " requests, and waits for their replies.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        try (TlsClients clients = new TlsClients()) {
            clients.connect(Objects.requireNonNull(stores).context(), ensemble.servers());
            for (boolean writes : new boolean[] {true, false}) {
                String name = writes ? "write" : "read";
                clients.run(writes, writes ? WARM_UP_MILLIS : MILLIS);
                double before = ProcessUsage.cpuSeconds(ensemble.pids());
                long replies = clients.run(writes, MILLIS);
                double cpuMicros = 1e6 * (ProcessUsage.cpuSeconds(ensemble.pids()) - before);
                figures.accept(Figure.compared(Trial.TLS, "time per " + name, "us", 1e3 * MILLIS / replies));
                figures.accept(Figure.compared(Trial.TLS, "processor time per " + name, "us", cpuMicros / replies));
            }
        }
    }
}
