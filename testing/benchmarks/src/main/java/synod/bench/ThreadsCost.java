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
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/**
 * Measures the processor time of the event loop for each request, without and with I/O threads. The event loop runs the replica, so one
 * second divided by this time bounds the requests per second, however many cores a machine has.
 *
 * <p>Slices at the highest rate alternate between two servers. A slice includes the opening of its sessions.
 */
final class ThreadsCost {
    private static final List<Integer> CONNECTIONS = List.of(12, 256);
    private static final long MILLIS = 1_000;

    /** The processor times for each request, and the requests per second, of one slice. */
    record Slice(double loopNanos, double ioNanos, double rate) {}

    private final Comparison.Settings settings;
    private final List<Integer> threads;
    private final int seconds;

    /**
     * @param threads the number of I/O threads of the second server
     * @param seconds the length of a slice
     */
    ThreadsCost(Comparison.Settings settings, int threads, int seconds) {
        this.settings = settings;
        this.threads = List.of(0, threads);
        this.seconds = seconds;
    }

    /** Prints a table with the medians of the rounds. */
    void run(PrintStream out) throws IOException, InterruptedException {
        try (RunningEnsemble without = start(threads.get(0));
                RunningEnsemble with = start(threads.get(1))) {
            List<RunningEnsemble> servers = List.of(without, with);
            for (int connections : CONNECTIONS) {
                for (RunningEnsemble server : servers) {
                    measure(server, LoadScenario.MIX, connections, 2 * seconds);
                }
            }
            out.println(
                    "| Scenario | Connections | I/O threads | Event loop, ns per request | I/O threads, ns per request"
                            + " | Requests/s | Bound: 1 s / event loop |");
            out.println("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
            for (LoadScenario scenario : settings.scenarios()) {
                for (int connections : CONNECTIONS) {
                    compare(servers, scenario, connections, out);
                }
            }
        }
    }

    private void compare(List<RunningEnsemble> servers, LoadScenario scenario, int connections, PrintStream out)
            throws IOException {
        List<List<Slice>> slices = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 1; round <= settings.rounds(); round++) {
            for (int side : Contender.order(2, round)) {
                slices.get(side).add(measure(servers.get(side), scenario, connections, seconds));
            }
        }
        for (int side = 0; side < 2; side++) {
            out.println(row(scenario, connections, threads.get(side), slices.get(side)));
        }
    }

    static String row(LoadScenario scenario, int connections, int threads, List<Slice> slices) {
        double[] loop = slices.stream().mapToDouble(Slice::loopNanos).sorted().toArray();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %,.0f (%,.0f to %,.0f) | %,.0f | %,.0f | %,.0f |",
                scenario.id,
                connections,
                threads,
                median(slices, Slice::loopNanos),
                loop[0],
                loop[loop.length - 1],
                median(slices, Slice::ioNanos),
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
        double ioBefore = ProcessUsage.threadSeconds(pid, "synod-io-");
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
                1e9 * (ProcessUsage.threadSeconds(pid, "synod-io-") - ioBefore) / result.allOperations(),
                result.operationsPerSecond());
    }

    private RunningEnsemble start(int count) throws IOException, InterruptedException {
        return RunningEnsemble.start(
                settings.contenders().get(0),
                1,
                settings.folder(),
                settings.javaOptions(),
                List.of("synod.ioThreads=" + count));
    }
}
