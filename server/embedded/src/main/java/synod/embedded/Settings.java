package synod.embedded;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import synod.server.Features;
import synod.server.config.ConfigurationException;
import synod.server.config.ServerConfiguration;

/** The keys of {@code zoo.cfg} that a test has set, and the defaults of embedded servers. */
final class Settings {
    private static final Map<String, String> DEFAULTS = Map.of(
            // Tests get the session timeout that they ask for.
            "tickTime", "100",
            "maxSessionTimeout", "600000",
            "maxClientCnxns", "0",
            "4lw.commands.whitelist", "*",
            "admin.enableServer", "false",
            // The heap belongs to the application. Its garbage must not count as overload.
            "synod.memory.budgetMiB", "256",
            "synod.flow", "off");

    /** The relays need the addresses, and must be able to read the traffic. The jar has no native code. */
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "(zookeeper\\.)?(dataDir|dataLogDir|clientPort|clientPortAddress"
                    + "|secureClientPort|(client\\.)?portUnification|sslQuorum|quorum\\.auth\\..*|server\\.\\d+|group\\..*|weight\\..*"
                    + "|dynamicConfigFile|standaloneEnabled|synod\\.(protocol|net\\.transport|locks\\.(address|serverPorts|dnsPort)))");

    static final String LOCK_PORT = "synod.locks.port";

    private final Map<String, String> given = new TreeMap<>();

    void set(String key, String value) {
        if (UNSUPPORTED.matcher(key).matches()) {
            throw new IllegalArgumentException("an embedded server does not support the key " + key
                    + ": use a method of the builder, or start a server as a process");
        }
        given.put(key, Objects.requireNonNull(value, key));
    }

    /**
     * Returns the port for the clients of the lock service, which a relay gets; empty without that service.
     *
     * @throws IllegalArgumentException if it is no port for so many servers
     */
    OptionalInt lockPort(int servers) {
        String value = given.get(LOCK_PORT);
        if (value == null) {
            return OptionalInt.empty();
        }
        int port = value.matches("\\d{1,5}") ? Integer.parseInt(value) : -1;
        if (port < 0 || port > (servers == 1 ? 0xffff : 0)) {
            throw new IllegalArgumentException(LOCK_PORT + " must be "
                    + (servers == 1 ? "from 0 to 65535" : "0 for an ensemble, whose servers share one address")
                    + ", not " + value);
        }
        return OptionalInt.of(port);
    }

    /**
     * Returns the configuration of one server. System properties have no effect: they belong to the application.
     *
     * @param peerPorts the port of each server for its peers, by its number; empty for a standalone server
     * @throws IllegalArgumentException if a setting is wrong
     */
    ServerConfiguration of(int server, Path directory, Map<Integer, Integer> peerPorts) {
        Properties all = new Properties();
        all.putAll(DEFAULTS);
        all.putAll(given);
        all.setProperty("dataDir", directory.toString());
        all.setProperty("clientPortAddress", Relay.HOST);
        all.setProperty("clientPort", "0");
        all.replace(LOCK_PORT, "0");
        all.setProperty("synod.net.transport", "nio");
        // Multi-Paxos does not open the second port. Without client addresses, Curator keeps its connect string.
        peerPorts.forEach((peer, port) -> all.setProperty("server." + peer, Relay.HOST + ":" + port + ":" + peer));
        try {
            StringWriter text = new StringWriter();
            all.store(text, null);
            return Features.ALL
                    .parser()
                    .parse(text.toString(), "the builder", new TreeMap<>(), folder -> Integer.toString(server));
        } catch (ConfigurationException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
