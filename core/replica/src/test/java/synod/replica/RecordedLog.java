package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import synod.journal.DiskFile;
import synod.journal.Journal;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.tokens.TokenRequests;
import synod.service.tokens.TokenService;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenHash;
import synod.service.tokens.state.TokenResult;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Stat;
import synod.wire.zookeeper.OpCode;

/** Runs an ensemble with all kinds of commands, and writes the journal of one server for {@link ReplayTest}. */
final class RecordedLog {
    private static final int TIMEOUT = 1_000;
    private static final int OPERATIONS = 250;
    private static final JournalSettings SEGMENTS = new JournalSettings(16 * 1024, 4096, 64 * 1024, 1);

    private static final ClientLimits LIMITS = ClientLimits.NONE.with(12_000, ClientLimits.UNLIMITED);

    /** Servers with different settings write different commands for the same request. */
    private static final List<UnaryOperator<ZooKeeperSettings>> SETTINGS = List.of(
            settings -> settings,
            settings -> settings.withRules(new ClientRules(null, "SHA-1", true, true, false, false, List.of())),
            settings -> settings.withSessions(new SessionRules(true, true, SessionRules.NEVER, 40)));

    private final SplittableRandom random = new SplittableRandom(1);
    private final Ensemble ensemble;

    private RecordedLog() {
        Iterator<UnaryOperator<ZooKeeperSettings>> next = SETTINGS.iterator();
        ensemble = new Ensemble(
                ReplayTest.VOTERS, settings -> next.next().apply(settings).withLimits(LIMITS));
        ensemble.keepsJournals = true;
    }

    /** Replaces the journal in a folder. */
    static void write(Path folder) throws IOException {
        RecordedLog log = new RecordedLog();
        log.run();
        Files.createDirectories(folder);
        try (DirectoryStream<Path> old = Files.newDirectoryStream(folder)) {
            for (Path file : old) {
                Files.delete(file);
            }
        }
        MemoryDisk disk = log.journal();
        for (String name : disk.list()) {
            try (DiskFile file = disk.open(name)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(0, bytes);
                Files.write(
                        folder.resolve(name + ReplayTest.BASE64),
                        Base64.getMimeEncoder(100, new byte[] {'\n'}).encode(bytes.array()));
            }
        }
    }

    /** Copies the records of the first server to a new journal, which has no spare files and no old content. */
    private MemoryDisk journal() {
        Ensemble.Node node = ensemble.node(ReplayTest.SELF.value());
        node.replica().onStop();
        ensemble.run(1);
        String digest = Long.toHexString(node.replica().stateDigest());
        node.crash();
        MemoryDisk copy = new MemoryDisk();
        try (Journal journal =
                Journal.open(copy, SEGMENTS, (position, entry) -> {}).journal()) {
            Journal.open(node.disk, JournalSettings.tiny(), (position, entry) -> journal.append(entry));
        }
        // The replay must have the state that the server had.
        assertThat(ReplayTest.replay(copy)).last().asString().endsWith(digest);
        return copy;
    }

