package synod.bench.trial;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.LiveHeap;
import synod.bench.system.RunningEnsemble;
import synod.kernel.Bytes;
import synod.testkit.FourLetters;

/**
 * Measures Synod with trees of several sizes. The sessions and the watches grow with the tree. One server gives the heap, the
 * snapshot, the start and the rates of writes. Three servers give the catch-up of an empty follower and the election.
 */
public final class Sizing {
    private static final int SESSIONS_PER_MILLION = 1_500;

    /** This gives a tenth as many watches as znodes. */
    private static final int WATCHES_PER_SESSION = 67;

    /** More than the server counts for one znode. */
    private static final long ZNODE_BYTES = 260;

    /** Room for the znodes that the measurement of creates adds. */
    private static final long CREATED_ZNODES = 4_000_000;

    private static final String SNAPSHOT_RUNNING = "zk_synod_snapshot_running";
    private static final String SNAPSHOTS_SAVED = "zk_cnt_snapshottime";
    private static final long POLL_MILLIS = 20;
    private static final int KEYS = 1_000;
    private static final long SHORT_MILLIS = 1_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final double MIB = 1 << 20;

    private final Contender synod;
    private final Path folder;
    private final List<String> javaOptions;
    private final long warmUpMillis;
    private final long measureMillis;
    private final PrintStream progress;
    private final List<Integer> sizes = new ArrayList<>();

    /** For each label, the value of each size. */
    private final Map<String, Map<Integer, Double>> rows = new LinkedHashMap<>();

    /**
     * @param folder parent of the folders of the servers
     * @param warmUpSeconds time with setData before its measurement
     * @param seconds measured time of setData; creates get half of it, because they change the size of the tree
     * @param progress receives a line for each result
     */
    public Sizing(
            Contender synod,
            Path folder,
            List<String> javaOptions,
            int warmUpSeconds,
            int seconds,
            PrintStream progress) {
        this.synod = synod;
        this.folder = folder;
        this.javaOptions = List.copyOf(javaOptions);
        this.warmUpMillis = TimeUnit.SECONDS.toMillis(warmUpSeconds);
        this.measureMillis = TimeUnit.SECONDS.toMillis(seconds);
        this.progress = progress;
    }

