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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.lock.FileState;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockElection;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.ReconnectingLockClient;
import synod.client.lock.SessionExpiredException;
import synod.testkit.Await;
import synod.testkit.Ports;

/** Elections and observers during outages, and with applications that block, throw or wait for themselves. */
@Timeout(120)
@Tag("full")
class ElectionsTest {
    private static final Duration SHORT_LEASE = Duration.ofSeconds(5);

    @TempDir
    private Path folder;

    private final Logger log = Logger.getLogger("synod.lock");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private SingleServer server;

    private static class Candidate implements LockElection.Listener {
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        final BlockingQueue<HeldLock> locks = new LinkedBlockingQueue<>();
        private final Consumer<HeldLock> work;

        Candidate(Consumer<HeldLock> work) {
            this.work = work;
        }

        Candidate() {
            this(lock -> {});
        }

        @Override
        public void onElected(HeldLock lock) {
            locks.add(lock);
            work.accept(lock);
        }

        @Override
        public void onLost() {
            events.add("lost");
        }

        @Override
        public void onFailed(LockServiceException failure) {
            events.add(failure.reason().name());
        }
    }

    @BeforeEach
    void start() throws IOException {
        log.setFilter(line -> !warnings.add(line.getMessage()));
        server = new SingleServer(folder, Ports.free(), null);
    }

    @AfterEach
    void stop() throws Exception {
        unblocked.complete(true);
        for (AutoCloseable resource : open) {
            resource.close();
        }
        server.close();
        log.setFilter(null);
    }

    private <T extends AutoCloseable> T closing(T resource) {
        open.push(resource);
        return resource;
    }

    private ReconnectingLockClient reconnecting(LockClientSettings settings) throws InterruptedException {
        return closing(ReconnectingLockClient.connect(settings));
    }

    private void restart() throws IOException {
        server = new SingleServer(folder, server.port(), null);
    }

    @Test
    void electionsAndObserversSurviveAnExpiryButLocksDoNot() throws Exception {
        ReconnectingLockClient client =
                reconnecting(server.settings().withLease(SHORT_LEASE).withGrace(Duration.ofSeconds(1)));
        List<String> seen = new CopyOnWriteArrayList<>();
        client.observe("jobs/file", file -> unblocked.join());
        client.observe("jobs/file", file -> seen.add(file.map(FileState::text).orElse("")));
        client.observeChildren("jobs", nodes -> nodes.forEach(node -> seen.add(node.path())));
        client.observe("jobs/file", file -> file.ifPresent(found -> seen.add("closed")))
                .close();
        HeldLock plain = client.session().acquire("plain");
        Candidate lasting = new Candidate();
        Candidate ofOneSession = new Candidate();
        client.elect("leader", "a", lasting);
        closing(LockElection.join(client.session(), "other", "a", ofOneSession));
        HeldLock first = lasting.locks.take();
        ofOneSession.locks.take();

        server.close();
        Await.until(() -> ofOneSession.events.contains("NO_SESSION"));
        lasting.locks.clear();
        restart();

        assertThat(lasting.locks.take().token()).isGreaterThan(first.token());
        assertThat(lasting.events).containsOnly("lost");
        assertThat(List.of(first, plain)).noneMatch(HeldLock::isHeld);
        client.session().write("jobs/file", "new".getBytes(StandardCharsets.UTF_8));
        Await.until(() -> seen.containsAll(List.of("new", "/jobs/file")));
        assertThat(seen).doesNotContain("closed");
    }

    @Test
    void leaderKeepsItsLockThroughJeopardyUnlessItsCallbackHangs() throws Exception {
        ReconnectingLockClient client = reconnecting(server.settings().withLease(SHORT_LEASE));
        Candidate healthy = new Candidate();
        Candidate hanging = new Candidate(lock -> unblocked.join());
        Candidate next = new Candidate();
        client.elect("healthy", "a", healthy);
        client.elect("hanging", "a", hanging);
        HeldLock first = healthy.locks.take();
        hanging.locks.take();
        client.elect("hanging", "b", next);
        Candidate unaware = new Candidate();
        client.elect("unaware", "a", unaware);
        HeldLock missed = unaware.locks.take();

        // The monitor stalls this election, so it never sees the jeopardy itself.
        synchronized (missed) {
            server.close();
            assertThat(List.of(healthy.events.take(), hanging.events.take())).containsOnly("lost");
            restart();

            assertThat(healthy.locks.take()).isSameAs(first);
        }
        assertThat(unaware.events.take()).isEqualTo("lost");
        assertThat(unaware.locks.take().path()).isEqualTo("/unaware");
        next.locks.take();
        assertThat(hanging.locks).isEmpty();
    }

