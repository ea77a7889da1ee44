package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.multipaxos.ConsensusNote;
import synod.service.zookeeper.ZooKeeperSettings;

/** Tests that large values, slow links and paused servers cause no repeated work, no elections and no lost connections. */
@Tag("full")
final class SlowServersTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final String LARGE = "v".repeat(600_000);

    /** A large value takes two seconds, which is longer than every timeout of an election. */
    private static final int SLOW_BYTES_PER_MILLI = 300;

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    /** Restarts all nodes with the sizes of a server with 256 MB. */
    private TestClient withRealSizes() {
        RealSizes.restart(ensemble, 256 << 20, settings -> settings);
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        writer.create("/n", "", 0);
        return writer;
    }

    private void write(TestClient writer, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(writer.set("/n", LARGE, -1).error()).isZero();
        }
        ensemble.run(100);
    }

    private void restartAll() {
        ensemble.all().forEach(Ensemble.Node::crash);
        ensemble.all().forEach(node -> node.notes.clear());
        ensemble.all().forEach(Ensemble.Node::start);
    }

    private long campaigns() {
        return ensemble.all().stream()
                .flatMap(node -> node.notes.stream())
                .filter(ConsensusNote.Campaigning.class::isInstance)
                .count();
    }

    @Test
    void anElectionAfterACrashCarriesOneWindowOnceOverSlowLinks() {
        write(withRealSizes(), 15);
        ensemble.bytesPerMilli = SLOW_BYTES_PER_MILLI;
        restartAll();
        ensemble.runUntilServing();

        assertThat(campaigns()).isLessThanOrEqualTo(2);
        assertThat(ensemble.sentBytes)
                .as("three values on two links in two phases, and a spare copy")
                .isLessThan(2 * 3 * 2 * 2L * LARGE.length());
        assertThat(TestClient.data(
                        TestClient.connect(ensemble, ensemble.follower(), 8_000).get("/n", false)))
                .isEqualTo(LARGE);
    }

    /** ZooKeeper's election alone waits 200 ms. */
    @Test
    void theLeaseOfACrashedLeaderOnShortLinksEndsWithinTwoHeartbeats() {
        withRealSizes();
        ensemble.run(1_000);
        Ensemble.Node follower = ensemble.follower();
        TestClient writer = TestClient.connect(ensemble, follower, 8_000);
        long crashedAt = ensemble.now();
        ensemble.leader().crash();

        assertThat(writer.set("/n", "", -1).error()).isZero();
        assertThat(ensemble.now() - crashedAt).isLessThan(120 * MILLISECOND);
    }

    @Test
    void anElectionAfterACleanStopCarriesNoValues() {
        write(withRealSizes(), 3);
        ensemble.all().forEach(node -> node.replica().onStop());
        ensemble.run(5);
        ensemble.bytesPerMilli = SLOW_BYTES_PER_MILLI;
        restartAll();
        ensemble.runUntilServing();

        assertThat(ensemble.sentBytes).isLessThan(LARGE.length());
    }

    @Test
    void serversThatRunATwentiethOfTheTimeElectALeader() {
        write(withRealSizes(), 15);
        restartAll();
        for (int millis = 0;
                !ensemble.all().stream().allMatch(node -> node.status().serving());
                millis++) {
            assertThat(millis).as("milliseconds without service").isLessThan(60_000);
            for (Ensemble.Node node : ensemble.all()) {
                if ((millis + 170 * node.id.value()) % 500 == 0) {
                    node.pausedUntil = ensemble.now() + 475 * MILLISECOND;
                }
            }
            ensemble.run(1);
        }
    }

    @Test
    void aLargeWriteCrossesEachSlowLinkOnceAndKeepsTheLeader() {
        withRealSizes();
        TestClient writer = TestClient.connect(ensemble, ensemble.follower(), 8_000);
        ensemble.all().forEach(node -> node.notes.clear());
        ensemble.bytesPerMilli = SLOW_BYTES_PER_MILLI / 2 * 3;
        write(writer, 1);

        assertThat(campaigns()).isZero();
        assertThat(writer.closed).isFalse();
        assertThat(ensemble.sentBytes).as("three copies and a spare one").isLessThan(5L * LARGE.length());
    }

    @Test
    void aFollowerCatchesUpOverASlowLinkWithFewCopies() {
        TestClient writer = withRealSizes();
        Ensemble.Node late = ensemble.follower();
        late.crash();
        write(writer, 10);
        ensemble.bytesPerMilli = 3 * SLOW_BYTES_PER_MILLI;
        late.start();
        ensemble.runUntilServing();

        assertThat(ensemble.sentBytes).isLessThan(13L * LARGE.length());
    }

    @Test
    void aPausedFollowerKeepsItsClients() {
        ensemble.runUntilServing();
        Ensemble.Node follower = ensemble.follower();
        TestClient client = TestClient.connect(ensemble, follower, 8_000);
        for (int pause = 0; pause < 3; pause++) {
            follower.pausedUntil = ensemble.now() + 1_500 * MILLISECOND;
            ensemble.run(1_502);
        }
        ensemble.run(500);

        assertThat(follower.notes).noneMatch(ReplicaNote.NotHeard.class::isInstance);
        assertThat(client.create("/n", "", 0).error()).isZero();
    }

    @Test
    void aPauseDoesNotCountAsTimeWithoutALeader() {
        // With only short sessions, the lag alone would end the service.
        RealSizes.restart(ensemble, 64 << 20, settings -> settings.withZooKeeper(ZooKeeperSettings.defaults(2_000)));
        Ensemble.Node follower = ensemble.follower();
        follower.cut = true;
        ensemble.runUntil("it misses the leader", () -> follower.status().leader() == null);
        follower.pausedUntil = ensemble.now() + 5_000 * MILLISECOND;
        ensemble.run(5_010);

        assertThat(follower.status().serving()).isTrue();
    }

    @Test
    void aServerWithoutALeaderClosesEachConnectionWhenItsSessionIsInDanger() {
        ensemble.runUntilServing();
        Ensemble.Node follower = ensemble.follower();
        TestClient hasty = TestClient.connect(ensemble, follower, 2_500);
        TestClient patient = TestClient.connect(ensemble, follower, 8_000);
        follower.cut = true;
        long cutAt = ensemble.now();
        ensemble.runUntil("it stops serving", () -> !follower.status().serving());
        assertThat(hasty.closed).isTrue();
        assertThat(patient.closed).isFalse();

        ensemble.runUntil("it closes the other connection", () -> patient.closed);
        // Five twelfths of the timeout. The last ping before the cut may be a third of it older.
        assertThat(ensemble.now() - cutAt).isBetween(3_333 * MILLISECOND, 4_000 * MILLISECOND);
    }

    @Test
    void aConnectionOutlastsAnOutageThatIsShortForItsSession() {
        ensemble.runUntilServing();
        Ensemble.Node follower = ensemble.follower();
        TestClient client = TestClient.connect(ensemble, follower, 8_000);
        follower.mute = true;
        ensemble.runUntil("it stops serving", () -> !follower.status().serving());
        follower.mute = false;
        ensemble.runUntilServing();
        ensemble.run(3_000);

        assertThat(client.create("/n", "", 0).error()).isZero();
    }
}
