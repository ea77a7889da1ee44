package synod.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/**
 * Measures the processor time per request of a real server with and without flow control, at a fixed rate.
 *
 * <p>Each pair starts two new servers, because Java compiles the code a little differently in each process. Slices of one
 * second alternate between them, so that a slow moment of the machine affects both.
 */
final class FlowCost {
    private static final int OFF = 0;
    private static final int ON = 1;
    private static final long MILLIS = 1_000;

    /** A pair below this share of the rate has not run at a fixed rate. */
    private static final double MIN_SHARE = 0.95;

    private final Comparison.Settings settings;
    private int perSecond;

    /**
     * Slices of one server.
     *
     * @param delayed requests that flow control has delayed
     */
    record Side(List<LoadResult> slices, long delayed) {
        long requests() {
            return slices.stream().mapToLong(LoadResult::operations).sum();
        }

        double rate() {
            return requests() / slices.stream().mapToDouble(LoadResult::seconds).sum();
        }

        double nanosPerRequest() {
            return 1e9
                    * slices.stream().mapToDouble(LoadResult::serverCpuSeconds).sum()
                    / requests();
        }
    }

    /** Results without and with flow control. */
    record Pair(Side off, Side on) {
        String line(int round) {
            return String.format(
                    Locale.ROOT,
                    "pair %2d: off %,.0f ns at %,.0f/s, on %,.0f ns at %,.0f/s: %+.1f%%",
                    round,
                    off.nanosPerRequest(),
                    off.rate(),
                    on.nanosPerRequest(),
                    on.rate(),
                    percent());
        }

        double percent() {
            return 100 * (on.nanosPerRequest() / off.nanosPerRequest() - 1);
        }
    }

    /**
     * Prepares a measurement with the first system and the first scenario of the settings.
     *
     * @param perSecond the rate, or 0 for half of the highest rate without flow control
     */
    FlowCost(Comparison.Settings settings, int perSecond) {
        this.settings = settings;
        this.perSecond = perSecond;
    }

    /** Prints one line for each pair, and the summary. */
    void run(PrintStream out) throws IOException, InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        for (int round = 1; round <= settings.rounds(); round++) {
            Pair pair = measure(round);
            pairs.add(pair);
            out.println(pair.line(round));
        }
        out.print(summary(pairs, perSecond));
    }

    static Change mean(List<Pair> pairs) {
        return Change.between(
                pairs.stream().mapToDouble(pair -> pair.off.nanosPerRequest()).toArray(),
                pairs.stream().mapToDouble(pair -> pair.on.nanosPerRequest()).toArray());
    }

    static String summary(List<Pair> pairs, int perSecond) {
        long slow = pairs.stream()
                .filter(pair -> Math.min(pair.off.rate(), pair.on.rate()) < MIN_SHARE * perSecond)
                .count();
        return String.format(
                Locale.ROOT,
                """
                Processor time per request with flow control, at %,d requests/s
                  median of %d pairs: %+.1f%%
                  mean, with its 95%% interval: %s
                  delayed requests: %,d of %,d
                  pairs that missed the rate: %d%s
                """,
                perSecond,
                pairs.size(),
                Spread.of(pairs.stream().mapToDouble(Pair::percent).toArray()).median(),
                mean(pairs).show(),
                pairs.stream().mapToLong(pair -> pair.on.delayed).sum(),
                pairs.stream()
                        .flatMap(pair -> pair.on.slices.stream())
                        .mapToLong(LoadResult::allOperations)
                        .sum(),
                slow,
                slow == 0 ? "" : "; repeat with a lower --rate");
    }

    private Pair measure(int round) throws IOException, InterruptedException {
        List<Integer> ports = RunningEnsemble.freePorts(2);
        try (RunningEnsemble off = start("off", ports.get(OFF));
                RunningEnsemble on = start("on", ports.get(ON))) {
            List<RunningEnsemble> servers = List.of(off, on);
            long half = settings.warmUpSeconds() * MILLIS / 2;
            for (int side : Contender.order(2, round)) {
                LoadResult highest = load(settings, servers.get(side), half, MILLIS, 0);
                if (perSecond == 0) {
                    perSecond = Math.max(1, (int) (highest.operationsPerSecond() / 2));
                }
                load(settings, servers.get(side), 0, half, perSecond);
            }
            // Both servers write the page, because Java compiles code for it during the slices.
            long offBefore = delayed(ports.get(OFF));
            long before = delayed(ports.get(ON));
            List<List<LoadResult>> slices = List.of(new ArrayList<>(), new ArrayList<>());
            for (int slice = 0; slice < settings.seconds(); slice++) {
                for (int side : Contender.order(2, round + slice)) {
                    slices.get(side).add(load(settings, servers.get(side), MILLIS / 4, MILLIS, perSecond));
                }
            }
            // A server publishes its metrics once per second.
            Thread.sleep(2 * MILLIS);
            return new Pair(
                    new Side(slices.get(OFF), delayed(ports.get(OFF)) - offBefore),
                    new Side(slices.get(ON), delayed(ports.get(ON)) - before));
        }
    }

    private RunningEnsemble start(String flow, int metricsPort) throws IOException, InterruptedException {
        return RunningEnsemble.start(
                settings.contenders().get(0),
                1,
                settings.folder(),
                settings.javaOptions(),
                List.of(
                        "synod.flow=" + flow,
                        "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                        "metricsProvider.httpHost=127.0.0.1",
                        "metricsProvider.httpPort=" + metricsPort));
    }

    static LoadResult load(
            Comparison.Settings settings, RunningEnsemble server, long warmUpMillis, long millis, int rate)
            throws IOException {
        return LoadGenerator.run(plan(settings, server, warmUpMillis, millis), rate);
    }

    static LoadPlan plan(Comparison.Settings settings, RunningEnsemble server, long warmUpMillis, long millis) {
        return new LoadPlan(
                server.servers(),
                settings.scenarios().get(0),
                "flow",
                settings.keys(),
                0,
                settings.payloadBytes(),
                warmUpMillis,
                millis,
                server.pids(),
                "");
    }

    private static long delayed(int metricsPort) throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            return ProcessUsage.value(
                    new String(page.readAllBytes(), StandardCharsets.UTF_8), "synod_requests_delayed_total ");
        }
    }
}
