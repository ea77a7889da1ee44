package synod.replica.members.list;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.NodeId;

/**
 * One server of an ensemble: the line {@code server.N} of {@code zoo.cfg} and {@code /zookeeper/config}.
 *
 * <pre>
 * server.N=host:peerPort:electionPort[:participant|observer][;[[address:]clientPort][;[address:]securePort]]
 * </pre>
 *
 * <p>An IPv6 address needs brackets.
 *
 * @param peerAddress the address for the other servers
 * @param electionPort the port for the elections of ZAB; Multi-Paxos uses the port of {@code peerAddress}
 * @param isObserver true if the server does not vote
 * @param clientAddress the address for clients; null if the line has none
 * @param secureAddress the address for clients with TLS; null if the line has none. ZooKeeper before 3.10, and Synod before
 *     feature level 4, cannot read a line that has one
 */
public record ServerLine(
        NodeId id,
        HostPort peerAddress,
        int electionPort,
        boolean isObserver,
        @Nullable HostPort clientAddress,
        @Nullable HostPort secureAddress) {
    private static final int MAX_PORT = 0xffff;

    /**
     * Reads the part of a line after the equals sign. ZooKeeper also accepts several addresses, separated by {@code |}; only
     * the first one is used.
     *
     * @throws IllegalArgumentException if the text is something else; the message continues a sentence that names the line
     */
    public static ServerLine parse(NodeId id, String text) {
        String[] sections = text.split(";", 3);
        String peerPart = sections[0];
        int others = peerPart.indexOf('|');
        List<String> parts = splitOutsideBrackets(others < 0 ? peerPart : peerPart.substring(0, others));
        if (parts.size() < 3 || parts.size() > 4 || parts.get(0).isEmpty()) {
            throw new IllegalArgumentException(
                    "must look like host:peerPort:electionPort[:participant|observer][;[address:]clientPort]"
                            + "[;[address:]securePort], not \"" + text + "\"");
        }
        int peerPort = port(parts.get(1));
        int electionPort = port(parts.get(2));
        boolean isObserver = parts.size() == 4 && "observer".equalsIgnoreCase(parts.get(3));
        if (parts.size() == 4 && !isObserver && !"participant".equalsIgnoreCase(parts.get(3))) {
            throw new IllegalArgumentException("must end in participant or observer, not \"" + parts.get(3) + "\"");
        }
        return new ServerLine(
                id,
                new HostPort(parts.get(0), peerPort),
                electionPort,
                isObserver,
                sections.length > 1 ? clientAddress(sections[1]) : null,
                sections.length > 2 ? clientAddress(sections[2]) : null);
    }

    private static @Nullable HostPort clientAddress(String text) {
        if (text.isBlank()) {
            return null;
        }
        List<String> parts = splitOutsideBrackets(text);
        if (parts.size() > 2 || text.indexOf(';') >= 0) {
            throw new IllegalArgumentException("has a client address that is not [address:]port: \"" + text + "\"");
        }
        int port = port(parts.get(parts.size() - 1));
        String host = parts.size() == 2 ? parts.get(0) : "";
        return new HostPort("0.0.0.0".equals(host) ? "" : host, port);
    }

    private static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 1 && port <= MAX_PORT) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number outside the range.
        }
        throw new IllegalArgumentException("has a port that is not from 1 to 65535: \"" + text + "\"");
    }

    /** Splits a text at colons, except inside the brackets of an IPv6 address, and removes the brackets. */
    public static List<String> splitOutsideBrackets(String text) {
        List<String> parts = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        boolean isInside = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '[' || c == ']') {
                isInside = c == '[';
            } else if (c == ':' && !isInside) {
                parts.add(part.toString().strip());
                part.setLength(0);
            } else {
                part.append(c);
            }
        }
        parts.add(part.toString().strip());
        return parts;
    }

    /** Returns the address for elections, as ZooKeeper shows it. */
    public HostPort electionAddress() {
        return new HostPort(peerAddress.host(), electionPort);
    }

    /** Returns true if another file may mean this server by an election address. A server often lists itself as 0.0.0.0. */
    public boolean mayBeAt(HostPort election) {
        String host = peerAddress.host();
        return electionPort == election.port()
                && (host.equals(election.host()) || isEverywhere(host) || isEverywhere(election.host()));
    }

    /** Returns true if a host stands for all addresses of a machine. */
    public static boolean isEverywhere(String host) {
        return host.isEmpty() || wildcards().contains(host);
    }

    public static List<String> wildcards() {
        return List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");
    }

    /** Returns true if a list has this server with other ports for servers. */
    public boolean hasOtherPortsIn(ServerList list) {
        ServerLine other = list.find(id);
        return other != null && (other.electionPort != electionPort || other.peerAddress.port() != peerAddress.port());
    }

    /** Returns true if a list has this server with the same addresses, in any role. */
    public boolean hasAddressesIn(ServerList list) {
        ServerLine other = list.find(id);
        return other != null && other.withRole(isObserver).equals(this);
    }

    /** Returns the same server as a voter or as an observer. */
    public ServerLine withRole(boolean observes) {
        return new ServerLine(id, peerAddress, electionPort, observes, clientAddress, secureAddress);
    }

    /** Returns the same server at another address for the other servers. */
    public ServerLine withPeerAddress(HostPort other) {
        return new ServerLine(id, other, electionPort, isObserver, clientAddress, secureAddress);
    }

    /** Returns the part of the line after the equals sign. It always has the role. */
    public String value() {
        String role = isObserver ? ":observer" : ":participant";
        String line = peerAddress + ":" + electionPort + role;
        if (secureAddress != null) {
            return line + ";" + (clientAddress == null ? "" : clientAddress) + ";" + secureAddress;
        }
        return clientAddress == null ? line : line + ";" + clientAddress;
    }

    /** Returns the whole line. */
    @Override
    public String toString() {
        return "server." + id.value() + "=" + value();
    }
}
