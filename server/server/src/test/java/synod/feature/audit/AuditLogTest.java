package synod.feature.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.service.zookeeper.ClientNote;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Reply;
import synod.tree.Request;

@Timeout(60)
final class AuditLogTest {
    private static final List<Identity> BOB =
            List.of(Identity.of("ip", "10.0.0.7"), Identity.of("digest", "bob:c2VjcmV0"), Identity.of("super", ""));
    private static final String WHO = "session=0xa\tuser=10.0.0.7,bob\tip=10.0.0.7\t";

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Request.Create create(String path, CreateMode mode) {
        return new Request.Create(bytes(path), bytes("not logged"), Acl.OPEN, mode, false);
    }

    private static List<String> lines(Request request, Reply reply) {
        return AuditLine.of(new ClientNote.Audited(10, BOB, request, reply)).stream()
                .map(AuditLine::text)
                .toList();
    }

    private static Reply created(String path) {
        return new Reply.Created(bytes(path), null);
    }

    @Test
    void writesOfKeeperShowIfTheyChangedSomething() {
        Request optional = new Request.CreateIfMissing(
                new Request.Create(bytes("/a"), null, Acl.OPEN, CreateMode.PERSISTENT, false));
        Request multi = new Request.Multi(
                List.of(optional, new Request.TryDelete(bytes("/b"), -1), new Request.DeleteRecursive(bytes("/c"), 9)));
        Reply results = new Reply.Multi(
                List.of(new Reply.Unchanged(created("/a")), Reply.Deleted.INSTANCE, Reply.Deleted.INSTANCE));
        assertThat(lines(multi, results))
                .containsExactly(
                        WHO + "operation=create\tznode=/a\tznode_type=persistent\tresult=unchanged",
                        WHO + "operation=delete\tznode=/b\tresult=success",
                        WHO + "operation=deleteRecursive\tznode=/c\tresult=success");
    }

    /** Item 59. */
    @Test
    void writesAreLoggedInZooKeepersFormat() {
        assertThat(lines(create("/a", CreateMode.EPHEMERAL_SEQUENTIAL), created("/a0000000001")))
                .containsExactly(
                        WHO + "operation=create\tznode=/a0000000001\tznode_type=ephemeral_sequential\tresult=success");
        assertThat(lines(new Request.Delete(bytes("/a"), -1), Reply.Failed.of(ErrorCode.NO_NODE)))
                .containsExactly(WHO + "operation=delete\tznode=/a\tresult=failure");
        List<Acl> acl = List.of(Acl.of(Acl.ALL, "digest", "bob:c2VjcmV0"), Acl.of(Acl.READ, "world", "anyone"));
        assertThat(lines(new Request.SetAcl(bytes("/a"), acl, -1), Reply.Failed.of(ErrorCode.NO_AUTH)))
                .containsExactly(
                        WHO + "operation=setAcl\tznode=/a\tacl=digest:bob:cdrwaworld:anyone:r\tresult=failure");
    }

    @Test
    void successfulMultiHasOneLineForEachChange() {
        Request multi = new Request.Multi(List.of(
                new Request.Check(bytes("/a"), 1),
                create("/b", CreateMode.PERSISTENT),
                new Request.SetData(bytes("/c"), null, -1)));
        Reply set = created("/c");
        Reply done = new Reply.Multi(List.of(created("/a"), created("/b"), set));
        assertThat(lines(multi, done))
                .containsExactly(
                        WHO + "operation=create\tznode=/b\tznode_type=persistent\tresult=success",
                        WHO + "operation=setData\tznode=/c\tresult=success");
        Reply.Failed failed = Reply.Failed.of(ErrorCode.BAD_VERSION);
        assertThat(lines(multi, new Reply.Multi(List.of(failed, failed, failed))))
                .containsExactly(WHO + "operation=multiOperation\tresult=failure");
    }

    @Test
    void nameOfALimitHasNoHash() {
        String limit = "/synod/limits/principal/digest:ann";
        assertThat(lines(create(limit + ":c2Vj%2FcmV0", CreateMode.PERSISTENT), created(limit + ":c2Vj%2FcmV0")))
                .containsExactly(WHO + "operation=create\tznode=" + limit + "\tznode_type=persistent\tresult=success");
        assertThat(lines(new Request.Delete(bytes(limit + ":c2VjcmV0"), -1), Reply.Failed.of(ErrorCode.NO_NODE)))
                .containsExactly(WHO + "operation=delete\tznode=" + limit + "\tresult=failure");
    }

