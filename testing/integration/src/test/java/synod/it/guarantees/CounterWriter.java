package synod.it.guarantees;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import synod.check.ClientHistory;
import synod.check.ClientHistory.Read;

/** The only writer of a counter. It reads the counter before and after each write, and so after each reconnect. */
final class CounterWriter {
    private static final long PAUSE_MILLIS = 500;
    private static final long PATIENCE_MILLIS = 500;

    private final Crowd crowd;
    private final int home;
    private final SplittableRandom random;
    private long value;

    CounterWriter(Crowd crowd, int home, SplittableRandom random) {
        this.crowd = crowd;
        this.home = home;
        this.random = random;
    }

    static String path(int server) {
        return "/counter" + server;
    }

    void run() throws Exception {
        try (RecordedSession session = new RecordedSession(crowd, home, RecordedSession.LONG_MILLIS)) {
            if (session.hold()) {
                session.repeat(PAUSE_MILLIS, () -> {
                    read(session);
                    crowd.attempt(() -> write(session));
                    session.complete(() -> read(session));
                });
                // The library can give up a session that still exists, and whose last write may still happen.
                session.awaitEnd();
            }
        }
    }

    /** The create of the ephemeral znode has ordered this session after the earlier ones, as a sync does. */
    private void read(RecordedSession session) throws KeeperException, InterruptedException {
        long askedAt = crowd.now();
        long seen =
                ByteBuffer.wrap(session.client.getData(path(home), false, null)).getLong();
        crowd.history.read(path(home), new Read(seen, false, true, askedAt, crowd.now()));
    }

    private void write(RecordedSession session) throws KeeperException {
        value++;
        long askedAt = crowd.now();
        long answeredAt = ClientHistory.NEVER;
        try {
            CompletableFuture<Integer> reply = session.write(
                    path(home), ByteBuffer.allocate(Long.BYTES).putLong(value).array());
            // The next read then reaches a server at which the write still waits.
            if (random.nextBoolean() && isSlow(reply)) {
                session.reconnect();
            }
            RecordedSession.await(reply);
            answeredAt = crowd.now();
            crowd.count(Verdict.WRITES);
        } finally {
            crowd.history.wrote(path(home), value, askedAt, answeredAt);
        }
    }

    private static boolean isSlow(CompletableFuture<Integer> reply) {
        return reply.thenApply(code -> false)
                .completeOnTimeout(true, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
