package synod.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Addresses of the servers of an ensemble, written as {@code host:port,host:port}. The default port is 2181. A numeric
 * IPv6 address needs brackets.
 *
 * @param all addresses, at least one
 */
public record Servers(List<Address> all) {
    private static final int DEFAULT_PORT = 2181;

    /** Host name and port. The name is not resolved yet. */
    public record Address(String host, int port) {
        @Override
        public String toString() {
            return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
        }
    }

    /**
     * Parses a list of addresses.
     *
     * @throws IllegalArgumentException if an address is invalid; the message is for the user
     */
    public static Servers parse(String text) {
        return parse(text, DEFAULT_PORT);
    }

    /**
     * Parses a list of addresses with another default port.
     *
     * @throws IllegalArgumentException if an address is invalid; the message is for the user
     */
    public static Servers parse(String text, int defaultPort) {
        List<Address> all = new ArrayList<>();
        for (String one : text.split(",", -1)) {
            all.add(address(one.strip(), defaultPort));
        }
        return new Servers(List.copyOf(all));
    }

    private static Address address(String text, int defaultPort) {
        int colon = text.lastIndexOf(':');
        boolean isBare = colon < 0 || text.endsWith("]");
        String host = isBare ? text : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0 || host.indexOf('/') >= 0) {
            throw new IllegalArgumentException("\"" + text + "\" is not host:port");
        }
        try {
            int port = isBare ? defaultPort : Integer.parseInt(text.substring(colon + 1));
            if (host.isEmpty() || port < 1 || port > 0xffff) {
                throw new IllegalArgumentException("\"" + text + "\" is not host:port");
            }
            return new Address(host, port);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not host:port", e);
        }
    }

    @Override
    public String toString() {
        return String.join(",", all.stream().map(Address::toString).toList());
    }
}
