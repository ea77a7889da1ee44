package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/**
 * Measures the processor time of the event loop for each request. The event loop runs the replica, so one
 * second divided by this time bounds the requests per second, however many cores a machine has.
 *
 * <p>A slice runs at the highest rate, and includes the opening of its sessions.
 */
final class ThreadsCost {
    private static final List<Integer> CONNECTIONS = List.of(12, 256);
    private static final long MILLIS = 1_000;

    /** The processor time for each request, and the requests per second, of one slice. */
    record Slice(double loopNanos, double rate) {}

    private final Comparison.Settings settings;
    private final int seconds;

    /** @param seconds the length of a slice */
    ThreadsCost(Comparison.Settings settings, int seconds) {
        this.settings = settings;
        this.seconds = seconds;
    }

    /** Prints a table with the medians of the rounds. */
    void run(PrintStream out) throws IOException, InterruptedException {
        try (RunningEnsemble server = RunningEnsemble.start(
                settings.contenders().get(0), 1, settings.folder(), settings.javaOptions(), List.of())) {
            for (int connections : CONNECTIONS) {
                measure(server, LoadScenario.MIX, connections, 2 * seconds);
            }
            out.println(
                    "| Scenario | Connections | Event loop, ns per request | Requests/s | Bound: 1 s / event loop |");
            out.println("| --- | ---: | ---: | ---: | ---: |");
            for (LoadScenario scenario : settings.scenarios()) {
                for (int connections : CONNECTIONS) {
                    List<Slice> slices = new ArrayList<>();
                    for (int round = 1; round <= settings.rounds(); round++) {
                        slices.add(measure(server, scenario, connections, seconds));
                    }
                    out.println(row(scenario, connections, slices));
                }
            }
        }
    }

    static String row(LoadScenario scenario, int connections, List<Slice> slices) {
        double[] loop = slices.stream().mapToDouble(Slice::loopNanos).sorted().toArray();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %,.0f (%,.0f to %,.0f) | %,.0f | %,.0f |",
                scenario.id,
                connections,
                median(slices, Slice::loopNanos),
                loop[0],
                loop[loop.length - 1],
                median(slices, Slice::rate),
                1e9 / median(slices, Slice::loopNanos));
    }

    private static double median(List<Slice> slices, ToDoubleFunction<Slice> figure) {
        return Spread.of(slices.stream().mapToDouble(figure).toArray()).median();
    }

    private Slice measure(RunningEnsemble server, LoadScenario scenario, int connections, int sliceSeconds)
            throws IOException {
        long pid = server.pid(0);
        double loopBefore = ProcessUsage.threadSeconds(pid, "synod-loop");
        LoadResult result = LoadGenerator.run(new LoadPlan(
                server.servers(),
                scenario,
                "threads",
                settings.keys(),
                connections,
                settings.payloadBytes(),
                0,
                sliceSeconds * MILLIS,
                server.pids(),
                ""));
        return new Slice(
                1e9 * (ProcessUsage.threadSeconds(pid, "synod-loop") - loopBefore) / result.allOperations(),
                result.operationsPerSecond());
    }
}
