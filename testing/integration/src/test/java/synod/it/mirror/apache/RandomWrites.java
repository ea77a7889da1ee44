package synod.it.mirror.apache;

import static synod.testkit.Await.await;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Writes of all kinds to a few paths below {@code /busy}, so that znodes often change between two reads of a mirror. */
final class RandomWrites implements AutoCloseable {
    private static final int WINDOW = 50;

    private final ZooKeeper client;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Semaphore window = new Semaphore(WINDOW);
    private final AtomicInteger answered = new AtomicInteger();
    private final CompletableFuture<Void> thread;
    private volatile boolean isClosed;

    RandomWrites(ZooKeeper client, int perSecond) {
        this.client = client;
        this.thread = CompletableFuture.runAsync(() -> run(perSecond), work -> new Thread(work, "writes").start());
    }

    private void run(int perSecond) {
        for (long due = System.nanoTime(); !isClosed; due += 1_000_000_000L / perSecond) {
            LockSupport.parkNanos(due - System.nanoTime());
            window.acquireUninterruptibly();
            write();
        }
        window.acquireUninterruptibly(WINDOW);
    }

    private void write() {
        StringBuilder name = new StringBuilder("/busy");
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            name.append('/').append(random.nextInt(3));
        }
        String path = name.toString();
        byte[] data = OldEnsembles.bytes(Integer.toString(random.nextInt()));
        CreateMode mode = random.nextInt(4) == 0 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        Op create = Op.create(path, data, Ids.OPEN_ACL_UNSAFE, mode);
        switch (random.nextInt(8)) {
            case 0, 1 -> send(List.of(create));
            case 2, 3 -> send(List.of(Op.delete(path, -1)));
            case 4 -> send(List.of(Op.setData(path, data, -1)));
            case 5 -> send(List.of(Op.delete(path, -1), create));
            case 6 ->
                send(List.of(Op.create("/queue/n-", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL)));
            default ->
                client.setACL(
                        path,
                        OldEnsembles.acl(OldEnsembles.user("u" + random.nextInt(5))),
                        -1,
                        (code, same, context, stat) -> onAnswer(),
                        null);
        }
    }

    private void send(List<Op> parts) {
        client.multi(parts, (code, path, context, results) -> onAnswer(), null);
    }

    /** Many writes are refused, on purpose. */
    private void onAnswer() {
        answered.incrementAndGet();
        window.release();
    }

    int answered() {
        return answered.get();
    }

    /** Waits for further writes. */
    void awaitMore(int count) {
        int wanted = answered.get() + count;
        await("further writes").until(() -> answered.get() >= wanted);
    }

    /** Returns after the last answer. */
    @Override
    public void close() {
        isClosed = true;
        thread.join();
    }
}
