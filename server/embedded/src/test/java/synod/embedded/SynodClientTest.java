package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.client.Client.State.CLOSED;
import static synod.client.Client.State.CONNECTED;
import static synod.client.Client.State.CONNECTING;
import static synod.client.Client.State.EXPIRED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.NotConnectedException.Reason;
import synod.client.RequestTooLargeException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.client.Watcher;
import synod.testkit.Await;

/** The promises of Synod's client to an application, also one that misbehaves. {@link ClientFaultsTest} mixes these cases at random. */
@Timeout(120)
final class SynodClientTest {
    private static final long WAIT_MILLIS = 60_000;

    private final SynodServer server = SynodServer.start();
    private final List<Client> clients = new ArrayList<>();
    private final List<Client.State> states = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

    /** Callbacks that hang wait for this. */
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @AfterEach
    void end() {
        release.complete(true);
        clients.forEach(Client::close);
        server.close();
    }

    private Client connect(UnaryOperator<Client.Builder> settings) throws InterruptedException {
        Client client = settings.apply(Client.builder(Servers.parse(server.connectString()))
                        .sessionTimeout(Duration.ofMillis(WAIT_MILLIS)))
                .connect();
        clients.add(client);
        return client;
    }

    /** Connects the client whose states are recorded. */
    private Client connect() throws InterruptedException {
        return connect(this::recorded);
    }

    private Client.Builder recorded(Client.Builder builder) {
        return builder.listener((state, _) -> states.add(state));
    }

    private Client other() throws InterruptedException {
        return connect(builder -> builder);
    }

    private static Call<Call.Created> create(String path) {
        return Call.create(path, null, AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    private static Call<Call.Created> lock() {
        return Call.create("/lock", null, AccessRule.OPEN, CreateOptions.EPHEMERAL);
    }

    private static <T> T await(CompletableFuture<T> reply) throws InterruptedException {
        return Client.await(reply, Duration.ofMillis(WAIT_MILLIS));
    }

    private static void assertFails(ThrowingCallable call, Reason reason, boolean wasSent) {
        assertThatThrownBy(call).isInstanceOfSatisfying(NotConnectedException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e.wasSent()).isEqualTo(wasSent);
        });
    }

    private String nextEvent() throws InterruptedException {
        Event event = events.take();
        return event.kind() + " " + event.path();
    }

    @Test
    void refusedMultiThrowsWithItsOperation() throws Exception {
        Client client = connect();
        client.call(create("/leader"));
        Call<List<Call.Result>> fenced = Call.multi(List.of(create("/job"), Call.check("/leader", 7), create("/b")));
        for (ThrowingCallable way :
                List.<ThrowingCallable>of(() -> client.call(fenced), () -> await(client.send(fenced)))) {
            assertThatThrownBy(way).isInstanceOfSatisfying(ServerErrorException.class, e -> {
                assertThat(e.code()).isEqualTo(ServerError.BAD_VERSION);
                assertThat(e.operationIndex()).hasValue(1);
                assertThat(e.path()).isEqualTo("/leader");
            });
        }
        assertThat(client.call(Call.stat("/job"))).isEmpty();
        assertThat(client.call(Call.multi(List.of(Call.check("/leader", 0), create("/job")))))
                .extracting(Call.Result::path)
                .containsExactly("/leader", "/job");
    }

    @Test
    void callbacksMayWaitForTheirOwnRequests() throws Exception {
        CompletableFuture<Client> own = new CompletableFuture<>();
        FutureTask<List<Object>> work = new FutureTask<>(() -> List.of(
                own.get().call(create("/b")).path(),
                own.get().send(create("/c")).get().path(),
                own.get().send(create("/d")).join().path(),
                await(own.get().send(create("/e"))).path()));
        own.complete(connect());
        own.get().call(Call.stat("/a").watchedBy(_ -> work.run()));
        own.get().call(create("/a"));
        assertThat(work.get()).containsExactly("/b", "/c", "/d", "/e");
    }

