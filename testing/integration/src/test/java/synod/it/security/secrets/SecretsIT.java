package synod.it.security.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.HttpDecoy;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/**
 * Plants a marker in each kind of secret, and searches for it in all answers, logs and files. The table in {@code SECURITY.md} says who
 * may see which one.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
@ExtendWith(ClusterLogs.class)
// The clients of ZooKeeper can be interrupted while they close. That fails the test.
@SuppressWarnings("try")
class SecretsIT {
    private static final String VALUE = "a protected value";
    private static final String NAME = "the name of a protected znode";
    private static final String LIMITED_NAME = "that name, if it has a rate limit";
    private static final String NAME_WITH_QUOTA = "that name, if it has a quota";
    private static final String HASH = "the hash of a password";
    private static final String PURGED = "a purged value";
    private static final String PASSWORD = "a password";
    private static final String TOKEN = "a token";
    private static final String SESSION_PASSWORD = "the password of a session";
    private static final String PROPERTY = "the value of an unknown JVM property";

    /** @param credentials a line of an auth file */
    private record Caller(String column, @Nullable String credentials) {
        @Nullable
        String authorization() {
            return credentials == null
                    ? null
                    : credentials.replaceFirst("^bearer:", "Bearer ").replaceFirst("^digest:", "digest ");
        }
    }

    private static final Caller SUPER = new Caller("admin", "digest:super:test");

    private static final Caller OWNER = new Caller("Anyone", "digest:guest:guess");

    @TempDir
    private Path folder;

    private final Sightings sightings = new Sightings();
    private final List<HttpDecoy> decoys = new ArrayList<>();
    private final HttpDecoy proxy = decoy("127.0.0.1", Ports.free());
    private final List<Caller> callers = new ArrayList<>(List.of(new Caller("Anyone", null)));
    private final InetSocketAddress admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    private final Cluster cluster = Cluster.prepare(
            new Shape(Product.FAULTY, 3),
            List.of(Backup.SUPER_DIGEST, Clients.LONG_SESSIONS, ZooCfg.SLOW_ELECTIONS, "audit.enable=true"));
    private final ServerProcess first = cluster.servers().getFirst();

    SecretsIT() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        for (HttpDecoy decoy : decoys) {
            decoy.close();
        }
    }

    @Test
    void eachSecretReachesOnlyItsReaders() throws Exception {
        CommandCalls.assertAllAreListed();
        start();
        issueTokens();
        EndpointCalls endpoints = new EndpointCalls(admin, Backup.SUPER_USER);
        String password = sightings.plant(PASSWORD, "marker-of-the-password");
        try (ZooKeeper carol = Clients.connect(first.address(), Clients.LONG_TIMEOUT_MILLIS, event -> {})) {
            carol.addAuthInfo("digest", ("carol:" + password).getBytes(UTF_8));
            sightings.plant(SESSION_PASSWORD, carol.getSessionPasswd());
            String beforePurge = plantAndPurge(carol, endpoints);
            String zxid = "0x" + Long.toHexString(carol.exists("/open", false).getMzxid());
            plantZnodes(carol, DigestAuthenticationProvider.generateDigest("carol:" + password));
            plantLockFiles();
            takeTheRoot();
            String session = "0x" + Long.toHexString(carol.getSessionId());
            for (Caller caller : callers) {
                use(carol);
                callCommands(caller, session, zxid);
            }
            // It gets no commands, because after so many refusals the server would delay all logins from their address.
            callers.add(OWNER);
            // The endpoints come second, because they move the leadership.
            for (Caller caller : callers) {
                use(carol);
                callEndpoints(endpoints, caller, session, zxid, beforePurge);
            }
            callWords(carol.getSessionId());
            crash(carol);
        }
        copyTheBackup();
        searchFiles();

        for (HttpDecoy decoy : decoys) {
            sightings.search("Anyone", "a decoy", decoy.received().getBytes(UTF_8));
            assertThat(decoy.received()).doesNotContainIgnoringCase("authorization");
        }
        assertThat(proxy.received()).isEmpty();
        sightings.assertTheTableHolds();
    }

    /** Returns another program, which listens where Synod could expect a server or a proxy. */
    private static HttpDecoy decoy(String host, int port) throws IOException {
        return new HttpDecoy(new ServerSocket(port, 0, InetAddress.getByName(host)), "200 OK");
    }

    /** Returns the properties that make a decoy the proxy of a Java process, for loopback addresses too. */
    private Map<String, String> proxyProperties() {
        Map<String, String> properties = new TreeMap<>(Map.of("http.nonProxyHosts", "", "socksNonProxyHosts", ""));
        for (String prefix : List.of("http.proxy", "socksProxy")) {
            properties.put(prefix + "Host", "127.0.0.1");
            properties.put(prefix + "Port", Integer.toString(proxy.port()));
        }
        return properties;
    }

    /** Each server has its own address. The second one has another admin port than the first, and the third has none. */
    private void start() throws IOException {
        int secondPort = Ports.free();
        String property = sightings.plant(PROPERTY, "marker-of-the-property");
        for (ServerProcess server : cluster.servers()) {
            server.configure("synod.locks.port=" + Ports.free());
            server.editConfiguration(text -> text.replaceAll("server\\.(\\d)=127.0.0.1", "server.$1=127.0.0.$1"));
            server.addJavaOptions(
                    List.of("-Dagent.licence=" + property, "-Dshop.url=jdbc:db://shop:" + property + "@db"));
            proxyProperties().forEach((key, value) -> server.addJavaOptions(List.of("-D" + key + "=" + value)));
        }
        first.openAdminPort(admin.getPort(), "admin.rateLimiterIntervalInMS=0");
        cluster.servers()
                .get(1)
                .editConfiguration(text -> text.replace("admin.serverAddress=127.0.0.1\n", "")
                        .replace(
                                "admin.enableServer=false",
                                "admin.serverAddress=127.0.0.2\nadmin.serverPort=" + secondPort));
        decoys.addAll(List.of(
                proxy,
                decoy("127.0.0.2", admin.getPort()),
                decoy("127.0.0.3", admin.getPort()),
                decoy("127.0.0.1", secondPort),
                decoy("127.0.0.3", secondPort)));
        cluster.startAndWait();
        // The commands name only the first server, and those for locks need the master.
        if (!first.equals(cluster.awaitLeader())) {
            succeed("member transfer 1");
        }
        await().until(() -> first.mode().equals("leader"));
    }

    private void issueTokens() throws IOException {
        for (AdminRole role : AdminRole.values()) {
            String line = succeed("token issue " + role + " --role " + role)
                    .lines()
                    .filter(each -> each.startsWith("bearer:"))
                    .findFirst()
                    .orElseThrow();
            sightings.plant(TOKEN, line.substring("bearer:".length()));
            callers.add(new Caller(role.toString(), line));
        }
        callers.add(SUPER);
    }

    /** Returns a position of the change stream from before the purged value was written. */
    private String plantAndPurge(ZooKeeper carol, EndpointCalls endpoints) throws Exception {
        String stream = new String(endpoints.ask("GET /changes?format=jsonl", SUPER.authorization()), UTF_8);
        String position = Pattern.compile("\"id\":\"([^\"]+)\"")
                .matcher(stream)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        carol.create(
                "/open",
                sightings.plant(PURGED, "marker-of-the-purged-value").getBytes(UTF_8),
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT);
        carol.setData("/open", "harmless".getBytes(UTF_8), -1);
        // The server without an admin port cannot be purged, and cannot be asked either.
        assertThat(run("history / --purge", SUPER).text()).contains("3");
        carol.setData("/open", "harmless too".getBytes(UTF_8), -1);
        return position;
    }

    private void plantZnodes(ZooKeeper carol, String identity) throws Exception {
        sightings.plant(HASH, identity.substring(identity.indexOf(':') + 1));
        byte[] value = sightings.plant(VALUE, "marker-of-the-value").getBytes(UTF_8);
        String name = "/vault/" + sightings.plant(NAME, "marker-of-the-name");
        String limited = sightings.plant(LIMITED_NAME, "marker-of-the-limit");
        String withQuota = "/vault/" + sightings.plant(NAME_WITH_QUOTA, "marker-of-the-quota");
        for (String path : List.of("/vault", "/vault/value", name, name + "-deleted", withQuota, "/vault/" + limited)) {
            carol.create(path, value, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        }
        carol.setData("/vault/value", value, -1);
        carol.delete(name + "-deleted", -1);
        carol.create(name + "/lock-", value, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL_SEQUENTIAL);
        // Its own ACL is open, but only those who may list its parent know of it.
        carol.create(name + "-open", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        carol.addWatch(name, event -> {}, AddWatchMode.PERSISTENT_RECURSIVE);
        carol.exists(name + "-absent", true);
        carol.getChildren(name, true);
        carol.getData(name, true, null);
        succeed("quota set " + withQuota + " --count 1");
        succeed("create --parents /synod/limits/subtree/vault%2F" + limited + " rate=100000");
        succeed("create --parents /synod/limits/principal/digest:carol rate=100000");
        succeed("create /vault/inheriting marker-of-the-value");
    }

    private void plantLockFiles() throws IOException {
        succeed("locks acl add keepers digest:" + "keeper:D/InIHSb7yEEbrWz8b9l71RjZJU=");
        succeed("locks acl set /safe --create --read keepers --write keepers --change keepers");
        succeed("locks set /safe/value marker-of-the-value");
    }

    /** In ZooKeeper, the owner of the root may download all data, and anyone can become its owner. */
    private void takeTheRoot() throws IOException {
        CommandCalls.Run run = run("acl / auth::all world:anyone:cdrw", OWNER);
        assertThat(run.code()).as(run.text()).isZero();
    }

    /** Puts the protected znodes among the busiest ones. */
    private static void use(ZooKeeper carol) throws Exception {
        for (String child : carol.getChildren("/vault", false)) {
            carol.getData("/vault/" + child, false, null);
        }
    }

    private void callEndpoints(
            EndpointCalls endpoints, Caller caller, String session, String zxid, String beforePurge) {
        List<String> queries = new ArrayList<>(List.of("""
                member=2 member=3 op=search&text=marker op=count op=usage&depth=5 op=export op=recipes op=recipes&order=session
                op=copy&to=/copy op=move&to=/moved recursive=true by=watches&depth=5 by=paths&depth=5 by=sessions by=clients ended=true
                subtree=true&group=true subtree=true&by=carol path=/&from=start path=/vault&from=start""".split("\\s", -1)));
        queries.addAll(List.of(
                "at=" + zxid,
                "session=" + session,
                "from=" + beforePurge,
                "after=" + beforePurge,
                "path=/&after=" + zxid));
        endpoints.callAll(
                caller.authorization(),
                caller.column.equals("admin"),
                List.of("", "vault", "vault/value", session),
                queries,
                (request, answer) -> sightings.search(caller.column, request, answer));
    }

    private void callCommands(Caller caller, String session, String zxid) throws IOException {
        for (String call : CommandCalls.READING) {
            String line = call.replace("SESSION", session).replace("ZXID", zxid).replace("FOLDER", copies().toString());
            Files.deleteIfExists(copies().resolve("saved"));
            CommandCalls.Run run = run(line, caller);
            assertThat(run.text()).as(line).doesNotContain("Usage:", "Unknown option", "\tat synod.");
            sightings.search(caller.column, "synod " + call, run.text().getBytes(UTF_8));
            if (Files.exists(copies().resolve("saved"))) {
                sightings.search(
                        caller.column, "the file of synod " + call, Files.readAllBytes(copies().resolve("saved")));
            }
        }
    }

    private void callWords(long session) throws ReflectiveOperationException {
        for (String list : List.of("KNOWN", "OF_KEEPER")) {
            Field words = Class.forName("synod.server.gateway.FourLetterWords").getDeclaredField(list);
            words.setAccessible(true);
            for (Object each : (List<?>) words.get(null)) {
                String word = each.toString();
                ByteBuffer request =
                        ByteBuffer.allocate(12).put(word.getBytes(UTF_8)).putLong(session);
                byte[] sent = Arrays.copyOf(request.array(), word.equals("stmk") || word.equals("sess") ? 12 : 4);
                // These three are off by default, and list all paths in ZooKeeper too.
                String reader = List.of("dump", "wchc", "wchp").contains(word) ? "dump, wchc, wchp" : "Anyone";
                sightings.search(reader, word, first.ask(sent).orElseThrow().getBytes(UTF_8));
            }
        }
    }

    /** Lets the first server break a rule while its last events are those of the secrets. */
    private void crash(ZooKeeper carol) throws Exception {
        succeed("backup save " + copies().resolve("backup"));
        use(Clients.reconnected(carol));
        first.expectEnd();
        first.inject("break-rule");
        first.awaitEnd();
    }

    private void copyTheBackup() {
        for (String line : List.of(
                "seed --from FOLDER/backup --data-dir FOLDER/seeded",
                "snapshot export --from FOLDER/backup -o FOLDER/exported")) {
            CommandCalls.Run run = CommandCalls.run(line.replace("FOLDER", copies().toString()), Map.of());
            assertThat(run.code()).as(run.text()).isZero();
        }
    }

    private void searchFiles() throws IOException {
        cluster.close();
        List<Path> dumps = new ArrayList<>();
        for (Path root : List.of(first.folder().getParent(), copies())) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    String name = file.getFileName().toString();
                    if (name.startsWith("events-")) {
                        dumps.add(file);
                    }
                    if (name.equals("server.log") || name.startsWith("events-")) {
                        sightings.search("Logs", name, Files.readAllBytes(file));
                    } else {
                        sightings.search(
                                othersMayRead(root, file) ? "Anyone" : "Data files",
                                "the file " + root.relativize(file),
                                Files.readAllBytes(file));
                    }
                }
            }
        }
        assertThat(dumps).hasSize(1);
    }

    private static boolean othersMayRead(Path root, Path file) throws IOException {
        for (Path parent = file.getParent(); parent != null && !parent.equals(root); parent = parent.getParent()) {
            if (!Files.getPosixFilePermissions(parent).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private Path copies() {
        return folder.resolve("copies");
    }

    private String succeed(String line) throws IOException {
        CommandCalls.Run run = run(line, SUPER);
        assertThat(run.code()).as("%s: %s", line, run.text()).isZero();
        return run.text();
    }

    private CommandCalls.Run run(String line, Caller caller) throws IOException {
        Files.createDirectories(copies());
        String login = caller.credentials == null
                ? ""
                : " --auth-file " + Files.writeString(folder.resolve("auth"), caller.credentials);
        return CommandCalls.run(
                line + " --server " + first.address() + " --reply-timeout 60s" + login, proxyProperties());
    }
}
