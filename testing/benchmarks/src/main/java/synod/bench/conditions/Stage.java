package synod.bench.conditions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import synod.bench.conditions.Condition.Trait;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.testkit.PeerNetwork;
import synod.wire.zookeeper.ClientRequest;

/**
 * The servers and clients of one system in one row, and the actions of the row's script. The script may wait without a limit:
 * the stage interrupts it and closes its clients when the time is over.
 */
final class Stage implements AutoCloseable {
    /** The limit for the part before {@link #begin}, which creates the data. */
    private static final int PREPARATION_SECONDS = 60;

    private static final int LIMIT_SECONDS = 25;
    private static final int WARM_UP_MILLIS = 1_000;
    private static final int POLL_MILLIS = 50;
    private static final int VISIT_SESSION_MILLIS = 4_000;

    final PeerNetwork network;
    final Machines machines;
    final RunningEnsemble servers;
    final Clients clients;
    final Probes probes;

    /** The leader at the start. */
    final int leader;

    /** The follower that a row harms. */
    final int victim;

    /** A follower that a row harms only together with all servers. */
    final int bystander;

    private final Condition row;
    private final List<String> javaOptions;
    private final Thread player = new Thread(this::play, "script");
    private volatile long deadlineNanos;
    private volatile boolean hasBegun;
    private volatile boolean hasEnded;
    private volatile double figure = Reading.UNFINISHED;
    private volatile String problem = "";

    /** Starts the servers, and waits until they serve. */
    Stage(Condition row, Contender system, Path folder, List<String> options) throws IOException, InterruptedException {
        this.row = row;
        javaOptions = new ArrayList<>(options);
        if (row.has(Trait.SMALL_HEAP)) {
            javaOptions.addAll(List.of("-Xms128m", "-Xmx256m"));
        }
        network = new PeerNetwork(0, row.servers());
        machines = new Machines(row, network);
        try {
            servers = RunningEnsemble.startIn(machines, system, row.servers(), folder, javaOptions);
        } catch (IOException | InterruptedException e) {
            network.close();
            throw e;
        }
        leader = servers.leader();
        victim = follower(1);
        bystander = follower(2);
        clients = new Clients(
                IntStream.range(0, row.servers()).mapToObj(servers::address).toList());
        probes = new Probes(clients, row.servers(), bystander);
    }

    /** Returns the index of a follower at the start, counted from 1. */
    int follower(int number) {
        return (leader + number) % row.servers();
    }

    /** Starts the measuring clients, and begins the measurement after a warm-up. */
    void begin() throws InterruptedException {
        begin(LIMIT_SECONDS);
    }

    void begin(int limitSeconds) throws InterruptedException {
        probes.start();
        Thread.sleep(WARM_UP_MILLIS);
        probes.restart();
        deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
        hasBegun = true;
    }

    /** Lets the present condition last. The holder of the lock dies after its first second. */
    void endure(int millis) throws InterruptedException {
        Thread.sleep(1_000);
        probes.killHolder();
        Thread.sleep(millis - 1_000L);
    }

    void setFigure(double seconds) {
        figure = seconds;
    }

    /** Makes the time since then the row's figure. */
    void setFigureSince(long nanos) {
        setFigure((System.nanoTime() - nanos) / 1e9);
    }

    /** Waits until all writers are served, and returns the longest time without any write. */
    double awaitGap() throws InterruptedException {
        probes.awaitWrites();
        return probes.writes.gapSeconds();
    }

    /** Returns the server that leads now. */
    int awaitLeader() throws InterruptedException {
        int found = servers.findLeader();
        while (found < 0) {
            Thread.sleep(POLL_MILLIS);
            found = servers.findLeader();
        }
        return found;
    }

    void kill(int server) throws IOException, InterruptedException {
        machines.onStop(server);
        servers.kill(server);
    }

    void stop(int server) throws IOException, InterruptedException {
        servers.stop(server);
        machines.onStop(server);
    }

    void launch(int server) throws IOException {
        servers.launchAgain(server, javaOptions);
    }

    /** Waits until a server accepts a new session and answers its {@code sync}, which it cannot do before it has caught up. */
    void awaitServing(int server) throws IOException, InterruptedException {
        try (ProbeSession visitor = new ProbeSession(List.of(servers.address(server)), 0, VISIT_SESSION_MILLIS)) {
            Thread visit = clients.start(() -> visitor.insist(new ClientRequest.Sync(ProbeSession.path("/"))));
            while (visit.isAlive()) {
                if (!servers.isRunning(server)) {
                    throw new IOException("server " + (server + 1) + " has exited");
                }
                visit.join(POLL_MILLIS);
            }
        }
    }

    /** Starts the script. */
    void start() {
        deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PREPARATION_SECONDS);
        player.setDaemon(true);
        player.start();
    }

    /** Returns true if the script has ended, or its time is over. */
    boolean isOver() {
        return !player.isAlive() || System.nanoTime() - deadlineNanos > 0;
    }

    /** Returns the figures, and ends the script and the clients. */
    Reading finish() {
        Map<Gauge, Double> values = new EnumMap<>(Gauge.class);
        String reason = problem;
        if (hasBegun) {
            probes.report(values, hasEnded);
            values.put(Gauge.OWN, figure);
        }
        if (reason.isEmpty() && !hasEnded) {
            reason = hasBegun ? "the time is over" : "the preparation took more than " + PREPARATION_SECONDS + " s";
        }
        player.interrupt();
        clients.close();
        return new Reading(values, reason);
    }

    /** Copies the logs of the servers to files that begin with this path. */
    void keepLogs(Path prefix) throws IOException {
        for (int i = 0; i < row.servers(); i++) {
            Path copy = prefix.resolveSibling(prefix.getFileName() + "-server" + (i + 1) + ".log");
            Files.copy(servers.log(i), copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Override
    public void close() throws IOException {
        player.interrupt();
        clients.close();
        try (network;
                servers) {
            // A paused server would not react to SIGTERM.
            killAll();
            // The script may just have started a server.
            player.join();
            killAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void killAll() throws InterruptedException {
        for (int i = 0; i < row.servers(); i++) {
            servers.kill(i);
        }
    }

    private void play() {
        try {
            playScript();
            // The other figures also count if a server has exited.
            if (hasBegun) {
                probes.killHolder();
                probes.awaitLock();
                probes.awaitWrites();
                hasEnded = true;
            }
        } catch (InterruptedException e) {
            // The time is over, and finish has reported that.
            Thread.currentThread().interrupt();
        }
    }

    private void playScript() throws InterruptedException {
        try {
            row.script().play(this);
            machines.checkEffect();
        } catch (IOException | RuntimeException e) {
            problem = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
        }
    }
}
