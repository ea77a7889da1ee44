package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.FileState;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockElection;
import synod.client.lock.LockList;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.LockServiceException.Reason;
import synod.client.lock.SessionExpiredException;
import synod.testkit.Await;

/** The Java client with a real server. */
@Timeout(120)
final class LockClientTest {
    @TempDir
    Path folder;

    private SingleServer server;
    private LockClient one;
    private LockClient two;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        server = new SingleServer(folder, 0, null);
        one = server.connect();
        two = server.connect();
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
        server.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void lockHasOneHolder() throws InterruptedException {
        HeldLock held = one.acquire("jobs/cleaner");
        assertThat(held.isHeld()).isTrue();
        assertThat(two.tryAcquire("jobs/cleaner", Duration.ZERO)).isEmpty();
        assertThat(two.tryAcquire("jobs/cleaner", Duration.ofMillis(20))).isEmpty();
        held.close();
        assertThat(held.isHeld()).isFalse();
        Optional<HeldLock> next = two.tryAcquire("jobs/cleaner", Duration.ZERO);
        assertThat(next).isPresent();
        assertThat(next.get().generation()).isGreaterThan(held.generation());
    }

    @Test
    void waitingClientGetsReleasedLock() throws Exception {
        HeldLock held = one.acquire("lock");
        CompletableFuture<HeldLock> waiting = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                waiting.complete(two.acquire("lock"));
            } catch (InterruptedException | RuntimeException e) {
                waiting.completeExceptionally(e);
            }
        });
        waiter.start();
        Await.until(() -> !one.locks().locks().get(0).queue().isEmpty());
        assertThat(waiting).isNotDone();
        held.close();
        assertThat(waiting.get().isHeld()).isTrue();
        waiter.join();
    }

    @Test
    void interruptedRequestLeavesTheQueue() throws InterruptedException {
        HeldLock held = one.acquire("lock");
        Thread waiter = new Thread(() -> {
            try {
                two.acquire("lock");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        waiter.start();
        Await.until(() -> !one.locks().locks().get(0).queue().isEmpty());
        waiter.interrupt();
        waiter.join();
        Await.until(() -> one.locks().locks().get(0).queue().isEmpty());
        held.close();
        assertThat(one.locks().locks()).isEmpty();
    }

    @Test
    void sharedLocksHaveSeveralHolders() throws InterruptedException {
        try (HeldLock first = one.acquire("lock", LockOptions.SHARED, null).orElseThrow();
                HeldLock second = two.acquire("lock", LockOptions.SHARED, null).orElseThrow()) {
            assertThat(first.generation()).isEqualTo(second.generation());
            LockList list = one.locks();
            assertThat(list.locks().get(0).holders()).hasSize(2);
            assertThat(list.owners()).hasSize(2);
        }
    }

    @Test
    void cacheNeverHidesCompletedWrites() throws InterruptedException {
        for (int i = 0; i < 20; i++) {
            LockClient writer = i % 2 == 0 ? one : two;
            LockClient reader = i % 2 == 0 ? two : one;
            writer.write("config/threads", bytes("threads=" + i));
            FileState read = reader.read("config/threads").orElseThrow();
            assertThat(new String(read.content(), StandardCharsets.UTF_8)).isEqualTo("threads=" + i);
        }
    }

    @Test
    void writeOfOldStateIsRefused() throws InterruptedException {
        one.write("config", bytes("a"));
        FileState state = one.read("config").orElseThrow();
        two.write("config", bytes("b"));
        assertThatThrownBy(() -> one.write(state, bytes("c")))
                .isInstanceOfSatisfying(
                        LockServiceException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.CHANGED));
        one.delete(one.read("config").orElseThrow());
        assertThat(two.read("config")).isEmpty();
    }

    @Test
    void observerGetsNewestState() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        try (AutoCloseable observation = one.observe(
                "address",
                state -> seen.add(state.map(file -> new String(file.content(), StandardCharsets.UTF_8))
                        .orElse("absent")))) {
            assertThat(observation).isNotNull();
            assertThat(seen.take()).isEqualTo("absent");
            two.write("address", bytes("host:1"));
            while (!seen.take().equals("host:1")) {
                assertThat(one.state()).isEqualTo(LockClient.State.SAFE);
            }
        }
    }

    @Test
    void closedSessionReleasesItsLocks() throws InterruptedException {
        one.acquire("lock");
        one.close();
        assertThat(two.tryAcquire("lock", Duration.ZERO)).isPresent();
        assertThatThrownBy(() -> one.acquire("lock")).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void locksSurviveRestartOfServer() throws IOException, InterruptedException {
        HeldLock held = one.acquire("lock");
        int port = server.port();
        server.close();
        server = new SingleServer(folder, port, null);
        assertThat(two.tryAcquire("lock", Duration.ZERO)).isEmpty();
        held.close();
        HeldLock next = two.tryAcquire("lock", Duration.ZERO).orElseThrow();
        assertThat(next.generation()).isGreaterThan(held.generation());
        assertThat(one.state()).isEqualTo(LockClient.State.SAFE);
    }

    @Test
    void closeFindsNewMaster() throws IOException, InterruptedException {
        one.acquire("lock");
        int port = server.port();
        server.close();
        Thread closing = new Thread(() -> one.close(Duration.ofSeconds(100)));
        closing.start();
        Await.until(() -> one.state() == LockClient.State.CLOSED);
        server = new SingleServer(folder, port, null);
        closing.join();
        assertThat(two.locks().locks()).isEmpty();
    }

    @Test
    void interruptedThreadClosesItsSession() throws InterruptedException {
        one.acquire("lock");
        Thread.currentThread().interrupt();
        one.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(two.locks().locks()).isEmpty();
    }

    @Test
    void deletedLockGetsHigherTokenAndFenceVersion() throws InterruptedException {
        LockOptions options = LockOptions.EXCLUSIVE.withFence();
        HeldLock first = one.acquire("order-1", options, null).orElseThrow();
        first.close();
        two.delete(two.read("order-1").orElseThrow());
        HeldLock second = one.acquire("order-1", options, null).orElseThrow();
        assertThat(second.token().toString()).isGreaterThan(first.token().toString());
        assertThat(second.fence().orElseThrow().version())
                .isGreaterThan(first.fence().orElseThrow().version());
    }

    private static LockElection candidate(LockClient client, String address, BlockingQueue<String> events) {
        return LockElection.join(client, "leaders/billing", address, new LockElection.Listener() {
            @Override
            public void onElected(HeldLock lock) {
                events.add(address + " leads");
            }

            @Override
            public void onLost() {
                events.add(address + " has lost");
            }
        });
    }

    @Test
    void nextCandidateFollowsLeader() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        assertThat(LockElection.leader(two, "leaders/billing")).isEmpty();
        try (LockElection first = candidate(one, "a:1", events)) {
            assertThat(events.take()).isEqualTo("a:1 leads");
            assertThat(LockElection.leader(two, "leaders/billing")).contains("a:1");
            try (LockElection second = candidate(two, "b:1", events)) {
                assertThat(second).isNotSameAs(first);
                one.close();
                // The order of these events depends on the threads of the clients.
                assertThat(List.of(events.take(), events.take()))
                        .containsExactlyInAnyOrder("a:1 has lost", "b:1 leads");
                assertThat(LockElection.leader(two, "leaders/billing")).contains("b:1");
            }
            assertThat(events.take()).isEqualTo("b:1 has lost");
        }
        assertThat(events).isEmpty();
    }

    @Test
    void badNamesAreRefused() {
        assertThatThrownBy(() -> one.acquire("a//b"))
                .isInstanceOfSatisfying(
                        LockServiceException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.BAD_NAME));
    }
}
