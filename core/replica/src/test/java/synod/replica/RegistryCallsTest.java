package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** Tests the outcome registry through the client ports of three servers. */
final class RegistryCallsTest {
    private static final int TIMEOUT = 30_000;
    private static final List<BranchRecord> BRANCHES = List.of(new BranchRecord(0, "a", BranchState.PENDING, ""));

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);
    private final TestClient client;
    private final EpochId epoch;

    RegistryCallsTest() throws MalformedBytesException {
        ensemble.runUntilServing();
        client = TestClient.connect(ensemble, ensemble.follower(), TIMEOUT);
        client.create(RegistryRequest.REALMS, "", 0);
        client.create(RegistryRequest.path("bank"), "", 0);
        epoch = call(client, new RegistryCommand.Open("m", 1)).epochs().get(0).id();
    }

    private static ByteWriter body(int service, Bytes request) {
        ByteWriter body = new ByteWriter(64);
        body.writeInt(service);
        body.writeSized(request);
        return body;
    }

    private static ByteWriter body(String realm, RegistryCommand command) {
        return body(RegistryRequest.SERVICE, new RegistryRequest(realm, command).encode());
    }

    private static RegistryReply reply(TestClient.Answer answer) throws MalformedBytesException {
        assertThat(answer.error()).isZero();
        return RegistryReply.decode(new ByteReader(answer.body()).readSized());
    }

    private static RegistryReply call(TestClient sender, RegistryCommand command) throws MalformedBytesException {
        return reply(sender.call(OpCode.SERVICE_CALL, body("bank", command)));
    }

    private RegistryCommand decide(long sequence) {
        return new RegistryCommand.Decide(new GlobalId(epoch, sequence), BRANCHES);
    }

    private RegistryCommand resolve(long sequence) {
        return new RegistryCommand.Resolve(epoch, List.of(new GlobalId(epoch, sequence)));
    }

    @Test
    void c64_twoConnectionsGetOneDecision() throws MalformedBytesException {
        TestClient other = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        client.send(OpCode.SERVICE_CALL, body("bank", decide(1)));
        other.send(OpCode.SERVICE_CALL, body("bank", decide(1)));
        assertThat(reply(client.await())).isEqualTo(reply(other.await()));
        assertThat(call(client, new RegistryCommand.Read(GlobalId.FIRST)).entries())
                .singleElement()
                .matches(OutcomeEntry::isCommitted);
    }

    @Test
    void c67_answersSurviveAChangeOfLeaderAndARestart() throws MalformedBytesException {
        client.send(OpCode.SERVICE_CALL, body("bank", decide(1)));
        client.send(OpCode.SERVICE_CALL, body("bank", resolve(2)));
        Ensemble.Node former = ensemble.leader();
        former.crash();
        assertThat(reply(client.await()).rulings()).containsExactly(Ruling.COMMITTED);
        assertThat(reply(client.await()).rulings()).containsExactly(Ruling.ABORTED);
        former.start();
        ensemble.runUntilServing();
        TestClient other = TestClient.connect(ensemble, former, TIMEOUT);
        assertThat(call(other, resolve(1)).rulings()).containsExactly(Ruling.COMMITTED);
        assertThat(call(other, decide(2)).rulings()).containsExactly(Ruling.ABORTED);
    }

    @Test
    void r8_serverWithoutAQuorumAnswersNoRead() {
        Ensemble.Node leader = ensemble.leader();
        TestClient reader = TestClient.connect(ensemble, leader, TIMEOUT);
        ensemble.all().stream().filter(node -> !node.equals(leader)).forEach(Ensemble.Node::crash);
        reader.send(OpCode.SERVICE_CALL, body("bank", new RegistryCommand.Read(GlobalId.FIRST)));
        assertThatThrownBy(reader::await).isInstanceOf(AssertionError.class);
    }

    @Test
    void callsAreAnsweredInOrder() {
        List<Integer> sent = List.of(
                client.send(OpCode.CREATE, TestClient.createBody("/a", "", 0)),
                client.send(OpCode.SYNC, syncBody()),
                client.send(OpCode.SERVICE_CALL, body("bank", decide(1))),
                client.send(OpCode.SERVICE_CALL, body("missing", decide(1))),
                client.send(OpCode.GET_DATA, TestClient.readBody("/a", false)));
        assertThat(sent.stream().map(xid -> client.await().xid()).toList()).isEqualTo(sent);
    }

    private static ByteWriter syncBody() {
        ByteWriter body = new ByteWriter(8);
        body.writeText("/");
        return body;
    }

    @Test
    void eachCommandNeedsItsPermissionOnTheRealm() {
        GlobalId id = new GlobalId(epoch, 1);
        Map<RegistryCommand, Integer> needs = Map.of(
                new RegistryCommand.Read(id),
                1,
                decide(1),
                2,
                resolve(1),
                2,
                new RegistryCommand.Close(epoch),
                2,
                new RegistryCommand.Abort(id, ""),
                16,
                new RegistryCommand.Forget(id, "", ""),
                16,
                new RegistryCommand.Relocate(id, "a", Fingerprint.of(1), Fingerprint.of(2), ""),
                16);
        for (int permission : new int[] {1, 2, 16}) {
            ByteWriter create = new ByteWriter(64);
            create.writeText(RegistryRequest.path("r" + permission));
            create.writeText("");
            create.writeInt(1);
            create.writeInt(permission);
            create.writeText("world");
            create.writeText("anyone");
            create.writeInt(0);
            assertThat(client.call(OpCode.CREATE, create).error()).isZero();
            needs.forEach((command, needed) -> assertThat(
                            client.call(OpCode.SERVICE_CALL, body("r" + permission, command))
                                    .error())
                    .as("%s with %d", command, permission)
                    .isEqualTo(needed == permission ? 0 : ErrorCode.NO_AUTH.code()));
        }
    }

    @Test
    void relocationWaitsForTheEndOfTheUpgrade() {
        Ensemble upgrading = Levels.serveAt(FeatureLevel.SIXTH, Ensemble.of(1));
        TestClient operator = TestClient.connect(upgrading, upgrading.leader(), TIMEOUT);
        operator.create(RegistryRequest.REALMS, "", 0);
        operator.create(RegistryRequest.path("bank"), "", 0);
        RegistryCommand relocate =
                new RegistryCommand.Relocate(new GlobalId(epoch, 1), "a", Fingerprint.of(1), Fingerprint.of(2), "");
        assertThat(operator.call(OpCode.SERVICE_CALL, body("bank", relocate)).error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
    }

    @Test
    void badCallsAreRefused() {
        assertThat(client.call(OpCode.SERVICE_CALL, body("missing", decide(1))).error())
                .isEqualTo(ErrorCode.NO_NODE.code());
        assertThat(client.call(OpCode.SERVICE_CALL, body("bank/..", decide(1))).error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        assertThat(client.call(OpCode.SERVICE_CALL, body(16, Bytes.EMPTY)).error())
                .isEqualTo(ErrorCode.UNIMPLEMENTED.code());
    }
}
