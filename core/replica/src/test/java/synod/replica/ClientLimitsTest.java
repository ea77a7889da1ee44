package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.service.flow.AdmissionNote;
import synod.service.flow.LimitMeasure;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/** The limits for single clients: the clients that they apply to, and the things that they count. */
class ClientLimitsTest extends AdmissionFixture {
    private static final int FULL = ErrorCode.QUOTA_EXCEEDED.code();

    private TestClient logIn(String... credentials) {
        TestClient client = TestClient.connect(ensemble, server, 8_000);
        for (String each : credentials) {
            assertThat(client.auth("digest", each).error()).isZero();
        }
        return client;
    }

    private TestClient begin() {
        TestClient client = TestClient.begin(ensemble, server, TIMEOUT, 0, Bytes.wrap(new byte[16]));
        ensemble.run(20);
        return client;
    }

    /** Sends 30 reads with each client, and returns the number that is answered at once. */
    private int burst(TestClient... clients) {
        List.of(clients).forEach(client -> sendReads(client, 30));
        ensemble.run(100);
        return List.of(clients).stream()
                .mapToInt(client -> client.answers.size())
                .sum();
    }

    @Test
    void aUserWithoutAHashHasOneBudgetForAllPasswords() {
        limit("principal/digest:ann", "rate=1 burst=5");
        assertThat(burst(logIn("ann:one"), logIn("ann:two"))).isEqualTo(5);
        assertThat(burst(logIn("anna:one"))).isEqualTo(30);
    }

    @Test
    void aLoginDoesNotEscapeTheLimitOfItsAddress() {
        limit("principal/ip:127.0.0.1", "rate=1 burst=5");
        limit("principal/digest:ann", "rate=1000");
        assertThat(burst(logIn("ann:x"), logIn("bob:x"), logIn())).isEqualTo(5);
    }

    @Test
    void newUsersDoNotEscapeTheDefaultLimitOfTheirAddress() {
        limit("default", "rate=1 burst=5");
        assertThat(burst(logIn("a:x"), logIn("b:x"), logIn("c:x"))).isEqualTo(5);
    }

    @Test
    void aSecondLoginDoesNotEscapeTheLimitOfTheFirst() {
        limit("principal/digest:ann", "rate=1 burst=5");
        assertThat(burst(logIn("ann:x", "bob:x"))).isEqualTo(5);
    }

    @Test
    void requestsDirectlyBehindTheConnectRequestHaveTheirLimit() {
        limit("default", "rate=1 burst=5");
        TestClient client = TestClient.begin(ensemble, server, 8_000, 0, Bytes.wrap(new byte[16]));
        client.ping();
        assertThat(burst(client)).isEqualTo(5);
        assertThat(client.isConnected()).isTrue();
    }

    @Test
    void oneClientMayGetMoreThanTheDefault() {
        limit("default", "rate=1 burst=5");
        limit("principal/digest:ann", "rate=1000");
        assertThat(burst(logIn("ann:x"))).isEqualTo(30);
        assertThat(burst(logIn("bob:x"))).isEqualTo(5);
        limit("principal/ip:127.0.0.1", "rate=1000");
        assertThat(burst(logIn())).isEqualTo(30);
    }

    @Test
    void aDryRunOrAnotherFieldDoesNotLiftTheDefault() {
        limit("default", "rate=1 burst=5");
        limit("principal/digest:ann", "rate=1000 dryRun=true");
        limit("principal/digest:bob", "weight=2 watches=10");
        assertThat(burst(logIn("ann:x"), logIn("bob:x"))).isEqualTo(5);
    }

    @Test
    void aMultiCountsItsParts() {
        operator.create("/a", "", 0);
        limit("principal/digest:ann", "rate=10");
        ByteWriter multi = new ByteWriter(64);
        for (int i = 0; i < 50; i++) {
            multi.writeInt(OpCode.SET_DATA);
            multi.writeBoolean(false);
            multi.writeInt(-1);
            multi.write(TestClient.setBody("/a", "", -1).toBytes());
        }
        multi.writeInt(-1);
        multi.writeBoolean(true);
        multi.writeInt(-1);
        TestClient client = logIn("ann:x");
        client.send(OpCode.MULTI, multi);
        client.send(OpCode.MULTI, multi);
        pass(2_000, client);
        // A change of the limit must not forgive the debt.
        operator.set("/synod/limits/principal/digest:ann", "rate=10 burst=9", -1);
        // An overdue connection may be one second ahead of the rate.
        pass(800, client);
        assertThat(client.answers).hasSize(1);
        pass(600, client);
        assertThat(client.answers).hasSize(2);
    }

