package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.Shape;
import synod.testkit.SharesServers;

/** Tests of settings that restrict clients: items 184 and 188 to 190. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
@SharesServers
class ServerRulesIT extends ConformanceTestCase {
    ServerRulesIT(Shape shape) {
        super(shape);
    }

    private static int auth(RawClient client, String scheme, String credentials) throws IOException {
        return client.call(-4, OpCode.auth, new AuthPacket(0, scheme, bytes(credentials)))
                .header()
                .getErr();
    }

    private static int exists(RawClient client) throws IOException {
        return client.call(7, OpCode.exists, new ExistsRequest("/", false))
                .header()
                .getErr();
    }

    @Test
    void item184AuthenticationWithCertainSchemesCanBeRequired() throws IOException {
        List<String> demanded =
                List.of("-Dzookeeper.enforce.auth.enabled=true", "-Dzookeeper.enforce.auth.schemes=digest,ip");
        try (Cluster either = Cluster.start(shape(), TICK_MILLIS, List.of(), demanded);
                RawClient byAddress = raw(either.servers().get(0))) {
            assertThat(exists(byAddress)).isZero();
        }
        List<String> digest =
                List.of("-Dzookeeper.enforce.auth.enabled=true", "-Dzookeeper.enforce.auth.schemes=digest");
        try (Cluster strict = Cluster.start(shape(), TICK_MILLIS, List.of(), digest);
                RawClient proved = raw(strict.servers().get(0));
                RawClient anonymous = raw(strict.servers().get(0))) {
            assertThat(auth(proved, "digest", "user:secret")).isZero();
            assertThat(exists(proved)).isZero();
            RawClient.Frame reply = anonymous.call(7, OpCode.exists, new ExistsRequest("/", false));
            assertThat(reply.header().getErr()).isEqualTo(Code.SESSIONCLOSEDREQUIRESASLAUTH.intValue());
            assertThat(reply.header().getXid()).isEqualTo(7);
            assertThat(reply.header().getZxid()).isZero();
            assertThat(anonymous.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void item190DigestSchemeCanBeDisabled() throws IOException {
        List<String> off = List.of("-Dzookeeper.DigestAuthenticationProvider.enabled=false");
        try (Cluster without = Cluster.start(shape(), TICK_MILLIS, List.of(), off);
                RawClient client = raw(without.servers().get(0))) {
            assertThat(auth(client, "digest", "user:secret")).isEqualTo(Code.AUTHFAILED.intValue());
            assertThat(client.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void item188ClientOfAnotherEnsembleIsDisconnected() throws IOException {
        String provider = "-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider";
        List<String> named = List.of(provider, "-Dzookeeper.ensembleAuthName=one,two");
        try (Cluster ensemble = Cluster.start(shape(), TICK_MILLIS, List.of(), named)) {
            for (String good : List.of("one", "two", "")) {
                try (RawClient client = raw(ensemble.servers().get(0))) {
                    assertThat(auth(client, "ensemble", good)).as(good).isZero();
                    assertThat(exists(client)).isZero();
                }
            }
            try (RawClient client = raw(ensemble.servers().get(0))) {
                client.send(-4, OpCode.auth, new AuthPacket(0, "ensemble", bytes("three")));
                assertThat(client.bytesUntilClosed()).isZero();
            }
        }
        try (Cluster ensemble = Cluster.start(shape(), TICK_MILLIS, List.of(), List.of(provider));
                RawClient client = raw(ensemble.servers().get(0))) {
            assertThat(auth(client, "ensemble", "three")).isZero();
            assertThat(exists(client)).isZero();
        }
        try (RawClient client = raw()) {
            assertThat(auth(client, "ensemble", "one")).isEqualTo(Code.AUTHFAILED.intValue());
            assertThat(client.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void item189ForbiddenWriteUsesNoZxid() throws IOException {
        List<String> eager = List.of("-Dzookeeper.enableEagerACLCheck=true");
        // In ZooKeeper only followers check ACLs early.
        try (Cluster servers = Cluster.start(new Shape(shape().product(), 3), TICK_MILLIS, List.of(), eager);
                RawSession session = RawSession.open(servers.awaitFollower(), RawSession.TIMEOUT_MILLIS)) {
            session.create("/read", CreateMode.PERSISTENT, Ids.READ_ACL_UNSAFE).ok();
            long before = session.stat("/read").getCzxid();
            List<RawSession.Reply> refused = List.of(
                    session.set("/read", "1"),
                    session.create("/read/a"),
                    session.delete("/read/a"),
                    session.setAcl("/read", Ids.OPEN_ACL_UNSAFE));
            for (RawSession.Reply reply : refused) {
                assertThat(reply.is(Code.NOAUTH).zxid()).isZero();
            }
            assertThat(session.create("/none", CreateMode.PERSISTENT, Ids.CREATOR_ALL_ACL)
                            .is(Code.INVALIDACL)
                            .zxid())
                    .isZero();
            session.create("/next").ok();
            assertThat(session.stat("/next").getCzxid()).isEqualTo(before + 1);
        }
    }
}
