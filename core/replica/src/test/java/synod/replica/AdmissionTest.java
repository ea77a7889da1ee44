package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.service.flow.Admission;
import synod.service.flow.load.FlowSettings;
import synod.service.flow.load.OverloadStep;
import synod.service.zookeeper.tree.LimitSecrets;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.OpCode;

/**
 * The admission of requests, with the bytes of clients and in virtual time. The names begin with the numbers of the rules in {@code
 * testing/integration/conformance/resilience.md}.
 */
class AdmissionTest extends AdmissionFixture {
    @Test
    void r52_aNewTreeHasOnlyTheZnodesOfZooKeeper() {
        assertThat(server.replica().tree().nodeCount()).isEqualTo(5);
    }

    @Test
    void r55_answersComeInTheOrderOfTheRequestsAlsoIfTheyWait() {
        operator.create("/a", "", 0);
        List<TestClient> clients = List.of(connect("one"), connect("two"), connect("three"));
        List<List<Integer>> sent = new ArrayList<>();
        clients.forEach(client -> sent.add(sendMany(client, 40)));
        for (int i = 0; i < clients.size(); i++) {
            for (int xid : sent.get(i)) {
                assertThat(clients.get(i).await().xid()).isEqualTo(xid);
            }
        }
        assertThat(admission().stats().delayed()).isPositive();
    }

    @Test
    void r56_aPingIsAnsweredAfterTheRequestsThatWait() {
        operator.create("/a", "", 0);
        limit("principal/digest:slow", "rate=5");
        TestClient slow = connect("slow");
        sendMany(slow, 10);
        ensemble.run(3);
        slow.ping();
        ensemble.runUntil("the reply to the ping", () -> slow.pong != null);
        assertThat(slow.answers).hasSize(10);
    }

