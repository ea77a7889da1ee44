package synod.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import synod.bench.load.LoadResult;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/**
 * Measures the processor time per request of a server that {@code synod top} watches, and of one without an HTTP port, which takes no
 * samples. The method is that of {@link FlowCost}: two new servers for each pair, and alternating slices at a fixed rate.
 */
final class TopCost {
    static final String LOGIN = "digest super:test";

    private static final long MILLIS = 1_000;

    /** The default interval of {@code synod top} is two slices. */
    private static final int SLICES_PER_REPORT = 2;

    /** A server whose operator has watched it for some minutes has compiled the code for the reports. */
    private static final int WARM_UP_REPORTS = 100;

    private final Comparison.Settings settings;
    private final int perSecond;

    TopCost(Comparison.Settings settings, int perSecond) {
        this.settings = settings;
        this.perSecond = perSecond;
    }

    /** Prints one line for each pair, and the summary. */
    void run(PrintStream out) throws IOException, InterruptedException {
        List<FlowCost.Pair> pairs = new ArrayList<>();
        for (int round = 1; round <= settings.rounds(); round++) {
            FlowCost.Pair pair = measure(round);
            pairs.add(pair);
            out.println(pair.line(round));
        }
        double[] percents =
                pairs.stream().mapToDouble(FlowCost.Pair::percent).sorted().toArray();
        out.printf(
                Locale.ROOT,
                "Processor time per request with top, at %,d requests/s%nmedian of %d pairs: %+.1f%% (%+.1f to %+.1f)%nmean, with its 95%% interval: %s%n",
                perSecond,
                pairs.size(),
                Spread.of(percents).median(),
                percents[0],
                percents[percents.length - 1],
                FlowCost.mean(pairs).show());
    }

    private FlowCost.Pair measure(int round) throws IOException, InterruptedException {
        int port = RunningEnsemble.freePorts(1).get(0);
        try (RunningEnsemble off = start(List.of());
                RunningEnsemble on = start(httpLines(port))) {
            List<RunningEnsemble> servers = List.of(off, on);
            long half = settings.warmUpSeconds() * MILLIS / 2;
            load(off, 0, half, 0);
            load(on, 0, half, 0);
            for (int i = 0; i < WARM_UP_REPORTS; i++) {
                report(port);
            }
            for (int side : Contender.order(2, round)) {
                load(servers.get(side), 0, half, perSecond);
            }
            List<List<LoadResult>> slices = List.of(new ArrayList<>(), new ArrayList<>());
            for (int slice = 0; slice < settings.seconds(); slice++) {
                for (int side : Contender.order(2, round + slice)) {
                    boolean reports = side == 1 && slice % SLICES_PER_REPORT == 0;
                    Executor duringSlice = CompletableFuture.delayedExecutor(MILLIS * 2 / 3, TimeUnit.MILLISECONDS);
                    CompletableFuture<Void> asked = reports
                            ? CompletableFuture.runAsync(() -> report(port), duringSlice)
                            : CompletableFuture.allOf();
                    slices.get(side).add(load(servers.get(side), MILLIS / 10, MILLIS, perSecond));
                    asked.join();
                }
            }
            return new FlowCost.Pair(new FlowCost.Side(slices.get(0), 0), new FlowCost.Side(slices.get(1), 0));
        }
    }

    /** Returns the settings for an HTTP port that accepts {@link #LOGIN}. */
    static List<String> httpLines(int port) {
        return List.of(
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + port,
                "DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=");
    }

    private RunningEnsemble start(List<String> lines) throws IOException, InterruptedException {
        return RunningEnsemble.start(settings.contenders().get(0), 1, settings.folder(), settings.javaOptions(), lines);
    }

    private LoadResult load(RunningEnsemble server, long warmUpMillis, long millis, int rate) throws IOException {
        return FlowCost.load(settings, server, warmUpMillis, millis, rate);
    }

    /** Sends the requests of one report of {@code synod top}. */
    private static void report(int port) {
        for (String route : List.of("now?series=false", "top?by=clients&limit=100")) {
            try {
                URLConnection connection = URI.create("http://127.0.0.1:" + port + "/api/v1/" + route)
                        .toURL()
                        .openConnection();
                connection.setRequestProperty("Authorization", LOGIN);
                try (InputStream answer = connection.getInputStream()) {
                    answer.transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
