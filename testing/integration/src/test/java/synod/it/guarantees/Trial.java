package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import synod.check.ClientHistory.Fault;
import synod.check.FaultEpisode;
import synod.check.GuaranteeChecker;
import synod.check.GuaranteeChecker.Bounds;
import synod.it.cluster.Clients;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.Waiting;

/** One run of servers and clients under a schedule of faults. */
final class Trial {
    private static final Bounds BOUNDS =
            new Bounds(Ensemble.TICK_NANOS, 5 * Ensemble.TICK_NANOS, 5 * Ensemble.TICK_NANOS);
    private static final List<Integer> IDLE_TIMEOUTS_MILLIS = List.of(10_000, 18_000, 30_000);

    /** The moment of a ping decides whether a fault hits a session, so each timeout has several holders. */
    private static final int HOLDERS_PER_TIMEOUT = 3;

    /** The events of a run, which begin when the clients are at their servers. */
    interface Plot {
        void play(Trial trial) throws Exception;
    }

    final Crowd crowd;
    private final Ensemble ensemble;
    private final SplittableRandom random;
    private final List<String> log = new ArrayList<>();

    private Trial(Ensemble ensemble, String title, long seed) {
        this.ensemble = ensemble;
        crowd = new Crowd(ensemble.clientPorts());
        random = new SplittableRandom(seed);
        log.add(title);
    }

    /** Runs the schedule, and prints the verdict. */
    static Verdict run(Product product, int servers, Schedule schedule) throws Exception {
        Shape shape = new Shape(product, servers);
        try (Ensemble ensemble = new Ensemble(shape, schedule.settings())) {
            ensemble.start();
            return run(ensemble, shape + ", " + schedule.name(), schedule.seed(), trial -> trial.suffer(schedule));
        }
    }

    /** Runs a plot with new clients on servers that run already, and prints the verdict. */
    static Verdict run(Ensemble ensemble, String title, long seed, Plot plot) {
        Trial trial = new Trial(ensemble, title, seed);
        try {
            trial.play(plot);
        } catch (Exception | AssertionError e) {
            throw new AssertionError("incomplete run of " + trial.verdict(), e);
        }
        Verdict verdict = trial.verdict();
        System.out.println(verdict);
        return verdict;
    }

    private void play(Plot plot) throws Exception {
        createZnodes();
        try (crowd) {
            ensemble.cluster.servers().forEach(server -> startClients(server.id()));
            recover();
            plot.play(this);
            note("end");
        }
    }

    /** Causes the faults of a schedule. */
    void suffer(Schedule schedule) throws IOException {
        for (List<FaultEpisode> round : schedule.rounds()) {
            new FaultRound(ensemble, crowd, random.split()).run(round, this::note);
            recover();
        }
    }

    /** Stops a server as an operator does, and starts the release that is installed. */
    void restart(ServerProcess server, String release) {
        boolean leads = ensemble.cluster.awaitLeader() == server;
        note("server " + server.id() + (leads ? ", the leader," : "") + " restarts with " + release);
        long from = crowd.now();
        assertThat(server.stop()).as("exit code of server %d", server.id()).isZero();
        server.start();
        ensemble.cluster.awaitServing();
        crowd.history.fault(new Fault(Set.of(server.id()), from, crowd.now(), leads, 0));
        recover();
    }

    private void createZnodes() throws KeeperException, InterruptedException {
        List<String> paths = new ArrayList<>(List.of(Rival.FOLDER, LargeWriter.PATH));
        ensemble.cluster.servers().forEach(server -> paths.add(CounterWriter.path(server.id())));
        ZooKeeper client = Clients.connect(ensemble.cluster.connectString());
        try {
            for (String path : paths) {
                if (client.exists(path, false) == null) {
                    client.create(path, new byte[Long.BYTES], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                } else {
                    // The counters of each run begin with 0.
                    client.setData(path, new byte[Long.BYTES], -1);
                }
            }
        } finally {
            client.close();
        }
    }

    private void startClients(int home) {
        for (int timeoutMillis : IDLE_TIMEOUTS_MILLIS) {
            for (int i = 0; i < HOLDERS_PER_TIMEOUT; i++) {
                int delayMillis = random.nextInt(3_000);
                crowd.start("idle holder", () -> holdIdly(home, timeoutMillis, delayMillis));
            }
        }
        crowd.start("rival", new Rival(crowd, home)::compete);
        crowd.start("dying holder", new DyingHolder(crowd, home, false, random.split())::run);
        crowd.start("dying writer", new DyingHolder(crowd, home, true, random.split())::run);
        crowd.start("writer", new CounterWriter(crowd, home, random.split())::run);
        crowd.start("plain reader", new CounterReader(crowd, home, false, random.split())::run);
        crowd.start("synced reader", new CounterReader(crowd, home, true, random.split())::run);
        crowd.start("large writer", new LargeWriter(crowd, home)::run);
        // Each server has a lock that its own client holds most of the time, while a client of the next server waits.
        String lock = "/mutex" + home;
        crowd.start("Curator's holder", new CuratorHolder(crowd, home, lock, 4_000)::takeTurn);
        crowd.start("Curator's rival", new CuratorHolder(crowd, home % crowd.ports.size() + 1, lock, 700)::takeTurn);
        if (ensemble.isSynod()) {
            crowd.start(
                    "lock client", new LockServiceHolder(crowd, ensemble.lockAddresses(), "lock client " + home)::run);
        }
    }

    private void holdIdly(int home, int timeoutMillis, int delayMillis) throws Exception {
        crowd.pause(delayMillis);
        try (RecordedSession session = new RecordedSession(crowd, home, timeoutMillis)) {
            if (session.hold()) {
                crowd.idleWhile(session::isOpen);
            }
        }
    }

    private void recover() {
        ensemble.cluster.awaitServing();
        crowd.bringHome();
        // This delay is a part of the schedule, not a wait for a condition.
        Waiting.until(System.nanoTime() + Schedule.CALM_NANOS);
    }

    /** The time of day leads to the lines in the logs of the servers. */
    void note(String event) {
        log.add(String.format(
                Locale.ROOT, "%8.3f s, %tT.%<tL: %s", crowd.now() / 1e9, LocalTime.now(ZoneId.systemDefault()), event));
    }

    private Verdict verdict() {
        return new Verdict(log, GuaranteeChecker.check(crowd.history, BOUNDS), crowd.counts());
    }
}
