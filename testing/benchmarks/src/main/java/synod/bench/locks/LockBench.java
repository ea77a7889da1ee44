package synod.bench.locks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/**
 * Implements {@code bin/synod bench locks}. All systems have three servers, and their clients use the leader. Curator also runs at
 * a follower, because a ZooKeeper client chooses its server at random.
 *
 * @param folder the parent of the servers' folders
 * @param seconds the measured time of each system and round
 */
public record LockBench(
        Contender synod,
        Path folder,
        List<String> javaOptions,
        int rounds,
        int warmUpSeconds,
        int seconds,
        PrintStream out) {
    static final int LEASE_SECONDS = 40;

    private static final int SERVERS = 3;
    private static final int CONTENDERS = 8;
    private static final int WARM_UP_LOCKS = 16;
    private static final int SLICES_PER_SECOND = 10;
    private static final List<LockSystem> SYSTEMS = List.of(LockSystem.values());
    private static final Pattern PORT = Pattern.compile("locks on port (\\d+)");

    /** The results of one system in one round. Fairness is the lowest number of turns of a client, divided by the highest. */
    private record Round(double medianMillis, double relative, double p99Millis, double handOvers, double fairness) {}

    private RunningEnsemble start() throws IOException, InterruptedException {
        return RunningEnsemble.start(
                synod,
                SERVERS,
                folder,
                javaOptions,
                List.of("synod.locks.port=0", "synod.locks.address=127.0.0.1", CuratorUser.SUPER_USER));
    }

    private static List<String> lockPorts(RunningEnsemble ensemble) throws IOException {
        List<String> ports = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            ports.add("127.0.0.1:"
                    + PORT.matcher(Files.readString(ensemble.log(i)))
                            .results()
                            .reduce((earlier, later) -> later)
                            .orElseThrow(() -> new IOException("a server has not logged its lock port"))
                            .group(1));
        }
        return ports;
    }

    /** Compares latency, fairness and late writes, and prints a table. */
    public void compare() throws Exception {
        try (RunningEnsemble ensemble = start();
                EtcdServers etcd =
                        new EtcdServers(Files.createDirectory(ensemble.data(0).resolveSibling("etcd")))) {
            String ofEtcd = etcd.leader();
            LockSystem.Leaders leaders = new LockSystem.Leaders(
                    lockPorts(ensemble).get(ensemble.leader()),
                    "127.0.0.1:" + ensemble.address(ensemble.leader()).getPort(),
                    ofEtcd,
                    "127.0.0.1:" + ensemble.servers().get(1).getPort());
            Map<LockSystem, List<Round>> results = new EnumMap<>(LockSystem.class);
            for (int passed = 0; passed < warmUpSeconds; passed += seconds) {
                out.println("warming up the Java processes, " + (warmUpSeconds - passed) + " s left for each client");
                boolean isEven = passed / seconds % 2 == 0;
                // Separate locks give the compiler many more calls in the same time.
                takeTurns(isEven ? LockSystem.SYNOD : LockSystem.SYNOD_WITH_FENCE, leaders, 1, WARM_UP_LOCKS);
                takeTurns(isEven ? LockSystem.CURATOR : LockSystem.CURATOR_AT_FOLLOWER, leaders, 1, WARM_UP_LOCKS);
            }
            for (int round = 1; round <= rounds; round++) {
                List<Histogram> alone = freeLocks(leaders);
                for (int index : Contender.order(SYSTEMS.size(), round)) {
                    LockSystem system = SYSTEMS.get(index);
                    Round result =
                            measure(system, leaders, alone.get(index), alone.get(SYSTEMS.indexOf(LockSystem.SYNOD)));
                    results.computeIfAbsent(system, key -> new ArrayList<>()).add(result);
                    out.printf(Locale.ROOT, "round %d, %s: %.2f ms%n", round, system.title, result.medianMillis());
                }
            }
            out.println(
                    "\n| System | Acquire and release, ms | Relative | p99, ms | Hand-overs per second | Fairness | Late writes of "
                            + PausedHolder.LOCKS + " | With a check |\n| --- |" + " ---: |".repeat(7));
            for (Map.Entry<LockSystem, List<Round>> entry : results.entrySet()) {
                List<Round> all = entry.getValue();
                row(
                        entry.getKey().title,
                        spread(all, Round::medianMillis, 2),
                        spread(all, Round::relative, 2),
                        spread(all, Round::p99Millis, 1),
                        spread(all, Round::handOvers, 0),
                        spread(all, Round::fairness, 2),
                        String.join(" | ", PausedHolder.lateWrites(entry.getKey(), leaders)));
            }
        }
    }

    /**
     * Lets one client of each system acquire and release a free lock, and returns the nanoseconds. The systems alternate
     * several times per second, because the speed of a machine varies more within a round than the systems differ.
     */
    private List<Histogram> freeLocks(LockSystem.Leaders leaders) throws Exception {
        List<LockUser> users = new ArrayList<>();
        try {
            List<Histogram> times = new ArrayList<>();
            for (LockSystem system : SYSTEMS) {
                users.add(system.connect(leaders, LEASE_SECONDS));
                times.add(new Histogram(3));
            }
            for (int slice = 1; slice <= seconds * SLICES_PER_SECOND; slice++) {
                for (int index : Contender.order(SYSTEMS.size(), slice)) {
                    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / SLICES_PER_SECOND;
                    times.get(index)
                            .add(takeTurns(users.get(index), SYSTEMS.get(index).lock(0), end));
                }
            }
            return times;
        } finally {
            users.forEach(LockUser::close);
        }
    }

    private Round measure(LockSystem system, LockSystem.Leaders leaders, Histogram alone, Histogram ofSynod)
            throws Exception {
        LongSummaryStatistics turns = takeTurns(system, leaders, CONTENDERS, 1).stream()
                .mapToLong(Histogram::getTotalCount)
                .summaryStatistics();
        return new Round(
                alone.getValueAtPercentile(50) / 1e6,
                (double) alone.getValueAtPercentile(50) / ofSynod.getValueAtPercentile(50),
                alone.getValueAtPercentile(99) / 1e6,
                (double) turns.getSum() / seconds,
                (double) turns.getMin() / turns.getMax());
    }

    /** Lets clients acquire and release locks, with a thread for each pair. Returns the nanoseconds of each thread's turns. */
    private List<Histogram> takeTurns(LockSystem system, LockSystem.Leaders leaders, int clients, int locks)
            throws Exception {
        List<LockUser> users = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (int i = 0; i < clients; i++) {
                users.add(system.connect(leaders, LEASE_SECONDS));
                users.get(i).acquire(system.lock(0)).release();
            }
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            List<Histogram> times = new ArrayList<>();
            for (Future<Histogram> client : users.stream()
                    .flatMap(user -> IntStream.range(0, locks)
                            .mapToObj(lock -> threads.submit(() -> takeTurns(user, system.lock(lock), end))))
                    .toList()) {
                times.add(client.get());
            }
            return times;
        } finally {
            threads.shutdownNow();
            users.forEach(LockUser::close);
        }
    }

    private static Histogram takeTurns(LockUser user, String lock, long end) throws Exception {
        Histogram times = new Histogram(3);
        for (long began = System.nanoTime(); began - end < 0; began = System.nanoTime()) {
            user.acquire(lock).release();
            times.recordValue(System.nanoTime() - began);
        }
        return times;
    }

    /** Kills the master once in each round, and prints a table. */
    public void failOver(int sessions, boolean usesStreams) throws Exception {
        List<FailOverRun.Result> all = new ArrayList<>();
        try (RunningEnsemble ensemble = start();
                FailOverRun run = new FailOverRun(usesStreams)) {
            TimeUnit.SECONDS.sleep(1);
            run.open(lockPorts(ensemble).get(ensemble.leader()), sessions);
            for (int round = 1; round <= rounds; round++) {
                TimeUnit.SECONDS.sleep(warmUpSeconds);
                FailOverRun.Result result = run.failOver(ensemble, lockPorts(ensemble));
                out.printf(Locale.ROOT, "round %d: all calls after %.0f ms%n", round, result.servingMillis());
                all.add(result);
                ensemble.launchAgain(ensemble.leader(), javaOptions);
                ensemble.awaitReady();
            }
        }
        out.println("\n| Sessions | First KeepAlive, ms | Last KeepAlive, ms | All calls, ms | Lost sessions |\n|"
                + " ---: |".repeat(5));
        row(
                Integer.toString(sessions),
                spread(all, FailOverRun.Result::firstAnswerMillis, 0),
                spread(all, FailOverRun.Result::lastAnswerMillis, 0),
                spread(all, FailOverRun.Result::servingMillis, 0),
                spread(all, FailOverRun.Result::lostSessions, 0));
    }

    private void row(String... cells) {
        out.println("| " + String.join(" | ", cells) + " |");
    }

    private static <T> String spread(List<T> all, ToDoubleFunction<T> figure, int digits) {
        Spread spread = Spread.of(all.stream().mapToDouble(figure).toArray());
        return String.format(
                Locale.ROOT,
                "# (#-#)".replace("#", "%,." + digits + "f"),
                spread.median(),
                spread.minimum(),
                spread.maximum());
    }
}
