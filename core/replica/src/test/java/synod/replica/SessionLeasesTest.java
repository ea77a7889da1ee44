package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.multipaxos.Message;
import synod.replica.log.CloseReason;
import synod.replica.wire.peer.PeerMessage;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.clients.LagNote;
import synod.tree.Paths;
import synod.wire.zookeeper.OpCode;

/** The leases of sessions in whole servers, with ZooKeeper's usual tick. */
@Tag("full")
final class SessionLeasesTest {
    private static final int TIMEOUT = 12_000;
    private static final int REPLY_BYTES = 8_000;

    private final Ensemble ensemble = new Ensemble(
            Membership.ofVoters(1, 2, 3),
            tiny -> ZooKeeperSettings.defaults(2_000)
                    .withLimits(new ClientLimits(
                            ClientLimits.UNLIMITED,
                            REPLY_BYTES,
                            1 << 20,
                            1 << 20,
                            1_000,
                            4_000,
                            new ClientLimits.Loans(0, 0, 0))));
    private Ensemble.Node follower;
    private TestClient client;

    @BeforeEach
    void connect() {
        ensemble.runUntilServing();
        follower = ensemble.follower();
        client = TestClient.connect(ensemble, follower, TIMEOUT);
        client.create("/lock", "", 1);
    }

