package synod.bench.abuse;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import synod.bench.load.BlockingClient;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.testkit.ZooCfg;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/**
 * Implements {@code bin/synod bench abuse}. A run has phases, and in each of them up to four kinds of greedy clients are active. Each
 * server has a polite client during the whole run. The seed decides the kinds, their servers and their sizes, but not the timing.
 *
 * @param seconds the duration of the run of each system
 * @param isFull true to fill the data to its limit before the run
 * @param folder the parent of the servers' folders; their logs stay there
 */
public record AbuseBench(
        List<Greed> kinds, long seed, int seconds, boolean isFull, List<String> javaOptions, Path folder) {
    /** A small heap, with the collector of {@code bin/synod}. A server without memory ends, as it does there. */
    public static final String JAVA_OPTIONS =
            "-Xmx256m -XX:+UseG1GC -XX:MaxGCPauseMillis=50 -XX:+ExitOnOutOfMemoryError";

    private static final int SERVERS = 3;
    private static final int KINDS_PER_PHASE = 4;
    private static final long PHASE_MILLIS = 20_000;
    private static final int FIRST_POLITE_HOST = 2;
    private static final int FILL_BYTES = 1_000;
    private static final int SETUP_MILLIS = 30_000;

    /** The outcome of one system. */
    record Result(Contender system, long seconds, long endedServers, PoliteCalls.Totals polite) {
        boolean isGood() {
            return endedServers == 0 && polite.isGood();
        }
    }

    /** Runs one system after the other, and prints a table. Returns false if a server of this build of Synod has missed the goal. */
    public boolean compare(List<Contender> systems, PrintStream out) throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        for (Contender system : systems) {
            out.println(system.title() + ", seed " + seed + ", " + String.join(" ", javaOptions));
            results.add(run(system, out));
        }
        out.println();
        out.print(table(results));
        return results.stream()
                .filter(result -> result.system.isSynod() && result.system.kind() != Contender.Kind.BASELINE)
                .allMatch(Result::isGood);
    }

    /** Returns the kinds of each phase. Every kind has its turn before any kind has the next one, also in a short run. */
    List<Set<Greed>> phases() {
        Random random = new Random(seed);
        long count = Math.max((kinds.size() + KINDS_PER_PHASE - 1) / KINDS_PER_PHASE, seconds * 1_000L / PHASE_MILLIS);
        List<Set<Greed>> phases = new ArrayList<>();
        ArrayDeque<Greed> next = new ArrayDeque<>();
        while (phases.size() < count) {
            Set<Greed> phase = EnumSet.noneOf(Greed.class);
            while (phase.size() < Math.min(KINDS_PER_PHASE, kinds.size())) {
                if (next.isEmpty()) {
                    List<Greed> shuffled = new ArrayList<>(kinds);
                    Collections.shuffle(shuffled, random);
                    next.addAll(shuffled);
                }
                phase.add(next.removeFirst());
            }
            phases.add(phase);
        }
        return phases;
    }

    private Result run(Contender system, PrintStream out) throws IOException, InterruptedException {
        try (RunningEnsemble servers =
                RunningEnsemble.startWithAllPorts(system, SERVERS, folder, javaOptions, List.of(ZooCfg.SUPER_USER))) {
            Crowd.Ports ports = new Crowd.Ports(servers.servers(), servers.httpPorts(), servers.lockPorts());
            createZnodes(ports);
            if (isFull) {
                fill(ports, out);
            }
            PoliteCalls calls = new PoliteCalls();
            CountDownLatch end = new CountDownLatch(1);
            List<Thread> polite = new ArrayList<>();
            long began = System.nanoTime();
            try {
                for (int i = 0; i < SERVERS; i++) {
                    PoliteClient client =
                            new PoliteClient(BlockingClient.loopback(FIRST_POLITE_HOST + i), ports, i, calls, end);
                    polite.add(new Thread(client, "polite-" + i));
                    polite.get(i).start();
                }
                runPhases(servers, ports, calls, out);
            } finally {
                end.countDown();
            }
            long ran = (System.nanoTime() - began) / 1_000_000_000L;
            for (Thread thread : polite) {
                thread.join();
            }
            for (int i = 0; i < SERVERS; i++) {
                Path kept = folder.resolve("abuse-" + system.kind().id + "-" + (i + 1) + ".log");
                Files.copy(servers.log(i), kept, StandardCopyOption.REPLACE_EXISTING);
            }
            out.println("  logs: " + folder.resolve("abuse-" + system.kind().id + "-*.log"));
            return new Result(system, ran, ended(servers), calls.totals());
        }
    }

    private void runPhases(RunningEnsemble servers, Crowd.Ports ports, PoliteCalls calls, PrintStream out)
            throws InterruptedException {
        GreedyClients greedy = new GreedyClients();
        Random seeds = new Random(seed);
        List<Set<Greed>> phases = phases();
        // Without a majority, the further phases would measure nothing.
        for (int i = 0; i < phases.size() && ended(servers) * 2 < SERVERS; i++) {
            Map<Greed, Crowd> crowds = new EnumMap<>(Greed.class);
            StringJoiner summary = new StringJoiner("; ");
            try {
                for (Greed kind : phases.get(i)) {
                    Crowd crowd = new Crowd(kind.address(), ports, seeds.nextLong());
                    crowds.put(kind, crowd);
                    greedy.start(kind, crowd);
                }
                Thread.sleep(seconds * 1_000L / phases.size());
            } finally {
                for (Map.Entry<Greed, Crowd> crowd : crowds.entrySet()) {
                    summary.add(crowd.getKey().id() + ": " + crowd.getValue().stop());
                }
            }
            out.println("  phase " + (i + 1) + " of " + phases.size() + ": longest polite call "
                    + calls.takeLongest().text() + ", " + ended(servers) + " servers ended; " + summary);
        }
    }

    private static long ended(RunningEnsemble servers) {
        return IntStream.range(0, SERVERS).filter(i -> !servers.isRunning(i)).count();
    }

    private static void fill(Crowd.Ports ports, PrintStream out) throws IOException {
        try (Filler filler = new Filler(() -> {})) {
            filler.connect(ports.client().get(0));
            Filler.Outcome outcome = filler.znodes(FILL_BYTES);
            if (!outcome.isRefused()) {
                throw new IOException(
                        "the servers have failed after " + outcome.count() + " znodes, without a refusal");
            }
            out.println("  full with " + outcome.count() + " znodes of " + FILL_BYTES + " bytes");
        }
    }

    private static void createZnodes(Crowd.Ports ports) throws IOException {
        try (BlockingClient operator = BlockingClient.withExactErrors()) {
            operator.connect(BlockingClient.loopback(1), ports.client().get(0), SETUP_MILLIS);
            operator.openSession(SETUP_MILLIS);
            List<ClientRequest> requests = new ArrayList<>();
            requests.add(new ClientRequest.Auth(Paths.of("digest"), Paths.of("super:test")));
            requests.addAll(GreedyClients.znodes());
            requests.addAll(PoliteClient.znodes());
            requests.add(new ClientRequest.CloseSession());
            for (ClientRequest request : requests) {
                int error = operator.call(request);
                if (error != ErrorCode.OK.code() && error != ErrorCode.NODE_EXISTS.code()) {
                    throw new IOException("cannot create the znodes of the benchmark: error " + error);
                }
            }
        }
    }

    static String table(List<Result> results) {
        return row("", results, result -> result.system.title())
                + row("---", results, result -> "---:")
                + row("seconds, until the end or the loss of the majority", results, Result::seconds)
                + row("servers that ended", results, Result::endedServers)
                + row("polite sessions that ended", results, result -> result.polite.endedSessions())
                + row("polite connections that were lost", results, result -> result.polite.lostConnections())
                + row("polite calls that were answered", results, result -> result.polite.calls())
                + row("of these, writes refused because the data was full", results, result -> result.polite.full())
                + row("of these, other errors", results, result -> errors(result.polite))
                + row("polite calls of more than 2 s", results, result -> result.polite.slow())
                + row(
                        "longest polite call",
                        results,
                        result -> result.polite.longest().text())
                + row("goal", results, result -> result.isGood() ? "met" : "missed");
    }

    private static String errors(PoliteCalls.Totals polite) {
        return polite.failed() == 0 ? "0" : polite.failed() + " (last: " + polite.lastFailure() + ")";
    }

    private static String row(String name, List<Result> results, Function<Result, Object> value) {
        StringJoiner row = new StringJoiner(" | ", "| ", " |\n").add(name);
        results.forEach(result -> row.add(String.valueOf(value.apply(result))));
        return row.toString();
    }
}
