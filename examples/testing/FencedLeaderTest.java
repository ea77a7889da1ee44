import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Servers;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockElection;
import synod.client.lock.LockFence;
import synod.client.lock.ReconnectingLockClient;
import synod.embedded.SynodEnsemble;
import synod.embedded.SynodExtension;

/** Tests {@code locks/FencedLeader.java} with faults. It needs synod:embedded, synod:lock-client, and JUnit. */
@Timeout(120)
class FencedLeaderTest {
    @RegisterExtension
    static final SynodExtension SYNOD =
            new SynodExtension().with(SynodEnsemble.builder().set("synod.locks.port", "0"));

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private Client znodes;
    private int follower;

    /** The test cuts a follower off, so the client for znodes stays connected to the leader. */
    @BeforeEach
    void createPlan(SynodEnsemble ensemble) throws Exception {
        int leader = ensemble.leader();
        follower = leader % 3 + 1;
        znodes = Client.builder(Servers.parse(ensemble.connectString(leader))).connect();
        open.push(znodes);
        znodes.call(Call.create(FencedLeader.PLAN, new byte[0], AccessRule.OPEN, CreateOptions.PERSISTENT));
    }

    @AfterEach
    void stop(SynodEnsemble ensemble) throws Exception {
        ensemble.heal();
        for (AutoCloseable client : open) {
            client.close();
        }
    }

    @Test
    void writeOfTheFormerLeaderIsRefusedAfterAPartition(SynodEnsemble ensemble) throws Exception {
        Instance first = new Instance("first", ensemble.lockConnectString(follower));
        LockFence old = first.awaitElected();
        Instance second = new Instance("second", ensemble.lockConnectString());
        assertTrue(first.scheduler.publish(old, "early"));

        ensemble.partition(follower);
        LockFence current = second.awaitElected();
        assertTrue(second.scheduler.publish(current, "new"));

        first.deposed.acquire();
        assertEquals(Optional.empty(), first.scheduler.fence());
        assertFalse(first.scheduler.publish(old, "late"));
        assertEquals("new", plan());
    }

    @Test
    void fenceStaysStaleWhenTheSameInstanceIsElectedAgain(SynodEnsemble ensemble) throws Exception {
        Instance only = new Instance("only", ensemble.lockConnectString());
        LockFence old = only.awaitElected();

        ensemble.expireHolder(FencedLeader.ELECTION);
        LockFence current = only.awaitElected();

        assertTrue(only.scheduler.publish(current, "new"));
        assertFalse(only.scheduler.publish(old, "late"));
        assertEquals("new", plan());
    }

    @Test
    void instanceIsElectedAfterALostReply(SynodEnsemble ensemble) throws Exception {
        ensemble.loseNextLockReply(FencedLeader.ELECTION);

        Instance only = new Instance("only", ensemble.lockConnectString());

        assertTrue(only.scheduler.publish(only.awaitElected(), "new"));
        assertEquals(1, ensemble.lostReplies());
    }

    private String plan() throws InterruptedException {
        byte[] plan = znodes.call(Call.read(FencedLeader.PLAN)).orElseThrow().data();
        return new String(plan, StandardCharsets.UTF_8);
    }

    /** A scheduler in the election, with signals for the test. */
    private final class Instance implements LockElection.Listener {
        final FencedLeader scheduler = new FencedLeader(znodes);
        final Semaphore deposed = new Semaphore(0);
        private final Set<LockFence> seen = ConcurrentHashMap.newKeySet();
        private final BlockingQueue<LockFence> terms = new LinkedBlockingQueue<>();

        /** After a partition, the successor waits for the lease, so a short one makes the test faster. */
        Instance(String name, String lockServers) throws InterruptedException {
            ReconnectingLockClient locks = ReconnectingLockClient.connect(LockClientSettings.of(lockServers)
                    .withLease(Duration.ofSeconds(5))
                    .withEarlyRenewal());
            open.push(locks);
            locks.elect(FencedLeader.ELECTION, name, this);
        }

        @Override
        public void onElected(HeldLock lock) {
            scheduler.onElected(lock);
            // On a slow machine, the lease can end and recover. The same term then begins again.
            scheduler.fence().filter(seen::add).ifPresent(terms::add);
        }

        @Override
        public void onLost() {
            scheduler.onLost();
            deposed.release();
        }

        LockFence awaitElected() throws InterruptedException {
            return terms.take();
        }
    }
}