    /** Measures trees with these numbers of znodes. Returns false if a measurement has failed; the others continue. */
    public boolean measure(List<Integer> znodes) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(javaOptions);
        options.addAll(synod.startOptions());
        boolean isComplete = true;
        for (int size : znodes) {
            sizes.add(size);
            isComplete &= measure(new LargeTree(size), 1, options);
            isComplete &= measure(new LargeTree(size), 3, options);
        }
        return isComplete;
    }

    /** Returns the results as a table in Markdown, with a column for each size. */
    public String table() {
        StringBuilder text = new StringBuilder("| Znodes of " + LargeTree.DATA_BYTES + " bytes |");
        sizes.forEach(size -> text.append(' ').append(Figure.show(size)).append(" |"));
        text.append("\n| --- |").append(" ---: |".repeat(sizes.size())).append('\n');
        rows.forEach((label, values) -> {
            text.append("| ").append(label).append(" |");
            for (int size : sizes) {
                Double value = values.get(size);
                text.append(' ')
                        .append(value == null ? "failed" : Figure.show(value))
                        .append(" |");
            }
            text.append('\n');
        });
        return text.toString();
    }

    private boolean measure(LargeTree tree, int servers, List<String> options)
            throws IOException, InterruptedException {
        // With the default share for data, three servers with the largest tree would need more memory than many
        // machines have.
        List<String> settings = List.of(
                "synod.memory.dataMiB=" + (long) ((tree.znodes() + CREATED_ZNODES) * ZNODE_BYTES / MIB),
                "4lw.commands.whitelist=srvr,mntr,csnp");
        try (RunningEnsemble ensemble = RunningEnsemble.start(synod, servers, folder, options, settings)) {
            try {
                if (servers == 1) {
                    measureData(ensemble, tree, options);
                    measureWrites(ensemble, tree);
                } else {
                    measureEnsemble(ensemble, tree, options);
                }
                return true;
            } catch (IOException e) {
                progress.printf(Locale.ROOT, "%,d znodes  failed: %s%n%s%n", tree.znodes(), e, ensemble.logTails());
                return false;
            }
        }
    }

    private void measureData(RunningEnsemble server, LargeTree tree, List<String> options)
            throws IOException, InterruptedException {
        long empty = LiveHeap.bytes(server.pid(0));
        TreeBuilder.buildWithMultis(server.address(0), tree);
        awaitMetric(server.address(0), SNAPSHOT_RUNNING, 0);
        // Without a new write, the server could keep its last snapshot.
        firstWriteMillis(server.address(0), tree, System.nanoTime());
        SnapshotFiles files = new SnapshotFiles(server.data(0));
        add(tree, "snapshot, ms", snapshotMillis(server.address(0)));
        files.look();
        files.look();
        add(tree, "length of a snapshot, MiB", files.bytes() / MIB);

        // These writes give the server a journal to replay.
        rate(server, LoadScenario.SET, 0, SHORT_MILLIS);
        server.kill(0);
        long begin = System.nanoTime();
        server.launchAgain(0, options);
        add(tree, "first write after `kill -9` and a start, ms", firstWriteMillis(server.address(0), tree, begin));
        // After the start, the server no longer keeps the multis in its log.
        add(tree, "heap per znode, bytes", (double) (LiveHeap.bytes(server.pid(0)) - empty) / tree.znodes());
    }

    private void measureWrites(RunningEnsemble server, LargeTree tree) throws IOException, InterruptedException {
        try (SessionGroup group = SessionGroup.connect(server.address(0), sessions(tree))) {
            group.watch(WATCHES_PER_SESSION, LargeTree::path);
            add(tree, "sessions", group.size());
            add(tree, "watches", group.size() * WATCHES_PER_SESSION);
            add(tree, "live heap with these, MiB", LiveHeap.bytes(server.pid(0)) / MIB);
            group.ping();
            add(tree, "setData per second", rate(server, LoadScenario.SET, warmUpMillis, measureMillis));
            group.ping();
            add(tree, "creates per second", rate(server, LoadScenario.CREATE, SHORT_MILLIS, measureMillis / 2));
            group.ping();
        }
    }

    private void measureEnsemble(RunningEnsemble ensemble, LargeTree tree, List<String> options)
            throws IOException, InterruptedException {
        int leader = ensemble.leader();
        int late = (leader + 1) % ensemble.size();
        ensemble.kill(late);
        TreeBuilder.buildWithMultis(ensemble.address(leader), tree);
        SnapshotFiles.awaitQuiet(ensemble.data(leader), LIMIT.toNanos());
        long begin = System.nanoTime();
        ensemble.launchEmpty(late, List.of(leader, (leader + 2) % ensemble.size()), options);
        add(
                tree,
                "three servers: first write at a follower that starts empty, ms",
                firstWriteMillis(ensemble.address(late), tree, begin));

        ensemble.awaitReady();
        InetSocketAddress follower = ensemble.servers().get(1);
        try (SessionGroup group = SessionGroup.connect(follower, sessions(tree))) {
            group.watch(WATCHES_PER_SESSION, LargeTree::path);
            add(
                    tree,
                    "three servers: failover after SIGKILL of the leader, ms",
                    LargeEnsemble.failoverMillis(ensemble, LIMIT));
        }
    }

    private static double firstWriteMillis(InetSocketAddress server, LargeTree tree, long sinceNanos)
            throws IOException, InterruptedException {
        return FirstAnswers.await(server, last(tree), sinceNanos, LIMIT.toNanos())
                .writeMillis();
    }

    private static double rate(RunningEnsemble server, LoadScenario scenario, long warmUpMillis, long measureMillis)
            throws IOException {
        return LoadGenerator.run(new LoadPlan(
                        server.servers(),
                        scenario,
                        "size",
                        KEYS,
                        0,
                        LargeTree.DATA_BYTES,
                        warmUpMillis,
                        measureMillis,
                        List.of(),
                        ""))
                .operationsPerSecond();
    }

    /** Asks for a snapshot, and waits until it is durable. */
    private static double snapshotMillis(InetSocketAddress server) throws IOException, InterruptedException {
        awaitMetric(server, SNAPSHOT_RUNNING, 0);
        long saved = metric(server, SNAPSHOTS_SAVED);
        long begin = System.nanoTime();
        FourLetters.ask(server, "csnp");
        awaitMetric(server, SNAPSHOTS_SAVED, saved + 1);
        return (System.nanoTime() - begin) / 1e6;
    }

    private static void awaitMetric(InetSocketAddress server, String name, long value)
            throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (metric(server, name) != value) {
            if (System.nanoTime() - begin > LIMIT.toNanos()) {
                throw new IOException(name + " is not " + value + " after " + LIMIT.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static long metric(InetSocketAddress server, String name) throws IOException {
        return FourLetters.metric(FourLetters.ask(server, "mntr"), name)
                .orElseThrow(() -> new IOException("mntr does not report " + name));
    }

    private static Bytes last(LargeTree tree) {
        return LargeTree.path(tree.znodes() - 1);
    }

    private static int sessions(LargeTree tree) {
        return (int) ((long) tree.znodes() * SESSIONS_PER_MILLION / 1_000_000);
    }

    private void add(LargeTree tree, String label, double value) {
        rows.computeIfAbsent(label, each -> new LinkedHashMap<>()).put(tree.znodes(), value);
        progress.printf(Locale.ROOT, "%,d znodes  %s: %s%n", tree.znodes(), label, Figure.show(value));
    }
}
