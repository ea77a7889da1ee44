package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import synod.bench.load.Spread;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/** Measures the processor time of an idle server with and without ten streams of events, as open pages of the console have them. */
final class PagesCost {
    private static final int PAGES = 10;
    private static final String REQUEST =
            "GET /api/v1/events?now=true HTTP/1.1\r\nHost: here\r\nAuthorization: " + TopCost.LOGIN + "\r\n\r\n";

    private PagesCost() {}

    /** Prints one line for each pair, and the summary. */
    static void run(Comparison.Settings settings, PrintStream out) throws IOException, InterruptedException {
        int port = RunningEnsemble.freePorts(1).get(0);
        try (RunningEnsemble server = RunningEnsemble.start(
                settings.contenders().get(0), 1, settings.folder(), settings.javaOptions(), TopCost.httpLines(port))) {
            percent(server, port, PAGES, settings.warmUpSeconds());
            double[] added = new double[settings.rounds()];
            for (int round = 0; round < added.length; round++) {
                double without = percent(server, port, 0, settings.seconds());
                double with = percent(server, port, PAGES, settings.seconds());
                added[round] = with - without;
                out.printf(
                        Locale.ROOT,
                        "pair %2d: %.2f%% of a core without pages, %.2f%% with ten%n",
                        round + 1,
                        without,
                        with);
            }
            Arrays.sort(added);
            out.printf(
                    Locale.ROOT,
                    "Ten pages, median of %d pairs: %+.2f%% of a core (%+.2f to %+.2f)%n",
                    added.length,
                    Spread.of(added).median(),
                    added[0],
                    added[added.length - 1]);
        }
    }

    /** Returns the share of a core that the server uses while this many streams are open. */
    private static double percent(RunningEnsemble server, int port, int pages, int seconds)
            throws IOException, InterruptedException {
        List<Socket> streams = new ArrayList<>();
        try {
            while (streams.size() < pages) {
                Socket stream = new Socket(InetAddress.getLoopbackAddress(), port);
                streams.add(stream);
                stream.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
            }
            // The pages are open, and not being opened or closed.
            TimeUnit.SECONDS.sleep(1);
            double before = ProcessUsage.cpuSeconds(server.pids());
            long began = System.nanoTime();
            for (int second = 0; second < seconds; second++) {
                TimeUnit.SECONDS.sleep(1);
                for (Socket stream : streams) {
                    if (stream.getInputStream().read(new byte[1 << 16]) < 0) {
                        throw new IOException("the server has ended a stream");
                    }
                }
            }
            return 100 * (ProcessUsage.cpuSeconds(server.pids()) - before) / ((System.nanoTime() - began) / 1e9);
        } finally {
            for (Socket stream : streams) {
                stream.close();
            }
        }
    }
}