    @Test
    void workingLeaderIsInterrupted() throws Exception {
        LockClient client = closing(server.connect());
        CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
        Candidate leader = new Candidate(lock -> {
            assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
            wasHeld.complete(lock.isHeld());
        });
        closing(LockElection.join(client, "leader", "a", leader));
        leader.locks.take();
        client.close();
        assertThat(wasHeld.get()).isFalse();
        assertThat(leader.events.take()).isEqualTo("lost");
    }

    @Test
    void noCallbackDelaysTheNoticeOfALoss() throws Exception {
        LockClient client = closing(server.connect());
        client.listen(state -> unblocked.join());
        Candidate blocksInOnLost = new Candidate() {
            @Override
            public void onLost() {
                unblocked.join();
            }
        };
        Candidate ignoresInterrupts = new Candidate(lock -> unblocked.join());
        closing(LockElection.join(client, "first", "a", blocksInOnLost));
        closing(LockElection.join(client, "second", "a", ignoresInterrupts));
        blocksInOnLost.locks.take();
        ignoresInterrupts.locks.take();
        CompletableFuture<LockClient.State> reported = new CompletableFuture<>();
        client.listen(reported::complete);

        client.close();

        assertThat(reported.get()).isEqualTo(LockClient.State.CLOSED);
        assertThat(ignoresInterrupts.events.take()).isEqualTo("lost");
        unblocked.complete(true);
        assertThat(ignoresInterrupts.events.take())
                .as("the call after onElected has returned")
                .isEqualTo("lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exception", "error", "release"})
    void leaderThatGivesUpQueuesAgain(String way) throws Exception {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Candidate candidate = new Candidate(lock -> {
            if (isFirst.getAndSet(false)) {
                switch (way) {
                    case "exception" -> throw new IllegalStateException();
                    case "error" -> throw new LinkageError();
                    default -> lock.close();
                }
            }
        });
        reconnecting(server.settings()).elect("leader", "a", candidate);
        assertThat(candidate.locks.take().token())
                .isLessThan(candidate.locks.take().token());
        assertThat(candidate.events).containsOnly("lost");
    }

    private static Candidate stoppingWith(Runnable action) {
        return new Candidate() {
            @Override
            public void onLost() {
                action.run();
                super.onLost();
            }
        };
    }