    /** A write, an upgrade and an attachment wait at the third server, while their clients go on at the first. */
    private void sendLateCommands(TestClient moving) {
        List<TestClient> locals = List.of(connect(3), connect(3));
        locals.get(0).create("/in-time", "", 0);
        ensemble.node(3).mute = true;
        locals.get(0).send(OpCode.CREATE, TestClient.createBody("/late", "", 0));
        locals.get(1).send(OpCode.CREATE, TestClient.createBody("/late", "", 1));
        TestClient.begin(ensemble, ensemble.node(3), TIMEOUT, moving.session, moving.password);
        ensemble.run(100);
        for (TestClient local : locals) {
            assertThat(TestClient.resume(ensemble, ensemble.node(1), TIMEOUT, local.session, local.password).closed)
                    .isTrue();
        }
        TestClient moved = TestClient.resume(ensemble, ensemble.node(1), TIMEOUT, moving.session, moving.password);
        ensemble.node(3).mute = false;
        ensemble.runUntil(
                "the late commands are applied",
                () -> !ensemble.node(3).replica().figures().hasUnappliedBatches());
        assertThat(moved.get("/late", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    private void run() {
        ensemble.runUntilServing();
        TestClient first = connect(1);
        TestClient second = connect(2);
        TestClient third = connect(3);
        second.auth("digest", "user:secret");
        second.createOwn("/own");
        for (String path : List.of("/r", "/zookeeper/quota/r")) {
            first.create(path, "", 0);
        }
        first.create("/zookeeper/quota/r/zookeeper_limits", "count=9,bytes=-1=;countHardLimit=9", 0);
        first.create("/zookeeper/quota/r/zookeeper_stats", "count=1,bytes=0", 0);
        third.create("/ephemeral", "", 1);
        List<TestClient> clients = List.of(first, second, third);
        for (int i = 0; i < OPERATIONS; i++) {
            TestClient client = clients.get(random.nextInt(clients.size()));
            int type = type();
            client.call(type, body(type));
        }
        writeAsKeeperClient(first);
        expireZnodes(first);
        fillData(first);

        // A session moves to another server, one is closed, and one expires.
        first.disconnect();
        TestClient moved = TestClient.resume(ensemble, ensemble.node(2), TIMEOUT, first.session, first.password);
        assertThat(moved.create("/moved", "", 0).error()).isZero();
        sendLateCommands(moved);
        second.call(OpCode.CLOSE_SESSION, new ByteWriter(1));
        third.disconnect();
        ensemble.run(2 * TIMEOUT);

        Ensemble.Node leader = ensemble.leader();
        leader.crash();
        ensemble.run(TIMEOUT);
        ensemble.mirrorPort = SeventhLevelCommands.SILENT_PORT;
        leader.start();
        ensemble.runUntilServing();
        connect(1).create("/end", "", 0);
        changeTokens();
        new SeventhLevelCommands(ensemble, leader).send();
        ensemble.run(TIMEOUT);
    }

    private TestClient connect(int server) {
        return TestClient.connect(ensemble, ensemble.node(server), TIMEOUT);
    }

    /** Records each command of the token service. */
    private void changeTokens() {
        TokenHash login = new TokenHash("ann@console", "admin", "s", "1");
        List<TokenCommand> commands = List.of(
                new TokenCommand.BeginLogin(login, 2, TIMEOUT),
                new TokenCommand.Issue(new TokenHash("bob", "viewer", "s", "2")),
                new TokenCommand.Issue(new TokenHash("bob", "admin", "s", "3")),
                new TokenCommand.Revoke("cy", List.of(new TokenHash("cy", "admin", "s", "4"))),
                new TokenCommand.Revoke("bob", List.of()),
                new TokenCommand.EndLogin(login),
                new TokenCommand.Forget("cy"));
        for (TokenCommand command : commands) {
            List<TokenResult> results = new ArrayList<>();
            Ensemble.Node node = ensemble.node(2);
            node.input(
                    () -> ((TokenRequests) node.replica().clientSide(TokenService.ID)).submit(command, results::add));
            ensemble.runUntil("the token command is applied", () -> !results.isEmpty());
            assertThat(results).containsExactly(TokenResult.DONE);
        }
    }

    /** Records the exact size from which writes are refused. */
    private void fillData(TestClient client) {
        int count = 0;
        while (client.create("/full" + count, "z".repeat(200), count % 2).error() == 0) {
            count++;
        }
        for (int i = 0; i < count; i++) {
            client.call(OpCode.DELETE, versioned("/full" + i, -1));
        }
    }

    /** Records each write and check of ClickHouse Keeper: with an effect, without one, and refused. */
    private static void writeAsKeeperClient(TestClient client) {
        Bytes root = utf8("/k");
        Bytes leaf = utf8("/k/a/b");
        Request family = new Request.Multi(List.of(
                new Request.CheckMissing(root, -1),
                ifMissing("/k", CreateMode.PERSISTENT),
                ifMissing("/k/a", CreateMode.PERSISTENT),
                ifMissing("/k/a/b", CreateMode.PERSISTENT),
                ifMissing("/k/own", CreateMode.EPHEMERAL)));
        Stat oneChild = new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, 1, -1);
        Request all = new Request.DeleteRecursive(root, -1);
        List<Request> requests = List.of(
                new Request.Multi(List.of(new Request.Check(Paths.CONFIG, 0))),
                new Request.Multi(List.of(
                        new Request.CheckStat(Paths.CONFIG, -1, new Stat(-1, 0, -1, -1, -1, -1, -1, -1, 7, -1, -1)))),
                family,
                family,
                ifMissing("/k", CreateMode.PERSISTENT),
                ifMissing("/k/none/a", CreateMode.PERSISTENT),
                new Request.TryDelete(root, -1),
                new Request.TryDelete(leaf, 1),
                new Request.Multi(List.of(new Request.CheckStat(root, -1, oneChild), all)),
                new Request.Multi(
                        List.of(new Request.CheckStat(utf8("/k/a"), 0, oneChild), new Request.TryDelete(leaf, 0))),
                new Request.TryDelete(leaf, -1),
                ifMissing("/k/a/b", CreateMode.PERSISTENT),
                new Request.DeleteRecursive(root, 3),
                new Request.DeleteRecursive(root, 4),
                all,
                family,
                new Request.Multi(
                        List.of(ifMissing("/k/c", CreateMode.PERSISTENT), all, ifMissing("/k", CreateMode.PERSISTENT))),
                // This subtree has a quota.
                ifMissing("/r/k", CreateMode.PERSISTENT),
                new Request.DeleteRecursive(utf8("/r"), -1));
        for (Request request : requests) {
            assertThat(client.write(request).error())
                    .isNotIn(ErrorCode.UNIMPLEMENTED.code(), ErrorCode.MARSHALLING_ERROR.code());
        }
        assertThat(client.get("/k", false).error()).isZero();
        assertThat(client.get("/k/a", false).error()).isEqualTo(ErrorCode.NO_NODE.code());
    }

    private static Request ifMissing(String path, CreateMode mode) {
        return new Request.CreateIfMissing(new Request.Create(utf8(path), utf8("k"), Acl.OPEN, mode, false));
    }

    private void expireZnodes(TestClient client) {
        client.call(OpCode.CREATE_CONTAINER, TestClient.createBody("/c", "", CreateMode.CONTAINER.flag()));
        client.create("/c/child", "", 0);
        client.call(OpCode.DELETE, versioned("/c/child", -1));
        ByteWriter body = TestClient.createBody("/ttl", "", CreateMode.PERSISTENT_WITH_TTL.flag());
        body.writeLong(100);
        client.call(OpCode.CREATE_TTL, body);
        ensemble.runUntil(
                "expired",
                () -> client.get("/c", false).error() != 0
                        && client.get("/ttl", false).error() != 0);
    }

    // ---- random writes; many of them fail

    private int type() {
        int[] types = {OpCode.CREATE, OpCode.CREATE, OpCode.SET_DATA, OpCode.DELETE, OpCode.SET_ACL, OpCode.MULTI};
        return types[random.nextInt(types.length)];
    }

    private ByteWriter body(int type) {
        return switch (type) {
            case OpCode.CREATE -> TestClient.createBody(path(), "x".repeat(random.nextInt(9)), random.nextInt(4));
            case OpCode.SET_DATA -> TestClient.setBody(path(), "y".repeat(random.nextInt(9)), version());
            case OpCode.DELETE, OpCode.CHECK -> versioned(path(), version());
            case OpCode.SET_ACL -> setAcl(path());
            default -> multi();
        };
    }

    private String path() {
        String path = "/r/" + (char) ('a' + random.nextInt(4));
        return random.nextBoolean() ? path : path + "/" + (char) ('a' + random.nextInt(3));
    }

    private int version() {
        return random.nextInt(4) - 1;
    }

    private ByteWriter multi() {
        ByteWriter body = new ByteWriter(256);
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            int type = random.nextInt(4) == 0 ? OpCode.CHECK : type();
            if (type != OpCode.MULTI && type != OpCode.SET_ACL) {
                header(body, type, false);
                ByteWriter part = body(type);
                body.write(part.array(), 0, part.length());
            }
        }
        header(body, -1, true);
        return body;
    }

    private static void header(ByteWriter body, int type, boolean isLast) {
        body.writeInt(type);
        body.writeBoolean(isLast);
        body.writeInt(-1);
    }

    /** Returns the body of a delete or a check. */
    private static ByteWriter versioned(String path, int version) {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(utf8(path));
        body.writeInt(version);
        return body;
    }

    private ByteWriter setAcl(String path) {
        ByteWriter body = new ByteWriter(64);
        body.writeSized(utf8(path));
        body.writeInt(1);
        body.writeInt(random.nextInt(3) == 0 ? 1 : 31);
        body.writeSized(utf8("world"));
        body.writeSized(utf8("anyone"));
        body.writeInt(version());
        return body;
    }

    private static Bytes utf8(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
