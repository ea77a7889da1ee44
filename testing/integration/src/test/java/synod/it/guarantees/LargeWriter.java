package synod.it.guarantees;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;

/** A client that sends 5 MB at once when a fault asks for it. */
record LargeWriter(Crowd crowd, int home) {
    static final String PATH = "/large";
    private static final int WRITES = 50;
    private static final int BYTES = 100_000;

    void run() throws Exception {
        try (RecordedSession session = new RecordedSession(crowd, home, RecordedSession.LONG_MILLIS)) {
            session.repeat(200, () -> {
                if (crowd.dueLargeWrites.remove(home)) {
                    write(session);
                }
            });
        }
    }

    private void write(RecordedSession session) throws KeeperException {
        byte[] data = new byte[BYTES];
        new SplittableRandom(home).nextBytes(data);
        for (CompletableFuture<Integer> reply :
                Stream.generate(() -> session.write(PATH, data)).limit(WRITES).toList()) {
            RecordedSession.await(reply);
            crowd.count("large writes");
        }
    }
}
