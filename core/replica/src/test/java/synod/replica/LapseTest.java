package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ZnodeExpirySettings;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;

/** Tests that the leader removes expired containers and znodes on all servers, and that watches report it. */
final class LapseTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final int TIMEOUT = 4_000;
    private static final int CONTAINER = CreateMode.CONTAINER.flag();

    private static Ensemble ensemble(ZnodeExpirySettings lapses, int... voters) {
        Ensemble ensemble = new Ensemble(
                Membership.ofVoters(voters),
                settings -> settings.withExpiry(lapses)
                        .withRules(new ClientRules(null, "SHA-1", true, true, false, false, List.of())));
        ensemble.runUntilServing();
        return ensemble;
    }

    private static TestClient.Answer createContainer(TestClient client, String path) {
        return client.call(OpCode.CREATE_CONTAINER, TestClient.createBody(path, "", CONTAINER));
    }

    private static TestClient.Answer createWithTtl(TestClient client, String path, long ttlMillis) {
        ByteWriter body = TestClient.createBody(path, "", CreateMode.PERSISTENT_WITH_TTL.flag());
        body.writeLong(ttlMillis);
        return client.call(OpCode.CREATE_TTL, body);
    }

    private static TestClient.Answer delete(TestClient client, String path) {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(Bytes.wrap(path.getBytes(StandardCharsets.UTF_8)));
        body.writeInt(-1);
        return client.call(OpCode.DELETE, body);
    }

    private static boolean isThere(TestClient client, String path) {
        int error = client.get(path, false).error();
        assertThat(error).isIn(0, ErrorCode.NO_NODE.code());
        return error == 0;
    }

    @Test
    void aContainerGoesEverywhereSomeTimeAfterItsLastChildAndWatchersHearOfIt() {
        Ensemble ensemble = ensemble(new ZnodeExpirySettings(200 * MILLISECOND, 10_000, 0), 1, 2, 3);
        TestClient client = TestClient.connect(ensemble, ensemble.follower(), TIMEOUT);
        assertThat(createContainer(client, "/unused").error()).isZero();
        assertThat(createContainer(client, "/c").error()).isZero();
        assertThat(client.create("/c/child", "", 0).error()).isZero();
        assertThat(client.get("/c", true).error()).isZero();
        ensemble.run(1_000);
        assertThat(client.events).isEmpty();
        assertThat(delete(client, "/c/child").error()).isZero();
        ensemble.runUntil("told", () -> !client.events.isEmpty());
        assertThat(client.events).containsExactly(new TestClient.Event(2, "/c"));
        assertThat(isThere(client, "/c")).isFalse();
        assertThat(isThere(client, "/unused")).isTrue();
        ensemble.run(300);
        long digest = ensemble.leader().replica().stateDigest();
        for (Ensemble.Node node : ensemble.all()) {
            assertThat(node.replica().stateDigest()).isEqualTo(digest);
        }
    }

    @Test
    void nestedOnesGoLevelByLevel() {
        Ensemble ensemble = ensemble(new ZnodeExpirySettings(100 * MILLISECOND, 10_000, 0), 1);
        TestClient client = TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
        for (String path : List.of("/c", "/c/d", "/c/d/e")) {
            createContainer(client, path);
        }
        client.create("/c/d/e/f", "", 0);
        delete(client, "/c/d/e/f");
        ensemble.run(1_000);
        assertThat(isThere(client, "/c")).isFalse();
    }

    @Test
    void aZnodeGoesWhenItsTimeHasPassedSinceTheLastWrite() {
        Ensemble ensemble = ensemble(new ZnodeExpirySettings(50 * MILLISECOND, 10_000, 0), 1);
        TestClient client = TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
        assertThat(createWithTtl(client, "/t", 500).error()).isZero();
        for (int i = 0; i < 5; i++) {
            ensemble.run(300);
            assertThat(client.set("/t", "still wanted", -1).error()).isZero();
        }
        ensemble.run(700);
        assertThat(isThere(client, "/t")).isFalse();
    }

    @Test
    void timesToLiveAreRefusedWhereTheyAreNotEnabledAndWhenTheyAreNone() {
        Ensemble plain = new Ensemble(Membership.ofVoters(1), settings -> settings.withRules(ClientRules.DEFAULTS));
        plain.runUntilServing();
        TestClient client = TestClient.connect(plain, plain.node(1), TIMEOUT);
        assertThat(createWithTtl(client, "/t", 500).error()).isEqualTo(ErrorCode.UNIMPLEMENTED.code());
        Ensemble extended = ensemble(ZnodeExpirySettings.DEFAULTS, 1);
        TestClient other = TestClient.connect(extended, extended.node(1), TIMEOUT);
        for (long ttl : new long[] {0, -1, 1L << 40}) {
            assertThat(createWithTtl(other, "/t", ttl).error()).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        }
        assertThat(createWithTtl(other, "/t", (1L << 40) - 1).error()).isZero();
    }

    @Test
    void noMoreAreRemovedThanAMinuteMaySee() {
        Ensemble ensemble = ensemble(new ZnodeExpirySettings(10 * MILLISECOND, 600, 0), 1);
        TestClient client = TestClient.connect(ensemble, ensemble.node(1), TIMEOUT);
        for (int i = 0; i < 40; i++) {
            createContainer(client, "/c" + i);
            client.create("/c" + i + "/x", "", 0);
        }
        int before = ensemble.leader().status().znodes();
        for (int i = 0; i < 40; i++) {
            delete(client, "/c" + i + "/x");
        }
        ensemble.run(1_000);
        // Ten in a second, and those that expired while the test still deleted children.
        int left = ensemble.leader().status().znodes() - (before - 80);
        assertThat(left).isBetween(20, 31);
        ensemble.run(5_000);
        assertThat(ensemble.leader().status().znodes()).isEqualTo(before - 80);
    }
}
