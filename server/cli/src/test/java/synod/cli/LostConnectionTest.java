package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.OpCode;

/** The commands for subtrees continue at another server if theirs goes away with requests that it has executed but not answered. */
@Tag("full")
@Timeout(300)
final class LostConnectionTest {
    private static final int ZNODES = 601;

    @TempDir
    Path folder;

    private final LocalServers local = new LocalServers();
    private int port;

    @BeforeEach
    void start() throws Exception {
        port = local.start(ZooCfg.of(folder.resolve("data")).with(ZooCfg.SUPER_USER))
                .clientPort();
        local.awaitServing();
        try (Client client = LocalServers.connect("127.0.0.1:" + port)) {
            client.call(Call.createWithoutStat("/a", null, AccessRule.OPEN));
            client.call(Call.multi(IntStream.range(0, ZNODES - 1)
                    .<Call<?>>mapToObj(i -> Call.createWithoutStat(
                            "/a/n" + i / 2 + (i % 2 == 0 ? "" : "/x"), new byte[] {'v'}, AccessRule.OPEN))
                    .toList()));
        }
    }

    @AfterEach
    void stop() {
        local.close();
    }

    private static CommandRun run(String line, String servers) {
        return CommandRun.of(List.of((line + " --timeout 1m --server " + servers).split(" ")));
    }

    private static String succeeded(CommandRun run) {
        assertThat(run.code()).as(run::text).isZero();
        return run.text().replaceAll("synod: .*; reconnecting\n", "");
    }

    private String done(String line) {
        return succeeded(run(line, "127.0.0.1:" + port));
    }

    /** Runs a command through a relay that breaks the first connection in place of the reply to the nth request of a type. */
    private String doneWithLoss(String line, int type, int nth) throws IOException {
        return succeeded(withLoss(line, type, nth, () -> {}));
    }

