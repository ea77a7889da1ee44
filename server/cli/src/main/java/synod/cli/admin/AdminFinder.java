package synod.cli.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.ServerOption;
import synod.cli.client.ServerPorts;
import synod.cli.client.TlsOptions;
import synod.client.Servers;
import synod.client.internal.text.FourLetterCommand;
import synod.server.config.AdminSettings;

/**
 * Finds the admin port of a server from its client port. The result is always on the named machine, and the reply of a server can
 * add TLS but never remove it.
 */
record AdminFinder(TlsOptions tls, int timeoutMillis) {
    private static final int USUAL_CLIENT_PORT = 2181;

    /** The answer of a running server that it has no admin port. */
    static final class NoAdminPortException extends IOException {
        private static final long serialVersionUID = 1L;

        NoAdminPortException() {
            super("the server has no admin port at this address");
        }
    }

    /**
     * An admin port.
     *
     * @param address HOST:PORT or https://HOST:PORT
     * @param isGuess true if neither the user nor a server has named it. Any program may have it, so it must get no secret
     */
    record Port(String address, boolean isGuess) {}

    AdminFinder(TlsOptions tls) {
        this(tls, new ServerOption().replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS));
    }

    /**
     * Returns the admin port of the first server that has one.
     *
     * @param isDefault true if the user has named no server. A silent server then stands for the default admin port
     * @throws AdminException if there is none
     */
    Port first(List<Servers.Address> servers, boolean isDefault) {
        List<String> reasons = new ArrayList<>();
        IOException timeout = null;
        IOException absent = null;
        for (Servers.Address server : servers) {
            try {
                return of(server);
            } catch (IOException e) {
                reasons.add(server + ": " + e.getMessage());
                timeout = e.getCause() instanceof SocketTimeoutException late ? late : timeout;
                absent = e instanceof NoAdminPortException ? e : absent;
            }
        }
        if (isDefault && absent == null) {
            return new Port(AdminClient.DEFAULT_ADDRESS, true);
        }
        if (timeout != null) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED,
                    "timed out while looking for the admin port (" + String.join("; ", reasons) + "). "
                            + AdminClient.AFTER_TIMEOUT,
                    timeout);
        }
        String failure = "cannot find the admin port (" + String.join("; ", reasons) + "). ";
        if (absent != null) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED,
                    failure
                            + "Set admin.enableServer=true, and see in the server's log whether another program has the port. If it has"
                            + " another address, name it with --admin HOST:PORT",
                    absent);
        }
        throw new AdminException(
                AdminException.NOT_CONNECTED,
                failure
                        + "If the server runs, name its client port with --server, or the admin port with --admin HOST:PORT");
    }

    private Port of(Servers.Address server) throws IOException {
        ServerPorts ports = ServerPorts.ask(server, tls, timeoutMillis);
        if (ports == null) {
            return usual(server);
        }
        if (ports.clientPort() != server.port()) {
            throw new IOException(
                    "it is mapped to the port " + ports.clientPort() + ", so the others can be mapped too");
        }
        if (ports.adminPort() == ServerPorts.NONE) {
            String loopback = InetAddress.getLoopbackAddress().getHostAddress();
            if (!server.host().equals(loopback) && isThisMachine(server)) {
                return of(new Servers.Address(loopback, server.port()));
            }
            throw new NoAdminPortException();
        }
        String address = new Servers.Address(server.host(), ports.adminPort()).toString();
        if (tls.isUsed() && ports.adminTls().equals("none")) {
            throw new AdminException(
                    AdminException.USAGE,
                    "the admin port " + address + " has no TLS. Set admin.forceHttps, or use --admin " + address
                            + " without the TLS options");
        }
        return new Port(ports.adminTls().equals("required") ? "https://" + address : address, false);
    }

    /** Assumes that a server that names no ports, such as Apache ZooKeeper, and has the usual client port also has the usual admin port. */
    private Port usual(Servers.Address server) throws IOException {
        if (server.port() != USUAL_CLIENT_PORT) {
            throw new IOException("no answer about ports: it needs TLS options, this machine has reached its"
                    + " maxClientCnxns, or it is no Synod server");
        }
        // A port that needs TLS also closes the connection, and the user must learn that.
        FourLetterCommand.send(server, tls.transport(), "srvr", timeoutMillis);
        return new Port(new Servers.Address(server.host(), AdminSettings.DEFAULT_PORT).toString(), true);
    }

    static boolean isThisMachine(Servers.Address server) {
        try {
            InetAddress address = InetAddress.getByName(server.host());
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            // An unknown name is no name of this machine.
            return false;
        }
    }
}