    @Test
    void pathCannotForgeAnotherLine() {
        assertThat(lines(new Request.Delete(bytes("/a\nsession=0xb\t"), -1), Reply.Failed.of(ErrorCode.NO_NODE)))
                .containsExactly(WHO + "operation=delete\tznode=/asession=0xb\tresult=failure");
        assertThat(new AuditLine().with("znode", "/\"\\").write(AuditSettings.Format.JSON, 0))
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00Z\",\"znode\":\"/\\\"\\\\\"}");
    }

    /** Sink that blocks until the test lets it go. */
    private static final class Blocked {
        private final CountDownLatch isReached = new CountDownLatch(1);
        private final CountDownLatch isFree = new CountDownLatch(1);
        private final List<String> written = new ArrayList<>();

        private void write(String line) {
            isReached.countDown();
            try {
                isFree.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            written.add(line);
        }
    }

    private static void fill(AuditLog log, int lines) {
        for (int i = 0; i < lines; i++) {
            log.onServer("line" + i, "success");
        }
    }

    /** Item 60. */
    @Test
    void blockedSinkLosesAndCountsLines() throws InterruptedException {
        Blocked sink = new Blocked();
        AuditSettings settings = new AuditSettings(null, AuditSettings.Format.TEXT, AuditSettings.WhenFull.DROP);
        try (AuditLog log = new AuditLog(settings, MemoryBudget.DEFAULT, sink::write, isFull -> {}, 8)) {
            fill(log, 1);
            sink.isReached.await();
            fill(log, 10);
            assertThat(log.dropped()).isEqualTo(2);
            sink.isFree.countDown();
        }
        assertThat(sink.written).hasSize(9);
    }

    /** Item 60. */
    @Test
    void blockedSinkStopsWritesBeforeLinesAreLost() throws InterruptedException {
        Blocked sink = new Blocked();
        BlockingQueue<Boolean> orders = new LinkedBlockingQueue<>();
        AuditSettings settings = new AuditSettings(null, AuditSettings.Format.TEXT, AuditSettings.WhenFull.REFUSE);
        try (AuditLog log = new AuditLog(settings, MemoryBudget.DEFAULT, sink::write, orders::add, 8)) {
            fill(log, 1);
            sink.isReached.await();
            fill(log, 3);
            assertThat(orders).containsExactly(true);
            assertThat(log.dropped()).isZero();
            sink.isFree.countDown();
            assertThat(orders.take()).isTrue();
            assertThat(orders.take()).isFalse();
        }
    }

    @Test
    void limitsBytesOfWaitingLines() throws InterruptedException {
        for (AuditSettings.WhenFull whenFull : AuditSettings.WhenFull.values()) {
            Blocked sink = new Blocked();
            BlockingQueue<Boolean> orders = new LinkedBlockingQueue<>();
            AuditSettings settings = new AuditSettings(null, AuditSettings.Format.TEXT, whenFull);
            // The queue has 100,000 bytes, and a reserve of 800,000 if it refuses writes.
            try (AuditLog log = new AuditLog(settings, new MemoryBudget(20_000_000, 1), sink::write, orders::add)) {
                fill(log, 1);
                sink.isReached.await();
                for (int i = 0; i < 20; i++) {
                    log.onServer("x".repeat(50_000), "success");
                }
                boolean refuses = whenFull == AuditSettings.WhenFull.REFUSE;
                assertThat(log.dropped()).isEqualTo(refuses ? 2 : 18);
                assertThat(orders).hasSize(refuses ? 1 : 0);
                sink.isFree.countDown();
            }
        }
    }

    @Test
    void fileIsRenamedWhenItIsFull(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("audit.log");
        @Nullable AuditFile file = new AuditFile(path, 10);
        for (int i = 0; i < 30; i++) {
            file.accept("line " + i);
        }
        assertThat(Files.readString(path)).isEqualTo("line 28\nline 29\n");
        assertThat(Files.readString(folder.resolve("audit.log.1"))).isEqualTo("line 26\nline 27\n");
        assertThat(folder.resolve("audit.log.9")).exists();
        assertThat(folder.resolve("audit.log.10")).doesNotExist();
    }
}
