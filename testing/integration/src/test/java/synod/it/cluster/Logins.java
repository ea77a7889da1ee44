package synod.it.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.SetSASLResponse;
import org.jspecify.annotations.Nullable;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;
import synod.testkit.TestProcess;

/** SASL users for tests: the JAAS configuration of servers, and clients that log in. */
public final class Logins {
    private static final String MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";
    private static final String SERVER_FILE = """
            Server {
                %s required
                user_super="supers-secret"
                user_bob="bobs-secret"
                user_alice="alices-secret";
            };
            """.formatted(MODULE);

    private Logins() {}

    /** Returns JVM options of a server with the users bob, alice and super. Each password is {@code NAME-secret}. */
    public static List<String> serverOptions() {
        try {
            Path folder = Files.createDirectories(TestProcess.folder("logins"));
            Path file = Files.writeString(folder.resolve("server.conf"), SERVER_FILE);
            return List.of(
                    "-Djava.security.auth.login.config=" + file,
                    // In FIPS mode, ZooKeeper's server refuses DIGEST-MD5 too.
                    "-Dzookeeper.fips-mode=false",
                    "-Dzookeeper.authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Installs a JAAS configuration for ZooKeeper clients in this process. Its sections are Bob, Alice, Super and Wrong; Wrong
     * is the user bob with a wrong password. A client must name its section, because none has the default name.
     */
    public static void install() {
        Map<String, String[]> users = Map.of(
                "Bob", new String[] {"bob", "bobs-secret"},
                "Alice", new String[] {"alice", "alices-secret"},
                "Super", new String[] {"super", "supers-secret"},
                "Wrong", new String[] {"bob", "guess"});
        Map<String, AppConfigurationEntry[]> sections = new HashMap<>();
        users.forEach((section, user) -> sections.put(section, new AppConfigurationEntry[] {
            new AppConfigurationEntry(
                    MODULE, LoginModuleControlFlag.REQUIRED, Map.of("username", user[0], "password", user[1]))
        }));
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
                return sections.get(section);
            }
        });
    }

    /** Restores the JAAS configuration that {@link #install} replaced. */
    public static void uninstall() {
        Configuration.setConfiguration(null);
    }

    /** Connects ZooKeeper's own client with the login of a section. The queue receives its connection states. */
    public static ZooKeeper connect(String section, ServerProcess server, BlockingQueue<KeeperState> states)
            throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, section);
        // In FIPS mode the client refuses DIGEST-MD5.
        config.setProperty("zookeeper.fips-mode", "false");
        return new ZooKeeper(server.address(), Clients.TIMEOUT_MILLIS, event -> states.add(event.getState()), config);
    }

    /** Waits for a state of a client's connection. */
    public static void await(BlockingQueue<KeeperState> states, KeeperState wanted) throws InterruptedException {
        List<KeeperState> seen = new ArrayList<>();
        while (!seen.contains(wanted)) {
            KeeperState next = states.poll(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("no state " + wanted + " after " + seen);
            }
            seen.add(next);
        }
    }

    /** Logs in with single requests, which use the xids 1 and 2. Returns the last reply. */
    public static RawClient.Frame logIn(RawClient client, String user, String password) throws IOException {
        SaslClient mechanism = Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, null, "zookeeper", "zk-sasl-md5", Map.of(), questions -> {
                    for (Callback question : questions) {
                        if (question instanceof NameCallback name) {
                            name.setName(user);
                        } else if (question instanceof PasswordCallback secret) {
                            secret.setPassword(password.toCharArray());
                        } else if (question instanceof RealmCallback realm) {
                            realm.setText(realm.getDefaultText());
                        }
                    }
                });
        RawClient.Frame challenge = client.call(1, OpCode.sasl, new GetSASLRequest(new byte[0]));
        byte[] token = challenge.read(new SetSASLResponse()).getToken();
        return client.call(2, OpCode.sasl, new GetSASLRequest(mechanism.evaluateChallenge(token)));
    }
}
