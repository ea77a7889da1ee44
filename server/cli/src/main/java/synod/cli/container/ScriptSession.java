package synod.cli.container;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.cli.client.ConnectionOptions;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.Servers;
import synod.server.Logs;

/** Opens the sessions of the scripts in a container. Their requests report a lost connection. */
final class ScriptSession {
    static final String MEMBERS = "/zookeeper/config";

    private ScriptSession() {}

    /** Opens a session for a caller without ephemeral znodes and watches, so an expiry only starts a new one. */
    static Client open(String servers, int timeoutMillis, List<Auth> logins) throws InterruptedException {
        return builder(servers, timeoutMillis, logins).renewExpiredSessions().connect();
    }

    /** Returns the settings of a session. */
    static Client.Builder builder(String servers, int timeoutMillis, List<Auth> logins) {
        // The libraries of the client would log to standard output, which the scripts read.
        Logs.installForCommand();
        Client.Builder builder = ConnectionOptions.commandClient(Servers.parse(servers))
                .sessionTimeout(Duration.ofMillis(timeoutMillis));
        logins.forEach(builder::auth);
        return builder;
    }

    /** Returns the login of Bitnami's variables for clients, if they have one. */
    static List<Auth> logins(ImageVariables variables) {
        if (!variables.isOn("ZOO_ENABLE_AUTH") || !variables.isSet("ZOO_CLIENT_USER")) {
            return List.of();
        }
        return List.of(new Auth(
                "sasl", variables.text("ZOO_CLIENT_USER", "") + ":" + variables.text("ZOO_CLIENT_PASSWORD", "")));
    }

    /** Returns the current data of a znode, which includes all finished writes. */
    static String latest(Client client, String path) throws InterruptedException {
        client.call(Call.sync(path));
        return text(client.call(Call.data(path, false)));
    }

    static String text(Call.Data reply) {
        byte[] data = reply.data();
        return data == null ? "null" : new String(data, StandardCharsets.UTF_8);
    }

    /** Waits before the next attempt. */
    static void pause() throws InterruptedException {
        TimeUnit.SECONDS.sleep(1);
    }
}
