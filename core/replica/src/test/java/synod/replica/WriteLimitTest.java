package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.service.zookeeper.WriteLimit;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** Tests of a server that refuses writes because its disk or its audit log has no room. */
final class WriteLimitTest {
    private static final int TIMEOUT = 4_000;

    private final Ensemble ensemble = new Ensemble(Membership.ofVoters(1), settings -> settings);

    private TestClient connect() {
        ensemble.runUntilServing();
        return TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
    }

    private void limit(WriteLimit limit) {
        ensemble.node(1).replica().front().limitWrites(limit);
    }

    private static TestClient.Answer delete(TestClient client, String path) {
        ByteWriter body = new ByteWriter(32);
        body.writeSized(Bytes.wrap(path.getBytes(StandardCharsets.UTF_8)));
        body.writeInt(-1);
        return client.call(OpCode.DELETE, body);
    }

    /** Item 76. */
    @Test
    void clientsCanStillDeleteAndRead() {
        TestClient client = connect();
        assertThat(client.create("/a", "old", 0).error()).isZero();
        limit(WriteLimit.GROWTH);
        int refused = ErrorCode.SYSTEM_ERROR.code();
        assertThat(client.create("/b", "", 0).error()).isEqualTo(refused);
        assertThat(client.set("/a", "new", -1).error()).isEqualTo(refused);
        assertThat(TestClient.data(client.get("/a", false))).isEqualTo("old");
        assertThat(delete(client, "/a").error()).isZero();
        limit(WriteLimit.NONE);
        assertThat(client.create("/b", "", 0).error()).isZero();
    }

    /** Item 60. */
    @Test
    void fullLimitRefusesAllWrites() {
        TestClient client = connect();
        assertThat(client.create("/a", "", 0).error()).isZero();
        limit(WriteLimit.ALL);
        assertThat(delete(client, "/a").error()).isEqualTo(ErrorCode.SYSTEM_ERROR.code());
    }
}