    @Test
    void theLimitForBytesCountsRequestsAndAnswers() {
        String data = "x".repeat(1_000);
        operator.create("/a", data, 0);
        limit("principal/digest:reader", "bytes=3000");
        limit("principal/digest:writer", "bytes=3000");
        TestClient reader = logIn("reader:x");
        TestClient writer = logIn("writer:x");
        sendReads(reader, 30);
        for (int i = 0; i < 30; i++) {
            writer.send(OpCode.SET_DATA, TestClient.setBody("/a", data, -1));
        }
        pass(2_000, reader, writer);
        assertThat(reader.answers).hasSize(9);
        assertThat(writer.answers).hasSize(9);
    }

    @Test
    void aSessionAboveTheLimitIsRefusedUntilAnotherOneEnds() {
        TestClient earlier = begin();
        limit("default", "sessions=2");
        TestClient second = begin();
        assertThat(second.isConnected()).isTrue();
        assertThat(begin().reason).isEqualTo(CloseReason.OVERLOADED);
        assertThat(server.notes)
                .contains(new AdmissionNote.LimitReached("default ip:127.0.0.1 sessions", LimitMeasure.SESSIONS, 2));
        earlier.call(OpCode.CLOSE_SESSION, new ByteWriter(1));
        assertThat(begin().isConnected()).isTrue();
    }

    @Test
    void aSessionWithoutAConnectionCountsUntilItExpiresAndCanBeContinued() {
        limit("default", "sessions=1");
        TestClient first = begin();
        first.disconnect();
        assertThat(begin().isConnected()).isFalse();
        TestClient again = TestClient.resume(ensemble, server, TIMEOUT, first.session, first.password);
        assertThat(again.isConnected()).isTrue();
        again.disconnect();
        pass(2L * TIMEOUT);
        assertThat(begin().isConnected()).isTrue();
    }

    @Test
    void aLoginAboveTheSessionsOfItsUserGetsNoAnswersAlsoAfterAReconnect() {
        limit("principal/digest:ann", "sessions=1");
        TestClient first = logIn("ann:x");
        assertThat(burst(first)).isEqualTo(30);
        TestClient second = logIn("ann:x");
        assertThat(burst(second)).isZero();
        assertThat(second.reason).isEqualTo(CloseReason.OVERLOADED);
        for (TestClient earlier : List.of(second, first)) {
            earlier.disconnect();
            TestClient again = TestClient.resume(ensemble, server, 8_000, earlier.session, earlier.password);
            again.auth("digest", "ann:x");
            assertThat(burst(again)).isEqualTo(earlier.equals(first) ? 30 : 0);
        }
    }

    @Test
    void aWatchAboveTheLimitIsRefusedUntilAnotherOneFires() {
        List.of("/a", "/b", "/c").forEach(path -> operator.create(path, "", 0));
        limit("principal/digest:ann", "watches=2");
        TestClient one = logIn("ann:x");
        TestClient two = logIn("ann:x");
        assertThat(one.get("/a", true).error()).isZero();
        assertThat(two.addWatch("/b", true).error()).isZero();
        assertThat(two.get("/c", true).error()).isEqualTo(FULL);
        assertThat(two.addWatch("/c", false).error()).isEqualTo(FULL);
        assertThat(two.get("/c", false).error()).as("without a watch").isZero();
        assertThat(one.get("/a", true).error()).as("the same watch").isZero();
        operator.set("/a", "", -1);
        assertThat(two.get("/c", true).error()).isZero();
    }

    @Test
    void aConnectionMayRestoreAsManyWatchesAsItsLimitAllows() {
        limit("principal/digest:ann", "watches=2");
        assertThat(logIn("ann:x").setWatches(0, List.of("/a", "/b"), List.of()).error())
                .isZero();
        TestClient moved = TestClient.connectAs(ensemble, server, TIMEOUT, List.of(Identity.of("digest", "ann:y")));
        assertThat(moved.setWatches(0, List.of("/a"), List.of("/b")).error()).isZero();
        ByteWriter more = new ByteWriter(64);
        more.writeLong(0);
        more.writeInt(1);
        more.writeSized(Bytes.wrap(new byte[] {'/', 'c'}));
        more.writeInt(0);
        more.writeInt(0);
        moved.send(OpCode.SET_WATCHES, more);
        ensemble.run(20);
        assertThat(moved.reason).isEqualTo(CloseReason.OVERLOADED);
    }

    @Test
    void theBudgetsOfClientsThatHaveLeftAreRemoved() {
        limit("default", "rate=100 bytes=10000 sessions=10 watches=10");
        for (int i = 0; i < 5; i++) {
            TestClient client = connect("user" + i);
            client.addWatch("/a", true);
            client.disconnect();
        }
        pass(4L * TIMEOUT);
        assertThat(admission().stats().limits())
                .singleElement()
                .satisfies(usage -> assertThat(usage.name()).isEqualTo("(earlier clients)"));
    }
}
