package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SynodServerTest extends ClientsTestCase {
    @Test
    void serversSideBySideHaveTheirOwnData() throws Exception {
        try (SynodServer one = SynodServer.start();
                SynodServer other = SynodServer.start()) {
            create(connect(one.connectString()), "/a");
            assertThat(connect(other.connectString()).exists("/a", false)).isNull();
            assertThat(fourLetters(one.connectString(), "ruok")).isEqualTo("imok");
            assertThat(fourLetters(one.connectString(), "srvr")).contains("Mode: standalone");
        }
    }

    @Test
    @Tag("full")
    void expiryDeletesEphemeralsAndReachesOnlyItsClient() throws Exception {
        try (SynodServer server = SynodServer.start()) {
            ZooKeeper owner = connect(server.connectString());
            ZooKeeper other = connect(server.connectString());
            createEphemeral(owner, "/gone");
            createEphemeral(other, "/stays");
            server.expire(owner.getSessionId());
            assertThat(other.getChildren("/", false)).contains("stays").doesNotContain("gone");
            until(() -> !owner.getState().isAlive());
            assertThatThrownBy(() -> owner.exists("/", false))
                    .isInstanceOf(KeeperException.SessionExpiredException.class);
            assertThatIllegalArgumentException().isThrownBy(() -> server.expire(owner.getSessionId()));
        }
    }

    @Test
    void onlyTheNextSuccessfulWriteAtThePathLosesItsReply() throws Exception {
        try (SynodServer server = SynodServer.start()) {
            ZooKeeper client = connect(server.connectString());
            ZooKeeper other = connect(server.connectString());
            create(client, "/a");
            server.loseNextReply("/a");
            create(client, "/ab");
            client.getData("/a", false, null);
            client.multi(List.of(Op.check("/a", 0), Op.delete("/ab", 0)));
            assertThatThrownBy(() -> create(client, "/a")).isInstanceOf(KeeperException.NodeExistsException.class);
            assertThatThrownBy(() -> client.multi(List.of(Op.setData("/a", new byte[1], 0), Op.delete("/b", 0))))
                    .isInstanceOf(KeeperException.NoNodeException.class);
            assertThat(server.lostReplies()).isZero();

            assertThatThrownBy(() -> create(client, "/a/b"))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
            assertThat(server.lostReplies()).isOne();
            other.delete("/a/b", 0);

            server.loseNextReply();
            assertThatThrownBy(() -> other.multi(List.of(Op.check("/", -1), Op.delete("/a", 0))))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
            assertThat(connect(server.connectString()).exists("/a", false)).isNull();
            assertThat(server.lostReplies()).isEqualTo(2);
        }
    }

    @Test
    void pausedServerAnswersAfterThePause() throws Exception {
        try (SynodServer server = SynodServer.start()) {
            ZooKeeper client = connect(server.connectString());
            server.pause();
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            client.exists("/", false, (code, path, context, stat) -> answer.complete(code), null);
            assertThatThrownBy(() -> answer.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThatIllegalStateException().isThrownBy(() -> server.expire(client.getSessionId()));
            server.resume();
            assertThat(answer.get()).isZero();
        }
    }

    @Test
    @Tag("full")
    void restartKeepsThePortTheDataAndTheSessions() throws Exception {
        try (SynodServer server = SynodServer.start()) {
            ZooKeeper client = connect(server.connectString());
            createEphemeral(client, "/a");
            server.kill();
            assertThatThrownBy(() -> client.exists("/", false))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
            server.restart();
            awaitZnode(client, "/a");
        }
    }

    @Test
    @Tag("full")
    void ownDirectoryOutlivesTheServer(@TempDir Path folder) throws Exception {
        SynodServer.Builder builder = SynodServer.builder().directory(folder.resolve("a b\\c=d"));
        try (SynodServer server = builder.start()) {
            create(connect(server.connectString()), "/a");
            assertThatIllegalStateException().isThrownBy(builder::start).withMessageContaining("is in use");
        }
        try (SynodServer server = builder.start()) {
            assertThat(connect(server.connectString()).exists("/a", false)).isNotNull();
        }
    }

    @Test
    void fatalErrorBecomesAnException(@TempDir Path folder) throws Exception {
        SynodServer server =
                SynodServer.builder().directory(folder).set("snapCount", "10").start();
        ZooKeeper client = connect(server.connectString());
        Files.move(folder.resolve("synod/snapshots"), folder.resolve("moved"));
        assertThatThrownBy(() -> until(() -> client.setData("/", new byte[1], -1) == null))
                .isInstanceOf(KeeperException.ConnectionLossException.class);
        assertThatIllegalStateException()
                .isThrownBy(server::restart)
                .withMessageContaining("snapshots was deleted, moved");
        assertThatIllegalStateException()
                .isThrownBy(server::close)
                .withMessageContaining("snapshots was deleted, moved");
        server.close();
    }

    @Test
    void mistakesAreNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodServer.builder().set("clientPort", "2181"))
                .withMessageContaining("clientPort");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodServer.builder().set("tickTime", "soon").start())
                .withMessageContaining("tickTime");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodServer.builder().port(-1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SynodEnsemble.builder().size(1));
        SynodServer server = SynodServer.start();
        try (server) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> SynodServer.builder().port(server.port()).start())
                    .withMessageContaining("port " + server.port());
            assertThatIllegalArgumentException().isThrownBy(() -> server.expire(0));
            assertThatIllegalArgumentException().isThrownBy(() -> server.loseNextReply("a"));
            server.kill();
            assertThatIllegalStateException().isThrownBy(server::pause);
        }
        assertThatIllegalStateException().isThrownBy(server::restart).withMessageContaining("closed");
    }
}
