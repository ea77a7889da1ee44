package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests of the lines, defaults, keys and commands that are new in Apache ZooKeeper 3.10. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class NewestReleaseIT {
    private static final String RELEASE = "3.10";

    @Test
    void takeoverKeepsSecurePortsOfLinesAndOpensNoAdminPort() throws Exception {
        Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, 3), List.of(MigrationSteps.LONG_SESSIONS));
        List<Integer> securePorts = List.of(Ports.free(), Ports.free(), Ports.free());
        ServerProcess first = cluster.servers().get(0);
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Machines machines = start(cluster, authority, securePorts)) {
            await("all servers serve")
                    .until(() -> cluster.servers().stream()
                            .noneMatch(server -> server.mode().isEmpty()));
            try (ZooKeeper client = new ZooKeeper(
                    "127.0.0.1:" + securePorts.get(0),
                    Clients.TIMEOUT_MILLIS,
                    event -> {},
                    authority.clientConfig(first.folder(), authority.issue("CN=bob")))) {
                client.create("/bob", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
                String members = members(client);
                assertThat(members).contains(";127.0.0.1:" + securePorts.get(2));

                for (ServerProcess server : cluster.servers()) {
                    assertThat(done(machines.replace(server, "takeover", "--watch=0")))
                            .contains("-Dsynod.defaults");
                    assertThat(server.ask("srvr").orElseThrow()).contains("-synod-");
                    assertThat(server.ask("port").orElseThrow()).doesNotContain("adminPort");
                }
                done(machines.migrate(leader(cluster), "switch"));
                assertThat(members(client)).isEqualTo(members);
                done(machines.migrate(leader(cluster), "switch", "--to=zab"));
                for (ServerProcess server : cluster.servers()) {
                    assertThat(done(machines.migrate(server, "takeover", "--back", "--watch=0")))
                            .doesNotContain("synod.members.policy", "has other defaults");
                    assertThat(server.ask("srvr").orElseThrow()).contains("version: 3.10.");
                }

                assertThat(members(client)).isEqualTo(members);
                assertThat(client.setData("/bob", null, 0).getEphemeralOwner()).isEqualTo(client.getSessionId());
            }
        }
    }

    private static Machines start(Cluster cluster, CertificateAuthority authority, List<Integer> securePorts)
            throws Exception {
        Path home = cluster.servers().get(0).folder();
        List<String> stores = List.of(
                "ssl.keyStore.location=" + authority.issue("CN=server").write(home.resolve("server.p12")),
                "ssl.keyStore.password=" + CertificateAuthority.SECRET,
                "ssl.trustStore.location=" + authority.writeTrust(home.resolve("trust.p12")),
                "ssl.trustStore.password=" + CertificateAuthority.SECRET,
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                // These keys do not enable the admin port.
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=0");
        for (ServerProcess server : cluster.servers()) {
            List<String> lines = new ArrayList<>(Files.readAllLines(MigrationSteps.fileOf(server)));
            lines.removeIf(line -> line.startsWith("admin.") || line.startsWith("clientPort"));
            for (ServerProcess listed : cluster.servers()) {
                String ports = ";" + listed.address() + ";127.0.0.1:" + securePorts.get(listed.id() - 1);
                lines.replaceAll(line -> line.startsWith("server." + listed.id() + "=") ? line + ports : line);
            }
            lines.addAll(stores);
            Files.write(MigrationSteps.fileOf(server), lines);
        }
        return new Machines(cluster, RELEASE, List.of("-Xmx256m"));
    }

    private static String members(ZooKeeper client) {
        byte[] text = await("the members")
                .ignoreExceptionsInstanceOf(KeeperException.ConnectionLossException.class)
                .until(() -> client.getConfig(false, null), data -> data.length > 0);
        return new String(text, StandardCharsets.UTF_8).replaceFirst("version=.*", "");
    }

    private static ServerProcess leader(Cluster cluster) {
        return await("a leader")
                .until(
                        () -> cluster.servers().stream()
                                .filter(server -> server.mode().equals("leader"))
                                .toList(),
                        leaders -> leaders.size() == 1)
                .get(0);
    }

    private static String done(Commands.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.out() + outcome.err()).isZero();
        return outcome.out();
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void multiReadHasTheLimitsOfTheOperator(Product product) throws Exception {
        List<String> limits = List.of("multiRead.maxOps=3", "multiRead.maxResponseBytes=20");
        try (Cluster cluster = Cluster.prepare(new Shape(product, 1), limits)
                        .useApacheRelease(RELEASE)
                        .startAndWait();
                ZooKeeper client = Clients.connect(cluster.connectString())) {
            client.create("/ten", new byte[10], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/ten/sixsix", new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Op value = Op.getData("/ten");
            Op names = Op.getChildren("/ten");
            Op one = Op.getData("/ten/sixsix");

            assertThat(codeOf(client, Collections.nCopies(3, one))).isEqualTo(KeeperException.Code.OK);
            assertThat(codeOf(client, Collections.nCopies(4, one))).isEqualTo(KeeperException.Code.BADARGUMENTS);
            assertThat(codeOf(client, List.of(value, names, Op.getData("/none"))))
                    .isEqualTo(KeeperException.Code.OK);
            assertThat(codeOf(client, List.of(value, names, one))).isEqualTo(KeeperException.Code.BADARGUMENTS);
        }
    }

    private static KeeperException.Code codeOf(ZooKeeper client, List<Op> reads) throws InterruptedException {
        try {
            client.multi(reads);
            return KeeperException.Code.OK;
        } catch (KeeperException e) {
            return e.code();
        }
    }

    @Test
    void shedClosesConnectionsAndKeepsTheirSessions() throws Exception {
        int port = Ports.free();
        List<String> settings = List.of(
                MigrationSteps.LONG_SESSIONS,
                Backup.SUPER_DIGEST,
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + port);
        BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 500, settings);
                ZooKeeper client = Clients.connect(
                        cluster.connectString(), Clients.TIMEOUT_MILLIS, event -> states.add(event.getState()))) {
            client.create("/mine", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            await().until(() -> cluster.servers().get(0).countInLog("Started AdminServer") > 0);
            Http operator = Http.at(port).as(Backup.SUPER_USER);

            assertThat(shed(Http.at(port), "{\"percentage\":100}").statusCode()).isEqualTo(401);
            for (String body : List.of("", "{}", "{\"percentage\":101}", "{\"percentage\":-1}")) {
                assertThat(shed(operator, body).statusCode()).as(body).isEqualTo(400);
            }
            assertThat(shed(operator, "{\"percentage\":0}").body()).contains("\"connections_shed\" : 0");
            assertThat(states).doesNotContain(KeeperState.Disconnected);
            assertThat(shed(operator, "{ \"percentage\": 100 }").body())
                    .contains("\"connections_shed\" : 1", "\"percentage_requested\" : 100");

            await().untilAsserted(() ->
                    assertThat(states).containsSequence(KeeperState.Disconnected, KeeperState.SyncConnected));
            assertThat(client.exists("/mine", false)).isNotNull();
        }
    }

    private static HttpResponse<String> shed(Http caller, String body) throws Exception {
        return caller.send("POST", "/commands/shed", BodyPublishers.ofString(body), BodyHandlers.ofString());
    }
}