    @Test
    void r59_clientsWithOneRequestAtATimeDoNotStarveAClientWithMany() {
        List<TestClient> singles = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            singles.add(connect("single" + i));
        }
        TestClient many = connect("many");
        singles.forEach(single -> sendReads(single, 1));
        sendReads(many, 5);
        for (int millis = 0; millis < 40; millis++) {
            ensemble.run(1);
            for (TestClient single : singles) {
                sendReads(single, single.answers.size());
                single.answers.clear();
            }
        }
        assertThat(admission().stats().waitingClients())
                .as("the server is still busy")
                .isPositive();
        assertThat(many.answers).hasSize(5);
    }

    @Test
    void r63_aHigherRateAppliesAtOnceToAClientThatHasUsedItsBurst() {
        limit("default", "rate=1 burst=20");
        TestClient slow = connect("slow");
        sendReads(slow, 40);
        ensemble.run(50);
        assertThat(slow.answers).hasSize(20);
        operator.set("/synod/limits/default", "rate=1000 burst=20", -1);
        ensemble.run(50);
        assertThat(slow.answers).hasSize(40);
    }

    @Test
    void r63_noRequestWaitsForALimitThatIsRemoved() {
        limit("default", "rate=1");
        TestClient slow = connect("slow");
        sendReads(slow, 5);
        ensemble.run(50);
        assertThat(slow.answers).hasSize(1);
        operator.set("/synod/limits/default", "rate=0", -1);
        ensemble.run(50);
        assertThat(slow.answers).hasSize(5);
    }

    @Test
    void r63_aLimitAppliesAtOnceAndDelaysOnlyItsPrincipal() {
        operator.create("/a", "", 0);
        limit("principal/digest:slow", "rate=10 burst=1");
        TestClient slow = connect("slow");
        TestClient other = connect("other");
        sendMany(slow, 30);
        List<Integer> free = sendMany(other, 30);
        pass(1_000, slow);
        assertThat(other.answers).hasSize(free.size());
        assertThat(slow.answers.size()).isBetween(9, 12);
        operator.set("/synod/limits/principal/digest:slow", "rate=0", -1);
        pass(400, slow);
        assertThat(slow.answers).hasSize(30);
    }

    @Test
    void r64_aMalformedLimitIsRefusedAndTheEarlierOneStays() {
        limit("default", "rate=10");
        for (String wrong : List.of("", "rate", "rate=-1", "rate=x", "speed=1", "weight=0", "refusal=no", "dryRun=1")) {
            assertThat(operator.set("/synod/limits/default", wrong, -1).error())
                    .as(wrong)
                    .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        }
        assertThat(operator.create("/synod/limits/other", "rate=1", 0).error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        assertThat(TestClient.data(operator.get("/synod/limits/default", false)))
                .isEqualTo("rate=10");
    }

    @Test
    void r65_theTightestLimitAppliesAlsoInsideAMulti() {
        operator.create("/a", "", 0);
        operator.create("/a/b", "", 0);
        limit("subtree/a", "rate=100");
        limit("subtree/a%2Fb", "rate=5 burst=1");
        TestClient client = connect("one");
        for (int i = 0; i < 20; i++) {
            ByteWriter body = new ByteWriter(64);
            part(body, "/a/b");
            body.writeInt(-1);
            body.writeBoolean(true);
            body.writeInt(-1);
            client.send(OpCode.MULTI, body);
        }
        pass(1_000, client);
        assertThat(client.answers.size()).isBetween(5, 7);
    }

    private static void part(ByteWriter body, String path) {
        body.writeInt(OpCode.SET_DATA);
        body.writeBoolean(false);
        body.writeInt(-1);
        ByteWriter set = TestClient.setBody(path, "x", -1);
        body.write(set.array(), 0, set.length());
    }

    @Test
    void r65_theLimitOfASubtreeAppliesInsideAMultiRead() {
        limit("subtree/a", "rate=5 burst=1");
        TestClient client = connect("one");
        ByteWriter body = new ByteWriter(64);
        body.writeInt(OpCode.GET_DATA);
        body.writeBoolean(false);
        body.writeInt(-1);
        ByteWriter read = TestClient.readBody("/a/b", false);
        body.write(read.array(), 0, read.length());
        body.writeInt(-1);
        body.writeBoolean(true);
        body.writeInt(-1);
        for (int i = 0; i < 20; i++) {
            client.send(OpCode.MULTI_READ, body);
        }
        pass(1_000, client);
        assertThat(client.answers.size()).isBetween(5, 7);
    }

    @Test
    void r65_theLimitOfAUserAppliesToRequestsDirectlyBehindItsLogin() {
        limit("principal/digest:slow:BlaXQW8SjRO9jKNKCkRKL1RPwlw=", "rate=1");
        TestClient client = TestClient.connect(ensemble, server, TIMEOUT);
        sendReads(client, 1);
        client.send(OpCode.AUTH, TestClient.authBody("digest", "slow:test"));
        sendReads(client, 10);
        ensemble.run(100);
        assertThat(client.closed).isFalse();
        assertThat(client.answers).hasSize(3);
    }

    @Test
    void r66_aDryRunCountsButDelaysNothing() {
        operator.create("/a", "", 0);
        limit("principal/digest:slow", "rate=1 burst=1 dryRun=true");
        TestClient slow = connect("slow");
        sendMany(slow, 30);
        ensemble.run(200);
        assertThat(slow.answers).hasSize(30);
        assertThat(admission().stats().limits())
                .anySatisfy(usage -> assertThat(usage.exceeded()).isBetween(28L, 30L));
        slow.disconnect();
        pass(2_000);
        assertThat(admission().stats().limits()).singleElement().satisfies(usage -> {
            assertThat(usage.name()).isEqualTo("(earlier clients)");
            assertThat(usage.exceeded()).isBetween(28L, 30L);
        });
    }

    @Test
    void r67_aClientThatUsesOnlyOneServerGetsItsWholeRateThere() {
        Ensemble three = new Ensemble(Membership.ofVoters(1, 2, 3), settings -> settings, FlowSettings.TINY);
        three.runUntilServing();
        TestClient admin = TestClient.connectAs(three, three.leader(), 8_000, List.of(SUPER));
        for (String path : List.of("/a", "/synod", "/synod/limits")) {
            admin.create(path, "", 0);
        }
        assertThat(admin.create("/synod/limits/default", "rate=30 burst=1", 0).error())
                .isZero();
        TestClient busy = TestClient.connectAs(three, three.follower(), 4_000, List.of(Identity.of("digest", "a:x")));
        for (int i = 0; i < 300; i++) {
            busy.send(OpCode.GET_DATA, TestClient.readBody("/a", false));
        }
        runWithPings(three, 3_000, List.of(busy));
        busy.answers.clear();
        runWithPings(three, 4_000, List.of(busy));
        assertThat(busy.answers.size()).isBetween(118, 122);

        busy.disconnect();
        TestClient moved = TestClient.connectAs(three, three.leader(), 4_000, busy.proved);
        sendReads(moved, 300);
        runWithPings(three, 3_000, List.of(moved));
        moved.answers.clear();
        runWithPings(three, 2_000, List.of(moved));
        assertThat(moved.answers.size()).as("after a move").isBetween(58, 62);
    }

    private static void runWithPings(Ensemble servers, int millis, List<TestClient> clients) {
        for (int i = 0; i < millis; i += 500) {
            clients.forEach(TestClient::ping);
            servers.run(500);
        }
    }

    @Test
    void r67_severalBusyServersKeepTheRateTogether() {
        Ensemble three = new Ensemble(Membership.ofVoters(1, 2, 3), settings -> settings, FlowSettings.TINY);
        three.runUntilServing();
        TestClient admin = TestClient.connectAs(three, three.leader(), 8_000, List.of(SUPER));
        admin.create("/synod", "", 0);
        admin.create("/synod/limits", "", 0);
        admin.create("/synod/limits/default", "rate=30 burst=1", 0);
        List<TestClient> busy = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            busy.add(TestClient.connect(three, three.node(id), 8_000));
            sendReads(busy.get(id - 1), 50 * id * id * id);
        }
        runWithPings(three, 10_000, busy);
        assertThat(busy).allSatisfy(client -> assertThat(client.answers).isNotEmpty());
        assertThat(busy.stream().mapToInt(client -> client.answers.size()).sum())
                .isBetween(270, 330);
    }

    @Test
    void r67_eachServerBeginsWithAnEqualPartOfTheRateOfASubtree() {
        Ensemble three = new Ensemble(Membership.ofVoters(1, 2, 3), settings -> settings, FlowSettings.TINY);
        three.runUntilServing();
        TestClient admin = TestClient.connectAs(three, three.leader(), 8_000, List.of(SUPER));
        for (String path : List.of("/synod", "/synod/limits", "/synod/limits/subtree")) {
            admin.create(path, "", 0);
        }
        admin.create("/synod/limits/subtree/a", "rate=30", 0);
        Admission follower = three.follower().replica().front().admission();
        three.runUntil(
                "a follower has the limit", () -> !follower.stats().limits().isEmpty());
        assertThat(follower.stats().limits().get(0).share()).isBetween(0.33, 0.34);
    }

    @Test
    void r68_onlyTheSuperUserMayChangeLimits() {
        limit("default", "rate=10");
        TestClient client = connect("one");
        int refused = ErrorCode.NO_AUTH.code();
        assertThat(client.set("/synod/limits/default", "rate=1000", -1).error()).isEqualTo(refused);
        assertThat(client.create("/synod/limits/principal", "", 0).error()).isEqualTo(refused);
        assertThat(client.create("/synod/limits", "", 0).error()).isEqualTo(refused);
    }

    @Test
    void r68_theAclOfALimitHidesItFromOtherClients() {
        limit("principal", "");
        assertThat(operator.auth("digest", "operator:secret").error()).isZero();
        ByteWriter body = TestClient.createBody("/synod/limits/default", "rate=100", 0, "auth", "");
        assertThat(operator.call(OpCode.CREATE, body).error()).isZero();
        assertThat(connect("one").get("/synod/limits/default", false).error()).isEqualTo(ErrorCode.NO_AUTH.code());
    }

    @Test
    void r69_aClientAboveItsLimitKeepsItsSessionAndGetsEveryAnswer() {
        operator.create("/a", "", 0);
        limit("principal/digest:slow", "rate=2 burst=1");
        TestClient slow = connect("slow");
        List<Integer> sent = sendMany(slow, 16);
        // The client sends no pings, and waits for more than a quarter of its timeout between two answers.
        pass(5L * TIMEOUT);
        assertThat(slow.closed).isFalse();
        assertThat(slow.pong).isNull();
        pass(3_000);
        assertThat(slow.answers).extracting(TestClient.Answer::xid).isEqualTo(sent);
        assertThat(slow.answers).extracting(TestClient.Answer::error).containsOnly(0);
    }

    @Test
    void r72_theEphemeralsOfAClientThatIsKilledWhileItWaitsVanishWithinTwoTimeouts() {
        limit("principal/digest:slow", "rate=1 burst=2");
        TestClient slow = connect("slow");
        assertThat(slow.create("/e", "", 1).error()).isZero();
        sendMany(slow, 10);
        ensemble.run(200);
        slow.disconnect();
        pass(2L * TIMEOUT);
        assertThat(operator.get("/e", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    @Test
    void r73_withCodesAllRequestsBehindARefusedOneAreRefused() {
        limit("principal/digest:slow", "rate=1 burst=1 refusal=code");
        TestClient slow = connect("slow");
        assertThat(slow.create("/first", "", 0).error()).isZero();
        slow.send(OpCode.CREATE, TestClient.createBody("/p", "", 0));
        slow.send(OpCode.CREATE, TestClient.createBody("/p/c", "", 0));
        int throttled = ErrorCode.THROTTLED_OP.code();
        assertThat(slow.await().error()).isEqualTo(throttled);
        assertThat(slow.await().error()).isEqualTo(throttled);
        assertThat(operator.get("/p", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    @Test
    void aRequestThatRestoresWatchesWaitsAtALimitWithCodes() {
        limit("principal/digest:slow", "rate=1 burst=1 refusal=code");
        TestClient slow = connect("slow");
        assertThat(slow.create("/first", "", 0).error()).isZero();
        assertRestoresWatch(slow);
    }

    @Test
    void aRequestThatRestoresWatchesRunsHoweverLateItIs() {
        TestClient client = connect("one");
        assertThat(client.create("/first", "", 0).error()).isZero();
        client.isLate = true;
        assertRestoresWatch(client);
    }

    private void assertRestoresWatch(TestClient client) {
        assertThat(client.setWatches(operator.get("/", false).zxid(), List.of("/first"), List.of())
                        .error())
                .isZero();
        operator.call(OpCode.SET_DATA, TestClient.setBody("/first", "new", -1));
        ensemble.run(100);
        assertThat(client.events).hasSize(1);
    }

    @Test
    void r74_withCloseTheWaitingRequestsAreNotExecuted() {
        limit("principal/digest:slow", "rate=1 burst=1 refusal=close");
        TestClient slow = connect("slow");
        assertThat(slow.create("/first", "", 0).error()).isZero();
        slow.send(OpCode.CREATE, TestClient.createBody("/p", "", 0));
        ensemble.run(100);
        assertThat(slow.reason).isEqualTo(CloseReason.OVERLOADED);
        assertThat(operator.get("/p", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    @Test
    void r75_requestsOfAClosedConnectionDoNotRun() {
        operator.create("/a", "0", 0);
        limit("principal/digest:slow", "rate=1 burst=1");
        TestClient slow = connect("slow");
        slow.set("/a", "1", -1);
        for (int i = 2; i < 6; i++) {
            slow.send(OpCode.SET_DATA, TestClient.setBody("/a", "" + i, -1));
        }
        ensemble.run(50);
        slow.disconnect();
        pass(6_000);
        assertThat(TestClient.data(operator.get("/a", false))).isEqualTo("1");
    }

    @Test
    void r76_clientsThatReconnectGoBeforeNewOnes() {
        TestClient before = connect("one");
        before.disconnect();
        List<TestClient> others = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            others.add(TestClient.begin(ensemble, server, 8_000, 0, Bytes.wrap(new byte[16])));
        }
        TestClient again = TestClient.begin(ensemble, server, TIMEOUT, before.session, before.password);
        ensemble.runUntil("the old client is connected", again::isConnected);
        // The first two were let in at once.
        assertThat(others.stream().filter(TestClient::isConnected).count()).isLessThanOrEqualTo(4);
        ensemble.runUntil("all are connected", () -> others.stream().allMatch(TestClient::isConnected));
    }

    @Test
    void r79_eachStepServesItsRequestsAndTheOthersRunAfterwards() {
        operator.create("/a", "", 0);
        for (OverloadStep step : OverloadStep.values()) {
            TestClient client = connect("one");
            admission().forceSteps(step, step, MINUTE);
            client.send(OpCode.GET_DATA, TestClient.readBody("/a", false));
            ensemble.run(20);
            assertThat(client.answers).as("a read in %s", step).hasSize(1);
            client.send(OpCode.SET_DATA, TestClient.setBody("/a", "", -1));
            ensemble.run(20);
            boolean writes = !step.includes(OverloadStep.RELEASE_ONLY);
            assertThat(client.answers).as("a write in %s", step).hasSize(writes ? 2 : 1);
            assertThat(operator.set("/a", "", -1).error()).as("the super user").isZero();
            admission().forceSteps(OverloadStep.NORMAL, OverloadStep.RELEASE_ONLY, 0);
            ensemble.run(100);
            assertThat(client.answers).as("after %s", step).hasSize(2);
            client.disconnect();
        }
    }

    @Test
    void r79_bulkReadsWaitFromStepThreeAndNewSessionsFromStepFour() {
        for (OverloadStep step : OverloadStep.values()) {
            TestClient reader = connect("one");
            TestClient before = connect("two");
            before.disconnect();
            admission().forceSteps(step, step, MINUTE);
            reader.send(OpCode.GET_EPHEMERALS, TestClient.readBody("/", false));
            TestClient fresh = TestClient.begin(ensemble, server, 8_000, 0, Bytes.wrap(new byte[16]));
            TestClient again = TestClient.begin(ensemble, server, TIMEOUT, before.session, before.password);
            ensemble.run(50);
            assertThat(reader.answers).as("a bulk read in %s", step).hasSize(step.number() < 3 ? 1 : 0);
            assertThat(fresh.isConnected()).as("a new session in %s", step).isEqualTo(step.number() < 4);
            assertThat(again.isConnected()).as("a reconnect in %s", step).isTrue();
            admission().forceSteps(OverloadStep.NORMAL, OverloadStep.RELEASE_ONLY, 0);
            ensemble.run(100);
            assertThat(reader.answers).hasSize(1);
            assertThat(fresh.isConnected()).isTrue();
        }
    }

    @Test
    void r80_aForcedStepSlowsTheSessionTimers() {
        admission().forceSteps(OverloadStep.STRETCH, OverloadStep.STRETCH, MINUTE);
        TestClient owner = connect("one");
        owner.create("/e", "", 1);
        owner.disconnect();
        pass(1_600);
        assertThat(operator.get("/e", false).error()).isZero();
        pass(1_400);
        assertThat(operator.get("/e", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    @Test
    void r83_aForcedStepEndsAtItsTime() {
        admission().forceSteps(OverloadStep.NO_BULK, OverloadStep.NO_BULK, 500_000_000L);
        ensemble.run(300);
        assertThat(admission().step()).isEqualTo(OverloadStep.NO_BULK);
        ensemble.run(400);
        assertThat(admission().step()).isEqualTo(OverloadStep.NORMAL);
    }

    @Test
    void passwordHashInTheNameOfALimitReachesNoOtherClient() {
        String parent = "/synod/limits/principal";
        String hashed = parent + "/digest:ann:BlaXQW8SjRO9jKNKCkRKL1RPwlw=";
        TestClient stranger = connect("stranger");
        assertThat(stranger.addWatch("/", true).error()).isZero();
        limit("principal/digest:bob", "rate=5");
        assertThat(list(stranger, parent)).isZero();

        assertThat(operator.create(hashed, "rate=5", 0).error()).isZero();
        assertThat(list(stranger, parent)).isEqualTo(ErrorCode.NO_AUTH.code());
        for (String path : List.of(parent, hashed)) {
            assertThat(operator.write(new Request.SetAcl(Paths.of(path), Acl.OPEN, -1))
                            .error())
                    .isZero();
            assertThat(list(stranger, path)).isEqualTo(ErrorCode.NO_AUTH.code());
        }
        assertThat(operator.set(hashed, "rate=6", -1).error()).isZero();
        assertThat(list(operator, parent)).isZero();
        assertThat(LimitSecrets.publishesHash(server.replica().tree())).isFalse();
        assertThat(operator.write(new Request.Delete(Paths.of(hashed), -1)).error())
                .isZero();

        stranger.sync();
        assertThat(stranger.events)
                .extracting(TestClient.Event::path)
                .contains(parent + "/digest:bob")
                .doesNotContain(hashed);
    }

    @Test
    void pathOfAHiddenSubtreeInTheNameOfALimitReachesNoOtherClient() {
        String parent = "/synod/limits/subtree";
        TestClient stranger = connect("stranger");
        assertThat(stranger.addWatch("/", true).error()).isZero();
        assertThat(operator.create("/vault", "", 0).error()).isZero();
        List<Acl> closed = List.of(new Acl(Acl.ALL, Paths.of("ip"), Paths.of("10.9.9.9")));
        assertThat(operator.write(new Request.SetAcl(Paths.of("/vault"), closed, -1))
                        .error())
                .isZero();
        limit("subtree/vault", "rate=5");
        assertThat(list(stranger, parent))
                .as("everyone knows this name from the root")
                .isZero();

        assertThat(operator.create(parent + "/vault%2Fmerger", "rate=5", 0).error())
                .isZero();

        assertThat(list(stranger, parent)).isEqualTo(ErrorCode.NO_AUTH.code());
        stranger.sync();
        assertThat(stranger.events)
                .extracting(TestClient.Event::path)
                .contains(parent + "/vault")
                .noneMatch(path -> path.contains("merger"));
    }

    private static int list(TestClient client, String path) {
        return client.call(OpCode.GET_CHILDREN, TestClient.readBody(path, false))
                .error();
    }
}
