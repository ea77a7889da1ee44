package synod.it.guarantees;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import synod.check.ClientHistory;

/**
 * A user of Curator's lock that trusts it until the connection is suspended. Each turn has a new client, which begins at its home.
 *
 * @param holdMillis the length of a turn. A holder at a faulty server keeps the lock for the whole fault
 */
record CuratorHolder(Crowd crowd, int home, String lock, long holdMillis) {
    private static final int TIMEOUT_MILLIS = 18_000;
    private static final int WAIT_MILLIS = 5_000;

    void takeTurn() throws Exception {
        HomeFirst hosts = new HomeFirst(crowd.ports, home);
        AtomicLong suspendedAt = new AtomicLong(ClientHistory.NEVER);
        try (CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(HomeFirst.CONNECT_STRING)
                .ensembleTracker(false)
                .zookeeperFactory((servers, timeout, watcher, readOnly) ->
                        new ZooKeeper(servers, timeout, watcher, readOnly, hosts))
                .sessionTimeoutMs(TIMEOUT_MILLIS)
                .retryPolicy(new RetryOneTime(100))
                .build()) {
            curator.getConnectionStateListenable().addListener((client, state) -> {
                if (!state.isConnected()) {
                    suspendedAt.compareAndSet(ClientHistory.NEVER, crowd.now());
                }
            });
            curator.start();
            InterProcessMutex mutex = new InterProcessMutex(curator, lock);
            if (mutex.acquire(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                hold(hosts, suspendedAt);
                mutex.release();
            }
        } catch (KeeperException.NoNodeException e) {
            // Curator reports in this way that the session of a waiting client has expired.
            if (suspendedAt.get() == ClientHistory.NEVER) {
                throw e;
            }
            crowd.count("expired waits of Curator");
        }
    }

    private void hold(HomeFirst hosts, AtomicLong suspendedAt) throws InterruptedException {
        long from = crowd.now();
        long until = from + TimeUnit.MILLISECONDS.toNanos(holdMillis);
        crowd.idleWhile(() -> suspendedAt.get() == ClientHistory.NEVER
                && (crowd.now() < until || crowd.faultyServers.contains(hosts.server())));
        long to = Math.min(crowd.now(), suspendedAt.get());
        if (from < to) {
            crowd.history.held(lock, "Curator from server " + home, from, to);
            crowd.count(Verdict.CURATOR_LOCKS);
        }
    }
}
