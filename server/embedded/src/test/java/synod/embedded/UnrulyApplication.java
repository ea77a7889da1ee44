package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.testkit.Await;

/**
 * Holds a lock and writes, with callbacks that hang, throw, call back and interrupt. It checks that:
 *
 * <ul>
 *   <li>when the servers have ended the session, {@code state()} and the listener have left CONNECTED before;
 *   <li>no write succeeds in a session that the application has not asked for;
 *   <li>each call ends, a success has happened, and a refused or unsent write has not;
 *   <li>the future of a write completes after the event of that write.
 * </ul>
 */
final class UnrulyApplication implements AutoCloseable {
    static final String WRITES = "/writes";

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final int CALLS_PER_BATCH = 12;

    private enum Claim {
        WRITTEN,
        NOT_WRITTEN,
        UNKNOWN
    }

    /** The only exception that the callbacks throw. */
    private static final class MisbehaviorException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Client witness;
    private final Random random;
    private final CompletableFuture<Client> client = new CompletableFuture<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Map<String, Claim> claims = new ConcurrentHashMap<>();
    private final Queue<Future<?>> open = new ConcurrentLinkedQueue<>();
    private final Set<String> announced = ConcurrentHashMap.newKeySet();
    private final Set<Long> excused = ConcurrentHashMap.newKeySet();
    private final AtomicInteger writes = new AtomicInteger();
    private final AtomicInteger renewals = new AtomicInteger();
    private final AtomicInteger sessions = new AtomicInteger();
    private volatile CompletableFuture<Boolean> endOfHangs = new CompletableFuture<>();
    private CompletableFuture<Event> lockLost = new CompletableFuture<>();

    /** The session that has the lock and the watch. */
    private volatile long prepared;

    /** The session that the listener takes for connected, or 0. */
    private volatile long trusted;

    // Only the listener uses it.
    private long lastSession;

    /** @param witness a client whose links have no faults */
    UnrulyApplication(String addresses, Client witness, long seed) throws InterruptedException {
        this.witness = witness;
        this.random = new Random(seed);
        witness.createParents(WRITES + "/first", AccessRule.OPEN);
        client.complete(Client.builder(Servers.parse(addresses))
                .sessionTimeout(SESSION_TIMEOUT)
                .callTimeout(CALL_TIMEOUT)
                .listener(this::onState)
                .connect());
        onState(Client.State.CONNECTED, "");
    }

    Client client() {
        return client.join();
    }

    List<String> violations() {
        return new ArrayList<>(violations);
    }

    /** Notes that an operator ends this session, of which no client can be warned. */
    void excuse(long session) {
        excused.add(session);
    }

    /** Repeats a request until it has a reply. */
    static <T> T patiently(Callable<T> request) {
        return Await.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreException(NotConnectedException.class)
                .until(request, _ -> true);
    }

    /** Makes sure that there is a session with a lock and a watch. Returns the deletion of the lock, as the witness sees it. */
    CompletableFuture<?> takeLock() {
        return patiently(() -> {
            if (client().state() == Client.State.EXPIRED) {
                renewals.incrementAndGet();
                client().renewSession();
            }
            client().call(Call.sync("/"));
            long session = client().sessionId();
            if (session != prepared) {
                prepare(session);
            }
            return lockLost;
        });
    }

    private void prepare(long session) throws InterruptedException {
        String lock = "/lock-" + session;
        try {
            client().call(Call.create(lock, null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
        } catch (ServerErrorException e) {
            assertThat(e.code()).as("after a lost reply").isEqualTo(ServerError.NODE_EXISTS);
        }
        client().call(Call.watchSubtree(WRITES, this::onEvent));
        CompletableFuture<Event> lost = new CompletableFuture<>();
        witness.call(Call.sync("/"));
        boolean isHeld = witness.call(Call.stat(lock).watchedBy(event -> {
                    checkWarned(session);
                    lost.complete(event);
                }))
                .isPresent();
        if (!isHeld) {
            throw new NotConnectedException("the session has expired already");
        }
        lockLost = lost;
        prepared = session;
    }

    private void checkWarned(long session) {
        boolean isConnected = client().state() == Client.State.CONNECTED && client().sessionId() == session;
        if (!excused.contains(session) && (isConnected || trusted == session)) {
            violations.add("the lock is gone, but " + (isConnected ? "the state" : "the listener") + " says CONNECTED");
        }
    }

    private void onState(Client.State state, String detail) {
        if (!client.isDone()) {
            return;
        }
        long session = client().sessionId();
        trusted = state == Client.State.CONNECTED ? session : 0;
        if (session != lastSession && sessions.getAndIncrement() > renewals.get()) {
            violations.add("the client has opened a session by itself: " + detail);
        }
        lastSession = session;
        if (!detail.isEmpty()) {
            // A listener that hangs would delay its own next call, which nothing can prevent.
            misbehave(1 + random.nextInt(4));
        }
    }

    private void onEvent(Event event) {
        announced.add(event.path());
        misbehave(random.nextInt(30));
    }

    private void misbehave(int kind) {
        switch (kind) {
            case 0 -> endOfHangs.join();
            case 1 -> {
                Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
                    if (!(failure instanceof MisbehaviorException)) {
                        violations.add("a callback has failed with " + failure);
                    }
                });
                throw new MisbehaviorException();
            }
            case 2 -> write(call -> client().call(call));
            case 3 -> write(call -> client().send(call).get());
            case 4 -> Thread.currentThread().interrupt();
            default -> {
                // Most callbacks behave.
            }
        }
    }

