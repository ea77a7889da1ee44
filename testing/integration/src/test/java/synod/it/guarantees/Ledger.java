package synod.it.guarantees;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;

/**
 * Judges guarantees 6 and 7 without help from the others, which can fail beside servers of an earlier release. Each write creates a
 * sequential znode with a new number, so the names show the order in which the writes took effect. Thread-safe.
 */
final class Ledger {
    private static final String FOLDER = "/ledger";
    private static final long PAUSE_MILLIS = 400;

    private record Request(long session, long askedAt) {}

    private record Reply(String path, long answeredAt) {}

    private final long startNanos = System.nanoTime();
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Request> requests = new ConcurrentHashMap<>();
    private final Map<Long, Reply> replies = new ConcurrentHashMap<>();
    private final Cluster cluster;

    Ledger(Cluster cluster) throws KeeperException, InterruptedException {
        this.cluster = cluster;
        ZooKeeper client = Clients.connect(cluster.connectString());
        try {
            client.create(FOLDER, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } finally {
            client.close();
        }
    }

    /** Adds a writer at each server to the crowd. */
    void join(Crowd crowd) {
        cluster.servers().forEach(server -> crowd.start("ledger", () -> run(crowd, server.id())));
    }

    private void run(Crowd crowd, int home) throws Exception {
        try (RecordedSession session = new RecordedSession(crowd, home, RecordedSession.LONG_MILLIS)) {
            if (session.hold()) {
                AtomicLong known = new AtomicLong();
                session.repeat(PAUSE_MILLIS, () -> {
                    long entries = session.client.exists(FOLDER, false).getNumChildren();
                    assertThat(entries).as("entries that a session sees").isGreaterThanOrEqualTo(known.get());
                    known.set(entries);
                    known.set(write(session.client) + 1);
                });
            }
        }
    }

    /** Returns the sequence number of the new znode. */
    private long write(ZooKeeper client) throws KeeperException, InterruptedException {
        long number = numbers.incrementAndGet();
        requests.put(number, new Request(client.getSessionId(), System.nanoTime() - startNanos));
        String path = client.create(
                FOLDER + "/",
                Long.toString(number).getBytes(UTF_8),
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_SEQUENTIAL);
        replies.put(number, new Reply(path, System.nanoTime() - startNanos));
        return Long.parseLong(path.substring(FOLDER.length() + 1));
    }

    /** Fails unless each server has all acknowledged writes, once and in a linearizable order. The writers must have ended. */
    void assertKept() throws KeeperException, InterruptedException {
        SortedMap<String, Long> entries = read(cluster.servers().get(0));
        for (ServerProcess other :
                cluster.servers().subList(1, cluster.servers().size())) {
            assertThat(read(other)).as("entries of server %d", other.id()).isEqualTo(entries);
        }
        assertThat(replies).isNotEmpty();
        replies.forEach((number, reply) -> assertThat(entries.get(reply.path()))
                .as("acknowledged %s", reply)
                .isEqualTo(number));
        assertThat(entries.values()).doesNotHaveDuplicates();

        Map<Long, Long> lastOfSession = new HashMap<>();
        long latestRequest = 0;
        for (long number : entries.values()) {
            Request request = Objects.requireNonNull(requests.get(number));
            assertThat(number)
                    .as("order of the writes of session %x", request.session())
                    .isGreaterThan(lastOfSession.getOrDefault(request.session(), 0L));
            lastOfSession.put(request.session(), number);
            Reply reply = replies.get(number);
            if (reply != null) {
                assertThat(latestRequest)
                        .as("start of a write that took effect before %s", reply)
                        .isLessThanOrEqualTo(reply.answeredAt());
            }
            latestRequest = Math.max(latestRequest, request.askedAt());
        }
        System.out.println("ledger: " + replies.size() + " acknowledged writes of " + requests.size());
    }

    /** Fails unless a mirror gets all acknowledged writes. */
    void assertCopied(ServerProcess mirror) throws InterruptedException {
        List<String> names = replies.values().stream()
                .map(reply -> reply.path().substring(FOLDER.length() + 1))
                .toList();
        ZooKeeper client = Clients.connect(mirror.address());
        try {
            await().untilAsserted(
                            () -> assertThat(client.getChildren(FOLDER, false)).containsAll(names));
        } finally {
            client.close();
        }
    }

    private static SortedMap<String, Long> read(ServerProcess server) throws KeeperException, InterruptedException {
        SortedMap<String, Long> entries = new TreeMap<>();
        ZooKeeper client = Clients.connect(server.address());
        try {
            // Unlike a sync, a write orders the reads after all earlier writes in each release.
            client.setData(FOLDER, new byte[0], -1);
            for (String name : client.getChildren(FOLDER, false)) {
                String path = FOLDER + "/" + name;
                entries.put(path, Long.parseLong(new String(client.getData(path, false, null), UTF_8)));
            }
        } finally {
            client.close();
        }
        return entries;
    }
}
