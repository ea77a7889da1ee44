package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.wire.zookeeper.OpCode;

/** Base of tests with servers in this process. */
@Timeout(300)
public abstract class ServersTestCase {
    public static final String SUPER = "DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=\n";

    @TempDir
    public Path folder;

    final Endings endings = new Endings();
    public final List<Server> servers = new ArrayList<>();
    private final List<String> serverLines = new ArrayList<>();

    @AfterEach
    void stop() {
        for (Server server : servers) {
            server.close();
        }
        assertThat(endings.isEmpty()).isTrue();
    }

    Server start(String text) throws IOException {
        return start(text, HostEnvironment.real());
    }

    Server start(String text, HostEnvironment environment) throws IOException {
        return startExactly(
                "clientPort=0\nclientPortAddress=127.0.0.1\nadmin.serverPort=0\nadmin.serverAddress=127.0.0.1\n" + text,
                environment);
    }

    /** Starts a server with no other settings than these. */
    Server startExactly(String text, HostEnvironment environment) throws IOException {
        ServerConfiguration configuration =
                Features.ALL.parser().parse(text, "test", new TreeMap<>(), DataFolder::readMyId);
        Server server = Server.start(configuration, Features.ALL, endings, environment);
        servers.add(server);
        return server;
    }

    public Server alone(String more) throws IOException {
        Server server = start("dataDir=" + folder + "\n" + more);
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
        for (int id = serverLines.size() + 1; id <= 4; id++) {
            serverLines.add("server." + id + "=127.0.0.1:" + Ports.free() + ":" + id + "\n");
        }
        Path home = Files.createDirectories(folder.resolve(Integer.toString(number)));
        Files.writeString(home.resolve("myid"), Integer.toString(number));
        return start("synod.heartbeatMillis=300\nsynod.electionTimeoutMillis=3000\ndataDir=" + home + "\n"
                + String.join("", serverLines.subList(0, Math.max(3, number))) + more.replace("HOME", home.toString()));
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
