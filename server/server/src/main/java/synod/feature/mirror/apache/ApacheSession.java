package synod.feature.mirror.apache;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.server.process.SpareMemory;

/**
 * One session with one server of Apache ZooKeeper. It ends with its connection, because events can be lost with it. One thread calls
 * the methods, and any thread can call {@link #abort}.
 */
final class ApacheSession implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long RECONNECT_MILLIS = 2_000;

    /** The heap of a changed path that waits to be read, besides its characters. */
    private static final long CHANGED_BYTES = 96;

    /** A version that no access list has. */
    private static final int NO_VERSION = -2;

    private final Runnable onChange;
    private final Semaphore connections = new Semaphore(0);
    private final Set<String> changed = new HashSet<>();
    private final SpareMemory.Loan memory;

    // The set of changes is the lock for these three.
    private long changedBytes;
    private long indexBytes;
    private boolean isClosed;

    private volatile @Nullable Client client;
    private volatile @Nullable String failure;
    private volatile boolean isWatching;
    private boolean isRecursive;

    /** @param onChange runs on any thread after an event, and after the end of the session */
    ApacheSession(Runnable onChange, SpareMemory spare) {
        this.memory = spare.lend();
        this.onChange = onChange;
    }

    /** Connects and logs in. */
    void open(String address, List<Auth> logins) throws InterruptedException {
        // The client fails all requests if the server is silent, and a large batch may take long.
        Client.Builder builder = Client.builder(Servers.parse(address).requireNoChroot("a mirror"))
                .sessionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
                .callTimeout(ChronoUnit.FOREVER.getDuration())
                .listener(new Events());
        logins.forEach(builder::auth);
        client = builder.connect();
    }

    /** Sets a recursive watch, if the server has them. From now on, the loss of the connection ends the session. */
    void watch() throws InterruptedException {
        connections.drainPermits();
        try {
            await(send(Call.watchSubtree("/")));
            isRecursive = true;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.UNIMPLEMENTED) {
                throw e;
            }
            // Servers before 3.6 close the connection after an unknown request.
            if (!connections.tryAcquire(RECONNECT_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new NotConnectedException("the server has closed the connection");
            }
        }
        isWatching = true;
    }

    /** Returns true if each read must set its own watch. */
    boolean needsWatches() {
        return isWatching && !isRecursive;
    }

    /** Returns the zxid of the ensemble. The events of all changes up to it have arrived. */
    long sync() throws InterruptedException {
        return await(send(Call.sync("/")));
    }

    /** Uses up zxids with transactions that change nothing. */
    void skipZxids(int count) throws InterruptedException {
        for (var reply : sendAll(Collections.nCopies(count, Call.multi(List.of(Call.check("/", -1)))))) {
            try {
                await(reply);
            } catch (ServerErrorException e) {
                // A refused check uses up a zxid too.
                if (e.operationIndex().isEmpty()) {
                    throw e;
                }
            }
        }
    }

    /** Returns true if an event waits. */
    boolean hasChanges() {
        synchronized (changed) {
            return !changed.isEmpty();
        }
    }

    /** Returns the paths that had events since the last call. */
    List<String> takeChanges() {
        synchronized (changed) {
            List<String> paths = new ArrayList<>(changed);
            changed.clear();
            changedBytes = 0;
            return paths;
        }
    }

    private <T> CompletableFuture<T> send(Call<T> call) {
        return sendAll(List.of(call)).get(0);
    }

    /** Sends requests without waiting for replies. */
    <T> List<CompletableFuture<T>> sendAll(List<Call<T>> calls) {
        check();
        Client connected = client;
        if (connected == null) {
            throw new IllegalStateException("the session is not open");
        }
        return connected.sendAll(calls);
    }

    /** Returns the reply to a read, or null if the znode does not exist. */
    <T> @Nullable T find(CompletableFuture<T> reply) throws InterruptedException {
        try {
            return await(reply);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                return null;
            }
            throw e.code() == ServerError.NO_AUTH ? UnreadableZnodeException.lacking("READ", e.path()) : e;
        }
    }

    private <T> T await(CompletableFuture<T> reply) throws InterruptedException {
        // Such a reply comes after the callbacks of all earlier events and states.
        T value = Client.await(reply, ChronoUnit.FOREVER.getDuration());
        check();
        return value;
    }

    /**
     * Checks that the server has shown a whole access list. Without ADMIN, it replaces the hash of each digest by {@code x}. A list
     * can also contain that text itself. A write that cannot succeed shows the difference.
     */
    void requireWhole(String path, List<AccessRule> acl) throws InterruptedException {
        if (acl.stream()
                .noneMatch(rule -> rule.scheme().equals("digest") && rule.id().endsWith(":x"))) {
            return;
        }
        try {
            await(send(Call.setAcl(path, acl, NO_VERSION)));
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.BAD_VERSION && e.code() != ServerError.NO_NODE) {
                throw UnreadableZnodeException.lacking("ADMIN", path);
            }
        }
    }

    /** Checks the permissions for one znode. */
    void requireReadable(String path) throws InterruptedException {
        Call.AccessList list = find(send(Call.acl(path)));
        if (list != null) {
            requireWhole(path, list.acl());
            find(send(Call.data(path, false)));
        }
    }

    /** Throws {@link NotConnectedException} if the session has ended. */
    void check() {
        String reason = failure;
        if (reason != null) {
            throw new NotConnectedException(reason);
        }
    }

    /** Lets all further calls fail. It does not block. */
    void abort(String reason) {
        if (failure == null) {
            failure = reason;
        }
        onChange.run();
    }

    @Override
    public void close() {
        synchronized (changed) {
            isClosed = true;
            memory.close();
        }
        Client connected = client;
        if (connected != null) {
            connected.close();
        }
    }

    private void addChanged(String path) {
        changedBytes += changed.add(path) ? CHANGED_BYTES + path.length() : 0;
    }

    /** Reports the heap of the index of the source. The session ends if the server cannot spare it. */
    void onIndex(long bytes) {
        synchronized (changed) {
            indexBytes = bytes;
            checkMemory();
        }
    }

    private void checkMemory() {
        if (!isClosed && !memory.covers(indexBytes + changedBytes)) {
            abort("the index of the source and its unread changes need more than " + ((indexBytes + changedBytes) >> 20)
                    + " MiB, and the data of this server leaves less free. Raise -Xmx");
        }
    }

    private final class Events implements Client.Listener {
        @Override
        public void onEvent(Event event) {
            String path = event.path();
            synchronized (changed) {
                if (failure == null) {
                    addChanged(path);
                    if (event.kind() == Event.Kind.CREATED || event.kind() == Event.Kind.DELETED) {
                        addChanged(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
                    }
                    checkMemory();
                }
            }
            onChange.run();
        }

        @Override
        public void onState(Client.State state, String detail) {
            if (state == Client.State.CONNECTED) {
                connections.release();
            } else if (state == Client.State.EXPIRED || (state == Client.State.CONNECTING && isWatching)) {
                abort(detail);
                // There is no connection, so this does not wait.
                close();
            }
        }
    }
}
