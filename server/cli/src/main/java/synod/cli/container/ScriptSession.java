package synod.cli.container;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Logs;

/** Opens the sessions of the scripts in a container. Their requests report a lost connection. */
final class ScriptSession implements Client.Listener {
    static final String MEMBERS = "/zookeeper/config";

    private ScriptSession() {}

    /** See {@link Client#connect}. */
    static Client open(String servers, int timeoutMillis, List<Auth> logins) throws InterruptedException {
        return open(servers, timeoutMillis, logins, new ScriptSession());
    }

    /** Opens a session that can have watches. */
    static Client open(String servers, int timeoutMillis, List<Auth> logins, Client.Listener listener)
            throws InterruptedException {
        // The libraries of the client would log to standard output, which the scripts read.
        Logs.installForCommand();
        return Client.connect(Servers.parse(servers), Transport.PLAIN, timeoutMillis, logins, listener);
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

    @Override
    public void onEvent(Event event) {}

    @Override
    public void onState(Client.State state, String detail) {}
}
