package synod.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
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
import synod.testkit.ZooCfg;

/**
 * Measures the processor time per request of a server that {@code synod top} watches, and of one that takes no samples.
 *
 * <p>The load {@linkplain LoadGenerator#alternate alternates} between two servers. Each pair has two halves, and each server is
 * watched in one of them, because Java compiles the code a little differently in each process.
 */
final class TopCost {
    static final String LOGIN = "digest super:test";

    private static final long MILLIS = 1_000;

    /** {@code synod top} asks every two seconds, and the server has load for half of the time. */
    private static final int REPORT_SECONDS = 4;

    /** A server whose operator has watched it for some minutes has compiled the code for the reports. */
    private static final int WARM_UP_REPORTS = 100;

    /** The warm-up of each server in a half. Both together fill the ten seconds of the table. */
    private static final long FILL_MILLIS = 5 * MILLIS;

    /** A server and its HTTP port. */
    private record Watched(RunningEnsemble ensemble, int port) {}

    private final Comparison.Settings settings;
    private final int perSecond;

    TopCost(Comparison.Settings settings, int perSecond) {
        this.settings = settings;
        this.perSecond = perSecond;
    }

    /** Prints one line for each pair, and the summary. */
    void run(PrintStream out) throws IOException, InterruptedException {
        List<FlowCost.Pair> pairs = new ArrayList<>();
        List<Integer> ports = RunningEnsemble.freePorts(2);
        try (RunningEnsemble first = start(httpLines(ports.get(0)));
                RunningEnsemble second = start(httpLines(ports.get(1)))) {
            Watched one = new Watched(first, ports.get(0));
            Watched other = new Watched(second, ports.get(1));
            warmUp(one);
            warmUp(other);
            for (int round = 1; round <= settings.rounds(); round++) {
                FlowCost.Pair pair = measure(one, other);
                pairs.add(pair);
                out.println(pair.line(round));
            }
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

    private void warmUp(Watched server) throws IOException {
        FlowCost.load(settings, server.ensemble, 0, settings.warmUpSeconds() * MILLIS, 0);
        for (int i = 0; i < WARM_UP_REPORTS; i++) {
            report(server.port);
        }
    }

    private FlowCost.Pair measure(Watched one, Watched other) throws IOException, InterruptedException {
        List<LoadResult> first = measureHalf(one, other);
        List<LoadResult> second = measureHalf(other, one);
        return new FlowCost.Pair(
                new FlowCost.Side(List.of(first.get(0), second.get(0)), 0),
                new FlowCost.Side(List.of(first.get(1), second.get(1)), 0));
    }

    private List<LoadResult> measureHalf(Watched off, Watched on) throws IOException, InterruptedException {
        request(off.port, "POST", "top?sampling=false");
        request(on.port, "POST", "top?sampling=true");
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            Future<?> reports = timer.scheduleAtFixedRate(() -> report(on.port), 0, REPORT_SECONDS, TimeUnit.SECONDS);
            // A whole number of reports falls into the measurement.
            long millis = Math.max(1, 2L * settings.seconds() / REPORT_SECONDS) * REPORT_SECONDS * MILLIS / 2;
            List<LoadResult> results = LoadGenerator.alternate(
                    FlowCost.plan(settings, off.ensemble, FILL_MILLIS, millis),
                    FlowCost.plan(settings, on.ensemble, FILL_MILLIS, millis),
                    perSecond);
            if (reports.isDone()) {
                // Only an exception ends the reports.
                reports.get();
            }
            return results;
        } catch (ExecutionException e) {
            throw new IOException("a report has failed", e.getCause());
        } finally {
            timer.shutdownNow();
        }
    }

    /** Returns the settings for an HTTP port that accepts {@link #LOGIN}. */
    static List<String> httpLines(int port) {
        return List.of(
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + port,
                ZooCfg.SUPER_USER);
    }

    private RunningEnsemble start(List<String> lines) throws IOException, InterruptedException {
        return RunningEnsemble.start(settings.contenders().get(0), 1, settings.folder(), settings.javaOptions(), lines);
    }

    /** Sends the request of one report of {@code synod top}. */
    private static void report(int port) {
        try {
            request(port, "GET", "top?now=true&by=clients&limit=100");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void request(int port, String method, String route) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/api/v1/" + route)
                .toURL()
                .openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Authorization", LOGIN);
        try (InputStream answer = connection.getInputStream()) {
            answer.transferTo(OutputStream.nullOutputStream());
        }
    }
}
