package synod.bench.locks;

import java.nio.charset.StandardCharsets;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockFence;
import synod.testkit.ZooCfg;

/** Curator's {@code InterProcessMutex}. A checked write requires the holder's own znode. */
final class CuratorUser implements LockUser {
    /** The line of {@code zoo.cfg} that makes this client the super user, who can add guards. */
    static final String SUPER_USER = ZooCfg.SUPER_USER;

    private final CuratorFramework curator;

    CuratorUser(String server, int leaseSeconds) throws InterruptedException {
        curator = CuratorFrameworkFactory.builder()
                .connectString(server)
                .ensembleTracker(false)
                .sessionTimeoutMs(1_000 * leaseSeconds)
                .connectionTimeoutMs(1_000 * leaseSeconds)
                .authorization("digest", "super:test".getBytes(StandardCharsets.UTF_8))
                .retryPolicy(new RetryNTimes(20, 500))
                .build();
        curator.start();
        curator.blockUntilConnected();
    }

    void create(String path, String data) throws Exception {
        curator.create().creatingParentsIfNeeded().forPath(path, data.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void createResource(String name) throws Exception {
        create("/" + name, "");
    }

    /** Writes a resource, with a check of a znode or without. Returns false if the server refuses. */
    boolean write(String name, @Nullable LockFence check) throws Exception {
        try {
            if (check == null) {
                curator.setData().forPath("/" + name);
            } else {
                curator.transaction()
                        .forOperations(
                                curator.transactionOp()
                                        .check()
                                        .withVersion(check.version())
                                        .forPath(check.path()),
                                curator.transactionOp().setData().forPath("/" + name));
            }
            return true;
        } catch (KeeperException.NoAuthException
                | KeeperException.BadVersionException
                | KeeperException.NoNodeException e) {
            return false;
        }
    }

    /** Stores a token in a znode beside the resource. Returns false if that has a higher one. */
    boolean writeUnlessOlder(String name, String token) throws Exception {
        String path = "/" + name + "-token";
        if (curator.checkExists().forPath(path) == null) {
            create(path, "");
        }
        Stat stat = new Stat();
        String highest = new String(curator.getData().storingStatIn(stat).forPath(path), StandardCharsets.UTF_8);
        if (highest.compareTo(token) > 0) {
            return false;
        }
        curator.transaction()
                .forOperations(
                        curator.transactionOp()
                                .setData()
                                .withVersion(stat.getVersion())
                                .forPath(path, token.getBytes(StandardCharsets.UTF_8)),
                        curator.transactionOp().setData().forPath("/" + name));
        return true;
    }

    @Override
    public Held acquire(String name) throws Exception {
        Mutex mutex = new Mutex(name);
        mutex.acquire();
        return mutex;
    }

    private final class Mutex extends InterProcessMutex implements Held {
        private final String name;

        Mutex(String name) {
            super(curator, "/locks/" + name);
            this.name = name;
        }

        @Override
        public boolean write(boolean isChecked) throws Exception {
            return CuratorUser.this.write(name, isChecked ? new LockFence(getLockPath(), 0) : null);
        }
    }

    @Override
    public void close() {
        curator.close();
    }
}
