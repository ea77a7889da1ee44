package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.service.flow.load.OverloadStep;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** The priority, the cost and the sessions of clients whose requests wait. The names begin with the numbers of the rules. */
class WaitingClientsTest extends AdmissionFixture {
    private static ByteWriter deleteBody(String path) {
        ByteWriter body = new ByteWriter(16);
        body.writeInt(path.length());
        body.write(path.getBytes(StandardCharsets.US_ASCII), 0, path.length());
        body.writeInt(-1);
        return body;
    }

    /** Returns a multi or a multiRead with one operation. */
    private static ByteWriter multiBody(int type, ByteWriter part) {
        ByteWriter body = new ByteWriter(64);
        body.writeInt(type);
        body.writeBoolean(false);
        body.writeInt(-1);
        body.write(part.array(), 0, part.length());
        body.writeInt(-1);
        body.writeBoolean(true);
        body.writeInt(-1);
        return body;
    }

    @Test
    void r54_aRequestWithinItsLimitsEntersNoQueue() {
        limit("default", "rate=100");
        limit("subtree/a", "rate=100");
        TestClient client = connect("one");
        ensemble.run(5);
        ByteWriter frame = new ByteWriter(32);
        frame.writeInt(1);
        frame.writeInt(OpCode.GET_DATA);
        ByteWriter body = TestClient.readBody("/a", false);
        frame.write(body.array(), 0, body.length());
        server.replica().front().onFrame(client.connection, frame.toBytes());
        assertThat(admission().stats().waitingRequests()).isZero();
        assertThat(client.await().xid()).isEqualTo(1);
        assertThat(admission().stats().limits())
                .filteredOn(usage -> usage.asked() == 1)
                .extracting(usage -> usage.name())
                .containsExactlyInAnyOrder("/a", "default digest:one:x", "default ip:127.0.0.1");
    }

    @Test
    void r56_anIdleClientsPingIsAnsweredInTheNextTurnWhileAllLanesAreFull() {
        operator.create("/a", "", 0);
        List<TestClient> clients = List.of(connect("writer"), connect("reader"), connect("bulk"), connect("idle"));
        for (int i = 0; i < 200; i++) {
            clients.get(0).send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
            clients.get(1).send(OpCode.GET_DATA, TestClient.readBody("/a", false));
            clients.get(2).send(OpCode.GET_EPHEMERALS, TestClient.readBody("/", false));
        }
        ensemble.run(3);
        clients.forEach(TestClient::ping);
        ensemble.run(1);
        assertThat(admission().stats().waitingClients()).isEqualTo(3);
        assertThat(clients).filteredOn(client -> client.pong != null).containsExactly(clients.get(3));
    }

    @ParameterizedTest
    @EnumSource
    void r58_aLockIsReleasedInEachOverloadStep(OverloadStep step) {
        TestClient owner = connect("owner");
        assertThat(owner.create("/lock", "", 1).error()).isZero();
        admission().forceSteps(step, step, MINUTE);
        assertThat(owner.call(OpCode.DELETE, deleteBody("/lock")).error()).isZero();
    }

