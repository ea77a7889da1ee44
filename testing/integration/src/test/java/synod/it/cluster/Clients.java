package synod.it.cluster;

import static synod.testkit.Await.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import synod.testkit.Cluster;

/** Creates connected instances of ZooKeeper's own client. */
public final class Clients {
    /** The usual session timeout. Servers with settings of their own grant at most 20 ticks, unless these allow more. */
    public static final int TIMEOUT_MILLIS = Cluster.SESSION_MILLIS;

    /**
     * The session timeout for a client that has no server while the test does other steps, such as the start of a server. The
     * client ends its session by itself after 4/3 of the timeout without a server. The servers need {@link #LONG_SESSIONS}.
     */
    public static final int LONG_TIMEOUT_MILLIS = (int) Cluster.MAX_WAIT.toMillis();

    /** The line of the configuration with which servers grant {@link #LONG_TIMEOUT_MILLIS}. */
    public static final String LONG_SESSIONS = "maxSessionTimeout=" + LONG_TIMEOUT_MILLIS;

    private Clients() {}

    /** Connects a client with a new session to one of the servers. */
    public static ZooKeeper connect(String connectString) {
        return connect(connectString, TIMEOUT_MILLIS, event -> {});
    }

    /**
     * Connects a client with a new session to one of the servers.
     *
     * @param watcher also receives the changes of the connection state
     */
    public static ZooKeeper connect(String connectString, int timeoutMillis, Watcher watcher) {
        CountDownLatch connected = new CountDownLatch(1);
        try {
            ZooKeeper client = new ZooKeeper(connectString, timeoutMillis, event -> {
                if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                    connected.countDown();
                }
                watcher.process(event);
            });
            if (!connected.await(Cluster.MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                client.close(1_000);
                throw new AssertionError("no connection to " + connectString);
            }
            return client;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while connecting", e);
        }
    }

    /** Waits until a client has a connection again, after its server was restarted. */
    public static ZooKeeper reconnected(ZooKeeper client) {
        await("the client is connected again")
                .ignoreException(KeeperException.ConnectionLossException.class)
                .until(() -> client.exists("/", false) != null);
        return client;
    }
}