    /** @param other runs after the server has executed that request, and before the command learns of the loss */
    private CommandRun withLoss(String line, int type, int nth, Runnable other) throws IOException {
        AtomicInteger untilLoss = new AtomicInteger(nth);
        try (ServerSocket relay = new ServerSocket(Ports.free(), 8, InetAddress.getLoopbackAddress())) {
            background(() -> {
                while (!relay.isClosed()) {
                    Socket client = relay.accept();
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    Set<Integer> lostXids = ConcurrentHashMap.newKeySet();
                    background(() -> forward(client, server, frame -> {
                        if (frame.getInt(Integer.BYTES) == type && untilLoss.decrementAndGet() == 0) {
                            lostXids.add(frame.getInt(0));
                        }
                        return true;
                    }));
                    background(() -> forward(server, client, frame -> {
                        boolean isLost = lostXids.contains(frame.getInt(0));
                        if (isLost) {
                            other.run();
                        }
                        return !isLost;
                    }));
                }
            });
            CommandRun run = run(line, "127.0.0.1:" + relay.getLocalPort());
            assertThat(untilLoss).hasValueLessThanOrEqualTo(0);
            return run;
        }
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void background(Transfer transfer) {
        Thread.ofVirtual().start(() -> {
            try {
                transfer.run();
            } catch (IOException closed) {
                // The command sees the end of its connection.
            }
        });
    }

    private static void forward(Socket from, Socket to, Predicate<ByteBuffer> passes) throws IOException {
        try (from;
                to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            DataOutputStream out = new DataOutputStream(to.getOutputStream());
            for (boolean isHandshake = true; ; isHandshake = false) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                if (!isHandshake && !passes.test(ByteBuffer.wrap(frame))) {
                    return;
                }
                out.write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                        .putInt(frame.length)
                        .put(frame)
                        .array());
            }
        }
    }

    @Test
    void deleteContinues() throws Exception {
        Path file = Files.writeString(folder.resolve("export"), done("export /a"));
        assertThat(doneWithLoss("delete -r /a", OpCode.REMOVE_RECURSIVE, 1)).isEqualTo("deleted /a, 601 znodes\n");

        done("import " + file + " --apply");
        // A real znode hides the server's flags, so the command deletes znode by znode.
        done("create --parents /keeper/feature_flags");
        assertThat(doneWithLoss("delete -r /a", OpCode.DELETE, 100)).isEqualTo("deleted /a, 601 znodes\n");
        assertThat(done("ls /").lines()).doesNotContain("a");
    }

    @Test
    void noRepeatDeletesWhatAnotherClientHasRecreated() throws Exception {
        succeeded(withLoss("delete -r /a/n0", OpCode.REMOVE_RECURSIVE, 1, () -> done("create --parents /a/n0/new")));
        assertThat(done("ls /a/n0")).isEqualTo("new\n");

        Path file = Files.writeString(folder.resolve("export"), done("export /a/n1"));
        done("create /a/n1/y");
        succeeded(withLoss("import " + file + " --delete --apply", OpCode.DELETE, 1, () -> done("create /a/n1/y")));
        assertThat(done("ls /a/n1").lines()).contains("y");

        done("create --parents /keeper/feature_flags");
        succeeded(withLoss("delete -r /a/n2/x", OpCode.DELETE, 1, () -> done("create /a/n2/x")));
        assertThat(done("ls /a/n2")).isEqualTo("x\n");
    }

    @Test
    void noRepeatOverwritesALaterWrite() throws Exception {
        Path file = Files.writeString(folder.resolve("export"), done("export /a/n0/x"));
        String apply = "import " + file + " --apply";
        done("set /a/n0/x other");
        CommandRun run = withLoss(apply, OpCode.SET_DATA, 1, () -> done("set /a/n0/x later"));
        assertThat(run.code()).as(run::text).isEqualTo(3);
        assertThat(done("get /a/n0/x")).startsWith("later");

        done("acl /a/n0/x world:anyone:rwa");
        run = withLoss(apply, OpCode.SET_ACL, 1, () -> done("acl /a/n0/x world:anyone:ra"));
        assertThat(run.code()).as(run::text).isEqualTo(3);
        assertThat(done("export /a/n0/x")).contains("world:anyone:ra\"");

        succeeded(withLoss(
                "acl /a/n1 world:anyone:cdrwa --recursive",
                OpCode.SET_ACL,
                1,
                () -> done("acl /a/n1/x world:anyone:ra")));
        assertThat(done("export /a/n1/x")).contains("world:anyone:ra\"");
    }

    @Test
    void deleteContinuesAtAnotherServer() throws Exception {
        try (LocalServers ensemble = new LocalServers()) {
            for (ZooCfg file : ensemble.prepare(folder.resolve("ensemble"), 3, true)) {
                ensemble.start(file.with("synod.stop.patienceMillis=0"));
            }
            ensemble.awaitServing();
            try (Client client = LocalServers.connect(ensemble.address(3))) {
                // One transaction deletes fewer znodes.
                int znodes = 25_000;
                client.call(Call.createWithoutStat("/a", null, AccessRule.OPEN));
                for (int first = 0; first < znodes; first += 1_000) {
                    client.call(Call.multi(IntStream.range(first, first + 1_000)
                            .<Call<?>>mapToObj(i -> Call.createWithoutStat("/a/n" + i, null, AccessRule.OPEN))
                            .toList()));
                }
                String servers = String.join(",", ensemble.address(1), ensemble.address(2), ensemble.address(3));
                CompletableFuture<CommandRun> delete = CompletableFuture.supplyAsync(
                        () -> CommandRun.of(List.of("delete", "-r", "/a", "--timeout", "1m", "--server", servers)));
                Await.until(
                        () -> delete.isDone() || client.send(Call.count("/a")).join() < znodes);

                ensemble.stop(ensemble.running().getFirst());

                assertThat(delete.get().text()).contains("deleted /a, 25,001 znodes");
                assertThat(delete.get().code()).isZero();
            }
        }
    }

    @Test
    void exportAndImportContinue() throws Exception {
        String export = done("export /a");
        assertThat(doneWithLoss("export /a", OpCode.GET_ACL, 100)).isEqualTo(export);
        assertThat(doneWithLoss("find /a --data v", OpCode.GET_DATA, 100)).hasLineCount(ZNODES - 1);

        done("delete -r /a");
        Path file = Files.writeString(folder.resolve("export"), export);
        assertThat(doneWithLoss("import " + file + " --apply", OpCode.CREATE2, 100))
                .contains("601 of 601 changes");
        assertThat(done("export /a")).isEqualTo(export);

        String changed = export.replace("\"v\"", "\"w\"");
        Files.writeString(file, changed);
        String seen = done("import " + file).replaceFirst("(?s).*(--seen \\S+).*", "$1");
        doneWithLoss("import " + file + " " + seen + " --apply", OpCode.SET_DATA, 100);
        assertThat(done("export /a")).isEqualTo(changed);

        String closed = changed.replace("cdrwa", "r");
        doneWithLoss("import " + Files.writeString(file, closed) + " --apply", OpCode.SET_ACL, 100);
        assertThat(done("export /a")).isEqualTo(closed);
    }

    @Test
    void aclThatRefusesItsOwnRepeatIsSetEverywhere() throws Exception {
        doneWithLoss("acl /a/n0 world:anyone:c --recursive", OpCode.SET_ACL, 1);
        doneWithLoss("acl /a world:anyone:r --recursive --auth digest:super:test", OpCode.SET_ACL, 100);
        assertThat(done("export /a").lines()).hasSize(ZNODES).allMatch(line -> line.contains("[\"world:anyone:r\"]"));
    }
}
