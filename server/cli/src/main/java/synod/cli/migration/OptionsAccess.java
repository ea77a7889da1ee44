package synod.cli.migration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.cli.client.ConnectionOptions;
import synod.cli.status.ServerStatus;
import synod.client.Auth;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.FourLetterCommand;
import synod.feature.migration.LiveServer;
import synod.kernel.JsonPart;
import synod.server.json.JsonReader;

/** Reaches servers with the TLS settings and the logins of a command. */
record OptionsAccess(ConnectionOptions options, Servers servers) implements LiveEnsemble.Access {
    @Override
    public Transport transport() {
        return options.transport();
    }

    @Override
    public List<Auth> logins() {
        try {
            return ConnectionOptions.credentials(options.logins());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public JsonPart report(Servers.Address address) {
        try {
            // Apache ZooKeeper would log each unknown command as an error.
            String state = FourLetterCommand.send(address, transport(), "srvr", options.replyTimeoutMillis());
            return state.startsWith("Zookeeper version") && !state.contains("-synod-")
                    ? new JsonPart(null)
                    : report(address, transport(), options.replyTimeoutMillis());
        } catch (IOException e) {
            return new JsonPart(null);
        }
    }

    /** Returns the reply of a Synod server to {@code migr}. */
    static JsonPart report(Servers.Address address, Transport transport, int timeoutMillis) throws IOException {
        try {
            return new JsonPart(JsonReader.parse(FourLetterCommand.send(address, transport, "migr", timeoutMillis)));
        } catch (IllegalArgumentException e) {
            throw new IOException("its reply is not that of Synod", e);
        }
    }

    @Override
    public LiveServer ask(Servers.Address address) {
        ServerStatus status = ServerStatus.ask(address, options.transport(), options.replyTimeoutMillis());
        if (status.error() != null) {
            throw new NotConnectedException(address + ": " + status.error());
        }
        String version = status.figures().getOrDefault("Zookeeper version", "");
        String count = status.figures().getOrDefault("Node count", "");
        long znodes = count.matches("[0-9]{1,18}") ? Long.parseLong(count) : 0;
        Map<String, Long> figures = new HashMap<>();
        figures.put("znode_count", znodes);
        status.figures().forEach((name, value) -> {
            if (value.matches("[0-9]{1,18}")) {
                figures.put(
                        name.equals("Connections") ? "num_alive_connections" : name.replaceFirst("^zk_", ""),
                        Long.parseLong(value));
            }
        });
        return new LiveServer(address, 0, String.valueOf(status.role()), version, znodes, figures);
    }

    @Override
    public Client connect(Servers.Address address, Client.Listener listener) throws IOException, InterruptedException {
        return options.connect(address, listener);
    }
}
