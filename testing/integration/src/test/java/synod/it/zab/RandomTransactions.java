package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;

/** Clients that cause every kind of transaction. The seed chooses their requests, but not the order between clients. */
@SuppressWarnings("try") // The library's close may be interrupted.
final class RandomTransactions implements AutoCloseable {
    /** The settings that the requests need. */
    static final List<String> SETTINGS = List.of(
            MigrationSteps.LONG_SESSIONS,
            "extendedTypesEnabled=true",
            "reconfigEnabled=true",
            "standaloneEnabled=false",
            "skipACL=yes");

    private static final int CLIENTS = 3;
    private static final int AREAS = 4;
    private static final int BATCH = 500;

    private static final Set<KeeperException.Code> EXPECTED = EnumSet.of(
            KeeperException.Code.NONODE,
            KeeperException.Code.NODEEXISTS,
            KeeperException.Code.NOTEMPTY,
            KeeperException.Code.BADVERSION,
            KeeperException.Code.NOCHILDRENFOREPHEMERALS,
            KeeperException.Code.CONNECTIONLOSS,
            KeeperException.Code.SESSIONMOVED);

    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> clients = new ArrayList<>();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong answeredAt = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final Semaphore turns = new Semaphore(CLIENTS, true);
    private volatile boolean isClosed;

    /** Starts the clients on a tree from {@link #fill}. */
    RandomTransactions(String servers, SplittableRandom seeds) {
        for (int i = 0; i < CLIENTS; i++) {
            SplittableRandom random = seeds.split();
            clients.add(threads.submit(() -> {
                while (!isClosed) {
                    runSession(servers, random);
                }
                return null;
            }));
        }
    }

    /** Creates the busy subtrees, and idle znodes between them, so that a snapshot reaches each subtree at another time. */
    static void fill(String servers, int znodes) throws KeeperException, InterruptedException {
        try (ZooKeeper client = Clients.connect(servers)) {
            for (int area = 0; area < AREAS; area++) {
                client.multi(List.of(
                        plain("/" + area, ""), plain("/" + area + "/busy", ""), plain("/" + area + "/idle", "")));
            }
            for (int batch = 0; batch < znodes / BATCH; batch++) {
                String parent = "/" + batch % AREAS + "/idle/" + batch;
                client.multi(IntStream.range(0, BATCH)
                        .mapToObj(i -> plain(i == 0 ? parent : parent + "/" + i, "idle"))
                        .toList());
            }
            client.multi(setQuota("/0"));
            client.multi(setQuota("/3"));
        }
    }

    private static Op plain(String path, String data) {
        return Op.create(
                path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static List<Op> setQuota(String area) {
        String quota = "/zookeeper/quota" + area;
        return List.of(
                plain(quota, ""),
                plain(quota + "/zookeeper_limits", "count=100000000,bytes=-1"),
                plain(quota + "/zookeeper_stats", "count=0,bytes=0"));
    }

    private static List<Op> deleteQuota(String area) {
        return Stream.of("/zookeeper_limits", "/zookeeper_stats", "")
                .map(name -> Op.delete("/zookeeper/quota" + area + name, -1))
                .toList();
    }

    private void runSession(String servers, SplittableRandom random) throws KeeperException, InterruptedException {
        // Different timeouts show if a session gets that of another.
        try (ZooKeeper client = Clients.connect(servers, Clients.TIMEOUT_MILLIS - random.nextInt(1_000), event -> {})) {
            for (int left = random.nextInt(300); left > 0 && !isClosed; left--) {
                turns.acquire();
                try {
                    send(client, random);
                    long now = System.nanoTime();
                    longestPauseNanos.accumulateAndGet(now - answeredAt.getAndSet(now), Math::max);
                    requests.incrementAndGet();
                } catch (KeeperException e) {
                    if (!EXPECTED.contains(e.code())) {
                        throw e;
                    }
                } finally {
                    turns.release();
                }
            }
        }
    }

    private static void send(ZooKeeper client, SplittableRandom random) throws KeeperException, InterruptedException {
        String busy = "/" + random.nextInt(AREAS) + "/busy/";
        String path = busy + random.nextInt(3) + (random.nextBoolean() ? "" : "/" + random.nextInt(2));
        byte[] data = random.nextInt(8) == 0 ? null : new byte[random.nextInt(20)];
        List<ACL> acl = acl(random);
        switch (random.nextInt(14)) {
            case 0 -> client.create(path, data, acl, CreateMode.PERSISTENT);
            case 1 -> client.create(path, data, acl, CreateMode.EPHEMERAL, new Stat());
            case 2 -> client.create(path, data, acl, CreateMode.CONTAINER);
            case 3 ->
                client.create(
                        path,
                        data,
                        acl,
                        CreateMode.PERSISTENT_WITH_TTL,
                        new Stat(),
                        random.nextBoolean() ? 1 : 36_000_000);
            case 4, 5 -> client.create(busy + "lock-", data, acl, CreateMode.EPHEMERAL_SEQUENTIAL);
            case 6 -> client.create(busy + "item-", data, acl, CreateMode.PERSISTENT_SEQUENTIAL, new Stat());
            case 7, 8 -> client.delete(path, -1);
            case 9 -> client.setData(path, data, -1);
            case 10 -> client.setACL(path, acl, -1);
            case 11 ->
                client.multi(List.of(
                        Op.delete(path, -1),
                        Op.create(path, data, acl, CreateMode.PERSISTENT),
                        Op.create(path + "/0", data, acl(random), CreateMode.EPHEMERAL)));
            case 12 -> client.multi(List.of(Op.setData(path, data, -1), Op.check(path, random.nextInt(3))));
            default -> {
                if (random.nextInt(10) == 0) {
                    client.multi(random.nextBoolean() ? setQuota("/1") : deleteQuota("/1"));
                } else {
                    client.setACL(busy.substring(0, busy.length() - 1), acl, -1);
                }
            }
        }
    }

    /** Returns a new ACL, or one of a few that come and go. The client cannot take an immutable list. */
    private static List<ACL> acl(SplittableRandom random) {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        acl.add(new ACL(
                ZooDefs.Perms.READ, new Id("digest", random.nextInt(random.nextBoolean() ? 20 : 1 << 30) + ":x")));
        return acl;
    }

    /** Waits for the open requests, and holds back further ones. The sessions stay open. */
    void pause() throws InterruptedException {
        assertThat(turns.tryAcquire(CLIENTS, Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .as("the open requests end")
                .isTrue();
    }

    /** Ends a {@link #pause}. */
    void resume() {
        turns.release(CLIENTS);
    }

    /** Returns the longest time without a successful request since the last call. */
    long takeLongestPauseMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNanos.getAndSet(0));
    }

    /** Waits for further successful requests, and fails if a client has failed. */
    void awaitRequests(int count) {
        long wanted = requests.get() + count;
        Await.until(() -> {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return requests.get() >= wanted;
        });
    }

    @Override
    public void close() throws ExecutionException, InterruptedException, TimeoutException {
        isClosed = true;
        resume();
        try {
            for (Future<?> client : clients) {
                client.get(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
