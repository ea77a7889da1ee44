package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Membership;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ProtocolOptions;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.OpCode;

/** The code of a refusal depends on the codes that the client knows. */
final class ErrorCodesTest {
    private static final int TIMEOUT = 8_000;
    private static final String VALUE = "v".repeat(1_000);

    private static Ensemble full(ProtocolOptions options) {
        Ensemble ensemble = new Ensemble(
                Membership.ofVoters(1),
                settings -> settings.withProtocol(options).withLimits(ClientLimits.NONE.with(20_000, 1_000)));
        ensemble.runUntilServing();
        ensemble.run(200);
        TestClient client = connect(ensemble);
        for (int i = 0; i < 30; i++) {
            client.create("/" + i, VALUE, 0);
        }
        return ensemble;
    }

    private static TestClient connect(Ensemble ensemble) {
        return TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
    }

    private static void assertLimitsGive(TestClient client, ErrorCode code) {
        assertThat(client.create("/more", VALUE, 0).error()).isEqualTo(code.code());
        assertThat(client.addWatch("/" + VALUE, false).error()).isEqualTo(code.code());
    }

    @Test
    void onlyAClientThatKnowsTheCodeGetsQuotaExceededAtTheLimitsOfMemory() {
        Ensemble ensemble = full(ProtocolOptions.DEFAULTS);
        TestClient client = connect(ensemble);
        assertLimitsGive(client, ErrorCode.SYSTEM_ERROR);
        client.call(OpCode.WHO_AM_I, new ByteWriter(1));
        assertLimitsGive(client, ErrorCode.QUOTA_EXCEEDED);

        TestClient own = TestClient.withRefusals(ensemble, ensemble.node(1), TIMEOUT);
        own.get(KeeperFlag.PATH, false);
        assertLimitsGive(own, ErrorCode.QUOTA_EXCEEDED);
    }

    @Test
    void aSettingGivesTheExactCodesToAllClients() {
        assertLimitsGive(connect(full(ProtocolOptions.DEFAULTS.withExactCodes())), ErrorCode.QUOTA_EXCEEDED);
    }

    @Test
    void aLateRequestGetsTheCodeOfZooKeeperUnlessItsClientIsClickHouse() {
        Ensemble ensemble = full(ProtocolOptions.DEFAULTS);
        TestClient uncertain = connect(ensemble);
        TestClient clickHouse = connect(ensemble);
        clickHouse.get(KeeperFlag.PATH, false);
        uncertain.isLate = true;
        clickHouse.isLate = true;
        assertThat(uncertain.get("/", false).error()).isEqualTo(ErrorCode.THROTTLED_OP.code());
        assertThat(clickHouse.get("/", false).error()).isEqualTo(ErrorCode.SYSTEM_ERROR.code());
    }
}
