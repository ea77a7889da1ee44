package synod.it.routines;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.client.ZKClientConfig;

/** The clients of a routine. Each request has a new session at one server, and is repeated until it succeeds. */
final class Application {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The work of one session. */
    interface Request {
        void send(ZooKeeperAdmin client) throws KeeperException, InterruptedException;
    }

    private final Patience patience;
    private final List<String> acknowledged = new ArrayList<>();
    private int attempts;
    private String lastFailure = "";

    Application(Patience patience) {
        this.patience = patience;
    }

    void send(Machine server, String subject, Request request) {
        patience.until(subject + " at " + server.name(), () -> attempt(server, request));
    }

    private boolean attempt(Machine server, Request request) throws IOException, InterruptedException {
        ZKClientConfig settings = new ZKClientConfig();
        settings.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        settings.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(TIMEOUT_MILLIS));
        String address = server.address() + ":" + Machine.CLIENT_PORT;
        ZooKeeperAdmin client = new ZooKeeperAdmin(address, TIMEOUT_MILLIS, event -> {}, settings);
        try {
            request.send(client);
            lastFailure = "";
            return true;
        } catch (KeeperException e) {
            if (!e.code().name().equals(lastFailure)) {
                lastFailure = e.code().name();
                System.out.println("        " + server.name() + ": " + lastFailure);
            }
            return false;
        } finally {
            client.close();
        }
    }

    /**
     * Creates znodes with new names. Each write waits for the previous one, so it has its own slot.
     *
     * @param mustStay false if the routine gives these writes up on purpose
     */
    void write(Machine server, int count, boolean mustStay) {
        List<String> written = new ArrayList<>();
        send(server, "a write", client -> {
            while (written.size() < count) {
                String path = "/write-" + ++attempts;
                written.add(client.create(path, dataOf(path), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
        });
        if (mustStay) {
            acknowledged.addAll(written);
        }
    }

    /** Makes the log grow, and leaves the tree small. */
    void churn(Machine server, int megabytes) {
        send(server, "large writes", client -> {
            for (int i = 0; i < megabytes; i++) {
                client.setData("/", new byte[1_000_000], -1);
            }
            sync(client);
        });
    }

    /** Fails unless the servers list the same znodes, and have every write that any server has acknowledged. */
    void assertOneTree(List<Machine> servers) {
        Set<Set<String>> trees = new HashSet<>();
        for (Machine server : servers) {
            send(server, "all data", client -> {
                sync(client);
                Set<String> names = Set.copyOf(client.getChildren("/", false));
                System.out.println("        " + server.name() + " lists " + names.size() + " znodes");
                for (String path : acknowledged) {
                    assertThat(names.contains(path.substring(1)))
                            .as("%s at %s", path, server.name())
                            .isTrue();
                    assertThat(client.getData(path, false, null)).isEqualTo(dataOf(path));
                }
                trees.add(names);
            });
        }
        assertThat(trees.size()).as("different trees").isOne();
    }

    /** In ZooKeeper only a write orders a read after all earlier writes. */
    private static void sync(ZooKeeper client) throws KeeperException, InterruptedException {
        client.setData("/", new byte[0], -1);
    }

    private static byte[] dataOf(String path) {
        return path.getBytes(StandardCharsets.UTF_8);
    }
}
