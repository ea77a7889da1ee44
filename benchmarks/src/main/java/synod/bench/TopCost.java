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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;
import synod.bench.load.Spread;
import synod.bench.system.RunningEnsemble;

/**
 * Measures the processor time per request of a server that {@code synod top} watches, and of one without an HTTP port, which takes no
 * samples. Each pair has two new servers, and their load {@linkplain LoadGenerator#alternate alternates}.
 */
final class TopCost {
    static final String LOGIN = "digest super:test";

    private static final long MILLIS = 1_000;

    /** {@code synod top} asks every two seconds, and the server has load for half of the time. */
    private static final int REPORT_SECONDS = 4;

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
            FlowCost.Pair pair = measure();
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

    private FlowCost.Pair measure() throws IOException, InterruptedException {
        int port = RunningEnsemble.freePorts(1).get(0);
        try (RunningEnsemble off = start(List.of());
                RunningEnsemble on = start(httpLines(port))) {
            long half = settings.warmUpSeconds() * MILLIS / 2;
            FlowCost.load(settings, off, 0, half / 2, 0);
            FlowCost.load(settings, on, 0, half / 2, 0);
            for (int i = 0; i < WARM_UP_REPORTS; i++) {
                report(port);
            }
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
            try {
                Future<?> reports = timer.scheduleAtFixedRate(() -> report(port), 0, REPORT_SECONDS, TimeUnit.SECONDS);
                long millis = settings.seconds() * MILLIS;
                List<LoadResult> results = LoadGenerator.alternate(
                        FlowCost.plan(settings, off, half, millis),
                        FlowCost.plan(settings, on, half, millis),
                        perSecond);
                if (reports.isDone()) {
                    // Only an exception ends the reports.
                    reports.get();
                }
                return new FlowCost.Pair(
                        new FlowCost.Side(List.of(results.get(0)), 0), new FlowCost.Side(List.of(results.get(1)), 0));
            } catch (ExecutionException e) {
                throw new IOException("a report has failed", e.getCause());
            } finally {
                timer.shutdownNow();
            }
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
