package synod.cli.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.FourLetterCommand;
import synod.replica.wire.peer.ClusterId;
import synod.server.http.ClientAtHttpPort;
import synod.server.state.HealthPages;

/**
 * The reply of a server to the four-letter command {@code port}. It has numbers of ports and no hosts, so a forged reply cannot send a
 * login to another machine.
 *
 * <p>Tools parse {@code srvr}, so it cannot get more lines. A znode would need a session, and so a quorum.
 *
 * @param clientPort the port at which the question arrived. It differs from the named port if a container or a tunnel maps the ports
 * @param adminPort {@link #NONE} if the server has none at the named address; the same for {@code lockPort}
 * @param adminTls none, optional or required
 * @param allowsMonitor true if the whitelist has {@code mntr}
 * @param serverId the number of the server; null if it is standalone
 * @param cluster without its replaced logs; unknown if the server names none
 * @param roomBytes the memory that is left for clients' data; {@link Long#MAX_VALUE} if the server names no figure
 * @param maxRequestBytes its {@code jute.maxbuffer}; null if it names none
 * @param stoppedBy a reason why the server has no clients: other-ensemble, diverged, no-member, or null
 * @param outage the reason why clients cannot write there; null if there is none
 */
public record ServerPorts(
        int clientPort,
        int adminPort,
        String adminTls,
        int lockPort,
        boolean allowsMonitor,
        @Nullable Integer serverId,
        ClusterId cluster,
        long roomBytes,
        @Nullable Integer maxRequestBytes,
        @Nullable String stoppedBy,
        HealthPages.@Nullable Problem outage) {
    /** Value for a port that is not open. */
    public static final int NONE = -1;

    /**
     * Asks a server.
     *
     * @return null if the server does not know the command, as Apache ZooKeeper
     * @throws IOException if the server cannot be reached; the message is for the user
     */
    public static @Nullable ServerPorts ask(Servers.Address server, Transport transport, int timeoutMillis)
            throws IOException {
        String reply;
        try {
            reply = FourLetterCommand.send(server, transport, "port", timeoutMillis);
        } catch (EOFException | SocketException e) {
            // A server closes the connection after an unknown command.
            return null;
        }
        if (reply.startsWith(ClientAtHttpPort.ANSWER)) {
            throw new IOException(ClientAtHttpPort.ANSWER);
        }
        Map<String, String> fields = new HashMap<>();
        reply.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        String[] outage = fields.getOrDefault("outage", "").split(" ", 2);
        String id = fields.getOrDefault("serverId", "");
        String room = fields.getOrDefault("roomBytes", "");
        String request = fields.getOrDefault("maxRequestBytes", "");
        return port(fields, "clientPort") == NONE
                ? null
                : new ServerPorts(
                        port(fields, "clientPort"),
                        port(fields, "adminPort"),
                        fields.getOrDefault("adminTls", "none"),
                        port(fields, "lockPort"),
                        "true".equals(fields.get("mntr")),
                        id.matches("[0-9]{1,9}") ? Integer.valueOf(id) : null,
                        cluster(fields),
                        room.matches("[0-9]{1,18}") ? Long.parseLong(room) : Long.MAX_VALUE,
                        request.matches("[0-9]{1,9}") ? Integer.valueOf(request) : null,
                        fields.get("stoppedBy"),
                        outage.length == 2
                                ? new HealthPages.Problem(
                                        outage[0],
                                        outage[1],
                                        fields.getOrDefault("state", ""),
                                        fields.getOrDefault("remedy", ""))
                                : null);
    }

    /**
     * Asks a server with the TLS options of a command. These can be meant for another port, so a failed handshake is followed by a
     * question without TLS. The question has no secret, and the other port must still show its certificate.
     */
    public static @Nullable ServerPorts ask(Servers.Address server, TlsOptions tls, int timeoutMillis)
            throws IOException {
        try {
            ServerPorts ports = ask(server, tls.transport(), timeoutMillis);
            return ports == null && tls.isUsed() ? ask(server, Transport.PLAIN, timeoutMillis) : ports;
        } catch (SSLException e) {
            ServerPorts plain = ask(server, Transport.PLAIN, timeoutMillis);
            if (plain == null) {
                throw e;
            }
            return plain;
        }
    }

    private static ClusterId cluster(Map<String, String> fields) {
        String id = fields.getOrDefault("cluster", "");
        String timeline = fields.getOrDefault("timeline", "");
        return id.matches("\\p{XDigit}{1,16}") && timeline.matches("[1-9][0-9]{0,8}")
                ? new ClusterId(Long.parseUnsignedLong(id, 16), Integer.parseInt(timeline), List.of())
                : ClusterId.UNKNOWN;
    }

    private static int port(Map<String, String> fields, String name) {
        String text = fields.getOrDefault(name, "");
        return text.matches("[1-9][0-9]{0,4}") && Integer.parseInt(text) <= 0xffff ? Integer.parseInt(text) : NONE;
    }
}
