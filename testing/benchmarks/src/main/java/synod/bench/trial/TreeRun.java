package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.LiveHeap;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/** Measures one server with a large tree: its memory, its restart after SIGKILL, and the latency of its writes. */
final class TreeRun implements TrialRun {
    private static final int SERVER = 0;
    private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(300);

    private static final int WRITES_PER_SECOND = 1_000;
    private static final int WRITERS = 4;
    private static final int MIN_SECONDS = 30;

    /** The wait for a snapshot grows with the tree, because a server takes those of a large tree less often. */
    private static final int MAX_SECONDS_PER_MILLION = 90;

    private static final int STALLS_WRITES_PER_SECOND = 4_000;
    private static final int STALLS_MIN_SECONDS = 15;

    /** All systems take a snapshot after a random number of requests, between half of this value and this value. */
    private static final int SNAP_COUNT = 20_000;

    /** A prime number. Steps of this size reach every znode once before they reach one again. */
    private static final long STRIDE = 7_368_787;

    private final TrialSettings settings;
    private final LargeTree tree;

    TreeRun(TrialSettings settings) {
        this.settings = settings;
        this.tree = new LargeTree(settings.znodes());
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.HEAP, Trial.RESTART, Trial.STALLS, Trial.SNAPSHOT);
    }

    @Override
    public int servers() {
        return 1;
    }

    @Override
    public List<String> javaOptions(Contender contender) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(settings.javaOptionsWithLargeHeap());
        options.addAll(contender.startOptions());
        return options;
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(8).plusMillis(settings.znodes() / 2);
    }

    @Override
    public String description(Trial trial) {
        String heap = String.join(" ", settings.javaOptionsWithLargeHeap());
        return switch (trial) {
            case HEAP ->
                String.format(
                        Locale.ROOT,
                        "One server (`%s`) with %,d znodes of %d bytes; each parent has %,d children. The heap is the growth of the"
                                + " live objects after a full garbage collection (jcmd GC.class_histogram).",
                        heap,
                        tree.znodes(),
                        LargeTree.DATA_BYTES,
                        LargeTree.CHILDREN);
            case RESTART ->
                "The server with this tree gets SIGKILL and is restarted. A client tries to connect every 2 ms. Each system"
                        + " starts as with its own start script: Synod has a class archive, and Apache ZooKeeper has none."
                        + " The files are in the page cache.";
            case STALLS ->
                String.format(
                        Locale.ROOT,
                        "One server (`%s`) with %,d znodes receives %,d setData per second over %d connections,"
                                + " at fixed times. The latency of a write starts when it was due. The load lasts until a snapshot"
                                + " is complete, and at least %d s.",
                        heap,
                        tree.znodes(),
                        STALLS_WRITES_PER_SECOND,
                        WRITERS,
                        STALLS_MIN_SECONDS);
            default ->
                String.format(
                        Locale.ROOT,
                        "The server with this tree receives %,d setData per second over %d connections, at fixed times. The"
                                + " latency of a write starts when it was due. The server takes snapshots by the number of writes"
                                + " (`zookeeper.snapCount=%d`). The load lasts until a snapshot is complete, and at least %d s.",
                        WRITES_PER_SECOND,
                        WRITERS,
                        SNAP_COUNT,
                        MIN_SECONDS);
        };
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        if (wanted.contains(Trial.HEAP)) {
            long pid = ensemble.pid(SERVER);
            long heap = LiveHeap.bytes(pid);
            long begin = System.nanoTime();
            TreeBuilder.build(ensemble.address(SERVER), tree);
            figures.accept(
                    Figure.information(Trial.HEAP, "time to create the tree", "s", (System.nanoTime() - begin) / 1e9));
            SnapshotFiles.awaitQuiet(ensemble.data(SERVER), START_LIMIT_NANOS);
            long grown = LiveHeap.bytes(pid) - heap;
            figures.accept(Figure.compared(Trial.HEAP, "heap per znode", "bytes", (double) grown / tree.znodes()));
            figures.accept(Figure.compared(
                    Trial.HEAP, "resident memory", "MiB", ProcessUsage.residentBytes(pid) / (double) (1 << 20)));
        } else if (wanted.contains(Trial.RESTART)) {
            TreeBuilder.build(ensemble.address(SERVER), tree);
        } else {
            TreeBuilder.buildWithMultis(ensemble.address(SERVER), tree);
        }
        if (wanted.contains(Trial.RESTART)) {
            restart(ensemble, figures);
        }
        if (wanted.contains(Trial.STALLS)) {
            writePaced(ensemble, Trial.STALLS, STALLS_WRITES_PER_SECOND, STALLS_MIN_SECONDS, figures);
        }
        if (wanted.contains(Trial.SNAPSHOT)) {
            snapshot(ensemble, figures);
        }
    }

    private void restart(RunningEnsemble ensemble, Consumer<Figure> figures) throws IOException, InterruptedException {
        List<String> options = javaOptions(ensemble.contender());
        ensemble.kill(SERVER);
        long begin = System.nanoTime();
        ensemble.launchAgain(SERVER, options);
        FirstAnswers answers = FirstAnswers.await(
                ensemble.address(SERVER), LargeTree.path(tree.znodes() - 1), begin, START_LIMIT_NANOS);
        figures.accept(Figure.compared(Trial.RESTART, "start to first answered read", "ms", answers.readMillis()));
        figures.accept(Figure.compared(Trial.RESTART, "start to first answered write", "ms", answers.writeMillis()));
    }

    private void snapshot(RunningEnsemble ensemble, Consumer<Figure> figures) throws IOException, InterruptedException {
        ensemble.stop(SERVER);
        List<String> options = new ArrayList<>(javaOptions(ensemble.contender()));
        options.add("-Dzookeeper.snapCount=" + SNAP_COUNT);
        ensemble.launchAgain(SERVER, options);
        ensemble.awaitReady();
        writePaced(ensemble, Trial.SNAPSHOT, WRITES_PER_SECOND, MIN_SECONDS, figures);
    }

    private void writePaced(
            RunningEnsemble ensemble, Trial trial, int perSecond, int minSeconds, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        WarmUp.run(ensemble);
        SnapshotFiles.awaitQuiet(ensemble.data(SERVER), START_LIMIT_NANOS);
        SnapshotFiles snapshots = new SnapshotFiles(ensemble.data(SERVER));
        int maxSeconds = MAX_SECONDS_PER_MILLION * Math.max(1, tree.znodes() / 1_000_000);
        List<Histogram> seconds = PacedLoad.run(
                ensemble.address(SERVER),
                WRITERS,
                perSecond,
                count -> LargeTree.path((int) (count * STRIDE % tree.znodes())),
                second -> {
                    snapshots.look();
                    return second < minSeconds || (snapshots.count() == 0 && second < maxSeconds);
                });
        if (snapshots.count() == 0) {
            throw new IOException("no snapshot was completed within " + seconds.size() + " s of paced writes");
        }
        double[] p99 = PacedLoad.p99Millis(seconds);
        double worst = Arrays.stream(p99).max().orElse(0);
        figures.accept(Figure.compared(trial, "worst one-second p99", "ms", worst));
        figures.accept(Figure.compared(
                trial, "median one-second p99", "ms", Spread.of(p99).median()));
        figures.accept(Figure.compared(trial, "longest write", "ms", PacedLoad.longestMillis(seconds)));
        int worstSecond = Arrays.stream(p99).boxed().toList().indexOf(worst) + 1;
        figures.accept(Figure.information(trial, "second with the worst p99", "", worstSecond));
        figures.accept(Figure.information(trial, "length of the load", "s", p99.length));
        figures.accept(Figure.information(trial, "complete snapshots", "", snapshots.count()));
        figures.accept(
                Figure.information(trial, "length of a snapshot", "MiB", snapshots.bytes() / (double) (1 << 20)));
    }
}
