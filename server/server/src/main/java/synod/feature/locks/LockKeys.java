package synod.feature.locks;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;
import synod.server.config.PropertiesText.Entry;

/** The configuration keys of the lock service. */
public final class LockKeys {
    private static final Key<Integer> PORT = Key.port(
                    "synod.locks.port",
                    0,
                    "port of the lock service, with the client port's authentication. With a `secureClientPort`, it"
                            + " accepts only TLS")
            .defaultIs("none");
    private static final Key<String> ADDRESS = Key.text(
                    "synod.locks.address", "", "address of the lock port and of the DNS port")
            .defaultIs("that of the client port");
    private static final Key<String> CELL = Key.text("synod.locks.cell", "", "name of the cell");
    private static final Key<Integer> DNS_PORT = Key.port("synod.locks.dnsPort", 0, "port of the cell's DNS responder")
            .defaultIs("none");
    private static final Key<Map<Integer, Integer>> SERVER_PORTS = Key.serverPorts(
            "synod.locks.serverPorts",
            "lock ports of the servers, as in `1:2281,2:2282`. Needed only with port mapping");

    /** The keys. They give no settings if the server has no lock port. */
    public static final KeyGroup<LockSettings> GROUP =
            new KeyGroup<>(List.of(PORT, ADDRESS, CELL, DNS_PORT, SERVER_PORTS), LockKeys::read);

    private static final Pattern NAME = Pattern.compile("(?=.{1,200}$)[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63})*");

    private LockKeys() {}

    private static @Nullable LockSettings read(ConfigurationValues values, KeyGroup.Basics basics) {
        Entry port = values.find(PORT);
        // The lock port uses TLS if clients can. So it listens where the client port of the same kind does.
        String host = values.get(ADDRESS, basics.clientHost().isEmpty() ? "0.0.0.0" : basics.clientHost());
        if (port == null) {
            values.warnIfGiven(List.of(ADDRESS, CELL, DNS_PORT, SERVER_PORTS), "has no effect without " + PORT);
            return null;
        }
        String cell = values.get(CELL).toLowerCase(Locale.ROOT);
        boolean hasDns = values.isGiven(DNS_PORT);
        if ((hasDns || !cell.isEmpty()) && !NAME.matcher(cell).matches()) {
            values.problem(CELL + " must be a DNS name such as locks.example.com, not \"" + cell + "\"");
        }
        HostPort address = new HostPort("0.0.0.0".equals(host) ? "" : host, values.get(PORT));
        values.listensOn(PORT, address);
        HostPort dns = hasDns ? new HostPort(address.host(), values.get(DNS_PORT)) : null;
        if (dns != null) {
            values.listensOn(DNS_PORT, dns);
        }
        return new LockSettings(address, cell, dns, values.get(SERVER_PORTS));
    }
}