    private void loseReports(boolean areLost) {
        ensemble.lost = message -> areLost && message instanceof PeerMessage.QuorumBarrier;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 40})
    void readsOfAnIdleClientNeedNoMessage(int delayMillis) {
        ensemble.delayMillis = delayMillis;
        for (int afterPing = 0; afterPing < 600; afterPing += 50) {
            ensemble.run(TIMEOUT / 3);
            client.ping();
            ensemble.run(afterPing);
            client.send(OpCode.GET_DATA, TestClient.readBody("/lock", false));
            ensemble.run(2);
            assertThat(client.answers.pollFirst())
                    .as("%d ms after a ping", afterPing)
                    .isNotNull();
        }
    }

    @Test
    void aClientThatWaitsForItsLeaseWaitsForNoRoutineReport() {
        for (int phase = 0; phase < 200; phase += 10) {
            ensemble.run(TIMEOUT / 2 + phase);
            client.send(OpCode.GET_DATA, TestClient.readBody("/lock", false));
            ensemble.run(20);
            assertThat(client.answers.pollFirst()).as("in phase %d", phase).isNotNull();
        }
    }

    @Test
    void theSuccessorGetsTheSilentSessionsBeforeItsElectionBegins() {
        ensemble.run(TIMEOUT * 3 / 4);
        List<Object> sent = new ArrayList<>();
        ensemble.lost = message -> !sent.add(message instanceof PeerMessage.Paxos paxos ? paxos.message() : message);
        ensemble.leader().handOver();
        ensemble.run(100);
        assertThat(sent.stream().<Class<?>>map(Object::getClass))
                .containsSubsequence(PeerMessage.SilentSessions.class, Message.TimeoutNow.class);
    }

    @Test
    void readWaitsForTheRepetitionOfALostReport() {
        ensemble.run(TIMEOUT / 2);
        loseReports(true);
        client.send(OpCode.GET_DATA, TestClient.readBody("/lock", false));
        ensemble.run(1_000);
        assertThat(client.answers).isEmpty();
        loseReports(false);
        assertThat(client.await().error()).isZero();
    }

    @Test
    void eventsWaitForThePingOfASilentClient() {
        changeAfterSilence(3);
        assertThat(client.events).isEmpty();
        client.ping();
        ensemble.run(20);
        assertThat(client.events).hasSize(3);
    }

    @Test
    void tooManyWaitingEventsCloseTheConnection() {
        changeAfterSilence(30);
        assertThat(client.events).isEmpty();
        assertThat(client.reason).isEqualTo(CloseReason.LEASE_ENDED);
    }

    private void changeAfterSilence(int changes) {
        client.addWatch("/lock", false);
        ensemble.run(TIMEOUT / 3);
        client.ping();
        ensemble.run(TIMEOUT / 2);
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        for (int i = 0; i < changes; i++) {
            writer.set("/lock", "", -1);
        }
        ensemble.run(100);
    }

    /** A server whose reports each start a round bridges these outages in every phase. Routine reports must not shorten them. */
    @ParameterizedTest
    @CsvSource({"10000, 4750", "40000, 9750"})
    void anOutageThatEndsJustInTimeDisconnectsNobody(int timeout, int outageMillis) {
        TestClient waiting = TestClient.connect(ensemble, follower, timeout);
        for (int phase = 0; phase < 200; phase += 20) {
            waiting.ping();
            ensemble.run(1_000 + phase);
            loseReports(true);
            waiting.ping();
            ensemble.run(outageMillis);
            assertThat(waiting.closed).as("in phase %d", phase).isFalse();
            loseReports(false);
            ensemble.run(300);
        }
    }

    @Test
    void serverWithoutAnswersShedsShortSessionsFirstAndSaysSo() {
        TestClient patient = TestClient.connect(ensemble, follower, 40_000);
        loseReports(true);
        ensemble.run(TIMEOUT / 2 + 250);
        assertThat(List.of(client.closed, patient.closed)).containsExactly(true, false);
        assertThat(TestClient.resume(ensemble, follower, TIMEOUT, client.session, client.password).closed)
                .isTrue();
        ensemble.run(4_250);
        assertThat(patient.closed).isTrue();
        assertThat(follower.status().serving()).isFalse();
        assertThat(follower.notes).contains(new ReplicaNote.TooFarBehind());

        loseReports(false);
        ensemble.runUntilServing();
        assertThat(follower.notes)
                .filteredOn(LagNote.class::isInstance)
                .hasSize(2)
                .endsWith(new LagNote(0));
    }

    @Test
    void syncNeedsAQuorumAlthoughTheLeaderHasItsLease() {
        TestClient atLeader = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        ensemble.leader().cut = true;
        ByteWriter root = new ByteWriter(8);
        root.writeSized(Paths.ROOT);
        atLeader.send(OpCode.SYNC, root);
        ensemble.run(1_000);
        assertThat(atLeader.closed).isFalse();
        assertThat(atLeader.answers).isEmpty();
    }

    @Test
    void eventsDoNotWaitForAPingThatAnEarlierEventHasPostponed() {
        TestClient node = TestClient.inOldForm(ensemble, follower, TIMEOUT);
        node.addWatch("/lock", false);
        for (int i = 1; i <= 3; i++) {
            ensemble.run(TIMEOUT / 4);
            client.set("/lock", "", -1);
            ensemble.run(20);
            assertThat(node.events).hasSize(i);
        }
    }

    @Test
    void requestFromThePauseOfAServerDoesNotTakeTheSessionBack() {
        follower.pausedUntil = ensemble.now() + 2_000_000_000L;
        TestClient moved = TestClient.resume(ensemble, ensemble.leader(), TIMEOUT, client.session, client.password);
        ensemble.run(2_050);
        TestClient.begin(ensemble, follower, TIMEOUT, client.session, client.password);
        ensemble.run(1_000);
        assertThat(moved.closed).isFalse();
        assertThat(TestClient.resume(ensemble, follower, TIMEOUT, client.session, client.password).closed)
                .isFalse();
    }

    /** The follower gets the log, but no answer to its reports. */
    private TestClient sentAway() {
        TestClient owner = TestClient.connect(ensemble, follower, 4_000);
        owner.ping();
        client = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        ensemble.lost = message -> message instanceof PeerMessage.BarrierReply;
        ensemble.runUntil("the close", () -> owner.closed);
        return owner;
    }

    private void attempt(TestClient owner, int seconds, boolean hasProgress) {
        for (int i = 0; i < seconds; i++) {
            assertThat(TestClient.resume(ensemble, follower, 4_000, owner.session, owner.password).closed)
                    .isTrue();
            client.ping();
            if (hasProgress) {
                client.set("/", "", -1);
            }
            ensemble.run(1_000);
        }
    }

    @Test
    void attemptsKeepTheSessionForFiveMinutesOfProgress() {
        TestClient owner = sentAway();
        attempt(owner, 290, true);
        assertThat(isAlive(owner)).isTrue();
        attempt(owner, 15, true);
        assertThat(isAlive(owner)).isFalse();
    }

    @Test
    void attemptsAtAServerWithoutProgressKeepTheSessionOnlyUntilTheBoundOnTheLag() {
        client.call(OpCode.CLOSE_SESSION, new ByteWriter(1));
        TestClient owner = sentAway();
        attempt(owner, 7, false);
        assertThat(isAlive(owner)).isTrue();
        attempt(owner, 8, false);
        assertThat(isAlive(owner)).isFalse();
    }

    @Test
    void attemptsWithAWrongPasswordKeepNothing() {
        TestClient owner = sentAway();
        owner.password = Bytes.wrap(new byte[16]);
        attempt(owner, 4, true);
        assertThat(isAlive(owner)).isFalse();
    }

    @Test
    void eventThatPostponesAPingRenewsTheSession() {
        TestClient node = TestClient.inOldForm(ensemble, follower, TIMEOUT);
        node.addWatch("/lock", false);
        ensemble.run(TIMEOUT / 2);
        node.ping();
        ensemble.run(TIMEOUT / 3 - 100);
        client.set("/lock", "", -1);
        ensemble.run(TIMEOUT / 3 - 100);
        assertThat(node.events).hasSize(1);
        follower.cut = true;
        ensemble.runUntil("the close", () -> node.closed);
        ensemble.run(TIMEOUT / 4);
        assertThat(isAlive(node)).isTrue();
    }

    @Test
    void serverThatRefusesEveryTimeoutDoesNotServe() {
        Ensemble hasty = new Ensemble(Membership.ofVoters(1, 2, 3), tiny -> ZooKeeperSettings.defaults(500));
        hasty.runUntilServing();
        hasty.lost = message -> message instanceof PeerMessage.QuorumBarrier;
        hasty.run(5_000);
        assertThat(TestClient.connect(hasty, hasty.follower(), 10_000).closed).isTrue();
        assertThat(hasty.follower().status().serving()).isFalse();
    }

    private boolean isAlive(TestClient owner) {
        return ensemble.leader().replica().sessions().contains(owner.session);
    }

    @Test
    void sessionOutlastsLinksThatAreTooSlowForItEverywhere() {
        client = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        for (int millis = 100; millis <= 3_500; millis += 100) {
            ensemble.delayMillis = millis;
            client.ping();
            ensemble.run(1_000);
        }
        ensemble.run(4 * TIMEOUT);
        assertThat(client.closed).isTrue();
        assertThat(isAlive(client)).isTrue();

        ensemble.delayMillis = 2;
        ensemble.run(TIMEOUT + 2_000);
        assertThat(isAlive(client)).isFalse();
    }

    @Test
    void repeatedAttemptsOfAClientThatIsAheadKeepItsSession() {
        TestClient ahead = TestClient.connect(ensemble, ensemble.leader(), 8_000);
        sentAway();
        // Until it lags by half of the timeout, the server lets such a client wait.
        ensemble.run(3_000);
        for (int i = 0; i < 7; i++) {
            TestClient.beginAfter(ensemble, follower, Long.MAX_VALUE, ahead.session, ahead.password);
            ensemble.run(1_000);
        }
        assertThat(isAlive(ahead)).isTrue();
    }
}
