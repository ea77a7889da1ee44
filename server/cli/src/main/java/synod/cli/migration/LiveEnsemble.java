package synod.cli.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.client.Transport;
import synod.feature.migration.LiveServer;
import synod.kernel.JsonPart;

/** A session with each server of an ensemble, which may run Apache ZooKeeper or Synod. */
public final class LiveEnsemble implements AutoCloseable {
    /** The way to the servers, with the user's TLS settings and logins. */
    public interface Access {
        Servers servers();

        /**
         * Asks a server for its role and version. The id of the result is 0.
         *
         * @throws NotConnectedException if the server does not serve clients
         */
        LiveServer ask(Servers.Address address);

        /** Returns the reply of a server to {@code migr}. It is empty for Apache ZooKeeper, and if there is no reply. */
        JsonPart report(Servers.Address address);

        Transport transport();

        /** Returns the logins of the sessions that {@link #connect} opens. */
        List<Auth> logins();

        Client connect(Servers.Address address, Client.Listener listener) throws IOException, InterruptedException;
    }

    private static final int SERVER_SHIFT = 56;

    /** The listener of a session without watches. */
    public static final Client.Listener NO_EVENTS = new Client.Listener() {
        @Override
        public void onEvent(Event event) {
            // These sessions set no watches.
        }

        @Override
        public void onState(Client.State state, String detail) {
            // A request without a connection fails.
        }
    };

    private final List<LiveServer> servers = new ArrayList<>();
    private final Map<String, Client> clients = new LinkedHashMap<>();

    private LiveEnsemble() {}

    /**
     * Connects to all servers.
     *
     * @throws NotConnectedException if one of them does not serve clients
     */
    static LiveEnsemble open(Access access) throws IOException, InterruptedException {
        List<LiveServer> all = new ArrayList<>();
        for (Servers.Address address : access.servers().all()) {
            all.add(access.ask(address));
        }
        LiveEnsemble ensemble = new LiveEnsemble();
        try {
            for (LiveServer server : all) {
                Client client = access.connect(server.address(), NO_EVENTS);
                ensemble.clients.put(server.address().toString(), client);
                // With ZAB, the id of a session begins with the number of its first server.
                ensemble.servers.add(server.withId((int) (client.sessionId() >>> SERVER_SHIFT)));
            }
            return ensemble;
        } catch (IOException | InterruptedException | RuntimeException e) {
            ensemble.close();
            throw e;
        }
    }

    List<LiveServer> servers() {
        return servers;
    }

    /** Returns the sessions, by the address of their server. */
    Map<String, Client> clients() {
        return clients;
    }

    /** Returns the content of {@code /zookeeper/config}; empty for a release without it. */
    String members() throws InterruptedException {
        try {
            byte[] text = clients.values()
                    .iterator()
                    .next()
                    .call(Call.data("/zookeeper/config", false))
                    .data();
            return text == null ? "" : new String(text, StandardCharsets.UTF_8);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                return "";
            }
            throw e;
        }
    }

    @Override
    public void close() {
        clients.values().forEach(Client::close);
    }
}
