package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Tests of membership changes: items 218, 219 and 229. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
class ReconfigIT extends ConformanceTestCase {
    private static final String CONFIG = "/zookeeper/config";

    ReconfigIT(Shape shape) {
        super(shape);
    }

    private Cluster enabled(int size) {
        return Cluster.start(
                new Shape(shape().product(), size), TICK_MILLIS, List.of("reconfigEnabled=true", ZooCfg.SUPER_USER));
    }

    private static RawSession.Reply reconfig(
            RawSession session,
            @Nullable String joining,
            @Nullable String leaving,
            @Nullable String members,
            long version)
            throws IOException {
        return session.call(OpCode.reconfig, new ReconfigRequest(joining, leaving, members, version));
    }

    @Test
    void item218ReconfigReportsErrorsInOrder() throws IOException {
        try (RawSession session = RawSession.open(server(), RawSession.TIMEOUT_MILLIS)) {
            reconfig(session, "x", "y", "z", 77).is(Code.RECONFIGDISABLED);
        }
        try (Cluster alone = enabled(1);
                RawSession session = RawSession.open(alone.servers().get(0), RawSession.TIMEOUT_MILLIS)) {
            reconfig(session, "x", "y", "z", 77).is(Code.UNIMPLEMENTED);
        }
        try (Cluster three = enabled(3);
                RawSession anonymous = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS);
                RawSession root = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS)) {
            root.auth("digest", "super:test").ok();
            for (RawSession session : List.of(anonymous, root)) {
                reconfig(session, "x", "y", "z", 77).is(Code.BADVERSION);
                reconfig(session, null, null, "nonsense", -1).is(Code.BADARGUMENTS);
                reconfig(session, "nonsense", null, null, -1).is(Code.BADARGUMENTS);
                reconfig(session, null, "nonsense", null, -1).is(Code.MARSHALLINGERROR);
                reconfig(session, null, "1,2", null, -1).is(Code.BADARGUMENTS);
                String dead = "server.7=127.0.0.1:1:2;3,server.8=127.0.0.1:4:5;6,server.9=127.0.0.1:7:8;9";
                reconfig(session, null, null, dead, -1).is(Code.NEWCONFIGNOQUORUM);
            }
            // The server checks permissions last. The first session may have expired while the dead servers were
            // awaited.
            try (RawSession later = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS)) {
                reconfig(later, null, String.valueOf(three.awaitFollower().id()), null, -1)
                        .is(Code.NOAUTH);
            }
        }
    }

    @Test
    void item219ReconfigNeedsPermissionAndTriggersWatches() throws IOException {
        try (Cluster three = enabled(3);
                RawSession anonymous = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS);
                RawSession root = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS)) {
            String leaving = String.valueOf(three.awaitFollower().id());
            anonymous.get(CONFIG, true).ok();
            reconfig(anonymous, null, leaving, null, -1).is(Code.NOAUTH);
            root.auth("digest", "super:test").ok();
            GetDataResponse done = reconfig(root, null, leaving, null, -1).read(new GetDataResponse());
            assertThat(new String(done.getData(), StandardCharsets.UTF_8))
                    .doesNotContain("server." + leaving + "=")
                    .contains("version=");
            assertThat(anonymous.events()).containsExactly("NodeDataChanged " + CONFIG);
            assertThat(anonymous.data(CONFIG)).isEqualTo(new String(done.getData(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void reconfigAddsServersThatDoNotRunWhileAQuorumDoes() throws IOException {
        List<String> settings = List.of("reconfigEnabled=true", "maxSessionTimeout=60000", ZooCfg.SUPER_USER);
        try (Cluster cluster = Cluster.prepare(new Shape(shape().product(), 5), settings)) {
            for (ServerProcess server : cluster.servers().subList(0, 3)) {
                cluster.list(server, 1, 2, 3);
                server.start();
            }
            cluster.awaitServing();
            try (RawSession root = RawSession.open(cluster.awaitLeader(), 60_000)) {
                root.auth("digest", "super:test").ok();
                String joining = String.join(",", cluster.serverLines(1, 2, 3, 4, 5));
                GetDataResponse done = reconfig(root, joining, null, null, -1).read(new GetDataResponse());
                String expected = String.join("\n", cluster.serverLines(1, 2, 3, 4, 5)) + "\nversion="
                        + Long.toHexString(done.getStat().getMzxid());
                assertThat(new String(done.getData(), StandardCharsets.UTF_8)).isEqualTo(expected);
                assertThat(root.data(CONFIG)).isEqualTo(expected);

                ServerProcess late = cluster.servers().get(3);
                cluster.list(late, 1, 2, 3, 4);
                late.start();
                cluster.awaitServing();
                try (RawSession reader = RawSession.open(late, RawSession.TIMEOUT_MILLIS)) {
                    assertThat(reader.data(CONFIG)).isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void item229ClientsOfARemovedServerKeepTheirSessions() throws IOException {
        try (Cluster three = enabled(3);
                RawSession root = RawSession.open(three.awaitLeader(), RawSession.TIMEOUT_MILLIS)) {
            ServerProcess removed = three.awaitFollower();
            try (RawSession client = RawSession.open(removed, RawSession.TIMEOUT_MILLIS)) {
                client.create("/mine", CreateMode.EPHEMERAL, Ids.OPEN_ACL_UNSAFE)
                        .ok();
                root.auth("digest", "super:test").ok();
                reconfig(root, null, String.valueOf(removed.id()), null, -1).ok();
                client.ping();
                removed.kill();
                try (RawSession moved = client.moveTo(three.awaitLeader())) {
                    assertThat(moved.sessionId()).isEqualTo(client.sessionId());
                    assertThat(moved.stat("/mine").getEphemeralOwner()).isEqualTo(client.sessionId());
                }
            }
        }
    }
}
