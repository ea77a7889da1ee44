package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.process.Endings;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.OpCode;

/** Base of tests with servers in this process. */
@Timeout(300)
public abstract class ServersTestCase {
    public static final String SUPER = ZooCfg.SUPER_USER + "\n";

    @TempDir
    public Path folder;

    private final Endings endings = new Endings();
    public final List<Server> servers = new ArrayList<>();
    private final List<String> serverLines = new ArrayList<>();

    @AfterEach
    void stop() {
        for (Server server : servers) {
            server.close();
        }
        assertThat(endings.isEmpty()).isTrue();
    }

    static ServerConfiguration parse(String text) {
        return Features.ALL.parser().parse(text, "test", new TreeMap<>(), DataFolder::readMyId);
    }

    Server start(ZooCfg file) throws IOException {
        return start(file, HostEnvironment.real());
    }

    Server start(ZooCfg file, HostEnvironment environment) throws IOException {
        return start(parse(file.text()), Features.ALL, environment);
    }

    /** Starts a server that stops after the test. A fatal error fails the test. */
    Server start(ServerConfiguration configuration, Features features, HostEnvironment environment) throws IOException {
        Server server = Server.start(configuration, features, endings, environment);
        servers.add(server);
        return server;
    }

    public Server alone(String more) throws IOException {
        Server server = start(ZooCfg.of(folder).with(more));
        await(server::isServing);
        return server;
    }

    public static void await(BooleanSupplier condition) {
        Await.until(condition::getAsBoolean);
    }

    static String get(int port, String path, String accept) {
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(("GET " + path + " HTTP/1.1\r\nHost: here\r\nAccept: " + accept + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("no answer from port " + port, e);
        }
    }

    static HttpPorts ports(Server server) {
        HttpPorts ports = server.http();
        if (ports == null) {
            throw new AssertionError("the server has no HTTP port");
        }
        return ports;
    }

    public static String scrape(Server server) {
        HttpPorts ports = ports(server);
        String answer = get(ports.adminPort(), "/metrics", "*/*");
        assertThat(answer).startsWith("HTTP/1.1 200 OK");
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    /** Waits until a scrape has this text. */
    public static void awaitLine(Server server, String part) {
        Await.text(() -> scrape(server), part);
    }

    static byte[] create(String path, String data) {
        return create(1, path, data.getBytes(StandardCharsets.US_ASCII));
    }

    static byte[] create(int xid, String path, byte[] content) {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(47 + name.length + content.length);
        out.putInt(xid).putInt(OpCode.CREATE).putInt(name.length).put(name);
        out.putInt(content.length).put(content);
        out.putInt(1).putInt(31).putInt(5).put("world".getBytes(StandardCharsets.US_ASCII));
        out.putInt(6).put("anyone".getBytes(StandardCharsets.US_ASCII)).putInt(0);
        return out.array();
    }

    /** Starts three servers and waits until they serve clients and have published that. */
    public List<Server> ensemble(String more) throws IOException {
        List<Server> three = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            three.add(member(number, more));
        }
        three.forEach(ServersTestCase::awaitReady);
        return three;
    }

    /**
     * Starts one of three servers, or a fourth one that only its own configuration lists.
     *
     * @param more further settings, in which HOME stands for the server's folder
     */
    public Server member(int number, String more) throws IOException {
        if (serverLines.isEmpty()) {
            serverLines.addAll(ZooCfg.serverLines(4));
        }
        Path home = folder.resolve(Integer.toString(number));
        return start(ZooCfg.member(home, number)
                .with(ZooCfg.SLOW_ELECTIONS)
                .with(serverLines.subList(0, Math.max(3, number)))
                .with(more.replace("HOME", home.toString())));
    }

    /** Starts servers with ZAB, and waits until they serve clients. */
    void zabEnsemble(int size, String more) throws IOException {
        for (ZooCfg file : ZooCfg.ensemble(folder, size)) {
            start(file.with("synod.protocol=zab", more));
        }
        awaitServing();
    }

    void awaitServing() {
        await(() -> servers.stream().allMatch(Server::isServing));
    }

    public void close(Server server) {
        servers.remove(server);
        server.close();
    }

    public static void awaitReady(Server server) {
        awaitLine(server, "\nsynod_ready 1\n");
    }

    public Server awaitLeader() {
        List<Server> leaders = new ArrayList<>();
        await(() -> leaders.addAll(servers.stream().filter(Server::isLeading).toList()));
        return leaders.get(0);
    }

    public static String get(Server server, String path) {
        return get(ports(server).adminPort(), path, "*/*");
    }

    /** Sends a request as the super user of {@link #SUPER}. */
    public static String getAsSuper(Server server, String path) {
        return get(ports(server).adminPort(), path, "*/*\r\nAuthorization: digest super:test");
    }

    /** Opens a session with the longest timeout. */
    static Wire session(Server server) throws IOException {
        Wire wire = new Wire(server.clientPort());
        wire.openSession(Integer.MAX_VALUE);
        return wire;
    }

    /** Creates a znode, and requires success. */
    static void write(Wire wire, String path, String data) throws IOException {
        wire.sendFrame(create(path, data));
        assertThat(ByteBuffer.wrap(wire.receiveFrame()).getInt(12)).as(path).isZero();
    }

    /** Creates a top-level znode with a quota. */
    static void writeWithQuota(Wire wire, String top) throws IOException {
        String quota = "/zookeeper/quota" + top;
        for (String path : List.of(top, quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
            write(wire, path, "count=10,bytes=1000");
        }
    }
}
