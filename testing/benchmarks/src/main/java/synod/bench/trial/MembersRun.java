package synod.bench.trial;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.bench.load.BlockingClient;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.kernel.Bytes;
import synod.testkit.FourLetters;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;

/** Grows, shrinks and replaces an ensemble with {@code reconfig} while clients write. */
final class MembersRun implements TrialRun {
    private static final int SERVERS = 6;
    private static final int MAX_TRIES = 20;
    private static final int RECONFIG_MILLIS = 60_000;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CALM_NANOS = 2 * SECOND_NANOS;

    private static final long AFTER_NANOS = SECOND_NANOS;
    private static final long STEP_NANOS = SECOND_NANOS / 50;

    private final TrialSettings settings;

    MembersRun(TrialSettings settings) {
        this.settings = settings;
    }

    @Override
    public List<Trial> trials() {
        return List.of(Trial.MEMBERS);
    }

    @Override
    public int servers() {
        return SERVERS;
    }

    @Override
    public List<String> javaOptions(Contender contender) {
        return settings.javaOptions();
    }

    /** Any client may change the members. */
    @Override
    public List<String> settings() {
        return List.of("reconfigEnabled=true", "standaloneEnabled=false", "skipACL=yes");
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(4);
    }

    @Override
    public String description(Trial wanted) {
        return "Each round makes each change once, by reconfig. New servers start empty, and servers that leave are killed a second"
                + " after the reply. Of 18 clients, 12 write 5 ms after each reply, and 6 write every 40 ms without waiting. The gap"
                + " is the longest time without a successful write of any client, from the request until a second after the kills.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        try (Writers writers = Writers.open(addresses(ensemble))) {
            Changes changes = new Changes(ensemble, writers, figures);
            int first = ensemble.leader();
            changes.change(range(first, 1));
            changes.measure("1 to 3 servers", range(first, 3));
            changes.measure("3 to 5 servers", range(first, 5));
            changes.measure("5 to 3 servers", range(first, 3));
            changes.measure("all 3 servers exchanged", range(first + 3, 3));

            int dead = changes.without(changes.leader()).get(0);
            ensemble.kill(dead);
            List<Integer> repaired = changes.without(dead);
            repaired.add(first);
            changes.measure("a dead server replaced", repaired);
            changes.measure("the leader removed", changes.without(changes.leader()));
            changes.change(repaired);
            changes.measure("3 servers to 1", List.of(changes.leader()));
            figures.accept(Figure.information(Trial.MEMBERS, "sessions expired", "", writers.expired()));
        }
    }

    private static List<Integer> range(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(index -> index % SERVERS)
                .toList();
    }

    /** The changes of one round. Servers are given by their indexes. */
    private final class Changes {
        private final RunningEnsemble ensemble;
        private final Writers writers;
        private final Consumer<Figure> figures;
        private List<Integer> present = range(0, SERVERS);

        Changes(RunningEnsemble ensemble, Writers writers, Consumer<Figure> figures) {
            this.ensemble = ensemble;
            this.writers = writers;
            this.figures = figures;
        }

        List<Integer> without(Integer server) {
            List<Integer> others = new ArrayList<>(present);
            others.remove(server);
            return others;
        }

        int leader() throws IOException {
            int leader = ensemble.findLeader();
            while (leader < 0) {
                write(STEP_NANOS);
                leader = ensemble.findLeader();
            }
            return leader;
        }

        void measure(String label, List<Integer> next) throws IOException, InterruptedException {
            figures.accept(Figure.compared(Trial.MEMBERS, "longest gap: " + label, "ms", change(next) / 1e6));
        }

        /** Changes the members, and returns the longest time without a write in nanoseconds. */
        long change(List<Integer> next) throws IOException, InterruptedException {
            for (int server : next) {
                if (!present.contains(server)) {
                    ensemble.launchEmpty(server, present, settings.javaOptions());
                    whileWriting(() -> awaitPort(ensemble.address(server)));
                }
            }
            write(CALM_NANOS);
            InetSocketAddress asked = ensemble.address(leader());
            String lines = next.stream().map(ensemble::serverLine).collect(Collectors.joining(","));
            long before = System.nanoTime();
            whileWriting(() -> reconfig(asked, lines));
            write(AFTER_NANOS);
            whileWriting(() -> killAllExcept(next));
            present = next;
            do {
                write(AFTER_NANOS);
            } while (!writers.areServed(AFTER_NANOS, Writers.NONE));
            return writers.successes().longestGap(before, System.nanoTime());
        }

        private boolean killAllExcept(List<Integer> kept) throws InterruptedException {
            for (int server : present) {
                if (!kept.contains(server)) {
                    ensemble.kill(server);
                }
            }
            return true;
        }

        private void write(long nanos) throws IOException {
            writers.runUntil(System.nanoTime() + nanos);
        }

        private void whileWriting(Callable<Boolean> work) throws IOException, InterruptedException {
            FutureTask<Boolean> task = new FutureTask<>(work);
            Thread thread = new Thread(task, "members");
            thread.setDaemon(true);
            thread.start();
            while (!task.isDone()) {
                write(STEP_NANOS);
            }
            try {
                task.get();
            } catch (ExecutionException e) {
                throw new IOException("cannot change the members: " + e.getCause(), e);
            }
        }
    }

    /** Waits until a new server answers at its client port, so that its start is not part of the measurement. */
    private static boolean awaitPort(InetSocketAddress server) throws InterruptedException {
        while (true) {
            try {
                FourLetters.ask(server, "srvr");
                return true;
            } catch (IOException e) {
                TimeUnit.NANOSECONDS.sleep(STEP_NANOS);
            }
        }
    }

    /** Returns false if the server has closed the connection instead of a reply, as a leaving leader of ZooKeeper may do. */
    private static boolean reconfig(InetSocketAddress server, String lines) throws IOException, InterruptedException {
        try (BlockingClient client = BlockingClient.open(server)) {
            ClientRequest reconfig =
                    new ClientRequest.Reconfig(null, null, Bytes.wrap(lines.getBytes(StandardCharsets.UTF_8)), -1);
            client.limitSilence(RECONFIG_MILLIS);
            int error = client.call(reconfig);
            for (int tries = 1; error == ErrorCode.NEW_CONFIG_NO_QUORUM.code() && tries < MAX_TRIES; tries++) {
                // New servers have not connected yet.
                TimeUnit.SECONDS.sleep(1);
                error = client.call(reconfig);
            }
            if (error != 0) {
                throw new IOException("reconfig was refused with error " + error);
            }
            return true;
        } catch (EOFException e) {
            return false;
        }
    }

    private static List<InetSocketAddress> addresses(RunningEnsemble ensemble) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int i = 0; i < ensemble.size(); i++) {
            addresses.add(ensemble.address(i));
        }
        return addresses;
    }
}
