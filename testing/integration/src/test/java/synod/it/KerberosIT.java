package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.ClientIdentity;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.SaslMechanism;
import synod.client.lock.CellUsage;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Logs in with Kerberos, using ZooKeeper's own client. The key distribution center runs in this process. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class KerberosIT {
    private static final String REALM = "SYNOD.TEST";
    private static final String SERVICE = "zookeeper/localhost";
    private static final String CONFIGURED = "java.security.krb5.conf";
    private static final String SECTION = "zookeeper.sasl.clientconfig";
    private static final String SERVICE_NAME = "zookeeper.sasl.client.username";
    private static final String SERVER_PRINCIPAL = "zookeeper.server.principal";

    @TempDir
    Path folder;

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final SimpleKdcServer center = create();

    private static SimpleKdcServer create() {
        try {
            return new SimpleKdcServer();
        } catch (org.apache.kerby.kerberos.kerb.KrbException e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeEach
    void open() throws Exception {
        center.setWorkDir(folder.toFile());
        center.setKdcHost(InetAddress.getLoopbackAddress().getHostName());
        center.setKdcRealm(REALM);
        center.setAllowUdp(false);
        center.setKdcTcpPort(Ports.free());
        center.init();
        center.start();
        for (String principal : List.of("bob", "svc/host", SERVICE)) {
            center.createPrincipal(principal + "@" + REALM, "secret of " + principal);
            center.exportPrincipal(principal + "@" + REALM, keytab(principal).toFile());
        }
        System.setProperty(CONFIGURED, folder.resolve("krb5.conf").toString());
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
                return section.equals("Client") ? null : new AppConfigurationEntry[] {kerberos(section)};
            }
        });
    }

    private Path keytab(String principal) {
        return folder.resolve(principal.replace('/', '-') + ".keytab");
    }

    private AppConfigurationEntry kerberos(String principal) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("useKeyTab", "true");
        options.put("keyTab", keytab(principal).toString());
        options.put("principal", principal + "@" + REALM);
        options.put("storeKey", "true");
        options.put("doNotPrompt", "true");
        // Each test has its own key distribution center, but Java reads its address only once without this option.
        options.put("refreshKrb5Config", "true");
        return new AppConfigurationEntry(
                "com.sun.security.auth.module.Krb5LoginModule", LoginModuleControlFlag.REQUIRED, options);
    }

    @AfterEach
    void end() throws Exception {
        for (ZooKeeper client : clients) {
            client.close();
        }
        Configuration.setConfiguration(null);
        List.of(CONFIGURED, SECTION, SERVICE_NAME, SERVER_PRINCIPAL).forEach(System::clearProperty);
        center.stop();
    }

    private Cluster start(Product product, String... properties) throws Exception {
        Path file = Files.writeString(folder.resolve("server.conf"), """
                Server {
                    com.sun.security.auth.module.Krb5LoginModule required
                    useKeyTab=true storeKey=true useTicketCache=false doNotPrompt=true
                    keyTab="%s"
                    principal="%s@%s";
                };
                """.formatted(keytab(SERVICE), SERVICE, REALM));
        List<String> options = new ArrayList<>(List.of(
                "-Djava.security.auth.login.config=" + file,
                "-D" + CONFIGURED + "=" + folder.resolve("krb5.conf"),
                "-Dzookeeper.authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"));
        for (String property : properties) {
            options.add("-Dzookeeper." + property);
        }
        return Cluster.start(
                new Shape(product, 1),
                500,
                product == Product.SYNOD ? List.of("synod.locks.port=0") : List.of(),
                options);
    }

    private ZooKeeper connectAs(String principal, ServerProcess server) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, principal);
        config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, SERVICE);
        CountDownLatch loggedIn = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(
                server.address(),
                Clients.TIMEOUT_MILLIS,
                event -> {
                    if (event.getState() == KeeperState.SaslAuthenticated) {
                        loggedIn.countDown();
                    }
                },
                config);
        clients.add(client);
        assertThat(loggedIn.await(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return client;
    }

    private static Id ownerOf(ZooKeeper client, String path) throws Exception {
        client.create(path, null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        List<ACL> acl = client.getACL(path, null);
        assertThat(acl).hasSize(1);
        return acl.get(0).getId();
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void aPrincipalLogsIn(Product product) throws Exception {
        ServerProcess server =
                start(product, "sessionRequireClientSASLAuth=true").servers().get(0);
        ZooKeeper bob = connectAs("bob", server);
        ZooKeeper service = connectAs("svc/host", server);
        assertThat(ownerOf(bob, "/bob")).isEqualTo(new Id("sasl", "bob@" + REALM));
        assertThat(ownerOf(service, "/svc")).isEqualTo(new Id("sasl", "svc/host@" + REALM));
        assertThatThrownBy(() -> service.getData("/bob", false, null))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void principalNamesCanBeShortened(Product product) throws Exception {
        ServerProcess server = start(
                        product,
                        "kerberos.removeHostFromPrincipal=true",
                        "kerberos.removeRealmFromPrincipal=true",
                        "superUser=svc")
                .servers()
                .get(0);
        ZooKeeper bob = connectAs("bob", server);
        assertThat(ownerOf(bob, "/bob")).isEqualTo(new Id("sasl", "bob"));
        assertThat(connectAs("svc/host", server).getData("/bob", false, null)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void rulesReplaceTheFirstPartOfAName(Product product) throws Exception {
        String rules = "RULE:[2:$1-$2@$0](svc-.*@SYNOD.TEST)s/@.*// RULE:[1:$1](b.*)s/b/x/g DEFAULT";
        ServerProcess server = start(
                        product, "security.auth_to_local=" + rules, "kerberos.removeRealmFromPrincipal=true")
                .servers()
                .get(0);
        assertThat(ownerOf(connectAs("bob", server), "/bob")).isEqualTo(new Id("sasl", "xox"));
        assertThat(ownerOf(connectAs("svc/host", server), "/svc")).isEqualTo(new Id("sasl", "svc-host/host"));
        assertThat(ownerOf(connectAs(SERVICE, server), "/own")).isEqualTo(new Id("sasl", SERVICE));
    }

    private static Client connectOurs(ServerProcess server) throws InterruptedException {
        return Client.connect(
                Servers.parse("127.0.0.1:" + server.clientPort()),
                Transport.PLAIN,
                Clients.TIMEOUT_MILLIS,
                List.of(Auth.parse("sasl:")),
                new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {
                        // These tests set no watches.
                    }

                    @Override
                    public void onState(Client.State state, String detail) {
                        // These tests check the permissions of the client, not its connection state.
                    }
                });
    }

    @Test
    void ourClientsLogInWithKerberosAtAnAddress() throws Exception {
        ServerProcess server = start(Product.SYNOD, "sessionRequireClientSASLAuth=true")
                .servers()
                .get(0);
        System.setProperty(SECTION, "bob");
        try (Client client = connectOurs(server)) {
            assertThat(client.call(Call.whoAmI())).contains(new ClientIdentity("sasl", "bob@" + REALM));
            LockClientSettings settings = LockClientSettings.of(server.addressOf("locks"));
            try (LockClient locks = LockClient.connect(
                    settings.withConnectTimeout(Cluster.MAX_WAIT).withAuth(Auth.parse("sasl:")))) {
                assertThat(locks.usage().principals())
                        .extracting(CellUsage.Principal::name)
                        .contains("sasl:bob@" + REALM);
            }
        }
    }

    @Test
    void failureNamesWhatWasLookedFor() throws Exception {
        ServerProcess server = start(Product.SYNOD).servers().get(0);
        assertThatThrownBy(() -> connectOurs(server)).hasMessageContainingAll("section Client", "login.config");

        System.setProperty(SECTION, "eve");
        assertThatThrownBy(() -> connectOurs(server))
                .hasMessageContainingAll("section eve", "principal=eve@" + REALM, "keyTab=" + keytab("eve"));

        System.setProperty(SECTION, "bob");
        System.setProperty(SERVER_PRINCIPAL, "zookeeper/other");
        assertThatThrownBy(() -> connectOurs(server))
                .hasMessageContainingAll("bob@" + REALM, "no ticket for zookeeper/other", "not found");

        System.setProperty(SERVER_PRINCIPAL, "svc/host@" + REALM);
        assertThatThrownBy(() -> connectOurs(server))
                .cause()
                .hasMessageContaining("refused the Kerberos ticket of bob@" + REALM + " for svc/host");
        assertThat(server.countInLog("does not work with the keys of " + SERVICE))
                .isPositive();
    }

    @Test
    void principalCanHaveTheHostAsTyped() throws Exception {
        center.createPrincipal("other/127.0.0.1@" + REALM);
        System.setProperty(SECTION, "bob");
        System.setProperty(SERVICE_NAME, "other");
        assertThat(new SaslMechanism(Auth.parse("sasl:").secret(), "127.0.0.1").firstToken())
                .isNotEmpty();

        System.setProperty(SERVICE_NAME, "none");
        assertThatThrownBy(() -> new SaslMechanism(Auth.parse("sasl:").secret(), "127.0.0.1").firstToken())
                .hasMessageContainingAll("none/localhost", "none/127.0.0.1");
    }
}
