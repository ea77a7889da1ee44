package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.lock.FileState;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClient.State;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockElection;
import synod.client.lock.LockServiceException;
import synod.client.lock.NodeHandle;
import synod.client.lock.OpenMode;
import synod.client.lock.ReconnectingLockClient;
import synod.client.lock.SessionExpiredException;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Relay;

/** The lock client with listeners that block, throw or call back, with interrupted virtual threads, and after {@code close}. */
@Timeout(60)
@Tag("full")
class UnrulyCallersTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final byte[] DATA = "data".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path folder;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private SingleServer server;
    private Relay link;

    /** It reaches the server through the link. */
    private LockClient client;

    private LockClient other;

    /** A call on a virtual thread. */
    private static final class Caller {
        private final CompletableFuture<Optional<Throwable>> thrown = new CompletableFuture<>();
        private final Thread thread;

        Caller(ThrowingCallable call) {
            thread = Thread.startVirtualThread(() -> {
                try {
                    call.call();
                    thrown.complete(Optional.empty());
                } catch (Throwable e) {
                    thrown.complete(Optional.of(e));
                }
            });
        }

        Caller awaitBlockedOrDone() {
            Await.until(() -> thread.getState() != Thread.State.RUNNABLE);
            return this;
        }

        Optional<Throwable> outcome() throws Exception {
            return thrown.get();
        }

        void assertEndsWithInterrupt() throws Exception {
            awaitBlockedOrDone().thread.interrupt();
            assertThat(outcome()).containsInstanceOf(InterruptedException.class);
        }
    }

    @BeforeEach
    void start() throws IOException, InterruptedException {
        server = new SingleServer(folder, Ports.free(), null);
        link = closing(new Relay(server.port()));
        client = closing(LockClient.connect(
                LockClientSettings.of("127.0.0.1:" + link.port()).withLease(LONG)));
        other = closing(server.connect());
    }

    @AfterEach
    void stop() throws Exception {
        unblocked.complete(true);
        link.requests().hold(false);
        link.replies().hold(false);
        for (AutoCloseable resource : open) {
            resource.close();
        }
        server.close();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        open.push(resource);
        return resource;
    }

    private static Consumer<Optional<FileState>> textsTo(BlockingQueue<String> texts) {
        return file -> texts.add(file.map(FileState::text).orElse(""));
    }

    @Test
    void blockedListenersStopNeitherKeepAlivesNorReleasesNorOtherListenersOfTheState() throws Exception {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        client.observe("file", _ -> {
            entered.complete(true);
            unblocked.join();
        });
        client.listen(_ -> unblocked.join());
        CompletableFuture<State> reported = new CompletableFuture<>();
        client.listen(reported::complete);
        HeldLock lock = client.acquire("lock");
        entered.get();

        // The write ends only after a KeepAlive has acknowledged that the cache is clean.
        other.write("file", DATA);
        Thread.currentThread().interrupt();
        lock.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.acquire("lock").isHeld()).isTrue();
        client.close();
        assertThat(reported.get()).isEqualTo(State.CLOSED);
    }

    @Test
    void observerThatCallsBackAndThrowsIsCalledAgain() throws Exception {
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        client.observe("file", _ -> {
            try (HeldLock _ = client.acquire("lock")) {
                textsTo(texts).accept(client.read("file"));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> texts.add(thrown.toString()));
            Thread.currentThread().interrupt();
            throw new AssertionError("a bug");
        });
        assertThat(texts.take()).isEmpty();
        assertThat(texts.take()).endsWith("a bug");
        other.write("file", DATA);
        Await.until(() -> texts.contains("data"));
        assertThat(client.state()).isEqualTo(State.SAFE);
    }

    /** The usual reaction to a change of the state is to close the client, so this happens in each shutdown. */
    @Test
    void listenerThatClosesAgainDoesNotKeepTheLocksHeld() throws Exception {
        client.acquire("lock");
        server.close();
        CompletableFuture<Thread> listening = new CompletableFuture<>();
        client.listen(_ -> {
            listening.complete(Thread.currentThread());
            client.close();
        });
        Caller closer = new Caller(() -> client.close(Duration.ofSeconds(30)));
        Await.until(() -> listening.get().getState() != Thread.State.RUNNABLE);
        server = new SingleServer(folder, server.port(), null);

        assertThat(closer.outcome()).isEmpty();
        assertThat(other.tryAcquire("lock", Duration.ofSeconds(10))).isPresent();
    }

    @Test
    void interruptEndsOnlyTheCallOfItsThread() throws Exception {
        HeldLock kept = client.acquire("kept");
        HeldLock taken = other.acquire("taken");
        Caller patient = new Caller(() -> client.acquire("taken").close());
        new Caller(() -> client.acquire("taken")).assertEndsWithInterrupt();
        link.replies().hold(true);
        new Caller(() -> client.read("file")).assertEndsWithInterrupt();
        link.replies().hold(false);

        taken.close();
        assertThat(patient.outcome()).isEmpty();
        assertThat(other.acquire("taken").isHeld()).isTrue();
        assertThat(client.isHeld(kept.sequencer())).isTrue();
    }

    /** If each withdrawal waited for the reply to the one before, a queue of interrupted waiters would block the lock for long. */
    @Test
    void interruptedWaitersLeaveTheQueueTogether() throws Exception {
        other.acquire("taken");
        List<Caller> waiters = Stream.generate(() -> new Caller(() -> client.acquire("taken")))
                .limit(20)
                .toList();
        Await.until(() -> other.locks().locks().getFirst().queue().size() == waiters.size());
        link.replies().hold(true);
        for (Caller waiter : waiters) {
            waiter.assertEndsWithInterrupt();
        }

        Await.until(() -> other.locks().locks().getFirst().queue().isEmpty());
        assertThat(client.state()).isEqualTo(State.SAFE);
    }

    /** An interrupt is how a leader learns that it must stop. */
    @Test
    void threadThatIsInterruptedAlreadyChangesNothing() throws Exception {
        client.write("file", DATA);
        FileState before = client.read("file").orElseThrow();
        NodeHandle handle = client.open("file", OpenMode.FILE);
        for (ThrowingCallable change : List.<ThrowingCallable>of(
                () -> client.write("file", DATA), () -> handle.write(DATA), () -> client.delete(before))) {
            Caller caller = new Caller(() -> {
                Thread.currentThread().interrupt();
                change.call();
            });
            assertThat(caller.outcome()).containsInstanceOf(InterruptedException.class);
        }
        assertThat(handle.write(DATA)).isEqualTo(before.generation() + 1);
    }

    @Test
    void interruptedChangeEndsTheSequenceOfItsHandle() throws Exception {
        NodeHandle handle = client.open("file", OpenMode.FILE);
        link.requests().hold(true);
        new Caller(() -> handle.write(DATA)).assertEndsWithInterrupt();
        link.requests().hold(false);
        assertThatThrownBy(() -> handle.write(DATA))
                .isInstanceOf(LockServiceException.class)
                .hasMessageContaining("unknown outcome");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptedOpenLeavesNoEphemeralFile(boolean exists) throws Exception {
        other.open("members", OpenMode.DIRECTORY);
        Optional<NodeHandle> first =
                exists ? Optional.of(other.open("members/a", OpenMode.EPHEMERAL_FILE)) : Optional.empty();
        // With the result in the cache, the first request of the open is the one that has an effect.
        client.read("members/a");
        link.requests().hold(true);
        new Caller(() -> client.open("members/a", OpenMode.EPHEMERAL_FILE)).assertEndsWithInterrupt();
        link.requests().hold(false);
        // This waits for the same invalidation, or follows on the same stream.
        client.open("members/b", OpenMode.EPHEMERAL_FILE).close();
        first.ifPresent(NodeHandle::close);

        Await.until(() -> other.read("members/b").isEmpty());
        Await.until(() -> other.read("members/a").isEmpty());
        assertThat(client.state()).isEqualTo(State.SAFE);
    }

    @Test
    void openThatWaitsForAnotherOneCanBeInterrupted() throws Exception {
        other.open("member", OpenMode.EPHEMERAL_FILE);
        client.read("member");
        link.replies().hold(true);
        Caller first = new Caller(() -> client.open("member", OpenMode.EXISTING)).awaitBlockedOrDone();
        new Caller(() -> client.open("member", OpenMode.EXISTING)).assertEndsWithInterrupt();
        assertThat(first.thread.isAlive()).isTrue();
        link.replies().hold(false);
        assertThat(first.outcome()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptedThreadPassesTheLockOnOnlyAfterItsLeaderHasStopped(boolean joins) throws Exception {
        CompletableFuture<HeldLock> elected = new CompletableFuture<>();
        LockElection.Listener leader = new LockElection.Listener() {
            @Override
            public void onElected(HeldLock lock) {
                elected.complete(lock);
            }

            @Override
            public void onLost() {
                unblocked.join();
            }
        };
        ReconnectingLockClient service =
                closing(ReconnectingLockClient.connect(server.settings().withLease(LONG)));
        LockElection election =
                joins ? LockElection.join(client, "leader", "a", leader) : service.elect("leader", "a", leader);
        elected.get();
        Caller closer = new Caller(() -> {
            try (AutoCloseable _ = joins ? client : service;
                    election) {
                Thread.currentThread().interrupt();
            }
            assertThat(Thread.interrupted()).isTrue();
        });

        assertThat(other.tryAcquire("leader", Duration.ofSeconds(1))).isEmpty();
        unblocked.complete(true);
        assertThat(closer.outcome()).isEmpty();
        assertThat(other.tryAcquire("leader", Duration.ZERO)).isPresent();
    }

    @Test
    void callsFailAfterClose() throws Exception {
        HeldLock lock = client.acquire("lock");
        NodeHandle handle = client.open("file", OpenMode.FILE);
        other.acquire("taken");
        Caller waiting = new Caller(() -> client.acquire("taken")).awaitBlockedOrDone();
        client.close();

        assertThat(waiting.outcome()).containsInstanceOf(SessionExpiredException.class);
        assertThat(lock.isHeld()).isFalse();
        List<ThrowingCallable> calls = List.of(
                () -> client.acquire("lock"),
                () -> client.tryAcquire("lock", Duration.ZERO),
                () -> client.read("file"),
                () -> client.write("file", DATA),
                () -> client.open("file", OpenMode.FILE),
                client::locks,
                lock::sequencer,
                handle::read,
                () -> handle.write(DATA),
                () -> client.observe("file", _ -> {}),
                () -> client.observeChildren("/", _ -> {}));
        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(call)
                        .isInstanceOf(SessionExpiredException.class)
                        .hasMessageContaining("closed"));
        lock.close();
        handle.close();
        client.close();
    }

    @Test
    void listenerThatComesAfterTheEndLearnsOfIt() throws Exception {
        client.close();
        CompletableFuture<State> reported = new CompletableFuture<>();
        client.listen(reported::complete);
        assertThat(reported.get()).isEqualTo(State.CLOSED);
    }

    @Test
    void closedObserverGetsNoStateThatWasOnItsWay() throws Exception {
        BlockingQueue<String> late = new LinkedBlockingQueue<>();
        BlockingQueue<String> later = new LinkedBlockingQueue<>();
        CompletableFuture<Thread> reading = new CompletableFuture<>();
        client.observe("first", _ -> {
            reading.complete(Thread.currentThread());
            unblocked.join();
        });
        Thread reader = reading.get();
        link.replies().hold(true);
        AutoCloseable observer = client.observe("file", textsTo(late));
        client.observe("file", textsTo(later));
        unblocked.complete(true);
        Await.until(() -> reader.getState() == Thread.State.TIMED_WAITING);

        observer.close();
        link.replies().hold(false);
        assertThat(later.take()).isEmpty();
        assertThat(late).isEmpty();
    }

    @Test
    void closedClientDeliversNoWaitingState() throws Exception {
        ReconnectingLockClient service = closing(ReconnectingLockClient.connect(server.settings()));
        List<Thread> calls = new CopyOnWriteArrayList<>();
        service.observe("file", _ -> {
            calls.add(Thread.currentThread());
            unblocked.join();
        });
        Await.until(() -> calls.size() == 1);
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        service.observe("file", textsTo(texts));
        other.write("file", DATA);
        Await.until(() -> texts.contains("data"));

        service.close();
        unblocked.complete(true);
        calls.getFirst().join();
        Await.until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("synod-lock-observer")));
        assertThat(calls).hasSize(1);
    }
}
