package synod.bench.trial;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.load.LoadConnection;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.LiveHeap;
import synod.bench.system.RunningEnsemble;
import synod.kernel.Bytes;

/** Measures one server with many sessions: the memory per idle session, and the time to notify all of them of a change. */
final class SessionsRun implements TrialRun {
    private static final int SERVER = 0;
    private static final int REPETITIONS = 5;
    private static final int FRAME_BYTES = 512;
    private static final int OTHER_FILES = 300;
    private static final Bytes PATH = Bytes.wrap("/watched".getBytes(StandardCharsets.US_ASCII));

    private final TrialSettings settings;

    SessionsRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.SESSIONS, Trial.WATCHERS);
    }

    @Override
    public int servers() {
        return 1;
    }

    @Override
    public List<String> javaOptions(Contender contender) {
        return settings.javaOptionsWithLargeHeap();
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(4).plusMillis(10L * settings.sessions());
    }

    @Override
    public String description(Trial trial) {
        return trial == Trial.SESSIONS
                ? String.format(
                        Locale.ROOT,
                        "One server with %,d connected sessions without watches. The heap is the growth of the live objects"
                                + " after a full garbage collection.",
                        settings.sessions())
                : String.format(
                        Locale.ROOT,
                        "%,d sessions on one server watch a znode, and a client changes it. The result is the time until the"
                                + " last session receives its event, as the median of %d attempts.",
                        settings.sessions(),
                        REPETITIONS);
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        checkLimit();
        try (LoadConnection writer = LoadConnection.open(0, 1, FRAME_BYTES, ensemble.address(SERVER))) {
            writer.create(PATH, LargeTree.data(0));
            expect(writer.exchange());
            long before = wanted.contains(Trial.SESSIONS) ? LiveHeap.bytes(ensemble.pid(SERVER)) : 0;
            try (SessionGroup group = SessionGroup.connect(ensemble.address(SERVER), settings.sessions())) {
                group.ping();
                if (wanted.contains(Trial.SESSIONS)) {
                    long grown = LiveHeap.bytes(ensemble.pid(SERVER)) - before;
                    figures.accept(Figure.compared(
                            Trial.SESSIONS, "heap per idle session", "bytes", (double) grown / group.size()));
                    group.ping();
                }
                if (wanted.contains(Trial.WATCHERS)) {
                    watch(writer, group, figures);
                }
            }
        }
    }

    private static void watch(LoadConnection writer, SessionGroup group, Consumer<Figure> figures) throws IOException {
        double[] millis = new double[REPETITIONS];
        double[] ownMillis = new double[REPETITIONS];
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (int i = 0; i < REPETITIONS; i++) {
            group.watch(PATH);
            writer.setData(PATH, LargeTree.data(i + 1));
            long own = threads.getCurrentThreadCpuTime();
            long begin = System.nanoTime();
            writer.post();
            millis[i] = (group.awaitNotifications() - begin) / 1e6;
            ownMillis[i] = (threads.getCurrentThreadCpuTime() - own) / 1e6;
            expect(writer.collect());
        }
        figures.accept(Figure.compared(
                Trial.WATCHERS, "last session notified", "ms", Spread.of(millis).median()));
        figures.accept(Figure.compared(Trial.WATCHERS, "last session notified, first attempt", "ms", millis[0]));
        figures.accept(Figure.information(
                Trial.WATCHERS,
                "processor time of the clients",
                "ms",
                Spread.of(ownMillis).median()));
    }

    private static void expect(int error) throws IOException {
        if (error != 0) {
            throw new IOException("a request was answered with error " + error);
        }
    }

    /** Checks the maximum number of open files, which is the same for this process and the servers. */
    private void checkLimit() throws UnsupportedMeasurementException {
        long needed = (long) settings.sessions() + OTHER_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            throw new UnsupportedMeasurementException(String.format(
                    Locale.ROOT,
                    "%,d sessions need %,d open files, and this machine allows %,d; raise it with ulimit -n",
                    settings.sessions(),
                    needed,
                    system.getMaxFileDescriptorCount()));
        }
    }
}