    @Test
    void closeGivesUpOnBlockedCallbacksExceptWithJoin() throws Exception {
        LockClientSettings settings = server.settings().withLease(SHORT_LEASE).withEarlyRenewal();
        LockClient other = closing(server.connect());
        ReconnectingLockClient client = reconnecting(settings);
        Candidate working = new Candidate(lock -> unblocked.join());
        Candidate stopping = stoppingWith(unblocked::join);
        Candidate joined = stoppingWith(unblocked::join);
        client.elect("working", "a", working);
        client.elect("stopping", "a", stopping);
        client.elect("a//b", "a", new Candidate() {
            @Override
            public void onFailed(LockServiceException failure) {
                unblocked.join();
            }
        });
        LockElection patient = LockElection.join(closing(LockClient.connect(settings)), "joined", "a", joined);
        for (Candidate candidate : List.of(working, stopping, joined)) {
            candidate.locks.take();
        }
        Thread closer = new Thread(patient::close);
        closer.start();

        client.close();

        other.acquire("working");
        other.acquire("stopping");
        Await.until(() ->
                warnings.stream().filter(line -> line.contains("still blocks")).count() == 3);
        assertThat(other.tryAcquire("joined", Duration.ZERO)).isEmpty();
        assertThat(closer.isAlive()).isTrue();
        unblocked.complete(true);
        other.acquire("joined");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callbacksCanCloseEachOthersElections(boolean joins) throws Exception {
        ReconnectingLockClient client = reconnecting(server.settings());
        List<LockElection> both = new CopyOnWriteArrayList<>();
        Candidate candidate = stoppingWith(() -> both.forEach(LockElection::close));
        for (String name : List.of("first", "second")) {
            both.add(
                    joins
                            ? LockElection.join(client.session(), name, "a", candidate)
                            : client.elect(name, "a", candidate));
            candidate.locks.take();
        }
        both.get(0).close();
        assertThat(candidate.events).containsExactly("lost", "lost");
        assertThat(warnings).isEmpty();
    }

    @Test
    void resigningLeaderKeepsTheLockUntilItHasStopped() throws Exception {
        LockClient other = closing(server.connect());
        Candidate leader = stoppingWith(unblocked::join);
        LockElection election = reconnecting(server.settings()).elect("leader", "a", leader);
        HeldLock lock = leader.locks.take();
        lock.close();
        assertThat(lock.isHeld()).isFalse();
        assertThat(other.tryAcquire("leader", Duration.ZERO)).isEmpty();
        unblocked.complete(true);
        election.close();
        other.acquire("leader");
    }

    @Test
    void blockedObserverDelaysOnlyItselfAndThenGetsTheNewestState() throws Exception {
        ReconnectingLockClient client = reconnecting(server.settings());
        BlockingQueue<String> slow = new LinkedBlockingQueue<>();
        List<String> fast = new CopyOnWriteArrayList<>();
        client.observe("file", file -> {
            slow.add(file.map(FileState::text).orElse(""));
            unblocked.join();
        });
        assertThat(slow.take()).isEmpty();
        client.observe("file", file -> fast.add(file.map(FileState::text).orElse("")));
        for (String text : List.of("1", "2", "3")) {
            client.session().write("file", text.getBytes(StandardCharsets.UTF_8));
            Await.until(() -> fast.contains(text));
        }
        unblocked.complete(true);
        Await.until(() -> slow.contains("3"));
        assertThat(slow).doesNotContain("1");
    }

    @Test
    @SuppressWarnings("NullAway") // Applications need not check their nulls.
    void nullArgumentsFailAtOnce() throws Exception {
        ReconnectingLockClient client = reconnecting(server.settings());
        Candidate candidate = new Candidate();
        assertThatThrownBy(() -> client.elect(null, "a", candidate)).hasMessage("name");
        assertThatThrownBy(() -> client.elect("leader", null, candidate)).hasMessage("address");
        assertThatThrownBy(() -> client.elect("leader", "a", null)).hasMessage("listener");
        assertThatThrownBy(() -> LockElection.join(null, "leader", "a", candidate))
                .hasMessage("client");
    }

    @Test
    void lastingRefusalEndsTheElection() throws Exception {
        Candidate candidate = new Candidate();
        reconnecting(server.settings()).elect("a//b", "a", candidate);
        assertThat(candidate.events.take()).isEqualTo("BAD_NAME");
    }

    @Test
    void callbackCanCloseItsClient() throws Exception {
        ReconnectingLockClient client = reconnecting(server.settings());
        CountDownLatch closed = new CountDownLatch(1);
        client.elect("leader", "a", new Candidate(lock -> {
            client.close();
            closed.countDown();
        }));
        closed.await();
        closing(server.connect()).acquire("leader");
        assertThatThrownBy(() -> client.elect("leader", "a", new Candidate()))
                .isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void callbacksInheritNoThreadLocalVariables() throws Exception {
        ThreadLocal<String> user = new InheritableThreadLocal<>();
        user.set("ann");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        LockClient client = closing(server.connect());
        client.observe("file", file -> seen.add(String.valueOf(user.get())));
        closing(LockElection.join(client, "leader", "a", new Candidate(lock -> seen.add(String.valueOf(user.get())))));
        assertThat(List.of(seen.take(), seen.take())).containsOnly("null");
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false"})
    void threadThatWaitsForItselfIsWarned(boolean holdsShared, boolean wantsShared) throws Exception {
        LockClient client = closing(server.connect());
        client.acquire("job").close();
        client.acquire("shared", LockOptions.SHARED, null);
        client.acquire("shared", LockOptions.SHARED, null);
        client.acquire("job", holdsShared ? LockOptions.SHARED : LockOptions.EXCLUSIVE, null);
        assertThat(warnings).isEmpty();

        assertThat(client.acquire(
                        "/ls/local/job", wantsShared ? LockOptions.SHARED : LockOptions.EXCLUSIVE, Duration.ZERO))
                .isEmpty();
        assertThat(warnings).singleElement().asString().contains("/job", "not reentrant");
    }
}
