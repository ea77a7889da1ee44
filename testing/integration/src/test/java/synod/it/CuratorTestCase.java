package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import synod.testkit.Cluster;
import synod.testkit.Shape;

/** Base of tests that run Curator's recipes with five clients on different servers. */
abstract class CuratorTestCase extends ClusterTestCase {
    /** Number of clients that run the same recipe at the same time. */
    static final int CLIENTS = 5;

    /** One thread for each client. */
    final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    private final List<CuratorFramework> opened = new ArrayList<>();

    CuratorTestCase(Shape shape, List<String> javaOptions) {
        super(shape, javaOptions);
    }

    @AfterEach
    void closeAll() {
        threads.shutdownNow();
        opened.forEach(CuratorFramework::close);
    }

    /** Returns the client with this number. The clients use different servers in turn. */
    final CuratorFramework client(int number) throws InterruptedException {
        String server = cluster.servers().get(number % cluster.servers().size()).address();
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(server)
                .namespace(root.substring(1))
                .sessionTimeoutMs(Cluster.SESSION_MILLIS)
                .connectionTimeoutMs(10_000)
                .retryPolicy(new RetryForever(100))
                .build();
        opened.add(client);
        client.start();
        assertThat(client.blockUntilConnected(60, TimeUnit.SECONDS)).isTrue();
        return client;
    }

    /** Work of one client. */
    interface Work {
        void run(CuratorFramework client) throws Exception;
    }

    /** Runs the same work with all clients at the same time. */
    final void together(Work work) throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            CuratorFramework client = client(i);
            tasks.add(() -> {
                work.run(client);
                return null;
            });
        }
        for (Future<Void> done : threads.invokeAll(tasks, Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
            done.get();
        }
    }
}
