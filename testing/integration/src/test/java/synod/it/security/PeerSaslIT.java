package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.Clients;
import synod.it.zab.TreeCopy;
import synod.kernel.Bytes;
import synod.server.process.OutageException;
import synod.server.security.PeerExchange;
import synod.server.security.PeerLogins;
import synod.server.security.PeerSaslSettings;
import synod.server.security.ServerHosts;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers log in at each other with SASL, also at servers of Apache ZooKeeper. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class PeerSaslIT {
    private static final List<String> ROUNDS = List.of(
            "quorum.auth.enableSasl=true", "quorum.auth.learnerRequireSasl=true", "quorum.auth.serverRequireSasl=true");
    private static final String SERVICE = "zk/_HOST";
    private static final String OF_SERVERS = "zk/127.0.0.1";

    /** The Apache server is in the middle, so it opens one connection for elections and accepts the other. */
    private static final List<Product> MIXED = List.of(Product.ZAB, Product.APACHE, Product.ZAB);

    @TempDir
    private Path folder;

    private Path passwords() throws IOException {
        return Files.writeString(folder.resolve("digest.conf"), """
                QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="bobs-secret"; };
                QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required
                    username="bob" password="bobs-secret"; };
                """);
    }

    /** Sets the first keys of {@link #ROUNDS}. */
    private static void secure(ServerProcess server, int rounds, Path jaas, String... options) {
        ROUNDS.subList(0, rounds).forEach(server::configure);
        server.configure("quorum.auth.kerberos.servicePrincipal=" + SERVICE);
        // Apache ZooKeeper uses DIGEST-MD5 only outside its FIPS mode.
        server.javaOptions("-Xmx256m", "-Djava.security.auth.login.config=" + jaas, "-Dzookeeper.fips-mode=false");
        server.addJavaOptions(List.of(options));
    }

    private static void write(ServerProcess server, String path) throws Exception {
        ZooKeeper client = Clients.connect(server.address());
        client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.close();
    }

    private static void leadWithBothProducts(Cluster cluster) throws Exception {
        Product first = cluster.startAndWait().awaitLeader().product();
        for (Product product : List.of(first, first == Product.ZAB ? Product.APACHE : Product.ZAB)) {
            cluster.moveLeadership(product);
            write(cluster.servers().get(0), "/" + product);
        }
        assertThat(TreeCopy.of(cluster.servers().get(1))).containsKeys("/APACHE", "/ZAB");
    }

    static void awaitLine(ServerProcess server, String text) {
        await("the line \"" + text + "\"").until(() -> server.countInLog(text) > 0);
    }

    @Test
    void aServerWaitsForTheKdc() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            Path jaas = kdc.enroll(OF_SERVERS);
            Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
            cluster.servers()
                    .forEach(server -> secure(server, 3, jaas, "-D" + Kdc.PROPERTY + "=" + kdc.configuration()));
            kdc.setReachable(false);
            cluster.startAll();
            cluster.servers().forEach(server -> awaitLine(server, "waiting for the KDC"));
            assertThat(cluster.servers().get(0).countInLog("no answer from the KDC"))
                    .isPositive();

            kdc.setReachable(true);
            cluster.awaitServing();
        }
    }

    @Test
    void bothProductsLogInWithPasswordsWhileSaslIsSwitchedOn() throws Exception {
        Cluster cluster = Cluster.prepareMixed(MIXED, List.of(), List.of(), false);
        secure(cluster.servers().get(0), 2, passwords());
        secure(cluster.servers().get(1), 2, passwords());
        secure(cluster.servers().get(2), 1, passwords());

        leadWithBothProducts(cluster);

        assertThat(cluster.servers().get(1).countInLog("using SASL. learner addr"))
                .isPositive();
        assertThat(cluster.servers().get(1).countInLog("using SASL. server addr"))
                .isPositive();
    }

    @Test
    void bothProductsRequireKerberosAndRefuseAServerWithoutIt() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            Path jaas = kdc.enroll(OF_SERVERS);
            Cluster cluster = Cluster.prepareMixed(MIXED, List.of(), List.of(), false);
            cluster.servers()
                    .forEach(server -> secure(server, 3, jaas, "-D" + Kdc.PROPERTY + "=" + kdc.configuration()));

            leadWithBothProducts(cluster);

            ServerProcess apache = cluster.servers().get(1);
            apache.kill();
            ROUNDS.forEach(line -> apache.configure(line.replace("true", "false")));
            apache.start();
            awaitLine(cluster.servers().get(0), "without a valid SASL login: it has not tried one");
            assertThat(apache.mode()).isEmpty();
        }
    }

    @Test
    void thePeerPortAdmitsOnlyPrincipalsOfServers() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            String realm = "-D" + Kdc.PROPERTY + "=" + kdc.configuration();
            Path jaas = kdc.enroll(OF_SERVERS);
            Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
            ServerProcess first = cluster.servers().get(0);
            ServerProcess last = cluster.servers().get(2);
            cluster.servers().forEach(server -> secure(server, 3, jaas, realm));
            write(cluster.startAndWait().awaitLeader(), "/before");

            last.kill();
            secure(last, 3, kdc.enroll("zk/127.0.0.9"), realm);
            last.start();
            awaitLine(first, "the principal zk/127.0.0.9@SYNOD.TEST does not contain the host of a server line");
            assertThat(last.mode()).isEmpty();

            last.kill();
            ROUNDS.forEach(line -> last.configure(line.replace("true", "false")));
            last.start();
            awaitLine(last, "it logs in with SASL: set quorum.auth.enableSasl=true on this server");
            assertThat(last.mode()).isEmpty();
        }
    }

    @Test
    void onlyTheServiceOfTheServersMayComeFromANewHost() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            System.setProperty(Kdc.PROPERTY, kdc.configuration());
            PeerLogins server = logins(kdc.enroll(OF_SERVERS), Clock.systemUTC());
            PeerLogins joining = logins(kdc.enroll("zk/127.0.0.9"), Clock.systemUTC());
            PeerLogins client = logins(kdc.enroll("kafka/127.0.0.9"), Clock.systemUTC());

            assertThat(logIn(joining.dial("127.0.0.1"), server.accept(true)).stranger())
                    .startsWith("zk/127.0.0.9@");
            assertThatThrownBy(() -> logIn(joining.dial("127.0.0.1"), server.accept(false)))
                    .hasMessageContaining("does not contain the host of a server line");
            assertThatThrownBy(() -> logIn(client.dial("127.0.0.1"), server.accept(true)))
                    .hasMessageContaining("does not contain the host of a server line");
        } finally {
            System.clearProperty(Kdc.PROPERTY);
        }
    }

    /** A new key of the service shows which tickets a server uses. */
    @Test
    void aServerGetsNewTicketsWhenTheyAreOldOrRefused() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            System.setProperty(Kdc.PROPERTY, kdc.configuration());
            AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
            PeerLogins dialling = logins(kdc.enroll("other/127.0.0.1"), now::get);
            logIn(dialling.dial("127.0.0.1"), logins(kdc.enroll(OF_SERVERS), Clock.systemUTC()));

            PeerLogins rekeyed = logins(kdc.enroll(OF_SERVERS), Clock.systemUTC());
            PeerExchange refused = dialling.dial("127.0.0.1");
            assertThatThrownBy(() -> logIn(refused, rekeyed)).isInstanceOf(SaslException.class);
            refused.onRefused();
            logIn(dialling.dial("127.0.0.1"), rekeyed);

            now.updateAndGet(time -> time.plus(Duration.ofDays(3650)));
            logIn(dialling.dial("127.0.0.1"), logins(kdc.enroll(OF_SERVERS), Clock.systemUTC()));

            // The clock was wrong, and is set back.
            now.set(Instant.now());
            logIn(dialling.dial("127.0.0.1"), logins(kdc.enroll(OF_SERVERS), Clock.systemUTC()));
        } finally {
            System.clearProperty(Kdc.PROPERTY);
        }
    }

    @Test
    void aRefusalOfTheKdcIsOnlyADoubtfulOutage() throws Exception {
        try (Kdc kdc = new Kdc(folder)) {
            System.setProperty(Kdc.PROPERTY, kdc.configuration());
            Path jaas = kdc.enroll(OF_SERVERS);
            Path keys = folder.resolve("zk-127.0.0.1.keytab");
            byte[] old = Files.readAllBytes(keys);
            kdc.enroll(OF_SERVERS);
            Files.write(keys, old);

            assertThatThrownBy(() -> logins(jaas, Clock.systemUTC()))
                    .cause()
                    .isInstanceOfSatisfying(
                            OutageException.class,
                            outage -> assertThat(outage.isDoubtful()).isTrue());

            Files.delete(keys);
            assertThatThrownBy(() -> logins(jaas, Clock.systemUTC()))
                    .hasMessageContaining("does not exist")
                    .hasNoCause();
        } finally {
            System.clearProperty(Kdc.PROPERTY);
        }
    }

    private static PeerLogins logins(Path jaas, InstantSource clock) {
        return new PeerLogins(
                new PeerSaslSettings(jaas.toString(), "QuorumServer", "QuorumLearner", true, true, SERVICE, false),
                new ServerHosts(List.of("127.0.0.1")),
                clock);
    }

    private static void logIn(PeerExchange dialling, PeerLogins other) throws SaslException {
        assertThat(logIn(dialling, other.accept(false)).stranger()).isNull();
    }

    private static PeerExchange logIn(PeerExchange dialling, PeerExchange accepting) throws SaslException {
        Bytes token = Bytes.EMPTY;
        while (!accepting.isComplete()) {
            token = accepting.evaluate(dialling.evaluate(token));
        }
        assertThat(dialling.isComplete()).isTrue();
        return accepting;
    }
}