    /** Starts some writes, and interrupts a few of them. */
    void startWork() {
        for (int i = 0; i < CALLS_PER_BATCH; i++) {
            if (random.nextBoolean()) {
                sendWithStage();
            } else {
                FutureTask<?> task = new FutureTask<>(() -> write(call -> client().call(call)), null);
                Thread thread = Thread.startVirtualThread(task);
                if (random.nextInt(4) == 0) {
                    thread.interrupt();
                }
                open.add(task);
            }
        }
    }

    private void sendWithStage() {
        String path = nextPath();
        long watched = prepared;
        CompletableFuture<?> reply = client().send(randomWrite(path));
        CompletableFuture<?> checked = reply.handle((_, failure) -> {
            claims.put(path, failure == null ? Claim.WRITTEN : claimOf(failure));
            if (failure == null && client().sessionId() == watched && !announced.contains(path)) {
                violations.add("the reply for " + path + " came before its event");
            }
            return path;
        });
        open.add(checked);
        Thread sender = Thread.currentThread();
        int kind = random.nextInt(30);
        CompletableFuture<?> unused = checked.thenRun(() -> {
            if (!Thread.currentThread().equals(sender)) {
                misbehave(kind);
            }
        });
    }

    private interface Way {
        Object execute(Call<?> call) throws InterruptedException, ExecutionException;
    }

    private void write(Way way) {
        String path = nextPath();
        try {
            way.execute(randomWrite(path));
            claims.put(path, Claim.WRITTEN);
        } catch (InterruptedException | ExecutionException | RuntimeException e) {
            claims.put(path, claimOf(e));
        }
    }

    private String nextPath() {
        return WRITES + "/" + writes.incrementAndGet();
    }

    /** Returns a create, alone or behind a check that may fail, with a deadline that may be too short. */
    private Call<?> randomWrite(String path) {
        Call<?> create = Call.create(path, null, AccessRule.OPEN, CreateOptions.PERSISTENT);
        Call<?> write =
                random.nextBoolean() ? create : Call.multi(List.of(create, Call.check(WRITES, random.nextInt(2))));
        return random.nextInt(5) == 0 ? write.within(Duration.ofNanos(1 + random.nextInt(3_000_000))) : write;
    }

    private Claim claimOf(Throwable failure) {
        return switch (failure) {
            case ExecutionException _, CompletionException _ -> claimOf(Objects.requireNonNull(failure.getCause()));
            case ServerErrorException e
            when e.code() == ServerError.NODE_EXISTS -> {
                violations.add("the client has repeated the write of " + e.path());
                yield Claim.UNKNOWN;
            }
            case ServerErrorException _ -> Claim.NOT_WRITTEN;
            case NotConnectedException e -> e.wasSent() ? Claim.UNKNOWN : Claim.NOT_WRITTEN;
            case InterruptedException _ -> Claim.UNKNOWN;
            default -> {
                violations.add("a write has failed with " + failure);
                yield Claim.UNKNOWN;
            }
        };
    }

    /** Waits for the end of all calls while the callbacks still hang, and then frees those. */
    void finishWork() {
        Await.await("the end of all calls")
                .dontCatchUncaughtExceptions()
                .until(() -> open.stream().allMatch(Future::isDone));
        open.forEach(Future::resultNow);
        open.clear();
        CompletableFuture<Boolean> ending = endOfHangs;
        endOfHangs = new CompletableFuture<>();
        ending.complete(true);
    }

    /** Compares the results of all writes with the znodes. */
    void checkWrites() {
        Map<String, Claim> made = Map.copyOf(claims);
        Set<String> present = new HashSet<>();
        patiently(() -> {
                    witness.call(Call.sync("/"));
                    return witness.children(WRITES).names();
                })
                .forEach(name -> present.add(WRITES + "/" + name));
        made.forEach((path, claim) -> {
            if (claim != Claim.UNKNOWN && present.contains(path) != (claim == Claim.WRITTEN)) {
                violations.add(path + " is wrongly reported as " + claim);
            }
        });
        assertThat(made).containsValue(Claim.WRITTEN).containsValue(Claim.NOT_WRITTEN);
    }

    @Override
    public void close() {
        endOfHangs.complete(true);
        client().close();
    }
}
