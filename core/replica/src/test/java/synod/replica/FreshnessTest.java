package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.journal.MemoryDisk;

/** Tests when a server trusts its state for readers without a session. */
final class FreshnessTest {
    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    @BeforeEach
    void start() {
        ensemble.runUntilServing();
    }

    private Freshness of(Ensemble.Node node) {
        return node.replica().freshness(ensemble.now());
    }

    private long boundMillis() {
        return TimeUnit.NANOSECONDS.toMillis(
                ensemble.node(1).settings.zookeeper().maxAgeNanos());
    }

    @Test
    void idleServersStayCurrentThroughAFailover() {
        for (int round = 0; round < 2; round++) {
            long end = ensemble.now() + TimeUnit.MILLISECONDS.toNanos(2 * boundMillis());
            ensemble.runUntil("twice the bound", () -> {
                ensemble.all().stream()
                        .filter(Ensemble.Node::isUp)
                        .forEach(node -> assertThat(of(node)).isEqualTo(Freshness.CURRENT));
                return ensemble.now() >= end;
            });
            ensemble.leader().crash();
        }
    }

    @Test
    void serverWithAnEmptyDiskCatchesUpUntilItHasEveryEarlierWrite() {
        TestClient client = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        for (int i = 0; i < 30; i++) {
            client.create("/n" + i, "", 0);
        }
        long slot = ensemble.leader().replica().appliedSlot();
        Ensemble.Node wiped = ensemble.follower();
        wiped.crash();
        wiped.disk = new MemoryDisk();
        wiped.start();

        ensemble.runUntil("the end of the catch-up", () -> of(wiped) != Freshness.CATCHING_UP);

        assertThat(of(wiped)).isEqualTo(Freshness.CURRENT);
        assertThat(wiped.replica().appliedSlot()).isGreaterThanOrEqualTo(slot);
    }

    @Test
    void leaderAndFollowerAreStaleBeyondTheBoundUntilTheyReturn() {
        for (Ensemble.Node node : new Ensemble.Node[] {ensemble.follower(), ensemble.leader()}) {
            node.cut = true;
            ensemble.run(boundMillis() / 2);
            assertThat(of(node)).isEqualTo(Freshness.CURRENT);
            ensemble.run(boundMillis() / 2);
            assertThat(of(node)).isEqualTo(Freshness.STALE);
            node.cut = false;
            ensemble.runUntil("its return", () -> of(node) == Freshness.CURRENT);
        }
    }

    @Test
    void pausedServerIsNotCurrentBeforeItsNextTurn() {
        long later = ensemble.now() + TimeUnit.MILLISECONDS.toNanos(boundMillis());
        assertThat(ensemble.follower().replica().freshness(later)).isNotEqualTo(Freshness.CURRENT);
    }

    @Test
    void restartedServerLooksForALeaderBeforeItOffersItsStaleState() {
        ensemble.all().forEach(Ensemble.Node::crash);
        Ensemble.Node alone = ensemble.node(1);
        alone.start();
        ensemble.run(boundMillis() / 2);
        assertThat(of(alone)).isEqualTo(Freshness.CATCHING_UP);
        ensemble.run(boundMillis() / 2);
        assertThat(of(alone)).isEqualTo(Freshness.STALE);
    }
}
