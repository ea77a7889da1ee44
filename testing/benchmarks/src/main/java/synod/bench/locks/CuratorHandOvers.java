package synod.bench.locks;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Clients of Curator that pass one lock around. They are spread over the servers. */
public final class CuratorHandOvers implements AutoCloseable {
    private final List<CuratorUser> users = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Adds a client. */
    public void connect(InetSocketAddress server) throws InterruptedException {
        users.add(new CuratorUser("127.0.0.1:" + server.getPort(), LockBench.LEASE_SECONDS));
    }

    /** Returns how often the clients have held the lock in this time. */
    public long run(long millis) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        List<Callable<Long>> clients = users.stream()
                .<Callable<Long>>map(user -> () -> takeTurns(user, end))
                .toList();
        long turns = 0;
        try {
            for (Future<Long> client : threads.invokeAll(clients)) {
                turns += client.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("a client has failed: " + e.getCause(), e);
        }
        return turns;
    }

    private static long takeTurns(CuratorUser user, long end) throws Exception {
        long turns = 0;
        for (; System.nanoTime() - end < 0; turns++) {
            user.acquire("shared").release();
        }
        return turns;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        users.forEach(CuratorUser::close);
    }
}
