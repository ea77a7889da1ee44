package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SynodEnsembleTest extends ClientsTestCase {
    /** Writes with retries, because an election may disconnect a client. */
    private static void write(String servers, String path) throws Exception {
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(servers, new RetryForever(10))) {
            client.start();
            client.create().idempotent().forPath(path);
        }
    }

    @Test
    void killedLeaderIsReplacedAndCatchesUp() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.start()) {
            int killed = ensemble.killLeader();
            int next = ensemble.leader();
            assertThat(next).isNotEqualTo(killed);
            write(ensemble.connectString(next), "/a");
            ensemble.restart(killed);
            awaitZnode(connect(ensemble.connectString(killed)), "/a");
        }
    }

    @Test
    void separatedLeaderLosesItsClientsAndMissesWritesUntilTheHealing() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.builder().size(5).start()) {
            int old = ensemble.leader();
            int companion = old % 5 + 1;
            ZooKeeper stranded = connect(ensemble.connectString(old));
            ensemble.partition(old, companion);
            assertThat(ensemble.leader()).isNotIn(old, companion);
            write(ensemble.connectString(ensemble.leader()), "/a");
            assertThatThrownBy(() -> create(stranded, "/b"))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
            // New connections must not cross the partition either.
            ensemble.restart(companion);
            assertThat(fourLetters(ensemble.connectString(companion), "srvr")).contains("not currently serving");
            ensemble.heal();
            awaitZnode(stranded, "/a");
            until(() -> fourLetters(ensemble.connectString(companion), "srvr").contains("Mode: "));
        }
    }

    @Test
    void pausedLeaderIsReplacedAndCatchesUp() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.start()) {
            int paused = ensemble.leader();
            ZooKeeper client = connect(ensemble.connectString(paused));
            ensemble.pause(paused);
            assertThat(ensemble.leader()).isNotEqualTo(paused);
            write(ensemble.connectString(ensemble.leader()), "/a");
            ensemble.resume(paused);
            awaitZnode(client, "/a");
        }
    }

    @Test
    void sessionOfAFollowerExpires() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.start()) {
            int follower = ensemble.leader() % 3 + 1;
            ZooKeeper owner = connect(ensemble.connectString(follower));
            ZooKeeper other = connect(ensemble.connectString(follower % 3 + 1));
            createEphemeral(owner, "/a");
            ensemble.expire(owner.getSessionId());
            assertThat(other.exists("/a", false)).isNull();
            until(() -> !owner.getState().isAlive());
        }
    }

    /** Curator would take client addresses from the members, and pass the relays. */
    @Test
    void curatorRepeatsAWriteWhoseReplyWasLost() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.start();
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(ensemble.connectString(), new RetryForever(10))) {
            client.start();
            for (int lost = 1; lost <= 2; lost++) {
                String path = "/" + lost;
                ensemble.loseNextReply();
                assertThatThrownBy(() -> client.create().forPath(path))
                        .isInstanceOf(KeeperException.NodeExistsException.class);
                assertThat(ensemble.lostReplies()).isEqualTo(lost);
            }
            assertThat(client.getZookeeperClient().getCurrentConnectionString()).isEqualTo(ensemble.connectString());
        }
    }

    @Test
    void ensembleWithoutMajorityFailsAtOnceAndRestarts() throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.start()) {
            write(ensemble.connectString(), "/a");
            assertThatIllegalArgumentException().isThrownBy(() -> ensemble.kill(4));
            assertThatIllegalArgumentException().isThrownBy(ensemble::partition);
            assertThatIllegalArgumentException().isThrownBy(() -> ensemble.partition(1, 2, 3));
            for (int server = 1; server <= 3; server++) {
                ensemble.kill(server);
            }
            ensemble.restart(1);
            assertThatIllegalStateException().isThrownBy(ensemble::leader).withMessageContaining("too many servers");
            ensemble.restart(2);
            awaitZnode(connect(ensemble.connectString(2)), "/a");
        }
    }
}
