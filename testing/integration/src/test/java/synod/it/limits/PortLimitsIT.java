package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Greedy clients of the HTTP ports and the lock port, against a server with a heap of 256 MiB and 512 file descriptors. */
@Tag("full")
@Timeout(300)
final class PortLimitsIT {
    private static final int VALUE_BYTES = 1_000_000;

    private final int adminPort = Ports.free();
    private final int metricsPort = Ports.free();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private ServerProcess server;
    private String token;

    @TempDir
    Path folder;

    private void start(int maxFiles, String... more) throws IOException {
        TokenFile tokens = new TokenFile(folder.resolve(TokenFile.NAME));
        AdminTokens.Created created = tokens.tokens().with("tester", AdminRole.ADMIN);
        tokens.write(created.all());
        token = created.secret();
        List<String> settings = new ArrayList<>(List.of(
                "admin.enableServer=true",
                "admin.serverPort=" + adminPort,
                "synod.admin.tokens=" + tokens.path(),
                "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                "metricsProvider.httpPort=" + metricsPort,
                "synod.locks.port=0",
                "maxSessionTimeout=60000"));
        settings.addAll(Arrays.asList(more));
        Cluster cluster = keep(Cluster.prepare(new Shape(Product.SYNOD, 1), settings));
        server = cluster.servers().get(0);
        server.addJavaOptions(List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
        server.limitFiles(maxFiles);
        server.start();
        cluster.awaitServing();
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(0, resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        try {
            assertThat(server.isAlive()).as(server.logTail(20)).isTrue();
            assertThat(server.countInLog("OutOfMemory") + server.countInLog("Too many open files"))
                    .as(server.logTail(20))
                    .isZero();
        } finally {
            for (AutoCloseable resource : opened) {
                resource.close();
            }
        }
    }

    private ZooKeeper connect() {
        return keep(Clients.connect(server.address(), 60_000, event -> {}));
    }

    /** Opens a connection for which the operating system takes few bytes. */
    private Socket open(int port) throws IOException {
        Socket socket = keep(new Socket());
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private void openIdle(int port, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            open(port);
        }
    }

    private Socket ask(Socket socket, String path) throws IOException {
        String request = "GET " + path + " HTTP/1.1\r\nAuthorization: Bearer " + token + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private String get(Socket socket, String path) throws IOException {
        try (socket) {
            socket.setSoTimeout(Cluster.SESSION_MILLIS);
            return new String(ask(socket, path).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String get(int port, String path) throws IOException {
        return get(new Socket(InetAddress.getLoopbackAddress(), port), path);
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }

    private static void create(ZooKeeper client, String path, byte[] data) throws Exception {
        client.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static byte[] value() {
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        return value;
    }

    @Test
    void idleConnectionsOfOnePortLeaveTheOthersTheirPart() throws Exception {
        start(512, "snapCount=4");
        String locks = server.addressOf("locks");
        openIdle(Integer.parseInt(locks.substring(locks.indexOf(':') + 1)), 600);
        openIdle(adminPort, 200);
        openIdle(metricsPort, 200);
        ZooKeeper client = connect();
        assertThat(get(adminPort, "/health/live")).startsWith("HTTP/1.1 200");
        // The lock port has its own thread, which may not have accepted all connections yet.
        await().untilAsserted(() -> assertThat(get(metricsPort, "/metrics"))
                .containsPattern("synod_port_refused_total\\{port=\"locks\",limit=\"address\"} [1-9]"));

        openIdle(server.clientPort(), 600);
        for (int i = 0; i < 20; i++) {
            create(client, "/n" + i, new byte[0]);
        }
        assertThat(get(adminPort, "/health/ready")).startsWith("HTTP/1.1 200");
        await().until(() -> server.countInLog("Raise ulimit -n") > 0);
        // The connections to the lock port have not begun HTTP/2, so the server ends them.
        keep(LockClient.connect(LockClientSettings.of(locks).withConnectTimeout(Cluster.MAX_WAIT)));
    }

    @Test
    void healthAnswersOverTlsNextToIdleConnections() throws Exception {
        CertificateAuthority authority = keep(new CertificateAuthority("CN=authority"));
        Path trust = authority.writeTrust(folder.resolve("trust.p12"));
        start(
                512,
                "admin.forceHttps=true",
                "ssl.quorum.keyStore.location=" + authority.issue("CN=server").write(folder.resolve("server.p12")),
                "ssl.quorum.keyStore.password=" + CertificateAuthority.SECRET,
                "ssl.quorum.trustStore.location=" + trust,
                "ssl.quorum.trustStore.password=" + CertificateAuthority.SECRET);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(KeyStore.getInstance(trust.toFile(), CertificateAuthority.SECRET.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trusted.getTrustManagers(), null);
        openIdle(adminPort, 200);
        Socket prober = tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), adminPort);
        assertThat(get(prober, "/health/live")).startsWith("HTTP/1.1 200");
    }

    @Test
    void fullServerRefusesSecondCopiesAndSurvivesReadersThatDoNotRead() throws Exception {
        start(4_096);
        ZooKeeper client = connect();
        byte[] value = value();
        create(client, "/big", value);
        assertThat(get(adminPort, "/api/v1/history/big?limit=1")).startsWith("HTTP/1.1 200");
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 1_000; i++) {
                        create(client, "/big/" + i, value);
                    }
                })
                .isInstanceOf(KeeperException.SystemErrorException.class);
        assertThat(get(adminPort, "/api/v1/history/big")).startsWith("HTTP/1.1 200");
        assertThat(get(adminPort, "/changes?from=start")).contains("raise -Xmx");

        for (int i = 0; i < 60; i++) {
            assertThat(status(ask(open(adminPort), "/changes?values=true"))).startsWith("HTTP/1.1 ");
        }
        for (int i = 0; i < 30; i++) {
            ask(open(adminPort), "/api/v1/tree/big?op=export");
        }
        for (int i = 0; i < 60; i++) {
            client.setData("/big", value, -1);
        }
        assertThat(get(adminPort, "/health/live")).startsWith("HTTP/1.1 200");
    }

    @Test
    void listsOfLongNamesComeInPagesOrAreRefused() throws Exception {
        start(4_096);
        ZooKeeper client = connect();
        create(client, "/names", new byte[0]);
        for (int i = 10; i < 40; i++) {
            client.create("/names/" + i + "x".repeat(400_000), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        String page = get(adminPort, "/api/v1/tree/names?op=children");
        assertThat(page.length()).isBetween(800_000, 1_300_000);
        assertThat(page.contains("\"next\":\"11x")).isTrue();
        assertThat(get(adminPort, "/commands/dump")).hasSizeLessThan(1_000).startsWith("HTTP/1.1 413");
    }

    @Test
    void manyLargeLockCallsAtOnceAllEnd() throws Exception {
        start(4_096);
        LockClient client = keep(LockClient.connect(
                LockClientSettings.of(server.addressOf("locks")).withLease(Duration.ofMinutes(1))));
        byte[] content = Arrays.copyOf(value(), 256 << 10);
        ExecutorService threads = Executors.newCachedThreadPool();
        keep(threads::shutdownNow);
        List<Callable<byte[]>> calls = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String path = "/file" + i;
            calls.add(() -> {
                client.write(path, content);
                return client.read(path).orElseThrow().content();
            });
        }
        for (Future<byte[]> call : threads.invokeAll(calls)) {
            assertThat(call.get()).isEqualTo(content);
        }
    }
}
