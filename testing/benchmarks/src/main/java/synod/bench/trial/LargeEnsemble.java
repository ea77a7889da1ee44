package synod.bench.trial;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;
import org.HdrHistogram.Histogram;
import synod.bench.system.Contender;
import synod.bench.system.LiveHeap;
import synod.bench.system.RunningEnsemble;
import synod.testkit.FourLetters;

/**
 * Measures the costs that grow with the tree, on three servers of any system. One tree gives all results, because building it takes
 * most of the time.
 */
public final class LargeEnsemble {
    /** Label of a result. */
    public static final String HEAP = "live heap, MiB";

    private static final String START = "start after `kill -9`, s";
    private static final String RETURN = "return of a follower that missed the tree, s";
    private static final String STALL = "longest write, with a snapshot, s";
    private static final String FAILOVER = "failover if the leader is killed, s";

    /** The labels of all results. Less is better in each. */
    public static final List<String> LABELS = List.of(HEAP, START, FAILOVER, RETURN, STALL);

    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** With the usual 20 s, ZooKeeper gives up the transfer of a large tree. */
    private static final List<String> SETTINGS = List.of("initLimit=150", "4lw.commands.whitelist=srvr,mntr,csnp");

    /** A multi is one request. With its default, ZooKeeper would keep the whole tree in its log, and replay it at each start. */
    private static final String ZOOKEEPER_SNAP_COUNT = "-Dzookeeper.snapCount=10000";

    private static final int WRITERS = 4;
    private static final int WRITES_PER_SECOND = 1_000;
    private static final int MIN_WRITE_SECONDS = 10;

    /** A prime number, so that the writes spread over the whole tree. */
    private static final long STRIDE = 7_368_787;

    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RunningEnsemble ensemble;
    private final LargeTree tree;
    private final List<String> options;

    private LargeEnsemble(RunningEnsemble ensemble, LargeTree tree, List<String> options) {
        this.ensemble = ensemble;
        this.tree = tree;
        this.options = options;
    }

    /**
     * Starts three servers, and reports each result with its label.
     *
     * @param folder parent of the servers' folders
     * @throws IOException if a step fails or takes over five minutes; the message ends with the last lines of the logs
     */
    public static void measure(
            Contender system, int znodes, Path folder, List<String> javaOptions, ObjDoubleConsumer<String> results)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(javaOptions);
        options.addAll(system.isSynod() ? system.startOptions() : List.of(ZOOKEEPER_SNAP_COUNT));
        try (RunningEnsemble ensemble = RunningEnsemble.start(system, 3, folder, options, SETTINGS)) {
            try {
                new LargeEnsemble(ensemble, new LargeTree(znodes), options).measure(results);
            } catch (IOException e) {
                throw new IOException(system.title() + ": " + e.getMessage() + "\n" + ensemble.logTails(), e);
            }
        }
    }

    private void measure(ObjDoubleConsumer<String> results) throws IOException, InterruptedException {
        int leader = ensemble.leader();
        int follower = (leader + 1) % ensemble.size();
        ensemble.kill(follower);
        TreeBuilder.buildWithMultis(ensemble.address(leader), tree);
        awaitSnapshots();
        results.accept(RETURN, secondsToFirstWrite(follower));
        awaitSnapshots();
        ensemble.kill(follower);
        results.accept(START, secondsToFirstWrite(follower));
        // A server that has just started holds no recent requests besides the tree.
        results.accept(HEAP, LiveHeap.bytes(ensemble.pid(follower)) / (double) (1 << 20));
        ensemble.awaitReady();
        awaitSnapshots();
        results.accept(STALL, longestWriteSeconds());
        awaitSnapshots();
        results.accept(FAILOVER, failoverMillis(ensemble, LIMIT) / 1e3);
    }

    private void awaitSnapshots() throws IOException, InterruptedException {
        SnapshotFiles.awaitQuiet(ensemble.folder(), LIMIT.toNanos());
    }

    private double secondsToFirstWrite(int server) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        ensemble.launchAgain(server, options);
        FirstAnswers answers =
                FirstAnswers.await(ensemble.address(server), LargeTree.path(tree.znodes() - 1), begin, LIMIT.toNanos());
        return answers.writeMillis() / 1e3;
    }

    private double longestWriteSeconds() throws IOException {
        int leader = ensemble.leader();
        SnapshotFiles snapshots = new SnapshotFiles(ensemble.data(leader));
        List<Histogram> seconds = PacedLoad.run(
                ensemble.address(leader),
                WRITERS,
                WRITES_PER_SECOND,
                count -> LargeTree.path((int) (count * STRIDE % tree.znodes())),
                second -> {
                    if (second == MIN_WRITE_SECONDS / 2 && ensemble.contender().isSynod()) {
                        // So few writes are no reason for Synod to save a large tree.
                        for (int i = 0; i < ensemble.size(); i++) {
                            FourLetters.ask(ensemble.address(i), "csnp");
                        }
                    }
                    snapshots.look();
                    return second < MIN_WRITE_SECONDS || (snapshots.count() == 0 && second < LIMIT.toSeconds());
                });
        if (snapshots.count() == 0) {
            throw new IOException("no snapshot was completed within " + seconds.size() + " s of writes");
        }
        return PacedLoad.longestMillis(seconds) / 1e3;
    }

    /** Kills the leader, and returns the longest pause between the successful writes of all clients. */
    static double failoverMillis(RunningEnsemble ensemble, Duration limit) throws IOException, InterruptedException {
        try (Writers writers = Writers.open(ensemble.servers())) {
            writers.runUntil(System.nanoTime() + CALM_NANOS);
            ensemble.awaitReady();
            long before = System.nanoTime();
            // The end of a process with a large heap takes some time, in which the clients must continue.
            ensemble.signal(ensemble.leader(), "KILL");
            do {
                writers.runUntil(System.nanoTime() + CALM_NANOS);
                if (System.nanoTime() - before > limit.toNanos()) {
                    throw new IOException("no writes for " + limit.toSeconds() + " s after the loss of the leader");
                }
            } while (!writers.areServed(CALM_NANOS / 2, Writers.NONE));
            return writers.successes().longestGap(before, System.nanoTime()) / 1e6;
        }
    }
}
