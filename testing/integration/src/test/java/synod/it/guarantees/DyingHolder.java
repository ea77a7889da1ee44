package synod.it.guarantees;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import synod.testkit.Relay;

/** Holders of an ephemeral znode that die one after the other. Their relays go silent, so no server sees a connection end. */
final class DyingHolder {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Crowd crowd;
    private final int home;
    private final boolean hasOpenWrite;
    private final SplittableRandom random;

    DyingHolder(Crowd crowd, int home, boolean hasOpenWrite, SplittableRandom random) {
        this.crowd = crowd;
        this.home = home;
        this.hasOpenWrite = hasOpenWrite;
        this.random = random;
    }

    void run() throws Exception {
        List<Relay> links = crowd.ports.stream().map(Relay::new).toList();
        try {
            while (crowd.pause(0)) {
                liveAndDie(links);
                links.forEach(link -> link.requests().hold(false));
                links.forEach(link -> link.replies().hold(false));
            }
        } finally {
            links.forEach(Relay::close);
        }
    }

    private void liveAndDie(List<Relay> links) throws Exception {
        try (RecordedSession session = new RecordedSession(
                crowd, home, TIMEOUT_MILLIS, links.stream().map(Relay::port).toList())) {
            if (!session.hold() || !live()) {
                return;
            }
            links.forEach(link -> link.replies().hold(true));
            if (hasOpenWrite) {
                session.client.setData(
                        LargeWriter.PATH,
                        new byte[0],
                        -1,
                        (code, path, context, stat) -> crowd.count("last writes"),
                        null);
                crowd.pause(100);
            }
            links.forEach(link -> link.requests().hold(true));
            session.die(hasOpenWrite);
            session.awaitEnd();
        }
    }

    /** A last write is sent soon after the start of a fault, so that it stays open at the server. */
    private boolean live() throws InterruptedException {
        long until = crowd.now() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(hasOpenWrite ? 60_000 : 15_000));
        return crowd.idleWhile(() -> crowd.now() < until && !(hasOpenWrite && crowd.faultyServers.contains(home)))
                && crowd.pause(random.nextInt(500, 1_500));
    }
}
