package synod.bench.figures;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import synod.bench.Comparison;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;
import synod.bench.system.Surroundings;
import synod.bench.trial.Figure;

/**
 * Measures one round of a light load on new ensembles: its first minute, its fourth minute, and the idle time after it.
 *
 * <p>The systems take their first minutes in turn, because their JIT compilers together would saturate a small machine. Then they run side
 * by side, which exposes them to the same noise.
 */
final class EverydayLoad {
    static final String FIRST = "first minute";
    static final String FOURTH = "fourth minute";
    static final String IDLE = "idle";
    static final String CPU = " cpu";
    static final String MEMORY = " memory";
    static final String P99 = " p99";

    private static final int SERVERS = 3;
    private static final int CLIENTS = 60;
    private static final int PER_SECOND = 500;
    private static final int VALUE_BYTES = 100;
    private static final double MIN_PER_SECOND = 0.95 * PER_SECOND;

    /** A system, with the title of its column. */
    record Side(String column, Contender contender, Surroundings surroundings) {}

    private final List<Side> sides;
    private final List<String> javaOptions;
    private final Path folder;
    private final long minuteMillis;
    private final PrintStream out;
    private final List<RunningEnsemble> running = new ArrayList<>();
    private final Samples samples = new Samples();

    /**
     * @param sides the systems, in the order of their starts
     * @param minuteMillis the length of a minute, which a quick run shortens
     */
    EverydayLoad(List<Side> sides, List<String> javaOptions, Path folder, long minuteMillis, PrintStream out) {
        this.sides = List.copyOf(sides);
        this.javaOptions = List.copyOf(javaOptions);
        this.folder = folder;
        this.minuteMillis = minuteMillis;
        this.out = out;
    }

    /** Starts the systems that do not run yet, measures all of them, and stops them. */
    Samples measure() throws IOException, InterruptedException {
        if (running.size() == sides.size()) {
            measureFourthMinute();
            measureIdle();
            return samples;
        }
        Side side = sides.get(running.size());
        try (RunningEnsemble ensemble =
                RunningEnsemble.startIn(side.surroundings, side.contender, SERVERS, folder, javaOptions)) {
            running.add(ensemble);
            report(FIRST, running.size() - 1, load(ensemble, 0));
            return measure();
        }
    }

    private void measureFourthMinute() throws IOException, InterruptedException {
        List<FutureTask<LoadResult>> loads = new ArrayList<>();
        for (RunningEnsemble ensemble : running) {
            FutureTask<LoadResult> load = new FutureTask<>(() -> load(ensemble, 2 * minuteMillis));
            loads.add(load);
            // After a failure, the other loads end with their servers.
            Thread thread = new Thread(load, "everyday-load");
            thread.setDaemon(true);
            thread.start();
        }
        for (int side = 0; side < sides.size(); side++) {
            try {
                report(FOURTH, side, loads.get(side).get());
            } catch (ExecutionException e) {
                throw new IOException(sides.get(side).column + ": " + e.getMessage(), e);
            }
        }
    }

    private void measureIdle() throws InterruptedException {
        // The compiler and the collector first finish the work of the load.
        Thread.sleep(minuteMillis / 12);
        long begin = System.nanoTime();
        double[] before = cpuSeconds();
        Thread.sleep(minuteMillis / 2);
        double seconds = (System.nanoTime() - begin) / 1e9;
        double[] after = cpuSeconds();
        for (int side = 0; side < sides.size(); side++) {
            addUsage(
                    samples, IDLE, sides.get(side).column, (after[side] - before[side]) / seconds, residentBytes(side));
        }
    }

    /** The scenario allows 1,000 outstanding requests, so a stall of up to 2 s delays none and shows in full in the latencies. */
    private LoadResult load(RunningEnsemble ensemble, long warmUpMillis) throws IOException {
        LoadPlan plan = new LoadPlan(
                ensemble.servers(),
                LoadScenario.CROWD,
                "everyday",
                Comparison.KEYS,
                CLIENTS,
                VALUE_BYTES,
                warmUpMillis,
                minuteMillis,
                ensemble.pids(),
                "");
        return LoadGenerator.run(plan, PER_SECOND);
    }

    private void report(String phase, int side, LoadResult result) throws IOException {
        out.println(phase + ", " + sides.get(side).column + ": " + result.summary());
        addLoad(samples, phase, sides.get(side).column, result, residentBytes(side));
    }

    /**
     * Adds the figures of one minute, for the mean server.
     *
     * @param residentBytes the sum of all servers
     * @throws IOException if the system has not kept up, because less work would look like a lower cost
     */
    static void addLoad(Samples samples, String phase, String column, LoadResult result, long residentBytes)
            throws IOException {
        if (result.operationsPerSecond() < MIN_PER_SECOND) {
            throw new IOException(column + " answered only " + Figure.show(result.operationsPerSecond()) + " of "
                    + PER_SECOND + " requests per second in the " + phase);
        }
        addUsage(samples, phase, column, result.serverCpuSeconds() / result.seconds(), residentBytes);
        samples.add(phase + P99, column, result.p99Micros() / 1e3);
    }

    private static void addUsage(Samples samples, String phase, String column, double cores, long residentBytes) {
        samples.add(phase + CPU, column, 100 * cores / SERVERS);
        samples.add(phase + MEMORY, column, residentBytes / 1_048_576.0 / SERVERS);
    }

    private double[] cpuSeconds() {
        return running.stream()
                .mapToDouble(each -> ProcessUsage.cpuSeconds(each.pids()))
                .toArray();
    }

    private long residentBytes(int side) {
        return running.get(side).pids().stream()
                .mapToLong(ProcessUsage::residentBytes)
                .sum();
    }
}
