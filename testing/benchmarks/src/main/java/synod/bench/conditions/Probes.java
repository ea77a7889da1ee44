package synod.bench.conditions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** The measuring clients: a writer at each server, the holder of a lock, and a client that waits for this lock. */
final class Probes {
    private static final int SESSION_MILLIS = 10_000;
    private static final int HOLDER_SESSION_MILLIS = 4_000;
    private static final int WRITE_PAUSE_MILLIS = 20;
    private static final int READ_PAUSE_MILLIS = 100;
    private static final int VALUE_BYTES = 100;
    private static final String LOCK = "/lock";
    private static final ClientRequest FIND_LOCK = new ClientRequest.Exists(ProbeSession.path(LOCK), false);

    final WriteTimes writes;

    private final Clients clients;
    private final List<ProbeSession> writers = new ArrayList<>();
    private final ProbeSession holder;
    private final ProbeSession waiter;
    private final CountDownLatch lockIsFree = new CountDownLatch(1);
    private volatile @Nullable Long deathNanos;
    private volatile double lockSeconds = Reading.UNFINISHED;
    private volatile boolean isLockLost;
    private volatile int earlierDisconnects;

    /** @param home the server of the two clients of the lock */
    Probes(Clients clients, int servers, int home) throws InterruptedException {
        this.clients = clients;
        this.writes = new WriteTimes(servers);
        for (int i = 0; i < servers; i++) {
            writers.add(clients.session(i, SESSION_MILLIS));
        }
        holder = clients.session(home, HOLDER_SESSION_MILLIS);
        waiter = clients.session(home, SESSION_MILLIS);
    }

    /** Starts the clients, and returns when each has its session and the first writes are over. */
    void start() throws InterruptedException {
        for (int i = 0; i < writers.size(); i++) {
            int client = i;
            clients.start(() -> write(client));
        }
        holder.create(LOCK, 0, CreateMode.EPHEMERAL);
        clients.start(() -> {
            while (true) {
                holder.call(FIND_LOCK);
                Thread.sleep(READ_PAUSE_MILLIS);
            }
        });
        waiter.insist(FIND_LOCK);
        clients.start(this::watchLock);
        awaitWrites();
    }

    /** Forgets the warm-up. */
    void restart() {
        writes.restart(System.nanoTime());
        earlierDisconnects = disconnects();
    }

    /** Ends the holder of the lock without a word to the servers. */
    void killHolder() {
        if (deathNanos == null) {
            deathNanos = System.nanoTime();
            holder.close();
        }
    }

    /** Waits until each writer has finished a write that begins now or later. */
    void awaitWrites() throws InterruptedException {
        long now = System.nanoTime();
        while (!writes.haveAllWrittenSince(now)) {
            Thread.sleep(WRITE_PAUSE_MILLIS);
        }
    }

    void awaitLock() throws InterruptedException {
        lockIsFree.await();
    }

    /** Adds the figures. A writer that has had no success for the time of a session has not finished. */
    void report(Map<Gauge, Double> values, boolean hasEnded) {
        boolean isServed = hasEnded
                || writes.haveAllWrittenSince(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(SESSION_MILLIS));
        values.put(Gauge.SLOWEST_WRITE, isServed ? writes.slowestSeconds() : Reading.UNFINISHED);
        values.put(Gauge.DISCONNECTS, (double) disconnects() - earlierDisconnects);
        values.put(
                Gauge.EXPIRED,
                writers.stream().mapToDouble(ProbeSession::expired).sum() + (isLockLost ? 1 : 0));
        values.put(Gauge.ELECTIONS, (double) writes.elections());
        values.put(Gauge.LOCK_FREE, lockSeconds);
    }

    private int disconnects() {
        return writers.stream().mapToInt(ProbeSession::disconnects).sum();
    }

    private void write(int client) throws InterruptedException {
        ProbeSession session = writers.get(client);
        String path = "/writer" + client;
        session.create(path, 0, CreateMode.PERSISTENT);
        ClientRequest write = new ClientRequest.Write(
                new Request.SetData(ProbeSession.path(path), Bytes.wrap(new byte[VALUE_BYTES]), -1));
        while (true) {
            long begin = System.nanoTime();
            session.insist(write);
            writes.add(client, begin, System.nanoTime(), session.lastZxid());
            Thread.sleep(WRITE_PAUSE_MILLIS);
        }
    }

    private void watchLock() throws InterruptedException {
        while (waiter.call(FIND_LOCK) != ErrorCode.NO_NODE.code()) {
            Thread.sleep(READ_PAUSE_MILLIS);
        }
        Long death = deathNanos;
        isLockLost = death == null;
        lockSeconds = death == null ? 0 : (System.nanoTime() - death) / 1e9;
        lockIsFree.countDown();
    }
}
