package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.Auth;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.it.cluster.Backup;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/**
 * Calls every port and every route of a server as every kind of caller, and compares the results with the tables in {@code
 * docs/operate/security.md}. A port or route without a row fails the test, and so does a secret in an answer.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
@ExtendWith(ClusterLogs.class)
// The clients of ZooKeeper can be interrupted while they close. That fails the test.
@SuppressWarnings("try")
class RightsIT {
    private static final String NO_LOGIN = "No login";
    private static final String OWNER = "Owner of the root";
    private static final String DATA = "the-secret-itself";
    private static final String USER = "carol:secret";
    private static final String GUEST = "guest:guess";
    private static final String SUPER = "super:test";
    private static final String WORDS =
            "ruok srvr stat mntr isro conf cons crst srst dirs envi dump wchs wchc wchp hash gtmk stmk sess";
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");
    private static final int WAIT_MILLIS = (int) Cluster.MAX_WAIT.toMillis();

    /** @param column the title of its column in the table of routes */
    private record Caller(String column, @Nullable String authorization) {
        boolean hasNoRole() {
            return column.equals(NO_LOGIN) || column.equals(OWNER);
        }
    }

    private record Answer(int status, String body) {
        /** An ACL can also cause the status 403. That is no refusal of the route. */
        boolean isRefused() {
            return status == 401 || (status == 403 && body.contains("Not authorized"));
        }
    }

    @TempDir
    private Path folder;

    private final Map<String, Integer> ports = new TreeMap<>();
    private final List<Caller> callers = new ArrayList<>(List.of(
            new Caller(NO_LOGIN, null),
            new Caller(NO_LOGIN, "Bearer wrong"),
            new Caller(NO_LOGIN, "digest super:wrong"),
            new Caller(OWNER, "digest " + GUEST),
            new Caller(OWNER, "ip"),
            new Caller("Super user", Backup.SUPER_USER)));

    /** No answer without a login may contain these. */
    private final List<String> protectedNames = List.of("payroll", "bonus", "ledger", "carol");

    /** Only callers that may read all data may see these. */
    private final List<String> secrets =
            new ArrayList<>(List.of(DATA, USER, SUPER, "D/InIHSb7y", CertificateAuthority.SECRET));

    private boolean isClosed;
    private int requests;

    // The test sets it first, because the server's settings depend on its parameter.
    @SuppressWarnings("NullAway.Init")
    private ServerProcess server;

    /** @param isClosed true for the settings of the column "To demand a login" */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCallerGetsWhatTheTablesSay(boolean isClosed) throws Exception {
        this.isClosed = isClosed;
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Cluster cluster = start(authority);
                ZooKeeper carol = logIn(cluster.connectString(), USER)) {
            plantSecrets(carol);
            long pid = Long.parseLong(
                    Files.readString(server.folder().resolve("data/synod/lock")).strip());
            assertThat(ListeningPorts.of(pid)).containsExactlyInAnyOrderElementsOf(ports.values());
            for (String key : RightsTables.ports()) {
                switch (key) {
                    case "clientPort" -> callClientPort();
                    case "secureClientPort" -> callWithCertificate(authority, port(key));
                    case "server.N" -> callPeerPort(authority);
                    case "admin.serverPort" -> callAdminPort();
                    case "metricsProvider.httpPort" -> callMetricsPort();
                    case "synod.locks.port" -> callLockPort();
                    case "synod.locks.dnsPort" -> callDnsPort();
                    default -> throw new AssertionError("no calls for the port " + key);
                }
            }
            assertThat(server.logTail(100_000)).doesNotContain(secrets);
        }
    }

    private int port(String key) {
        return Objects.requireNonNull(ports.get(key), key);
    }

    private Cluster start(CertificateAuthority authority) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                Backup.SUPER_DIGEST,
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.rateLimiterIntervalInMS=0",
                "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                "metricsProvider.httpHost=127.0.0.1",
                "secureClientPortAddress=127.0.0.1",
                "synod.locks.cell=cell",
                "standaloneEnabled=false",
                "reconfigEnabled=true",
                "synod.admin.tokens=" + writeTokens()));
        Path keys = authority.issue("CN=server").write(folder.resolve("server.p12"));
        Path trust = authority.writeTrust(folder.resolve("trust.p12"));
        authority.issue("CN=client").write(folder.resolve("client.p12"));
        for (String prefix : isClosed ? List.of("ssl.", "ssl.quorum.") : List.of("ssl.")) {
            settings.add(prefix + "keyStore.location=" + keys);
            settings.add(prefix + "keyStore.password=" + CertificateAuthority.SECRET);
            settings.add(prefix + "trustStore.location=" + trust);
            settings.add(prefix + "trustStore.password=" + CertificateAuthority.SECRET);
        }
        if (isClosed) {
            settings.addAll(List.of(
                    "enforce.auth.enabled=true",
                    "enforce.auth.schemes=digest",
                    "sslQuorum=true",
                    "synod.admin.open=health"));
        }
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), settings);
        server = cluster.servers().get(0);
        ZooCfg.writeId(server.folder().resolve("data"), 1);
        for (String key : RightsTables.ports()) {
            ports.put(key, key.equals("clientPort") ? server.clientPort() : Ports.free());
            if (key.equals("server.N")) {
                server.configure("server.1=127.0.0.1:" + port(key) + ":" + Ports.free());
            } else if (!key.equals("clientPort")) {
                server.configure(key + "=" + port(key));
            }
        }
        return cluster.startAndWait();
    }

    private Path writeTokens() throws IOException {
        AdminTokens all = AdminTokens.NONE;
        for (AdminRole role : AdminRole.values()) {
            AdminTokens.Created created = all.with(role.toString(), role);
            callers.add(new Caller(role.toString(), "Bearer " + created.secret()));
            secrets.add(created.secret());
            all = created.all();
        }
        return Files.writeString(folder.resolve("tokens"), all.text());
    }

    private static ZooKeeper logIn(String address, String credentials) {
        ZooKeeper client = Clients.connect(address);
        client.addAuthInfo("digest", bytes(credentials));
        return client;
    }

    /** Lets a guest take the root, and puts protected names into limits and into a mirror. */
    private void plantSecrets(ZooKeeper carol) throws Exception {
        String id = DigestAuthenticationProvider.generateDigest(USER);
        secrets.add(id.substring(id.indexOf(':') + 1));
        try (ZooKeeper guest = logIn(server.address(), GUEST);
                ZooKeeper root = logIn(server.address(), SUPER)) {
            List<ACL> taken = Arrays.asList(
                    new ACL(Perms.ALL & ~Perms.ADMIN, Ids.ANYONE_ID_UNSAFE),
                    new ACL(Perms.ALL, Ids.AUTH_IDS),
                    new ACL(Perms.ALL, new Id("ip", "127.0.1.0/24")));
            guest.setACL("/", taken, -1);
            // The parents of limits and guards are open, so only the rule for the super user protects them.
            guest.create("/synod", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            root.create("/synod/limits", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            String own = "principal/digest:" + id.replace("/", "%2F");
            for (String name : List.of("default", "principal", own, "subtree", "subtree/payroll%2Fbonus")) {
                byte[] limit = bytes(name.equals(own) ? "rate=2 burst=1" : "rate=100000");
                root.create("/synod/limits/" + name, limit, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            }
        }
        carol.create("/payroll", bytes(DATA), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        carol.create("/payroll/bonus", bytes(DATA), Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        await().until(() -> {
            carol.getData("/payroll/bonus", false, null);
            return server.countInLog("for digest:carol is reached") > 0;
        });
        int admin = port("admin.serverPort");
        // The mirror has no login file, so it never connects to this source.
        ask(admin, "GET /commands/mirror_add?name=a&include=/ledger&from=127.0.0.1:" + admin, Backup.SUPER_USER);
        assertThat(ask(admin, "GET /commands/mirrors", Backup.SUPER_USER).body).contains("ledger");
        assertThat(ask(admin, "GET /commands/flow", Backup.SUPER_USER).body).contains("carol", "/payroll/bonus");
        String token = callers.get(callers.size() - 1).authorization;
        await().untilAsserted(
                        () -> assertThat(ask(admin, "GET /metrics", token).body).contains("carol", "/payroll/bonus"));
    }

    private void callAdminPort() throws IOException {
        Map<String, Map<String, String>> table = RightsTables.routes();
        assertThat(table.keySet()).as("the routes with a row").containsAll(routesOfTheServer());
        for (Map.Entry<String, Map<String, String>> row : table.entrySet()) {
            for (Caller caller : callers) {
                call(port("admin.serverPort"), row.getKey(), row.getValue(), caller);
            }
        }
    }

    /** Returns the routes of the server's dispatcher, and the further methods from their description. */
    private Set<String> routesOfTheServer() throws IOException {
        int admin = port("admin.serverPort");
        Set<String> routes = new TreeSet<>();
        Pattern.compile("(?<=href=\"| )/[\\w/.-]+")
                .matcher(ask(admin, "GET /absent", null).body + ask(admin, "GET /commands", null).body)
                .results()
                .forEach(path -> routes.add("GET " + path.group()));
        assertThat(routes).contains("GET /changes", "GET /commands/flow");
        String token = callers.get(callers.size() - 1).authorization;
        JsonNode paths = new ObjectMapper()
                .readTree(ask(admin, "GET /api/v1/openapi.json", token).body)
                .get("paths");
        paths.fieldNames()
                .forEachRemaining(path -> paths.get(path)
                        .fieldNames()
                        .forEachRemaining(method -> routes.add(method.toUpperCase(Locale.ROOT) + " " + path)));
        return routes;
    }

    private void call(int port, String route, Map<String, String> cells, Caller caller) throws IOException {
        // Without this argument, mirror_fence would stop all writes. Other routes ignore it.
        Answer answer = ask(port, route + "?end=true", caller.authorization);
        String what = route + " as " + caller + ": " + answer;
        String cell = Objects.requireNonNull(cells.get(caller.column), caller.column);
        boolean isAllowed = cell.equals("yes") || (cell.equals("open") && !isClosed);
        assertThat(answer.isRefused()).as(what).isEqualTo(!isAllowed);
        assertThat(answer.status).as(what).isNotIn(405, 429, 500);
        assertThat(answer.body).as(what).doesNotStartWith("see /commands").doesNotContain("Unknown command");
        if (!isAllowed || !route.equals("GET /commands/snapshot")) {
            assertThat(answer.body).as(what).doesNotContain(secrets);
            if (caller.hasNoRole()) {
                // Unless the server is closed, everyone may list the root, and thus see the names of the top-level
                // znodes.
                String body =
                        isClosed ? answer.body : answer.body.replaceAll("_per_namespace_\\w+\\{key=\"payroll\"", "");
                assertThat(body).as(what).doesNotContain(protectedNames);
            }
        }
    }

    private void callMetricsPort() throws IOException {
        int port = port("metricsProvider.httpPort");
        for (Map.Entry<String, Map<String, String>> row : RightsTables.routes().entrySet()) {
            if (row.getKey().equals("GET /metrics")) {
                for (Caller caller : callers) {
                    call(port, row.getKey(), row.getValue(), caller);
                }
            } else {
                assertThat(ask(port, row.getKey(), Backup.SUPER_USER).status)
                        .as(row.getKey())
                        .isIn(404, 405);
            }
        }
    }

    /** Sends a request, and returns the answer. That of a stream has no body. */
    private Answer ask(int port, String route, @Nullable String authorization) throws IOException {
        // The server delays an address with many wrong logins.
        InetAddress from = InetAddress.getByName("127.0.1." + (1 + requests++ % 250));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, from, 0)) {
            socket.setSoTimeout(WAIT_MILLIS);
            String login = authorization == null ? "" : "Authorization: " + authorization + "\r\n";
            socket.getOutputStream()
                    .write(bytes(
                            route + " HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://127.0.0.1\r\n" + login + "\r\n"));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = in.read();
                assertThat(next).as("the answer to %s", route).isNotNegative();
                head.append((char) next);
            }
            Matcher length = LENGTH.matcher(head);
            byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
            return new Answer(Integer.parseInt(head.substring(9, 12)), text(body));
        }
    }

    private void callClientPort() throws IOException {
        byte[] limit = bytes("rate=1");
        List<ACL> open = Ids.OPEN_ACL_UNSAFE;
        for (String login : List.of("", "mallory:guess", GUEST, SUPER)) {
            Code refusal = isClosed && login.isEmpty() ? Code.SESSIONCLOSEDREQUIRESASLAUTH : Code.NOAUTH;
            Code forSuper = login.equals(SUPER) ? Code.OK : refusal;
            assertThat(send(login, OpCode.getData, new GetDataRequest("/", false)))
                    .isEqualTo(refusal == Code.NOAUTH ? Code.OK : refusal);
            assertThat(List.of(
                            send(login, OpCode.getData, new GetDataRequest("/payroll", false)),
                            send(login, OpCode.create, new CreateRequest("/synod/limits/subtree/a", limit, open, 0)),
                            send(login, OpCode.setACL, new SetACLRequest("/synod/limits", open, -1)),
                            send(login, OpCode.create, new CreateRequest("/synod/guards", null, open, 0)),
                            send(
                                    login,
                                    OpCode.setACL,
                                    new SetACLRequest("/zookeeper/config", Ids.READ_ACL_UNSAFE, -1))))
                    .as(login)
                    .containsOnly(forSuper);
            assertThat(send(login, OpCode.create, new CreateRequest("/synod/fences", null, open, 0)))
                    .isEqualTo(refusal);
            if (!login.equals(SUPER)) {
                String observer =
                        "server.2=127.0.0.1:" + Ports.free() + ":" + Ports.free() + ":observer;" + Ports.free();
                assertThat(send(login, OpCode.reconfig, new ReconfigRequest(observer, null, null, -1)))
                        .isEqualTo(refusal);
            }
        }
        if (isClosed) {
            assertThat(send("", synod.wire.zookeeper.OpCode.SERVICE_CALL, new GetDataRequest("/", false)))
                    .isEqualTo(Code.SESSIONCLOSEDREQUIRESASLAUTH);
        }
        for (String word : WORDS.split(" ", -1)) {
            boolean hasArgument = word.equals("stmk") || word.equals("sess");
            String answer =
                    server.ask(Arrays.copyOf(bytes(word), hasArgument ? 12 : 4)).orElseThrow();
            assertThat(answer).as(word).doesNotContain(secrets).doesNotContain(protectedNames);
            assertThat(answer.contains("is not executed")).as(word).isEqualTo(isClosed && word.equals("sess"));
        }
    }

    /** Sends one request in a new session, and returns its result. An empty login is none. */
    private Code send(String login, int type, Record request) throws IOException {
        try (RawClient client = new RawClient(server)) {
            client.handshake(Clients.TIMEOUT_MILLIS);
            if (!login.isEmpty()) {
                client.call(-4, OpCode.auth, new AuthPacket(0, "digest", bytes(login)));
            }
            return Code.get(client.call(1, type, request).header().getErr());
        }
    }

    private void callPeerPort(CertificateAuthority authority) throws IOException {
        if (isClosed) {
            assertThatThrownBy(() -> shakeHands(authority, null, port("server.N")))
                    .isInstanceOf(IOException.class);
            return;
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("server.N"))) {
            socket.setSoTimeout(WAIT_MILLIS);
            socket.shutdownOutput();
            assertThat(text(socket.getInputStream().readAllBytes()))
                    .doesNotContain(secrets)
                    .doesNotContain(protectedNames);
        }
    }

    private static void callWithCertificate(CertificateAuthority authority, int port) throws IOException {
        shakeHands(authority, authority.issue("CN=ann"), port);
        assertThatThrownBy(() -> shakeHands(authority, null, port)).isInstanceOf(IOException.class);
    }

    private static void shakeHands(CertificateAuthority authority, CertificateAuthority.@Nullable Issued own, int port)
            throws IOException {
        try (SSLSocket socket =
                (SSLSocket) authority.client(own).getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(WAIT_MILLIS);
            // With TLS 1.3, the client ends its handshake before the server has checked the certificate.
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
        }
    }

    private StoreFile store(String name) {
        Path file = folder.resolve(name);
        return new StoreFile(
                name, "type", file, StoreType.PKCS12, Password.of("password", CertificateAuthority.SECRET));
    }

    private void callLockPort() throws Exception {
        LockClientSettings noPassword = LockClientSettings.of("127.0.0.1:" + port("synod.locks.port"))
                .withTls(new LockClientSettings.Tls(store("client.p12"), store("trust.p12"), true))
                .withConnectTimeout(Cluster.MAX_WAIT);
        if (isClosed) {
            assertThatThrownBy(() -> LockClient.connect(noPassword))
                    .isInstanceOfSatisfying(
                            LockServiceException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(LockServiceException.Reason.NO_LOGIN));
        }
        try (LockClient client =
                        LockClient.connect(isClosed ? noPassword.withAuth(Auth.parse("digest:" + GUEST)) : noPassword);
                HeldLock lock = client.acquire("open")) {
            assertThat(lock.isHeld()).isTrue();
        }
    }

    private void callDnsPort() throws IOException {
        // The header for one question, and the question for all records of the name "cell".
        byte[] query = ByteBuffer.allocate(22)
                .putInt(0)
                .putShort((short) 1)
                .put(new byte[6])
                .put(bytes("\4cell\0"))
                .putShort((short) 255)
                .putShort((short) 1)
                .array();
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(WAIT_MILLIS);
            socket.send(new DatagramPacket(query, query.length, socket.getLocalAddress(), port("synod.locks.dnsPort")));
            DatagramPacket answer = new DatagramPacket(new byte[512], 512);
            socket.receive(answer);
            assertThat(text(answer.getData()))
                    .contains("master=127.0.0.1:" + port("synod.locks.port"))
                    .doesNotContain(secrets)
                    .doesNotContain(protectedNames);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
