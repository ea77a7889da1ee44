import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Finds the master of a lock service by DNS, kills it, and finds its successor. Run it with
 * {@code examples/course/run FindMaster}.
 */
public final class FindMaster {
    private static final String CELL = "locks.test";
    private static final int NONE = 0;

    private final int lockPorts;
    private final int dnsPorts;

    private FindMaster(int basePort) {
        lockPorts = basePort + 100;
        dnsPorts = basePort + 103;
    }

    /** Takes a directory for the servers, and their base port. */
    public static void main(String[] args) throws Exception {
        int basePort = Integer.parseInt(args[1]);
        FindMaster cell = new FindMaster(basePort);
        try (ThreeServers servers = new ThreeServers(Path.of(args[0]), basePort, cell::settings)) {
            servers.start(1, 2, 3);
            System.out.println("Three servers form the cell " + CELL + ".");
            int master = cell.awaitMaster(3, NONE);
            servers.kill(master);
            System.out.println("The master, server " + master + ", is killed.");
            int successor = cell.awaitMaster(master % 3 + 1, master);
            System.out.println("The new master is server " + successor + ".");
        }
    }

    private List<String> settings(int server) {
        return List.of(
                "synod.locks.cell=" + CELL,
                "synod.locks.address=127.0.0.1",
                "synod.locks.port=" + (lockPorts + server),
                "synod.locks.dnsPort=" + (dnsPorts + server),
                "synod.locks.serverPorts=1:" + (lockPorts + 1) + ",2:" + (lockPorts + 2) + ",3:" + (lockPorts + 3));
    }

    /** Asks one server until it names another master than the former one. During an election it names none. */
    private int awaitMaster(int asked, int former) throws NamingException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (System.nanoTime() < deadline) {
            String text = textRecord(asked);
            for (int server = 1; server <= 3; server++) {
                if (server != former && text.endsWith(":" + (lockPorts + server))) {
                    System.out.println("  DNS at server " + asked + ": " + text);
                    return server;
                }
            }
            Thread.sleep(100);
        }
        throw new IllegalStateException("server " + asked + " names no new master after a minute");
    }

    private String textRecord(int asked) throws NamingException {
        DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL, "dns://127.0.0.1:" + (dnsPorts + asked))));
        try {
            Attribute text = dns.getAttributes(CELL, new String[] {"TXT"}).get("TXT");
            return text == null ? "" : text.get().toString();
        } finally {
            dns.close();
        }
    }
}
