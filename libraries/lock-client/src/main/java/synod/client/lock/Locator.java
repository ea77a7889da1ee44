package synod.client.lock;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;
import synod.client.Servers;
import synod.locking.LockServer;

/**
 * Finds the servers of a cell. The client asks again in each round of its search for the master. It also follows a server
 * that names another master, so one running server is enough.
 *
 * <pre>
 * db1:2281,db2:2281         these servers. A name with several addresses stands for all of them
 * dns:locks.example.com     the SRV records of this cell
 * dns://10.0.0.1:5353/CELL  the same from this DNS server
 * </pre>
 */
public final class Locator {
    private static final Pattern DNS = Pattern.compile("dns:(?://([^/]+)/)?([A-Za-z0-9.-]*[A-Za-z][A-Za-z0-9-]*)\\.?");

    private final String text;
    private final @Nullable Servers servers;
    private final String nameServer;
    private final String cell;

    /**
     * Parses one of the forms above.
     *
     * @throws IllegalArgumentException if the text is invalid; the message is for the user
     */
    public Locator(String text) {
        Matcher dns = DNS.matcher(text);
        boolean isDns = dns.matches();
        this.text = text;
        this.servers = isDns
                ? null
                : Servers.parse(text, LockClientSettings.DEFAULT_PORT).requireNoChroot("the lock service");
        this.nameServer = isDns && dns.group(1) != null ? dns.group(1) : "";
        this.cell = isDns ? dns.group(2) : "";
    }

    /** Returns the name of the cell; empty for a list of servers. */
    String cell() {
        return cell;
    }

    /**
     * Looks up the servers. The master is first, if DNS knows it.
     *
     * @throws UnknownHostException if there is no address
     */
    List<LockServer> find() throws UnknownHostException {
        List<LockServer> targets = new ArrayList<>();
        UnknownHostException failure = new UnknownHostException("DNS has no servers for the cell " + cell);
        for (Servers.Address server : servers == null ? services() : servers.all()) {
            try {
                targets.addAll(resolve(server));
            } catch (UnknownHostException e) {
                // The other servers may be enough.
                failure = e;
            }
        }
        if (targets.isEmpty()) {
            throw failure;
        }
        return targets;
    }

    /** Looks up the addresses of one server. */
    List<LockServer> resolve(Servers.Address server) throws UnknownHostException {
        return addresses(server.host()).stream()
                .map(address -> new LockServer(server.toString(), address.getHostAddress(), server.port()))
                .toList();
    }

    private List<Servers.Address> services() throws UnknownHostException {
        // The fields are priority, weight, port and host.
        return records("_synod-chubby._tcp." + cell, "SRV").stream()
                .map(line -> line.split(" ", -1))
                .sorted(Comparator.comparingInt(fields -> Integer.parseInt(fields[0])))
                .map(fields -> new Servers.Address(fields[3].replaceFirst("\\.$", ""), Integer.parseInt(fields[2])))
                .filter(server -> !server.host().isEmpty())
                .toList();
    }

    private List<InetAddress> addresses(String host) throws UnknownHostException {
        List<InetAddress> found = new ArrayList<>();
        if (!nameServer.isEmpty() && host.toLowerCase(Locale.ROOT).endsWith("." + cell.toLowerCase(Locale.ROOT))) {
            for (String type : List.of("A", "AAAA")) {
                for (String literal : records(host, type)) {
                    found.add(InetAddress.getByName(literal));
                }
            }
        }
        return found.isEmpty() ? List.of(InetAddress.getAllByName(host)) : found;
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // The JDK's DNS client needs this API. It returns only text.
    private List<String> records(String name, String type) throws UnknownHostException {
        try {
            DirContext context = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    nameServer.isEmpty() ? "dns:" : "dns://" + nameServer,
                    "com.sun.jndi.dns.timeout.retries",
                    "1")));
            try {
                // A name with a colon would be a URL, and select another provider than DNS.
                Attribute found = context.getAttributes(name.replace(':', '-'), new String[] {type})
                        .get(type);
                return found == null
                        ? List.of()
                        : Collections.list(found.getAll()).stream()
                                .map(String::valueOf)
                                .toList();
            } finally {
                context.close();
            }
        } catch (NameNotFoundException e) {
            return List.of();
        } catch (NamingException e) {
            throw new UnknownHostException("cannot look up " + name + ": " + e.getMessage());
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
