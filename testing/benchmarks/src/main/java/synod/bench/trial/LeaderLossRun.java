package synod.bench.trial;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/** Stops the leader of three servers repeatedly with one signal, while clients of all servers write. */
final class LeaderLossRun implements TrialRun {
    private static final int SERVERS = 3;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CALM_NANOS = 2 * SECOND_NANOS;
    private static final long MINIMUM_NANOS = 3 * SECOND_NANOS;
    private static final long LIMIT_NANOS = 30 * SECOND_NANOS;
    private static final long STEP_NANOS = SECOND_NANOS / 50;

    /** A client that waits longer for a write counts as not served. */
    private static final long SERVED_NANOS = SECOND_NANOS / 10;

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private final TrialSettings settings;
    private final Trial trial;

    /** @param trial the one to measure: KILL, TERMINATE or STOP */
    LeaderLossRun(TrialSettings settings, Trial trial) {
        this.settings = settings;
        this.trial = trial;
    }

    @Override
    public List<Trial> trials() {
        return List.of(trial);
    }

    @Override
    public int servers() {
        return SERVERS;
    }

    @Override
    public List<String> javaOptions(Contender contender) {
        return settings.javaOptions();
    }

    @Override
    public Duration limit() {
        return Duration.ofMinutes(1).plusMinutes(2L * settings.faults());
    }

    @Override
    public String description(Trial wanted) {
        String common = String.format(
                Locale.ROOT,
                "%d servers with default settings lose their leader %d times. Each server has three clients: two write 5 ms"
                        + " after each reply, and one writes every 40 ms without waiting for replies. A client that loses its"
                        + " connection tries the next server at once and keeps its session. The time until every client has"
                        + " written again is the longest wait of one client for a successful write, at most 30 s.",
                SERVERS,
                settings.faults());
        return trial == Trial.STOP
                ? common
                        + " The stopped server gets SIGCONT when all clients of the other servers write again, but not before"
                        + " 3 s. Its own clients keep their connections and count only after SIGCONT."
                : common + " Then the benchmark restarts the server, and continues when all three serve clients.";
    }

    @Override
    public void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        WarmUp.run(ensemble);
        for (int i = 0; i < settings.faultsOfRound(round); i++) {
            ensemble.awaitReady();
            int leader = ensemble.leader();
            try (Writers writers = Writers.open(addresses(ensemble))) {
                writers.runUntil(System.nanoTime() + CALM_NANOS);
                long now = System.nanoTime();
                double calm = writers.longestWait(now - SECOND_NANOS, now, Writers.NONE) / 1e6;
                figures.accept(Figure.information(trial, "longest wait of a client in the second before", "ms", calm));
                loseLeader(ensemble, leader, writers, figures);
                figures.accept(Figure.information(trial, "sessions expired", "", writers.expired()));
            }
            if (trial != Trial.STOP) {
                ensemble.launchAgain(leader, javaOptions(ensemble.contender()));
            }
        }
    }

    private void loseLeader(RunningEnsemble ensemble, int leader, Writers writers, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        switch (trial) {
            case KILL -> measure(writers, "SIGKILL", () -> ensemble.kill(leader), Writers.NONE, figures);
            case TERMINATE -> measure(writers, "SIGTERM", () -> ensemble.stop(leader), Writers.NONE, figures);
            case STOP -> {
                try {
                    measure(writers, "SIGSTOP", () -> ensemble.signal(leader, "STOP"), leader, figures);
                } finally {
                    ensemble.signal(leader, "CONT");
                }
                measure(writers, "SIGCONT", () -> {}, Writers.NONE, figures);
            }
            default -> throw new IllegalStateException(trial + " loses no leader");
        }
    }

    /**
     * Measures until every client is served again, and at least 3 s.
     *
     * @param silent index of the server that keeps its connections but does not answer, or {@link Writers#NONE}
     */
    private void measure(Writers writers, String signal, Action fault, int silent, Consumer<Figure> figures)
            throws IOException, InterruptedException {
        long before = System.nanoTime();
        FutureTask<Boolean> done = startThread(fault);
        while (!done.isDone()) {
            writers.runUntil(System.nanoTime() + STEP_NANOS);
        }
        try {
            done.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot send the signal: " + e.getMessage(), e);
        }
        long after = System.nanoTime();
        writers.runUntil(after + MINIMUM_NANOS);
        while (!writers.areServed(SERVED_NANOS, silent) && System.nanoTime() - after < LIMIT_NANOS) {
            writers.runUntil(System.nanoTime() + STEP_NANOS);
        }
        double gap = writers.successes().longestGap(before, System.nanoTime()) / 1e6;
        figures.accept(Figure.compared(trial, "longest gap without a successful write after " + signal, "ms", gap));
        double wait = writers.longestWait(before, after + SECOND_NANOS, silent) / 1e6;
        figures.accept(Figure.compared(trial, "time until every client has written again after " + signal, "ms", wait));
    }

    /** Runs the action in a separate thread, because it can take some time and the clients must continue. */
    private static FutureTask<Boolean> startThread(Action action) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            action.run();
            return true;
        });
        Thread thread = new Thread(task, "fault");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private static List<InetSocketAddress> addresses(RunningEnsemble ensemble) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (int i = 0; i < ensemble.size(); i++) {
            addresses.add(ensemble.address(i));
        }
        return addresses;
    }
}
