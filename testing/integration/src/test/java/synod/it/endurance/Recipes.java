package synod.it.endurance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.client.ZKClientConfig;
import synod.testkit.Cluster;

/** Clients that repeat recipes of Curator at a steady pace. Some keep their sessions, and others open a new one for each step. */
final class Recipes implements AutoCloseable {
    private static final int THREADS = 6;
    private static final int VALUES = 200;
    private static final int VALUE_BYTES = 8_000;

    private interface Step {
        void run() throws Exception;
    }

    private record Repeated(String name, AtomicLong steps, ScheduledFuture<?> future) {}

    private final String servers;
    private final ZKClientConfig tls;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS);
    private final List<CuratorFramework> clients = new ArrayList<>();
    private final List<Repeated> repeated = new ArrayList<>();
    private final AtomicBoolean isLocked = new AtomicBoolean();
    private final AtomicLong cacheEvents = new AtomicLong();
    private final Random random = new Random(1);

    Recipes(String servers, ZKClientConfig tls) {
        this.servers = servers;
        this.tls = tls;
    }

    void start() {
        CuratorCache cache = CuratorCache.build(lastingClient(), "/values");
        cache.listenable().addListener((type, before, after) -> cacheEvents.incrementAndGet());
        cache.start();
        CuratorFramework writer = lastingClient();
        repeat("values", 20, () -> write(writer));
        for (int i = 0; i < 2; i++) {
            InterProcessMutex mutex = new InterProcessMutex(lastingClient(), "/lock");
            repeat("lock " + i, 100, () -> hold(mutex));
        }
        DistributedAtomicLong counter = new DistributedAtomicLong(lastingClient(), "/counter", new RetryForever(10));
        repeat("counter", 100, counter::increment);
        repeat("visitor", 500, this::leadWithNewSession);
    }

    private CuratorFramework connect() {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .zkClientConfig(tls)
                .ensembleTracker(false)
                .sessionTimeoutMs(Cluster.SESSION_MILLIS)
                .retryPolicy(new RetryForever(100))
                .build();
        client.start();
        return client;
    }

    private CuratorFramework lastingClient() {
        CuratorFramework client = connect();
        clients.add(client);
        return client;
    }

    private void write(CuratorFramework client) throws Exception {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.create().orSetData().creatingParentsIfNeeded().forPath("/values/" + random.nextInt(VALUES), value);
    }

    private void hold(InterProcessMutex mutex) throws Exception {
        mutex.acquire();
        assertThat(isLocked.getAndSet(true)).as("another holder of the lock").isFalse();
        mutex.getParticipantNodes();
        isLocked.set(false);
        mutex.release();
    }

    private void leadWithNewSession() throws Exception {
        try (CuratorFramework client = connect();
                LeaderLatch latch = new LeaderLatch(client, "/election")) {
            latch.start();
            latch.await();
        }
    }

    private void repeat(String name, long pauseMillis, Step step) {
        AtomicLong steps = new AtomicLong();
        Runnable counted = () -> {
            try {
                step.run();
                steps.incrementAndGet();
            } catch (Exception e) {
                throw new IllegalStateException(name + " has failed", e);
            }
        };
        repeated.add(new Repeated(
                name, steps, threads.scheduleWithFixedDelay(counted, 0, pauseMillis, TimeUnit.MILLISECONDS)));
    }

    /** Waits until each recipe has made this many further steps, and the cache has seen as many changes. */
    void awaitSteps(int count) throws ExecutionException, InterruptedException {
        long events = cacheEvents.get() + count;
        List<Long> before = repeated.stream().map(each -> each.steps.get()).toList();
        for (int i = 0; i < repeated.size(); i++) {
            Repeated each = repeated.get(i);
            long goal = before.get(i) + count;
            await(each.name).until(() -> each.future.isDone() || each.steps.get() >= goal);
            if (each.future.isDone()) {
                // Only a failure ends a repetition, and this call throws it.
                each.future.get();
            }
        }
        await("the cache").until(() -> cacheEvents.get() >= events);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.forEach(CuratorFramework::close);
    }
}
