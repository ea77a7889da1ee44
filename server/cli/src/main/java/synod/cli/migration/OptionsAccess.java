package synod.cli.migration;

import java.io.IOException;
import synod.cli.client.ConnectionOptions;
import synod.cli.status.ServerStatus;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.feature.migration.LiveEnsemble;
import synod.feature.migration.LiveServer;

/** Reaches the servers that the options of a command name. */
record OptionsAccess(ConnectionOptions options) implements LiveEnsemble.Access {
    @Override
    public Servers servers() {
        return options.servers();
    }

    @Override
    public LiveServer ask(Servers.Address address) {
        ServerStatus status = ServerStatus.ask(address, options.transport(), options.replyTimeoutMillis());
        if (status.error() != null) {
            throw new NotConnectedException(address + ": " + status.error());
        }
        String version = status.figures().getOrDefault("Zookeeper version", "");
        return new LiveServer(address, 0, String.valueOf(status.role()), version);
    }

    @Override
    public Client connect(Servers.Address address, Client.Listener listener) throws IOException, InterruptedException {
        return options.connect(address, listener);
    }
}
