package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Auth;
import synod.client.lock.AccessNames;
import synod.client.lock.CellUsage;
import synod.client.lock.FileState;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockElection;
import synod.client.lock.LockList;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.LockServiceException.Reason;
import synod.client.lock.NodeHandle;
import synod.client.lock.NodeMetadata;
import synod.client.lock.OpenMode;
import synod.fencing.SequencerVerifier;
import synod.testkit.Await;

/** Handles, sequencers, identities and bad input, with the Java client and a real server. */
@Timeout(120)
@SuppressWarnings("try") // Some resources only have to stay open.
@Tag("full")
final class HandlesAndSequencersTest {
    private static final byte[] DATA = {1};

    @TempDir
    Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private SingleServer server;
    private LockClient admin;
    private LockClient user;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        server = new SingleServer(folder, 0, null);
        admin = LockClient.connect(server.settings().withAuth(Auth.parse("digest:super:test")));
        user = server.connect();
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        admin.close();
        user.close();
        server.close();
    }

    private void restart() throws IOException {
        server.close();
        server = new SingleServer(folder, server.port(), null);
    }

    private static void assertRefused(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LockServiceException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }

    @Test
    void laterMastersSignWithSameKeyUntilItIsRotated() throws Exception {
        SequencerVerifier first = new SequencerVerifier(user.publicKeys());
        restart();
        HeldLock before = user.acquire("a");
        assertThat(first.exclusiveHolder("a", before.sequencer())).isEqualTo(before.token());

        assertRefused(Reason.NO_PERMISSION, user::rotateKey);
        admin.rotateKey();

        HeldLock after = user.acquire("b");
        SequencerVerifier both = new SequencerVerifier(user.publicKeys());
        assertThat(both.exclusiveHolder("a", before.sequencer())).isEqualTo(before.token());
        assertThat(both.exclusiveHolder("b", after.sequencer())).isEqualTo(after.token());
        assertThatThrownBy(() -> first.exclusiveHolder("b", after.sequencer())).hasMessageContaining("rotated");
    }

    @Test
    void oldAndForgedSequencersChangeNothing() throws Exception {
        HeldLock held = user.acquire("lock");
        byte[] forged = Base64.getUrlDecoder().decode(held.sequencer());
        forged[forged.length - 5]++;
        assertThat(admin.isHeld(held.sequencer())).isTrue();
        assertRefused(
                Reason.BAD_SEQUENCER, () -> admin.isHeld(Base64.getUrlEncoder().encodeToString(forged)));
        assertRefused(Reason.BAD_SEQUENCER, () -> admin.isHeld("AAAA"));

        NodeHandle file = admin.open("file", OpenMode.FILE);
        file.setSequencer(held.sequencer());
        file.write(DATA);
        held.close();

        assertThat(admin.isHeld(held.sequencer())).isFalse();
        assertRefused(Reason.NOT_HELD, () -> file.write(DATA));
        assertRefused(Reason.NOT_HELD, file::delete);
        assertRefused(Reason.NOT_HELD, file::read);
        assertThat(user.read("file").orElseThrow().generation()).isEqualTo(1);
    }

    @Test
    void handleBelongsToOneInstance() throws Exception {
        NodeHandle old = user.open("/ls/test/a/b/file", OpenMode.FILE);
        HeldLock first = user.acquire("/ls/local/a/b/file");
        first.close();
        old.delete();

        assertThat(admin.acquire("a/b/file").token()).isGreaterThan(first.token());
        assertRefused(Reason.NO_NODE, old::read);
        assertRefused(Reason.NO_NODE, () -> old.write(DATA));
        assertRefused(Reason.NOT_HELD, first::sequencer);
        assertThat(user.open("a/b", OpenMode.EXISTING).children())
                .extracting(NodeMetadata::path)
                .containsExactly("/a/b/file");
    }

    @Test
    void poisonEndsWaitingCall() throws Exception {
        admin.acquire("lock");
        NodeHandle handle = user.open("lock", OpenMode.EXISTING);
        Future<?> waiting = threads.submit(
                () -> assertRefused(Reason.BAD_HANDLE, () -> handle.acquire(LockOptions.EXCLUSIVE, null)));
        awaitQueue(1);

        handle.poison();

        waiting.get();
        awaitQueue(0);
        assertRefused(Reason.BAD_HANDLE, handle::read);
    }

    private void awaitQueue(int length) throws InterruptedException {
        Await.until(() -> admin.locks().locks().get(0).queue().size() == length);
    }

    /** Acceptance test 13. The server stops at some point of each writer's sequence. */
    @Test
    void failureRemovesOnlyEndOfSequence() throws Exception {
        List<Future<Long>> writers = new ArrayList<>();
        CountDownLatch writing = new CountDownLatch(200);
        for (int i = 0; i < 8; i++) {
            NodeHandle handle = user.open("file" + i, OpenMode.FILE);
            writers.add(threads.submit(() -> writeUntilFailure(handle, writing)));
        }
        writing.await();
        restart();
        user.open("marker", OpenMode.FILE);
        user.close();

        for (int i = 0; i < writers.size(); i++) {
            long acknowledged = writers.get(i).get();
            assertThat(admin.read("file" + i).orElseThrow().generation()).isBetween(acknowledged, acknowledged + 1);
        }
    }

    private static long writeUntilFailure(NodeHandle handle, CountDownLatch writing) throws InterruptedException {
        for (long done = 0; ; done++) {
            try {
                assertThat(handle.write(DATA)).as("each write is applied once").isEqualTo(done + 1);
                writing.countDown();
            } catch (LockServiceException e) {
                assertRefused(
                        e.reason() == Reason.NO_SESSION ? Reason.NO_SESSION : Reason.BAD_HANDLE,
                        () -> handle.write(DATA));
                return done;
            }
        }
    }

    /** Acceptance test 14. */
    @Test
    void ephemeralFileStaysUntilItsLastHandleIsClosed() throws Exception {
        user.open("members/own", OpenMode.EPHEMERAL_FILE);
        user.open("members/shared", OpenMode.EPHEMERAL_FILE);
        NodeHandle second = admin.open("members/shared", OpenMode.EXISTING);
        BlockingQueue<List<NodeMetadata>> seen = new LinkedBlockingQueue<>();
        try (AutoCloseable observation = admin.observeChildren("members", seen::add)) {
            assertThat(seen.take()).hasSize(2);
            restart();
            user.publicKeys();

            user.close();
            assertThat(seen.take()).extracting(NodeMetadata::path).containsExactly("/members/shared");
            second.close();
            assertThat(seen.take()).isEmpty();
        }
    }

    @Test
    void everyListenerGetsPresentState() throws Exception {
        BlockingQueue<Optional<FileState>> seen = new LinkedBlockingQueue<>();
        try (AutoCloseable first = user.observe("file", seen::add)) {
            assertThat(seen.take()).isEmpty();
            try (AutoCloseable second = user.observe("file", seen::add)) {
                assertThat(seen.take()).isEmpty();
            }
        }
    }

    @Test
    void leaderStopsBeforeItReleasesTheLock() throws Exception {
        CompletableFuture<HeldLock> elected = new CompletableFuture<>();
        CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
        LockElection.Listener listener = new LockElection.Listener() {
            @Override
            public void onElected(HeldLock lock) {
                elected.complete(lock);
            }

            @Override
            public void onLost() {
                wasHeld.complete(elected.join().isHeld());
            }
        };
        try (LockElection election = LockElection.join(user, "leader", "a:1", listener)) {
            elected.get();
        }
        assertThat(wasHeld.get()).isTrue();
    }

    @Test
    void cancelledCallOfApplicationStillReleasesItsLock() throws Exception {
        HeldLock held = user.acquire("lock");
        Context.CancellableContext own = Context.current().withCancellation();
        own.cancel(null);
        own.run(held::close);
        assertThat(admin.locks().locks()).isEmpty();
    }

    @Test
    void accessListsUseIdentitiesOfClientPort() throws Exception {
        admin.open("secret", OpenMode.FILE).setAccess(new AccessNames("*", "team", ""));
        assertRefused(Reason.NO_PERMISSION, () -> user.acquire("secret"));
        admin.write("acl/team", "ip:127.0.0.1".getBytes(StandardCharsets.UTF_8));
        user.acquire("secret").close();

        admin.acquire("secret");
        assertThat(user.locks().owners().values())
                .flatExtracting(LockList.Owner::principals)
                .contains("digest:super");
    }

    @Test
    void usageIsCountedForEachPrincipal() throws Exception {
        try (LockClient ann = LockClient.connect(server.settings().withAuth(Auth.parse("digest:ann:secret")));
                LockClient second = server.connect()) {
            ann.write("large", new byte[100_000]);
            user.acquire("lock");
            second.read("large");
            BlockingQueue<Optional<FileState>> seen = new LinkedBlockingQueue<>();
            second.observe("missing", seen::add);
            seen.take();

            List<CellUsage.Principal> all = user.usage().principals();

            assertThat(all)
                    .extracting(CellUsage.Principal::name)
                    .startsWith("digest:ann")
                    .containsExactlyInAnyOrder("digest:ann", "ip:127.0.0.1", "");
            assertThat(all.get(0).bytes()).isBetween(100_000L, 101_000L);
            CellUsage.Principal address = all.stream()
                    .filter(each -> each.name().startsWith("ip:"))
                    .findAny()
                    .orElseThrow();
            // A slow first call of a client can leave a further session behind.
            int sessions = Math.max(2, address.sessions());
            assertThat(address).isEqualTo(new CellUsage.Principal("ip:127.0.0.1", sessions, 1, 273, 1, 2, 1));
        }
        admin.open("/", OpenMode.EXISTING).setAccess(new AccessNames("", "*", ""));
        assertRefused(Reason.NO_PERMISSION, user::usage);
    }
}
