package synod.client;

import java.util.ArrayList;
import java.util.List;
import synod.tree.Paths;

/**
 * Addresses of the servers of an ensemble, written as {@code host:port,host:port}. The default port is 2181. A numeric
 * IPv6 address needs brackets. A chroot can follow the last address: {@code a:2181,b:2181/solr}.
 *
 * <p>The znode of a chroot must exist, or be created as {@code /}. The transaction manager, the lock client and mirrors concern the
 * whole ensemble, and refuse a chroot.
 *
 * @param all addresses, at least one
 * @param chroot the znode that a {@link Client} sees as {@code /}; empty for none
 */
public record Servers(List<Address> all, String chroot) {
    private static final int DEFAULT_PORT = 2181;

    /**
     * Checks the chroot. {@code /} means none.
     *
     * @throws IllegalArgumentException if it is no valid path; the message is for the user
     */
    public Servers {
        if (chroot.equals("/")) {
            chroot = "";
        }
        if (!chroot.isEmpty() && !Paths.isValid(Paths.of(chroot))) {
            throw new IllegalArgumentException(
                    "the chroot \"" + chroot + "\" is not a valid path. Write it as in a:2181,b:2181/app");
        }
    }

    /** Creates addresses without a chroot. */
    public Servers(List<Address> all) {
        this(all, "");
    }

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
        int slash = text.indexOf('/');
        for (String one : (slash < 0 ? text : text.substring(0, slash)).split(",", -1)) {
            all.add(address(one.strip(), defaultPort));
        }
        return new Servers(List.copyOf(all), slash < 0 ? "" : text.substring(slash));
    }

    /**
     * Returns these servers for a use that concerns the whole ensemble.
     *
     * @param use begins the message, for example "a transaction manager"
     * @throws IllegalArgumentException if they have a chroot; the message is for the user
     */
    public Servers requireNoChroot(String use) {
        if (!chroot.isEmpty()) {
            throw new IllegalArgumentException(use + " cannot use a chroot: remove " + chroot + " from " + this);
        }
        return this;
    }

    private static Address address(String text, int defaultPort) {
        int colon = text.lastIndexOf(':');
        boolean isBare = colon < 0 || text.endsWith("]");
        String host = isBare ? text : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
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
        return String.join(",", all.stream().map(Address::toString).toList()) + chroot;
    }
}