    @Test
    void r58_aReleaseTakesTheEarlierRequestsOfItsConnectionWithItButNoLaterOnes() {
        operator.create("/a", "", 0);
        TestClient owner = connect("owner");
        owner.create("/lock", "", 1);
        admission().forceSteps(OverloadStep.RELEASE_ONLY, OverloadStep.RELEASE_ONLY, MINUTE);
        int write = owner.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        int bulk = owner.send(OpCode.GET_EPHEMERALS, TestClient.readBody("/", false));
        ensemble.run(50);
        assertThat(owner.answers).isEmpty();
        int release = owner.send(OpCode.DELETE, deleteBody("/lock"));
        owner.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
        ensemble.run(50);
        assertThat(owner.answers).extracting(TestClient.Answer::xid).containsExactly(write, bulk, release);
        assertThat(operator.get("/lock", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    @Test
    void r58_aReleaseIsNoWayAroundALimitOrALongQueue() {
        TestClient limited = connect("slow");
        TestClient flooding = connect("many");
        limited.create("/one", "", 1);
        flooding.create("/two", "", 1);
        limit("principal/digest:slow", "rate=1");
        admission().forceSteps(OverloadStep.RELEASE_ONLY, OverloadStep.RELEASE_ONLY, MINUTE);
        sendReads(limited, 5);
        limited.send(OpCode.DELETE, deleteBody("/one"));
        for (int i = 0; i < 17; i++) {
            flooding.send(OpCode.SET_DATA, TestClient.setBody("/two", "", -1));
        }
        flooding.send(OpCode.DELETE, deleteBody("/two"));
        ensemble.run(100);
        assertThat(limited.answers).hasSize(1);
        assertThat(flooding.answers).isEmpty();
    }

    private void watch(Consumer<TestClient> action) {
        for (int i = 0; i < 64; i++) {
            action.accept(TestClient.connect(ensemble, server, 8_000));
        }
    }

    /** Returns the number of costly requests that run while another client gets 60 answers to cheap ones. */
    private int race(int type, ByteWriter costly, ByteWriter cheap) {
        TestClient one = connect("one");
        TestClient two = connect("two");
        for (int i = 0; i < 60; i++) {
            one.send(type, costly);
            two.send(type, cheap);
        }
        ensemble.runUntil("the cheap requests are answered", () -> two.answers.size() == 60);
        return one.answers.size();
    }

    /** 64 events cost as much as a write. */
    @Test
    void r62_aWritePaysForItsWatchers() {
        operator.create("/a", "", 0);
        operator.create("/watched", "", 0);
        watch(client -> client.addWatch("/watched", false));
        assertThat(race(OpCode.SET_DATA, TestClient.setBody("/watched", "", -1), TestClient.setBody("/a", "", -1)))
                .isBetween(27, 35);
    }

    @Test
    void r62_aWriteInAMultiPaysForRecursiveWatchers() {
        List.of("/a", "/watched", "/watched/b").forEach(path -> operator.create(path, "", 0));
        watch(client -> client.addWatch("/watched", true));
        ByteWriter watched = multiBody(OpCode.SET_DATA, TestClient.setBody("/watched/b", "", -1));
        assertThat(race(OpCode.MULTI, watched, multiBody(OpCode.SET_DATA, TestClient.setBody("/a", "", -1))))
                .isBetween(27, 35);
    }

    @Test
    void r62_aCreatePaysForTheWatchersOfItsParent() {
        operator.create("/a", "", 0);
        operator.create("/watched", "", 0);
        watch(client -> client.addWatch("/watched", false));
        assertThat(race(
                        OpCode.CREATE,
                        TestClient.createBody("/watched/n", "", 2),
                        TestClient.createBody("/a/n", "", 2)))
                .isBetween(27, 35);
    }

    @Test
    void r62_aReadPaysForTheLengthOfItsAnswer() {
        operator.create("/a", "", 0);
        operator.create("/long", "x".repeat(2 << 10), 0);
        // The first turn passes on four requests of each client before they are examined.
        assertThat(race(OpCode.GET_DATA, TestClient.readBody("/long", false), TestClient.readBody("/a", false)))
                .isBetween(19, 26);
    }

    @Test
    void r59_aNewRequestDoesNotTakeTheTurnOfAConnectionThatWaitsForALimit() {
        limit("default", "rate=10 burst=1");
        TestClient first = connect("one");
        TestClient late = connect("one");
        sendReads(first, 2);
        ensemble.runUntil("the limit is reached", () -> first.answers.size() == 1);
        // The limit allows the next request after 80 ms, in the turn in which the other request arrives.
        ensemble.run(79);
        assertThat(first.answers).hasSize(1);
        sendReads(late, 1);
        ensemble.run(10);
        assertThat(first.answers).hasSize(2);
        assertThat(late.answers).isEmpty();
    }

    @Test
    void r69_aClientThatSendsNoPingsWhileItWaitsKeepsItsSession() {
        limit("default", "rate=1 burst=1");
        TestClient slow = connect("slow");
        slow.create("/e", "", 1);
        ensemble.run(300);
        // Other connections of the same user take the next turns.
        List<TestClient> others = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            others.add(TestClient.connectAs(ensemble, server, TIMEOUT, slow.proved));
        }
        others.forEach(other -> sendReads(other, 1));
        ensemble.run(5);
        sendReads(slow, 1);
        pass(TIMEOUT + 200);
        assertThat(slow.reason).isEqualTo(CloseReason.OVERLOADED);
        assertThat(TestClient.resume(ensemble, server, TIMEOUT, slow.session, slow.password).session)
                .isEqualTo(slow.session);
    }

    @Test
    void r72_theSessionOfAClientThatVanishesWithAnOpenConnectionEndsWithinTwoTimeouts() {
        limit("principal/digest:slow", "rate=2 burst=1");
        TestClient slow = connect("slow");
        assertThat(slow.create("/e", "", 1).error()).isZero();
        sendReads(slow, 15);
        pass(400, slow);
        pass(2L * TIMEOUT);
        assertThat(operator.get("/e", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
        assertThat(admission().stats().waitingRequests()).isZero();
    }

    @Test
    void r72_theRequestsOfASilentClientContinueWhenItIsHeardAgain() {
        limit("principal/digest:slow", "rate=10 burst=1");
        TestClient slow = connect("slow");
        sendReads(slow, 15);
        pass(400, slow);
        ensemble.run(650);
        int before = slow.answers.size();
        ensemble.run(200);
        assertThat(slow.answers).hasSize(before).hasSizeLessThan(15);
        pass(1_000, slow);
        assertThat(slow.answers).hasSize(15);
    }

    @Test
    void r73_aRefusalHasTheTimeForARetryAndTheOverloadStep() throws MalformedBytesException {
        limit("default", "rate=2 burst=1 refusal=code");
        TestClient client = TestClient.withRefusals(ensemble, server, 8_000);
        admission().forceSteps(OverloadStep.THRIFT, OverloadStep.THRIFT, MINUTE);
        client.get("/", false);
        ensemble.run(100);
        TestClient.Answer refusal = client.get("/", false);
        assertThat(refusal.error()).isEqualTo(ErrorCode.THROTTLED_OP.code());
        ByteReader record = new ByteReader(refusal.body());
        int retryAfterMillis = record.readInt();
        assertThat(record.readInt()).isEqualTo(2);
        ensemble.run(retryAfterMillis - 5);
        assertThat(client.get("/", false).error()).as("too early").isEqualTo(ErrorCode.THROTTLED_OP.code());
        ensemble.run(5);
        assertThat(client.get("/", false).error()).isZero();
    }

    @Test
    void anOverdueConnectionRunsAheadOfItsRateByABoundedDebt() {
        limit("principal/digest:slow", "rate=2 burst=1");
        TestClient slow = connect("slow");
        sendReads(slow, 100);
        ensemble.run(TIMEOUT / 4);
        assertThat(slow.answers).hasSize(2);

        pass(10_000, slow);
        assertThat(slow.answers)
                .as("the burst, ten seconds of the rate, and one of debt")
                .hasSize(1 + 20 + 2);
    }

    @Test
    void anOverdueConnectionDoesNotBypassAForcedStep() {
        TestClient writer = connect("writer");
        admission().forceSteps(OverloadStep.RELEASE_ONLY, OverloadStep.RELEASE_ONLY, MINUTE);
        writer.send(OpCode.SET_DATA, TestClient.setBody("/", "", -1));
        pass(TIMEOUT - 200, writer);
        assertThat(writer.answers).isEmpty();
        assertThat(writer.pong).isNull();
    }
}
