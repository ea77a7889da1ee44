package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Health;
import synod.replica.catchup.CatchUpNote;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.wire.zookeeper.OpCode;

/** A follower whose disk takes nothing can answer no write once its memory is full. The other servers can. */
@Tag("full")
final class StalledDiskTest {
    private static final String LARGE = "x".repeat(500_000);

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);
    private Ensemble.Node follower;
    private TestClient writer;
    private TestClient client;

    @BeforeEach
    void start() {
        // With only short sessions, the lag alone would end the service before the disk's own limit does.
        RealSizes.restart(ensemble, 64 << 20, settings -> settings.withZooKeeper(ZooKeeperSettings.defaults(2_000)));
        writer = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        writer.create("/n", "", 0);
        follower = ensemble.follower();
        client = TestClient.connect(ensemble, follower, 8_000);
    }

    private void fillMemory() {
        for (int i = 0; i < 20; i++) {
            assertThat(writer.set("/n", LARGE, -1).error()).isZero();
        }
    }

    /** Keeps both sessions alive. */
    private void run(int millis, boolean isWriting) {
        for (int ran = 0; ran < millis; ran += 200) {
            assertThat((isWriting ? writer.set("/n", "", -1) : writer.get("/", false)).error())
                    .isZero();
            if (!client.closed) {
                client.send(OpCode.GET_DATA, TestClient.readBody("/", false));
            }
            ensemble.run(200);
        }
    }

    @Test
    void itSendsItsClientsAwayAndServesAgainWithItsDisk() {
        follower.diskStalledUntil = Long.MAX_VALUE;
        fillMemory();
        run(2_400, true);
        assertThat(follower.status().serving()).isTrue();

        run(2_400, true);
        assertThat(follower.status().serving()).isFalse();
        assertThat(client.closed).isTrue();
        assertThat(follower.notes)
                .filteredOn(CatchUpNote.WaitsForDisk.class::isInstance)
                .hasSize(1);

        writer.set("/n", "newest", -1);
        follower.diskStalledUntil = 0;
        ensemble.runUntilServing();
        assertThat(TestClient.data(TestClient.connect(ensemble, follower, 8_000).get("/n", false)))
                .isEqualTo("newest");
    }

    @Test
    void aFullDiskEndsTheWaitOfItsClientsAtOnce() {
        follower.diskStalledUntil = Long.MAX_VALUE;
        fillMemory();
        follower.replica().onJournalFull();
        run(1_000, true);
        assertThat(client.closed).isTrue();

        follower.diskStalledUntil = 0;
        ensemble.runUntilServing();
    }

    @Test
    void withoutFreeSpaceItCannotReplaceAnotherVoter() {
        run(1_000, true);
        assertThat(health(ensemble.leader()).failuresTolerated()).isEqualTo(1);
        follower.replica().onSpace(true);
        run(1_000, true);
        assertThat(ensemble.all()).allMatch(node -> health(node).failuresTolerated() == 0);
        assertThat(client.closed).isFalse();

        follower.replica().onSpace(false);
        run(1_000, true);
        assertThat(health(ensemble.leader()).failuresTolerated()).isEqualTo(1);
    }

    @Test
    void bothServersKnowThatWritesHaveStoppedWhenTheThirdIsGone() {
        Ensemble.Node leader = ensemble.leader();
        follower.diskStalledUntil = Long.MAX_VALUE;
        run(4_000, true);
        assertThat(ensemble.all()).noneMatch(node -> health(node).areWritesStopped());

        ensemble.all().stream()
                .filter(node -> node != leader && node != follower)
                .forEach(Ensemble.Node::crash);
        ensemble.run(1_000);
        assertThat(health(leader).areWritesStopped()).isTrue();
        assertThat(health(follower).areWritesStopped()).isTrue();

        follower.diskStalledUntil = 0;
        ensemble.run(1_000);
        assertThat(health(leader).areWritesStopped()).isFalse();
    }

    private Health health(Ensemble.Node node) {
        return node.replica().log().health(ensemble.nanos());
    }

    @Test
    void itWaitsLongerWhileTheOthersChooseNothing() {
        follower.diskStalledUntil = Long.MAX_VALUE;
        fillMemory();
        run(5_000, false);
        assertThat(follower.status().serving()).isTrue();

        run(10_000, false);
        assertThat(client.closed).isTrue();
    }

    @Test
    void itKeepsItsClientsWhileItsMemoryHasRoom() {
        follower.diskStalledUntil = Long.MAX_VALUE;
        run(10_000, true);

        assertThat(follower.status().serving()).isTrue();
        assertThat(client.closed).isFalse();
    }

    @Test
    void shortStallsDoNotAddUp() {
        for (int stall = 0; stall < 3; stall++) {
            follower.diskStalledUntil = Long.MAX_VALUE;
            fillMemory();
            run(2_000, true);
            follower.diskStalledUntil = 0;
            run(1_000, true);
        }

        assertThat(follower.notes).noneMatch(CatchUpNote.WaitsForDisk.class::isInstance);
        assertThat(client.closed).isFalse();
    }
}