    @Test
    void watcherThatThrowsStopsNothing() throws Exception {
        Client client = connect();
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        client.call(Call.watchSubtree("/", event -> {
            Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> reported.add(failure));
            Thread.currentThread().interrupt();
            throw new StackOverflowError(event.path());
        }));
        client.call(Call.watchSubtree("/", events::add));
        client.call(create("/a"));
        await(client.send(create("/b")));
        assertThat(events).extracting(Event::path).containsExactly("/a", "/b");
        assertThat(reported).extracting(Throwable::getMessage).containsExactly("/a", "/b");
    }

    @Test
    @Tag("full")
    void callbacksThatHangHideNoStateAndStopNoCall() throws Exception {
        Client client = connect(builder -> recorded(builder).sessionTimeout(Duration.ofSeconds(3)));
        client.call(Call.stat("/lock").watchedBy(_ -> release.join()));
        client.call(lock());
        assertFails(() -> await(client.send(Call.stat("/").within(Duration.ofMillis(3_500)))), Reason.TIMED_OUT, true);
        assertThat(client.call(Call.stat("/lock")))
                .as("after a whole session timeout")
                .isPresent();
        server.expire(client.sessionId());
        Await.until(() -> states.contains(EXPIRED));
        assertThat(states).endsWith(CONNECTING, EXPIRED);
    }

    @Test
    void stageThatHangsStopsNoCall() throws Exception {
        Client client = connect();
        server.pause();
        CompletableFuture<?> stage = client.send(create("/a")).thenRun(release::join);
        server.resume();
        assertThat(client.call(Call.stat("/a"))).isPresent();
        assertThat(stage).isNotDone();
    }

    @Test
    void futureCompletesAfterTheEventOfItsChange() throws Exception {
        Client client = connect();
        client.call(Call.stat("/a").watchedBy(event -> {
            release.join();
            events.add(event);
        }));
        CompletableFuture<Integer> seen = client.send(create("/a")).thenApply(_ -> events.size());
        client.call(Call.stat("/a"));
        assertThat(seen).isNotDone();
        release.complete(true);
        assertThat(await(seen)).isEqualTo(1);
    }

    @Test
    void callsFailAfterAnExpiryUntilTheSessionIsRenewed() throws Exception {
        Client client = connect();
        long first = client.sessionId();
        client.call(lock());
        client.call(Call.watchSubtree("/a", events::add));
        server.expire(first);
        Await.until(() -> states.contains(EXPIRED));
        assertThat(client.state()).isEqualTo(EXPIRED);
        assertFails(() -> client.call(create("/a")), Reason.SESSION_EXPIRED, false);
        assertFails(() -> client.call(Call.read("/")), Reason.SESSION_EXPIRED, false);
        assertFails(() -> await(client.send(create("/a"))), Reason.SESSION_EXPIRED, false);

        client.renewSession();
        await(client.send(create("/a")));
        assertThat(client.sessionId()).isNotEqualTo(first);
        assertThat(events).isEmpty();
        assertThat(states).containsExactly(CONNECTED, CONNECTING, EXPIRED, CONNECTING, CONNECTED);
    }

    @Test
    void renewalCanBeAutomatic() throws Exception {
        Client client = connect(builder -> recorded(builder).renewExpiredSessions());
        server.expire(client.sessionId());
        Await.until(() -> states.contains(EXPIRED));
        assertThat(client.call(create("/a")).path()).isEqualTo("/a");
    }

    @Test
    @Tag("full")
    void overflowOfEventsEndsTheSession() throws Exception {
        List<String> details = new CopyOnWriteArrayList<>();
        Client client = connect(builder -> builder.sessionTimeout(Duration.ofSeconds(3))
                .maxQueuedEvents(5)
                .listener((state, detail) -> details.add(state + " " + detail)));
        client.call(lock());
        client.call(Call.watchSubtree("/", _ -> release.join()));
        Client other = other();
        for (int i = 0; i < 6; i++) {
            other.call(create("/n" + i));
        }
        Await.until(() -> other.call(Call.stat("/lock")).isEmpty());
        assertThat(details.getLast()).startsWith("EXPIRED").contains("5 events were waiting");
        assertFails(() -> client.call(create("/a")), Reason.SESSION_EXPIRED, false);
    }

    @Test
    @Tag("full")
    void listenerCanRenewAfterAnOverflowAndTakeItsLockAgain() throws Exception {
        Client other = other();
        CompletableFuture<Client> self = new CompletableFuture<>();
        CompletableFuture<Optional<?>> lockAtExpiry = new CompletableFuture<>();
        CompletableFuture<Call.Created> lockAgain = new CompletableFuture<>();
        Client client = connect(builder -> builder.maxQueuedEvents(1).listener((state, _) -> {
            if (state == EXPIRED) {
                lockAtExpiry.complete(other.send(Call.stat("/lock")).join());
                self.join().renewSession();
            } else if (state == CONNECTED && self.isDone()) {
                lockAgain.completeAsync(self.join().send(lock())::join, Runnable::run);
            }
        }));
        self.complete(client);
        client.call(lock());
        client.call(Call.watchSubtree("/", _ -> release.join()));
        other.call(create("/a"));
        other.call(create("/b"));
        assertThat(await(lockAtExpiry)).isPresent();
        assertThat(await(lockAgain).stat().ephemeralOwner()).isEqualTo(client.sessionId());
    }

    @Test
    void checkOutsideAMultiIsNotSent() throws Exception {
        Client client = connect();
        Call<?> check = Call.check("/", -1);
        for (ThrowingCallable use : List.<ThrowingCallable>of(
                () -> client.call(check), () -> client.send(check), () -> client.sendAll(List.of(check)))) {
            assertThatThrownBy(use).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("multi");
        }
        assertThat(states).containsExactly(CONNECTED);
    }

    @Test
    @Tag("full")
    void interruptOfAVirtualThreadLeavesTheConnectionAlone() throws Exception {
        Client client = connect();
        client.call(create("/a"));
        server.pause();
        // This is more than the buffers of the sockets hold.
        List<Call<Void>> large = Collections.nCopies(40, Call.check("/" + "x".repeat(1_000_000), -1));
        FutureTask<Object> task = new FutureTask<>(() -> {
            client.sendAll(
                    large.stream().map(check -> Call.multi(List.of(check))).toList());
            return client.call(create("/withdrawn"));
        });
        Thread sender = Thread.startVirtualThread(task);
        Await.until(() -> sender.getState() == Thread.State.TIMED_WAITING || sender.getState() == Thread.State.WAITING);
        sender.interrupt();
        assertThatThrownBy(task::get).hasCauseInstanceOf(InterruptedException.class);
        server.resume();
        assertThat(client.call(Call.childNames("/")).orElseThrow().names()).doesNotContain("withdrawn");
        assertThat(states).containsExactly(CONNECTED);
    }

    @Test
    void requestsOfAnOutageWaitWithoutBlockingAndEndAtTheirDeadline() throws Exception {
        Client client = connect();
        server.kill();
        Await.until(() -> states.contains(CONNECTING));
        CompletableFuture<?> patient = client.send(create("/patient"));
        client.send(create("/cancelled")).cancel(true);
        Duration brief = Duration.ofMillis(20);
        assertFails(() -> client.call(create("/call").within(brief)), Reason.TIMED_OUT, false);
        assertFails(() -> await(client.send(create("/send").within(brief))), Reason.TIMED_OUT, false);
        server.restart();
        await(patient);
        assertThat(client.children("/").names()).contains("patient").doesNotContain("cancelled", "call", "send");
    }

    @Test
    @Tag("full")
    void openRequestsAreLimited() throws Exception {
        Client client = connect();
        server.kill();
        Await.until(() -> states.contains(CONNECTING));
        List<CompletableFuture<Long>> open = client.sendAll(Collections.nCopies(100_001, Call.sync("/")));
        assertFails(() -> await(open.getLast()), Reason.TOO_MANY_REQUESTS, false);
        client.close();
        assertFails(() -> await(open.get(99_999)), Reason.CLOSED, false);
    }

    @Test
    void requestAboveTheLimitIsNotSent() throws Exception {
        Client client = connect();
        // A header, a path, and two more numbers surround the data.
        int most = 0xfffff - 8 - (4 + 1) - 4 - 4;
        client.call(Call.set("/", new byte[most]));
        Call<?> large = Call.set("/", new byte[most + 1]);
        assertThatThrownBy(() -> client.call(large)).isInstanceOf(RequestTooLargeException.class);
        assertThatThrownBy(() -> await(client.send(large))).hasMessageContaining("too large");
        assertThat(states).containsExactly(CONNECTED);
    }

    @Test
    void emptyResultIsWatchedForTheCreation() throws Exception {
        Client client = connect();
        for (Call<? extends Optional<?>> read : List.of(Call.read("/a"), Call.stat("/a"), Call.childNames("/a"))) {
            assertThat(client.call(read.watchedBy(events::add)).isEmpty()).isTrue();
            client.call(create("/a"));
            assertThat(nextEvent()).isEqualTo("CREATED /a");
            assertThat(client.call(read.watchedBy(events::add)).isPresent()).isTrue();
            await(client.send(Call.delete("/a")));
            assertThat(nextEvent()).isEqualTo("DELETED /a");
            assertThat(events).isEmpty();
        }
    }

    @Test
    void eachWatcherGetsOnlyItsEvents() throws Exception {
        Client client = connect();
        List<String> seen = new CopyOnWriteArrayList<>();
        client.createParents("/a/b/c", AccessRule.OPEN);
        client.createParents("/a/b/c", AccessRule.OPEN);
        Watcher removed = event -> seen.add("removed " + event.path());
        client.call(Call.read("/a").watchedBy(event -> seen.add("data " + event.path())));
        client.call(Call.childNames("/a").watchedBy(event -> seen.add("children " + event.kind())));
        client.call(Call.watchSubtree("/a/b", event -> seen.add("subtree " + event.path())));
        client.call(Call.watchSubtree("/a/b", removed));
        client.removeWatcher(removed);
        client.call(Call.set("/a", null));
        client.call(Call.set("/a", null));
        client.call(create("/a/bb"));
        client.call(create("/a/b/c"));
        client.removeWatches("/a/b");
        await(client.send(Call.delete("/a/b/c")));
        assertThat(seen).containsExactly("data /a", "children CHILDREN_CHANGED", "subtree /a/b/c");
    }

    @Test
    @Tag("full")
    void watchesSurviveAReconnectAlsoIfTheyExceedOneRequest() throws Exception {
        Client client = connect();
        List<String> paths = IntStream.range(0, 300)
                .mapToObj(i -> "/" + "x".repeat(5_000) + i)
                .toList();
        for (String path : paths) {
            client.call(Call.stat(path).watchedBy(events::add));
        }
        server.restart();
        Await.until(() -> states.size() == 3);
        client.call(create(paths.getLast()));
        assertThat(events.take().path()).isEqualTo(paths.getLast());
    }

    @Test
    void transportThatThrowsIsTriedAgain() throws Exception {
        AtomicInteger connections = new AtomicInteger();
        Client client = connect(builder -> recorded(builder).transport((socket, _) -> {
            if (connections.incrementAndGet() == 2) {
                throw new IllegalStateException("no certificate");
            }
            return socket;
        }));
        server.loseNextReply();
        assertFails(() -> client.call(create("/a")), Reason.CONNECTION_LOST, true);
        assertThat(client.call(Call.stat("/a"))).isPresent();
        assertThat(connections).hasValue(3);
    }

    @Test
    void closeTellsTheListenerAndFreesTheLocksAlsoAfterAnInterrupt() throws Exception {
        Client client = connect();
        client.call(lock());
        Thread.currentThread().interrupt();
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(states).containsExactly(CONNECTED, CLOSED);
        assertThat(other().call(Call.stat("/lock"))).isEmpty();
        assertFails(() -> client.call(lock()), Reason.CLOSED, false);
        assertFails(() -> await(client.send(lock())), Reason.CLOSED, false);
        assertFails(client::renewSession, Reason.CLOSED, false);
    }
}
