package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.flow.load.OverloadStep;
import synod.wire.zookeeper.OpCode;

/** The clients that the overload steps apply to. All clients here have the same address. */
class FairStepsTest extends AdmissionFixture {
    private static final long MILLISECOND = 1_000_000L;

    private final TestClient polite = TestClient.connect(ensemble, server, 8_000);
    private final TestClient greedy = TestClient.connect(ensemble, server, 8_000);

    FairStepsTest() {
        operator.create("/a", "", 0);
    }

    /** Fills each turn with reads of the greedy client, and makes it take far too long. */
    private void flood(int millis) {
        for (int i = 0; i < millis; i += 10) {
            sendReads(greedy, 8);
            ensemble.run(1);
            server.replica().endOfTurn(ensemble.now() + 200 * MILLISECOND);
            ensemble.run(9);
            if (i % 1_000 == 0) {
                polite.ping();
                operator.ping();
            }
        }
    }

    private void reachLastStep() {
        flood(20_000);
        assertThat(admission().step()).isEqualTo(OverloadStep.RELEASE_ONLY);
        greedy.answers.clear();
    }

    private TestClient begin() {
        return TestClient.begin(ensemble, server, 8_000, 0, Bytes.wrap(new byte[16]));
    }

    @Test
    void inTheLastStepAPoliteClientWritesListsAndGetsASession() {
        reachLastStep();
        int write = polite.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        int list = polite.send(OpCode.GET_EPHEMERALS, TestClient.readBody("/", false));
        TestClient fresh = begin();
        flood(50);
        assertThat(polite.answers).extracting(TestClient.Answer::xid).containsExactly(write, list);
        assertThat(fresh.isConnected()).isTrue();
        assertThat(admission().step()).isEqualTo(OverloadStep.RELEASE_ONLY);
    }

    @Test
    void theWriteOfTheCauseWaitsUntilTheServerIsIdleForAtMostTwoSeconds() {
        reachLastStep();
        int write = greedy.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        ensemble.run(500);
        assertThat(greedy.answers).isEmpty();
        ensemble.run(1_500);
        assertThat(admission().step()).isEqualTo(OverloadStep.NORMAL);
        assertThat(greedy.answers).extracting(TestClient.Answer::xid).containsExactly(write);
    }

    @Test
    void onlyAnAddressThatOpensManySessionsWaitsForThem() {
        reachLastStep();
        TestClient[] crowd = new TestClient[100];
        for (int i = 0; i < crowd.length; i++) {
            crowd[i] = begin();
        }
        flood(500);
        assertThat(List.of(crowd)).filteredOn(TestClient::isConnected).hasSize(32);
        ensemble.run(2_000);
        assertThat(List.of(crowd)).allMatch(TestClient::isConnected);
    }

    @Test
    void aSmallWriteEntersTheLogWhileLongOnesWait() {
        server.diskStalledUntil = ensemble.now() + 100 * MILLISECOND;
        for (int i = 0; i < 4; i++) {
            greedy.send(OpCode.SET_DATA, TestClient.setBody("/a", "x".repeat(40_000), -1));
            ensemble.run(5);
        }
        polite.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        ensemble.run(5);
        assertThat(admission().stats().waitingRequests()).isEqualTo(3);
        ensemble.run(500);
        assertThat(greedy.answers).hasSize(4);
        assertThat(polite.await().zxid()).isEqualTo(greedy.answers.getFirst().zxid() + 1);
    }
}
