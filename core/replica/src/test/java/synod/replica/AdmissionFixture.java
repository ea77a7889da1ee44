package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Membership;
import synod.service.flow.Admission;
import synod.service.flow.load.FlowSettings;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/** One server with very small limits, and its operator, in virtual time. */
abstract class AdmissionFixture {
    static final Identity SUPER = Identity.of("super", "");
    static final int TIMEOUT = 1_000;
    static final long MINUTE = 60_000_000_000L;

    final Ensemble ensemble = new Ensemble(Membership.ofVoters(1), settings -> settings, FlowSettings.TINY);
    final Ensemble.Node server = ensemble.node(1);
    final TestClient operator;

    AdmissionFixture() {
        ensemble.runUntilServing();
        operator = TestClient.connectAs(ensemble, server, 8_000, List.of(SUPER));
    }

    TestClient connect(String user) {
        return TestClient.connectAs(ensemble, server, TIMEOUT, List.of(Identity.of("digest", user + ":x")));
    }

    Admission admission() {
        return server.replica().front().admission();
    }

    void limit(String place, String text) {
        StringBuilder path = new StringBuilder();
        String[] names = ("synod/limits/" + place).split("/", -1);
        for (int i = 0; i < names.length; i++) {
            path.append('/').append(names[i]);
            int error = operator.create(path.toString(), i < names.length - 1 ? "" : text, 0)
                    .error();
            assertThat(error).isIn(0, ErrorCode.NODE_EXISTS.code());
        }
    }

    /** Sends this many requests at once, every third a write. */
    static List<Integer> sendMany(TestClient client, int count) {
        List<Integer> xids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            xids.add(
                    i % 3 == 0
                            ? client.send(OpCode.SET_DATA, TestClient.setBody("/a", "" + i, -1))
                            : client.send(OpCode.GET_DATA, TestClient.readBody("/a", false)));
        }
        return xids;
    }

    void pass(long millis, TestClient... pinging) {
        for (long i = 0; i < millis; i += 200) {
            for (TestClient client : pinging) {
                client.ping();
            }
            operator.ping();
            ensemble.run(200);
        }
    }

    static void sendReads(TestClient client, int count) {
        for (int i = 0; i < count; i++) {
            client.send(OpCode.GET_DATA, TestClient.readBody("/a", false));
        }
    }
}
