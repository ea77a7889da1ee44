package synod.it.guarantees;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;
import synod.check.ClientHistory;
import synod.testkit.Await;
import synod.testkit.Cluster;

/** The threads of all clients, with their clock and the state that they share. Thread-safe. */
final class Crowd implements AutoCloseable {
    /** Faults explain these errors. Each other error fails the test. */
    private static final Set<Code> EXPECTED =
            Set.of(Code.CONNECTIONLOSS, Code.SESSIONEXPIRED, Code.SESSIONMOVED, Code.THROTTLEDOP);

    private static final long POLL_MILLIS = 200;

    /** A part of the work of a client. */
    interface Work {
        void run() throws Exception;
    }

    final ClientHistory history = new ClientHistory();
    final List<Integer> ports;
    final Set<RecordedSession> sessions = ConcurrentHashMap.newKeySet();

    /** The owners of the ephemeral znodes that no rival has found free yet, by path. */
    final Map<String, RecordedSession> owners = new ConcurrentHashMap<>();

    final Set<Integer> faultyServers = ConcurrentHashMap.newKeySet();

    /** The servers at which a client is to send large writes. */
    final Set<Integer> dueLargeWrites = ConcurrentHashMap.newKeySet();

    private final long startNanos = System.nanoTime();
    private final CountDownLatch end = new CountDownLatch(1);
    private final Queue<FutureTask<Boolean>> clients = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    /** @param ports the client ports of the servers 1, 2, ... */
    Crowd(List<Integer> ports) {
        this.ports = ports;
    }

    long now() {
        return System.nanoTime() - startNanos;
    }

    /** Starts a client that repeats its work until the end of the run. */
    void start(String name, Work work) {
        FutureTask<Boolean> client = new FutureTask<>(() -> {
            while (pause(POLL_MILLIS)) {
                attempt(work);
            }
            return true;
        });
        clients.add(client);
        Thread thread = new Thread(client, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns false, and counts the error, if a fault has ended the work. */
    boolean attempt(Work work) throws Exception {
        try {
            work.run();
            return true;
        } catch (KeeperException e) {
            if (!EXPECTED.contains(e.code())) {
                throw e;
            }
            count(e.code().name());
            return false;
        }
    }

    /** Sets the pace of a client. Returns false as soon as the run has ended. */
    boolean pause(long millis) throws InterruptedException {
        return !end.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Lets a client do nothing while a condition is true. Returns false as soon as the run has ended. */
    boolean idleWhile(BooleanSupplier condition) throws InterruptedException {
        boolean isRunning = pause(0);
        while (isRunning && condition.getAsBoolean()) {
            isRunning = pause(POLL_MILLIS);
        }
        return isRunning;
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    Map<String, Integer> counts() {
        return new TreeMap<>(counts);
    }

    /** Brings the clients back to their servers, so that the next fault finds some. */
    void bringHome() {
        Await.await("all clients are at their servers")
                .pollInterval(Duration.ofMillis(POLL_MILLIS))
                .until(() -> {
                    List<RecordedSession> away =
                            sessions.stream().filter(RecordedSession::isAway).toList();
                    away.forEach(RecordedSession::moveHome);
                    return away.isEmpty();
                });
    }

    /** Ends all clients, and fails if one of them has failed or hangs. */
    @Override
    public void close() {
        end.countDown();
        long deadline = System.nanoTime() + Cluster.MAX_WAIT.toNanos();
        Assertions.assertAll(
                "clients",
                clients.stream()
                        .<Executable>map(
                                client -> () -> client.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)));
    }
}
