package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** Caches, observed nodes and waiting requests of the master's clients. */
class LockRequestsTest {
    private static final int BOTH = LockRequest.CACHE + LockRequest.OBSERVE;

    private final LockServer server = new LockServer();
    private long reader;
    private long writer;
    private long file;

    @BeforeEach
    void openSessions() {
        server.lead();
        reader = server.open();
        writer = server.open();
        file = server.command(writer, create("/file")).value();
    }

    private LockCommand create(String path) {
        return new LockCommand.Create(writer, Paths.of(path), false, false, Paths.of("old"), null);
    }

    private void write() {
        server.send(
                LockOperation.COMMAND,
                writer,
                7,
                LockRequest.command(
                        new LockCommand.SetContent(writer, file, Paths.of("new"), LockCommand.ANY_GENERATION)));
    }

    private long generation() {
        LockNode node = server.table.node(file);
        return node == null ? -1 : node.contentGeneration();
    }

    private static List<String> events(LockReply reply) throws MalformedBytesException {
        return reply.readEvents().stream()
                .map(event -> event.kind() + " "
                        + new String(event.path().toArray(), java.nio.charset.StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void changeWaitsUntilCachesHaveDroppedOldState() throws MalformedBytesException {
        assertThat(server.read(reader, "/file", LockRequest.CACHE).mayCache()).isTrue();
        write();
        assertThat(server.hasReply()).isFalse();
        assertThat(generation()).as("before the client has dropped its copy").isZero();
        assertThat(server.read(reader, "/file", LockRequest.CACHE).mayCache())
                .as("while the change waits")
                .isFalse();
        server.keepAlive(reader, 0);
        assertThat(events(server.reply())).containsExactly("INVALIDATED /file");
        assertThat(generation()).isZero();
        server.keepAlive(reader, 1);
        assertThat(server.reply().value()).as("generation").isEqualTo(1);
        assertThat(server.read(reader, "/file", LockRequest.CACHE).mayCache()).isTrue();
    }

    @Test
    void laterChangeWaitsForSameClients() {
        server.read(reader, "/file", LockRequest.CACHE);
        write();
        write();
        assertThat(generation()).isZero();
        server.keepAlive(reader, 1);
        assertThat(generation()).isEqualTo(2);
    }

    @Test
    void changeDoesNotWaitForEndedSessions() {
        server.read(reader, "/file", LockRequest.CACHE);
        server.tick(4 * SECOND);
        server.keepAlive(writer, 0);
        write();
        server.tick(7 * SECOND);
        assertThat(generation()).as("during the lease of the reader").isZero();
        server.tick(2 * SECOND);
        assertThat(generation()).isEqualTo(1);
    }

    /** The writer may have read the old state after it sent the change, if it had no reply in time. */
    @Test
    void writerAlsoDropsItsCopy() {
        server.read(writer, "/file", LockRequest.CACHE);
        write();
        assertThat(generation()).isZero();
        server.keepAlive(writer, 1);
        assertThat(generation()).isEqualTo(1);
    }

    @Test
    void absentNodesAndDirectoriesAreCached() throws MalformedBytesException {
        assertThat(server.read(reader, "/other", LockRequest.CACHE).node()).isNull();
        LockReply list = server.call(LockOperation.LIST, reader, 7, LockRequest.read(Paths.ROOT, LockRequest.CACHE));
        assertThat(list.readChildren().nodes())
                .extracting(LockReply.Child::contentLength)
                .containsExactly(0, 3);
        server.send(LockOperation.COMMAND, writer, 7, LockRequest.command(create("/other")));
        server.keepAlive(reader, 0);
        assertThat(events(server.reply())).containsExactly("INVALIDATED /other", "INVALIDATED /");
        server.keepAlive(reader, 1);
        assertThat(server.hasReply()).as("one copy is left").isTrue();
        assertThat(server.table.node(Paths.of("/other"))).isNull();
        server.reply();
        server.keepAlive(reader, 2);
        assertThat(server.table.node(Paths.of("/other"))).isNotNull();
    }

    @Test
    void observerLearnsNextChangeAfterItWasMade() throws MalformedBytesException {
        server.read(reader, "/file", LockRequest.OBSERVE);
        server.keepAlive(reader, 0);
        assertThat(server.hasReply()).isFalse();
        write();
        assertThat(generation()).isEqualTo(1);
        assertThat(server.reply().value()).isEqualTo(1);
        assertThat(events(server.reply())).containsExactly("CHANGED /file");
        server.keepAlive(reader, 1);
        write();
        server.reply();
        assertThat(server.hasReply()).as("an event for the second change").isFalse();
    }

    @Test
    void newMasterForgetsCachesButTellsClients() throws MalformedBytesException {
        server.read(reader, "/file", BOTH);
        server.lead();
        server.keepAlive(reader, 0);
        assertThat(events(server.reply())).containsExactly("FAILED_OVER ");
        server.keepAlive(reader, 1);
        server.keepAlive(writer, 1);
        server.tick(SECOND);
        write();
        assertThat(generation()).isEqualTo(1);
    }

    @Test
    void callerLearnsThatMasterIsGone() {
        server.read(reader, "/file", LockRequest.CACHE);
        server.acquire(reader, 1, file, LockRequest.NO_LIMIT);
        server.reply();
        server.acquire(writer, 1, file, LockRequest.NO_LIMIT);
        write();
        server.keepAlive(writer, 0);
        assertThat(server.hasReply()).isFalse();
        server.clients.onLeading(false);
        for (int i = 0; i < 3; i++) {
            assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_MASTER);
        }
    }

    @Test
    void waitEndsAtItsLimit() {
        server.acquire(reader, 1, file, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
        server.acquire(writer, 1, file, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.LOCKED);
        server.acquire(writer, 2, file, 3_000);
        server.tick(2 * SECOND);
        assertThat(server.hasReply()).isFalse();
        server.tick(2 * SECOND);
        assertThat(server.reply().status()).isEqualTo(LockStatus.LOCKED);
        server.command(reader, new LockCommand.Release(reader, 1, file));
        assertThat(server.table.nodes()).allMatch(node -> node.lock().isIdle());
    }

    /** A request on an old connection can arrive after the client has released the lock or has given up. */
    @Test
    void lateCopyOfRequestHasNoEffect() {
        server.acquire(reader, 1, file, 0);
        server.reply();
        server.acquire(writer, 1, file, 0);
        server.reply();
        server.command(reader, new LockCommand.Release(reader, 1, file));
        server.acquire(reader, 1, file, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
        server.acquire(writer, 1, file, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
        assertThat(server.table.nodes()).allMatch(node -> node.lock().isIdle());
    }

    /** Both copies of a request are in the log when its master resigns, and the lock becomes free between them. */
    @Test
    void formerMasterConfirmsNoLockAfterItsRefusal() {
        server.acquire(reader, 1, file, 0);
        server.reply();
        server.isLogStalled = true;
        server.acquire(writer, 1, file, 0);
        server.send(LockOperation.COMMAND, reader, 7, LockRequest.command(new LockCommand.Release(reader, 1, file)));
        server.acquire(writer, 1, file, 0);

        server.clients.onLeading(false);
        server.isLogStalled = false;
        server.settle();

        assertThat(server.reply().status()).isEqualTo(LockStatus.LOCKED);
        assertThat(server.reply().status()).as("the release").isEqualTo(LockStatus.OK);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_MASTER);
    }

    @Test
    void releaseWithdrawsWaitingRequest() {
        server.acquire(reader, 1, file, 0);
        server.acquire(writer, 1, file, LockRequest.NO_LIMIT);
        server.reply();
        assertThat(server.command(writer, new LockCommand.Release(writer, 1, file))
                        .status())
                .as("the waiting request")
                .isEqualTo(LockStatus.NOT_HELD);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    @Test
    void locksShowHoldersAndQueue() throws MalformedBytesException {
        server.acquire(reader, 1, file, 0);
        server.acquire(writer, 1, file, LockRequest.NO_LIMIT);
        LockReply.Locks locks = server.call(LockOperation.LOCKS, reader, 7, LockRequest.number(0))
                .readLocks();
        assertThat(locks.next()).isZero();
        assertThat(locks.nodes()).singleElement().satisfies(node -> {
            assertThat(node.lock().holds()).extracting(hold -> hold.session()).containsExactly(reader);
            assertThat(node.lock().waiters()).extracting(hold -> hold.session()).containsExactly(writer);
        });
        assertThat(locks.sessions()).extracting(LockReply.SessionState::id).containsExactly(reader, writer);
    }

    @Test
    void badNamesAreRefused() {
        Bytes name = Paths.of("/" + "a".repeat(2_000));
        assertThat(server.call(LockOperation.READ, reader, 7, LockRequest.read(name, LockRequest.CACHE))
                        .status())
                .isEqualTo(LockStatus.BAD_NAME);
    }

    @Test
    void clientThatIgnoresEventsLosesItsSession() {
        server.read(reader, "/file", LockRequest.CACHE);
        write();
        for (int second = 0; second < 14; second++) {
            server.keepAlive(reader, 0);
            server.keepAlive(writer, 0);
            server.tick(SECOND);
        }
        assertThat(server.table.session(reader)).isNull();
        assertThat(generation()).isEqualTo(1);
    }

    @Test
    void ephemeralDirectoryGoesAfterItsLastChild() {
        long directory = server.command(
                        writer, new LockCommand.Create(writer, Paths.of("/d"), true, true, Bytes.EMPTY, null))
                .value();
        long child = server.command(writer, create("/d/child")).value();
        server.call(LockOperation.CLOSE_NODE, writer, 7, LockRequest.number(directory));
        server.tick(SECOND);
        assertThat(server.table.node(directory)).isNotNull();

        server.command(writer, new LockCommand.Delete(writer, child));
        server.tick(SECOND);
        assertThat(server.table.node(directory)).isNull();
    }

    /** No path, valid or not, may stop the master. */
    @Test
    void everyShortPathGetsAnAnswer() {
        List<String> paths = new ArrayList<>(List.of(""));
        for (int i = 0; paths.get(i).length() < 5; i++) {
            for (String letter : List.of("/", "a", "b", ".")) {
                paths.add(paths.get(i) + letter);
            }
        }
        for (String path : paths) {
            assertThat(server.command(
                                    writer,
                                    new LockCommand.Create(writer, Paths.of(path), true, false, Bytes.EMPTY, null))
                            .status())
                    .as(path)
                    .isIn(LockStatus.OK, LockStatus.BAD_NAME, LockStatus.EXISTS);
        }
        for (String path : paths) {
            assertThat(server.call(LockOperation.LIST, reader, 7, LockRequest.read(Paths.of(path), 0))
                            .status())
                    .as(path)
                    .isIn(LockStatus.OK, LockStatus.BAD_NAME);
        }
    }

    @Test
    void nodeCannotBeOpenedWhileItsDeletionWaits() {
        long node = server.command(
                        writer, new LockCommand.Create(writer, Paths.of("/e"), false, true, Bytes.EMPTY, null))
                .value();
        server.read(reader, "/e", LockRequest.CACHE);
        server.call(LockOperation.CLOSE_NODE, writer, 7, LockRequest.number(node));
        server.tick(SECOND);
        assertThat(server.call(LockOperation.READ, writer, 7, LockRequest.read(Paths.of("/e"), LockRequest.USE))
                        .status())
                .isEqualTo(LockStatus.BUSY);
    }

    @Test
    void oldHandleStaysClosedAfterManyNewerOnes() {
        for (int handle = 2_000; handle >= 1; handle--) {
            server.command(reader, new LockCommand.Release(reader, handle, file));
        }
        server.acquire(reader, 1, file, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
    }

    @Test
    void changeOfFutureNodeDoesNotReachTheLog() {
        long slot = server.slot();
        assertThat(server.command(writer, new LockCommand.Delete(writer, file + 1))
                        .status())
                .isEqualTo(LockStatus.NO_NODE);
        assertThat(server.slot()).isEqualTo(slot);
    }

    /** Changes the file for a minute. All readers observe it, and keep their sessions. */
    private void publish(int readers, int changesPerSecond) {
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < readers; i++) {
            sessions.add(server.open());
        }
        for (int change = 0; change <= 60 * changesPerSecond; change++) {
            sessions.forEach(session -> server.read(session, "/file", LockRequest.OBSERVE));
            write();
            sessions.forEach(session -> server.keepAlive(session, Long.MAX_VALUE));
            server.keepAlive(writer, 0);
            server.tick(SECOND / changesPerSecond);
        }
    }

    @Test
    void masterWarnsOfFrequentChangesWithManyReaders() {
        publish(30, 5);
        assertThat(server.notes)
                .filteredOn(BusyNode.class::isInstance)
                .containsExactly(new BusyNode(Paths.of("/file"), 9_000, 60));
    }

    @ParameterizedTest
    @CsvSource({"150, 1", "3, 20"})
    void rareChangesAndFewReadersAreNormal(int readers, int changesPerSecond) {
        publish(readers, changesPerSecond);
        assertThat(generation()).isEqualTo(60L * changesPerSecond + 1);
        assertThat(server.notes).noneMatch(BusyNode.class::isInstance);
    }
}
