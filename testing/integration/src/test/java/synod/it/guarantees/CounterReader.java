package synod.it.guarantees;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.apache.zookeeper.KeeperException;
import synod.check.ClientHistory.Read;

/** A reader of all counters. Plain reads need a session of their own, because they would wait behind a sync. */
record CounterReader(Crowd crowd, int home, boolean isSynced, SplittableRandom random) {
    private static final long PAUSE_MILLIS = 250;

    void run() throws Exception {
        try (RecordedSession session = new RecordedSession(crowd, home, RecordedSession.LONG_MILLIS)) {
            if (session.hold()) {
                session.repeat(PAUSE_MILLIS, () -> read(session));
            }
        }
    }

    private void read(RecordedSession session) throws KeeperException, InterruptedException {
        String path = CounterWriter.path(1 + random.nextInt(crowd.ports.size()));
        long askedAt = crowd.now();
        if (isSynced) {
            session.sync();
        }
        long value = ByteBuffer.wrap(session.client.getData(path, false, null)).getLong();
        crowd.history.read(path, new Read(value, isSynced, false, askedAt, crowd.now()));
    }
}
