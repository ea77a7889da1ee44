package synod.it.guarantees;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** One session of ZooKeeper's client, which records the states that the library reports. Thread-safe. */
final class RecordedSession implements AutoCloseable {
    /** The timeout of clients that send requests. A long one keeps them at a faulty server. */
    static final int LONG_MILLIS = 30_000;

    final ZooKeeper client;
    private final Crowd crowd;
    private final int home;
    private final HomeFirst hosts;
    private long id;
    private boolean isConnected;
    private boolean isOver;
    private boolean isDead;

    RecordedSession(Crowd crowd, int home, int timeoutMillis) throws IOException {
        this(crowd, home, timeoutMillis, crowd.ports);
    }

    RecordedSession(Crowd crowd, int home, int timeoutMillis, List<Integer> ports) throws IOException {
        this.crowd = crowd;
        this.home = home;
        hosts = new HomeFirst(ports, home);
        // The first event must wait until the field has the client.
        synchronized (this) {
            client = new ZooKeeper(HomeFirst.CONNECT_STRING, timeoutMillis, this::onEvent, false, hosts);
        }
        crowd.sessions.add(this);
    }

    private synchronized void onEvent(WatchedEvent event) {
        if (isOver) {
            return;
        }
        isConnected = event.getState() == KeeperState.SyncConnected;
        isOver = event.getState() == KeeperState.Expired;
        long now = crowd.now();
        if (isConnected) {
            id = client.getSessionId();
            crowd.history.connected(id, hosts.server(), TimeUnit.MILLISECONDS.toNanos(client.getSessionTimeout()), now);
        } else {
            crowd.history.disconnected(id, now);
        }
        if (isOver) {
            crowd.history.seenEnded(id, now);
        }
    }

    synchronized long id() {
        return id;
    }

    synchronized boolean isOpen() {
        return !isOver;
    }

    synchronized boolean isDead() {
        return isDead;
    }

    synchronized boolean isAway() {
        return !isOver && !(isConnected && hosts.server() == home);
    }

    /** Repeats a step until the session or the run ends. */
    void repeat(long pauseMillis, Crowd.Work step) throws Exception {
        while (isOpen() && crowd.pause(pauseMillis)) {
            crowd.attempt(step);
        }
    }

    /** Repeats a step until it succeeds. Returns false if the session or the run ends first. */
    boolean complete(Crowd.Work step) throws Exception {
        while (!crowd.attempt(step)) {
            if (!isOpen() || !crowd.pause(100)) {
                return false;
            }
        }
        return true;
    }

    /** Creates an ephemeral znode for the rivals. Returns false if the session or the run ends first. */
    boolean hold() throws Exception {
        // A sequential name lets the client repeat a create whose reply is lost.
        return complete(() -> crowd.owners.put(
                client.create(Rival.FOLDER + "/", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL),
                this));
    }

    /** Waits until a rival has seen the end of this session, or until the run ends. */
    void awaitEnd() throws InterruptedException {
        crowd.idleWhile(() -> crowd.owners.containsValue(this));
    }

    void sync() throws KeeperException {
        CompletableFuture<Integer> reply = new CompletableFuture<>();
        client.sync("/", (code, path, context) -> reply.complete(code), null);
        await(reply);
    }

    /** Sends a write, and returns the code of its reply. */
    CompletableFuture<Integer> write(String path, byte[] data) {
        CompletableFuture<Integer> reply = new CompletableFuture<>();
        client.setData(path, data, -1, (code, name, context, stat) -> reply.complete(code), null);
        return reply;
    }

    static void await(CompletableFuture<Integer> reply) throws KeeperException {
        Code code = Code.get(reply.join());
        if (code != Code.OK) {
            throw KeeperException.create(code);
        }
    }

    void moveHome() {
        moveTo(home);
    }

    /** Closes the connection, and tries the same server first. */
    void reconnect() {
        moveTo(hosts.server());
    }

    private synchronized void moveTo(int server) {
        if (isOver || !isConnected) {
            return;
        }
        isConnected = false;
        crowd.history.left(id, crowd.now());
        hosts.continueWith(server);
        try {
            client.updateServerList(HomeFirst.CONNECT_STRING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // Without a request, the library would notice the closed socket only at its next ping.
        client.exists("/", false, (code, path, context, stat) -> crowd.count("moves"), null);
    }

    /** Stops the client without a request that closes its session. */
    synchronized void die(boolean hasOpenWrite) {
        if (!isOver) {
            isOver = true;
            isDead = true;
            crowd.history.died(id, hasOpenWrite, crowd.now());
            client.getTestable().injectSessionExpiration();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            if (!isOver) {
                isOver = true;
                crowd.history.left(id, crowd.now());
                // The rivals must not take this end for an expiry.
                crowd.owners.values().remove(this);
            }
        }
        crowd.sessions.remove(this);
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while closing a session", e);
        }
    }
}
