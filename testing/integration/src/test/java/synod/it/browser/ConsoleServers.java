package synod.it.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import synod.feature.console.LoginLinks;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Real servers with HTTP ports and one shared file of tokens. */
public final class ConsoleServers implements AutoCloseable {
    private static final int CREATES_PER_MULTI = 2_000;

    private final Cluster cluster;
    private final TokenFile tokens;
    private final List<Integer> ports = new ArrayList<>();

    /**
     * Starts the servers and waits until they serve clients.
     *
     * @param folder receives the file of tokens
     */
    public ConsoleServers(Path folder, int size, String... settings) throws IOException {
        this(folder, Cluster.prepare(new Shape(Product.SYNOD, size), List.of(settings)));
    }

    /** Starts a prepared cluster. */
    ConsoleServers(Path folder, Cluster cluster) throws IOException {
        this(folder, cluster, true);
    }

    /** @param isFileShared false if only the first server reads the file of tokens */
    ConsoleServers(Path folder, Cluster cluster, boolean isFileShared) throws IOException {
        int size = cluster.servers().size();
        this.tokens = new TokenFile(folder.resolve(TokenFile.NAME));
        this.cluster = cluster;
        IntStream.range(0, size).forEach(each -> ports.add(Ports.free()));
        String all = IntStream.range(0, size)
                .mapToObj(i -> (i + 1) + ":" + ports.get(i))
                .collect(Collectors.joining(","));
        for (ServerProcess server : cluster.servers()) {
            server.openAdminPort(
                    port(server),
                    "synod.admin.tokens=" + (isFileShared || server.id() == 1 ? tokens.path() : folder.resolve("none")),
                    "synod.admin.serverPorts=" + all,
                    "maxSessionTimeout=600000");
        }
        cluster.startAndWait();
    }

    public Cluster cluster() {
        return cluster;
    }

    public ServerProcess first() {
        return cluster.servers().get(0);
    }

    int port(ServerProcess server) {
        return ports.get(server.id() - 1);
    }

    public String address(ServerProcess server) {
        return "127.0.0.1:" + port(server);
    }

    /** Returns a link as {@code bin/synod login} prints it. */
    String link(String address, String name, AdminRole role) throws IOException {
        return new LoginLinks(tokens.path()).create("http://" + address, name, role, Instant.now());
    }

    /** Logs a tab in as an administrator, and waits for the first picture. */
    void logIn(ConsoleTab tab, ServerProcess server) throws IOException {
        tab.load(link(address(server), "ada", AdminRole.ADMIN));
        tab.awaitText("Latest events");
    }

    /** Creates a token and returns it. */
    public String token(String name, AdminRole role) throws IOException {
        tokens.reload();
        AdminTokens.Created created = tokens.tokens().with(name, role);
        tokens.write(created.all());
        return created.secret();
    }

    /** Edits the file of tokens, as an operator may. */
    void replaceInTokens(String old, String fresh) throws IOException {
        tokens.write(AdminTokens.parse(Files.readString(tokens.path()).replace(old, fresh)));
    }

    /** Creates a znode with this many children, named {@code n000000} and so on. */
    static void createChildren(ZooKeeper client, String parent, int count)
            throws KeeperException, InterruptedException {
        client.create(parent, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int first = 0; first < count; first += CREATES_PER_MULTI) {
            client.multi(IntStream.range(first, Math.min(count, first + CREATES_PER_MULTI))
                    .mapToObj(i -> Op.create(
                            parent + "/n" + Integer.toString(1_000_000 + i).substring(1),
                            new byte[0],
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.PERSISTENT))
                    .toList());
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
