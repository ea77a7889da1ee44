import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.embedded.SynodEnsemble;
import synod.embedded.SynodExtension;
import synod.embedded.SynodServer;

/** Tests a leader election of Curator with faults. It needs synod:embedded, curator-recipes, and JUnit. */
@ExtendWith(SynodExtension.class)
@Timeout(120)
class LeaderElectionTest {
    private static final String ELECTION = "/election";

    private final List<Candidate> candidates = new ArrayList<>();

    @Test
    void successorTakesOverWhenTheSessionExpires(SynodServer server) throws Exception {
        Candidate first = join("first", server.connectString());
        first.awaitElected();
        Candidate second = join("second", server.connectString());

        server.expire(first.session());

        first.awaitDeposed();
        second.awaitElected();
    }

    /** A candidate that simply repeats its create has two znodes, and waits behind itself for ever. */
    @Test
    void candidateIsElectedAfterALostReply(SynodServer server) throws Exception {
        Candidate first = join("first", server.connectString());
        first.awaitElected();
        server.loseNextReply(ELECTION);

        Candidate second = join("second", server.connectString());

        assertEquals(1, server.lostReplies());
        first.latch.close();
        second.awaitElected();
    }

    @Test
    void electionSurvivesTheCrashOfAServer(SynodEnsemble ensemble) throws Exception {
        Candidate first = join("first", ensemble.connectString());
        first.awaitElected();
        Candidate second = join("second", ensemble.connectString());

        int killed = ensemble.killLeader();

        assertNotEquals(killed, ensemble.leader());
        assertEquals("first", second.latch.getLeader().getId());
    }

    @Test
    void leaderInAMinorityStepsDown(SynodEnsemble ensemble) throws Exception {
        Candidate first = join("first", ensemble.connectString(1));
        first.awaitElected();
        Candidate second = join("second", ensemble.connectString(2));
        long session = first.session();

        ensemble.partition(1);

        // The old leader must step down while its session still keeps the successor waiting.
        first.awaitDeposed();
        assertFalse(second.latch.hasLeadership());
        ensemble.expire(session);
        second.awaitElected();
    }

    private Candidate join(String name, String servers) throws Exception {
        Candidate candidate = new Candidate(name, servers);
        candidates.add(candidate);
        candidate.client.start();
        candidate.latch.addListener(candidate);
        candidate.latch.start();
        // The latch creates its znode in the background.
        while (candidate.latch.getOurPath() == null) {
            candidate.latch.await(10, TimeUnit.MILLISECONDS);
        }
        return candidate;
    }

    @AfterEach
    void leave() {
        candidates.forEach(candidate -> candidate.client.close());
    }

    /** One instance of the application. */
    private static final class Candidate implements LeaderLatchListener {
        final CuratorFramework client;
        final LeaderLatch latch;
        private final Semaphore elected = new Semaphore(0);
        private final Semaphore deposed = new Semaphore(0);

        Candidate(String name, String servers) {
            client = CuratorFrameworkFactory.newClient(servers, 60_000, 60_000, new RetryForever(100));
            latch = new LeaderLatch(client, ELECTION, name);
        }

        @Override
        public void isLeader() {
            elected.release();
        }

        @Override
        public void notLeader() {
            deposed.release();
        }

        long session() throws Exception {
            return client.getZookeeperClient().getZooKeeper().getSessionId();
        }

        void awaitElected() throws InterruptedException {
            elected.acquire();
        }

        void awaitDeposed() throws InterruptedException {
            deposed.acquire();
        }
    }
}
