package synod.server;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.members.ServerLine;
import synod.members.ServerList;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.PropertiesText.Entry;

/**
 * The settings of the lock service.
 *
 * @param address the address of the lock port
 * @param cell the name of the cell, in lower case; empty for none
 * @param dns the address of the DNS responder; null for none
 * @param ports the lock ports of other servers, by their numbers, if they differ from this one
 */
record LockSettings(HostPort address, String cell, @Nullable HostPort dns, Map<Integer, Integer> ports) {
    private static final String PORT = "synod.locks.port";
    private static final String ADDRESS = "synod.locks.address";
    private static final String CELL = "synod.locks.cell";
    private static final String DNS_PORT = "synod.locks.dnsPort";
    private static final String SERVER_PORTS = "synod.locks.serverPorts";
    private static final int MAX_PORT = 0xffff;
    private static final Pattern NAME = Pattern.compile("(?=.{1,200}$)[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63})*");
    private static final Pattern SERVER_PORT = Pattern.compile("(\\d{1,9}):(\\d{1,5})");

    /**
     * Reads the keys. Returns null if the server has no lock port.
     *
     * @param plain the address for clients without TLS; null for none
     * @param tls the settings for clients with TLS; null if they do not use TLS
     */
    static @Nullable LockSettings read(
            ConfigurationValues values,
            ServerProtocol protocol,
            @Nullable HostPort plain,
            @Nullable ClientPortTls tls) {
        Entry port = values.find(PORT);
        String host = values.text(ADDRESS, clientHost(plain, tls));
        if (port == null) {
            Stream.of(ADDRESS, CELL, DNS_PORT, SERVER_PORTS)
                    .filter(key -> values.find(key) != null)
                    .forEach(key -> values.warn(key + " has no effect without " + PORT));
            return null;
        }
        if (protocol == ServerProtocol.ZAB) {
            values.problem(port, "needs synod.protocol=paxos: ZAB has no lock service");
        }
        String cell = values.text(CELL, "").toLowerCase(Locale.ROOT);
        boolean hasDns = values.find(DNS_PORT) != null;
        if ((hasDns || !cell.isEmpty()) && !NAME.matcher(cell).matches()) {
            values.problem(CELL + " must be a DNS name such as locks.example.com, not \"" + cell + "\"");
        }
        HostPort address = new HostPort("0.0.0.0".equals(host) ? "" : host, values.exactNumber(PORT, 0, 0, MAX_PORT));
        HostPort dns = hasDns ? new HostPort(address.host(), values.exactNumber(DNS_PORT, 0, 0, MAX_PORT)) : null;
        return new LockSettings(address, cell, dns, ports(values, SERVER_PORTS));
    }

    /** The lock port uses TLS if clients can. So it listens where the client port of the same kind does. */
    private static String clientHost(@Nullable HostPort plain, @Nullable ClientPortTls tls) {
        HostPort followed = tls == null || tls.address() == null ? plain : tls.address();
        return followed == null || followed.host().isEmpty() ? "0.0.0.0" : followed.host();
    }

    /**
     * Returns the host at which clients find the lock port of a server. If the own port listens on the client address of a server
     * line, this assumes the same of the other servers.
     */
    String hostOf(ServerLine line, ServerList all) {
        boolean followsLines =
                all.servers().stream().anyMatch(any -> address.host().equals(boundHost(any)));
        String bound = boundHost(line);
        return followsLines && bound != null ? bound : line.peerAddress().host();
    }

    /** Returns the host of the client address in a line; null for all addresses. */
    private static @Nullable String boundHost(ServerLine line) {
        HostPort client = line.clientAddress();
        return client == null || client.host().isEmpty() || client.host().equals("0.0.0.0") ? null : client.host();
    }

    /** Reads a key with the ports of servers, by their numbers. */
    static Map<Integer, Integer> ports(ConfigurationValues values, String key) {
        Map<Integer, Integer> ports = new TreeMap<>();
        for (String part : values.text(key, "").split(",", -1)) {
            Matcher pair = SERVER_PORT.matcher(part.strip());
            if (pair.matches() && Integer.parseInt(pair.group(2)) <= MAX_PORT) {
                ports.put(Integer.valueOf(pair.group(1)), Integer.valueOf(pair.group(2)));
            } else if (!part.isBlank()) {
                values.problem(key + " must look like 1:2281,2:2282, but contains \"" + part + "\"");
            }
        }
        return ports;
    }
}
