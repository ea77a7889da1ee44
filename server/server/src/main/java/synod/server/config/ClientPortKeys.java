package synod.server.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.server.config.PropertiesText.Entry;
import synod.server.gateway.GatewaySettings;
import synod.server.net.Sockets;

/** The configuration keys of the port for clients. */
final class ClientPortKeys {
    private static final int HIGH_WATER_BYTES = 1 << 20;

    /** The maximum length of a request. The journal and the messages between servers must have room for it. */
    private static final int MAX_FRAME_BYTES = 120 << 20;

    static final Key<Integer> PORT = Key.port("clientPort", 0, "port for clients")
            .fileOnly()
            .defaultIs("required unless there is a secure port");
    private static final Key<String> ADDRESS =
            Key.text("clientPortAddress", "", "address for clients").fileOnly().defaultIs("all addresses");
    private static final Key<Integer> BACKLOG = Key.number(
                    "clientPortListenBacklog", -1, -1, "maximum number of connections that wait to be accepted")
            .fileOnly()
            .defaultIs("the system's");
    static final Key<Integer> MAX_PER_ADDRESS = Key.number(
                    "maxClientCnxns", 60, 0, "maximum number of connections from one address; 0: no limit")
            .fileOnly();
    private static final Key<Integer> MAX_CONNECTIONS =
            Key.number("maxCnxns", 0, 0, "maximum number of connections in total; 0: no limit");
    static final Key<Integer> MAX_FRAME = Key.number(
                    "jute.maxbuffer",
                    GatewaySettings.DEFAULT_FRAME_BYTES,
                    128,
                    MAX_FRAME_BYTES,
                    "maximum request size in bytes, which limits znode size; at most 120 MiB. Startup fails above 5"
                            + " % of the heap")
            .bare();
    private static final Key<Integer> SESSIONLESS = Key.number(
            "nio.sessionlessCnxnTimeout", 10_000, 1, "closes a connection that has no session after this time");
    private static final Key<Boolean> KEEP_ALIVE =
            Key.flag("clientTcpKeepAlive", false, "enables TCP keep-alive for client connections");
    private static final Key<String> WHITELIST =
            Key.text("4lw.commands.whitelist", "srvr,sess", "four-letter commands that the server answers; `*`: all");
    static final Key<Sockets.Kind> TRANSPORT = Key.choice(
            "synod.net.transport",
            Sockets.Kind.AUTO,
            "network interface: `epoll` (Linux) or `nio`. `auto` uses `epoll` if it is available");

    static final List<Key<?>> KEYS = List.of(
            PORT,
            ADDRESS,
            BACKLOG,
            MAX_PER_ADDRESS,
            MAX_CONNECTIONS,
            MAX_FRAME,
            SESSIONLESS,
            KEEP_ALIVE,
            WHITELIST,
            TRANSPORT);

    private final ConfigurationValues values;

    ClientPortKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** @param lineAddress the client address in this server's own line, or null */
    GatewaySettings gateway(
            boolean isAlone, @Nullable HostPort lineAddress, boolean hasSecurePort, MemoryBudget memory) {
        HostPort address = clientAddress(lineAddress);
        if (address == null) {
            refuseNoPort(isAlone, hasSecurePort);
        }
        int backlog = values.get(BACKLOG);
        boolean hasLocal = !isAlone && values.get(SessionKeys.LOCAL);
        return new GatewaySettings(
                address,
                backlog == 0 ? -1 : backlog,
                values.get(MAX_PER_ADDRESS),
                values.get(MAX_CONNECTIONS),
                values.get(MAX_FRAME),
                GatewaySettings.outstandingBytes(memory),
                HIGH_WATER_BYTES,
                values.get(SESSIONLESS),
                values.get(KEEP_ALIVE),
                ConfigurationValues.words(values.get(WHITELIST)),
                new ThrottleKeys(values).throttle(hasLocal));
    }

    /**
     * Returns the address for clients without TLS; null for none.
     *
     * @param lineAddress the client address in this server's own line, or null
     */
    private @Nullable HostPort clientAddress(@Nullable HostPort lineAddress) {
        Entry port = values.find(PORT);
        if (port == null) {
            if (lineAddress == null) {
                return null;
            }
            values.showEffective(PORT.name(), Integer.toString(lineAddress.port()));
            return lineAddress;
        }
        int number = values.get(PORT);
        HostPort own = new HostPort(clientHost(), number);
        if (lineAddress == null) {
            return own;
        }
        ServerLines.requireSame(values, PORT, own, lineAddress);
        return lineAddress;
    }

    private void refuseNoPort(boolean isAlone, boolean hasSecurePort) {
        if (values.get(TlsKeys.CLIENT_UNIFIED)) {
            values.problem("client.portUnification=true needs clientPort, the port for clients with and without TLS");
        } else if (!hasSecurePort) {
            if (isAlone) {
                values.problem("clientPort is missing: set the port for clients");
            } else {
                values.warn("clientPort is missing: this server takes part in the ensemble and serves no clients");
            }
        }
    }

    /** Returns the host from {@code clientPortAddress}; empty for all addresses. */
    private String clientHost() {
        Entry address = values.find(ADDRESS);
        if (address == null || "0.0.0.0".equals(address.value())) {
            return "";
        }
        if (address.value().isEmpty()) {
            values.warn("clientPortAddress is empty: only clients on this machine can connect, as with ZooKeeper");
            return "127.0.0.1";
        }
        return address.value();
    }
}
