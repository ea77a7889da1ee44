package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.conformance.HandshakeIT.assertRefused;
import static synod.it.conformance.Requests.children;
import static synod.it.conformance.Requests.createZnode;
import static synod.it.conformance.Requests.isThere;
import static synod.it.conformance.Requests.requireOk;
import static synod.it.conformance.Requests.stat;
import static synod.it.conformance.Requests.toCreate;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.Events;
import synod.it.cluster.RawClient;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Tests of the life of a session on one server. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
class SessionItemsIT extends ConformanceTestCase {
    private static final int SHORT_MILLIS = 2 * TICK_MILLIS;
    private static final int REPLY_HEADER_LENGTH = 16;

    SessionItemsIT(Shape shape) {
        super(shape);
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    /** Waits until a condition is true. */
    private static void await(String what, Condition condition) {
        Await.await(what)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofSeconds(30))
                .until(condition::holds);
    }

    private static byte[] frames(byte[]... bodies) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(all);
        for (byte[] body : bodies) {
            out.writeInt(body.length);
            out.write(body);
        }
        return all.toByteArray();
    }

    @Test
    void item012CloseRequestIsAnsweredBeforeTheConnectionCloses() throws IOException {
        try (RawClient client = raw()) {
            RawClient.Frame reply = requireOk(client.call(77, OpCode.closeSession));
            assertThat(reply.header().getXid()).isEqualTo(77);
            assertThat(reply.body().length()).isZero();
            assertThat(client.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void item013RequestsAfterTheCloseAreIgnored() throws IOException {
        try (RawClient client = raw();
                RawClient witness = raw()) {
            client.sendRaw(frames(
                    RawClient.bytes(new RequestHeader(1, OpCode.closeSession)),
                    RawClient.bytes(
                            new RequestHeader(2, OpCode.create), toCreate(root + "/ghost", CreateMode.PERSISTENT))));
            assertThat(requireOk(client.receive()).header().getXid()).isEqualTo(1);
            // Apache ZooKeeper refuses the create, and sometimes the refusal leaves before the connection is closed.
            int refusalLength = shape().product() == Product.APACHE ? Integer.BYTES + REPLY_HEADER_LENGTH : 0;
            assertThat(client.bytesUntilClosed()).isIn(0, refusalLength);
            assertThat(isThere(witness, root + "/ghost")).isFalse();
        }
    }

    @Test
    void item014EphemeralsAreGoneBeforeTheReplyToTheClose() throws IOException {
        try (RawClient client = raw();
                RawClient witness = raw()) {
            for (int i = 0; i < 20; i++) {
                createZnode(client, root + "/e" + i, CreateMode.EPHEMERAL);
            }
            assertThat(children(witness, root)).hasSize(20);
            requireOk(client.call(2, OpCode.closeSession));
            assertThat(children(witness, root)).isEmpty();
        }
    }

    @Test
    void item015EphemeralsStayUntilTheSessionExpires() throws IOException {
        try (RawClient client = new RawClient(server());
                RawClient witness = raw()) {
            client.handshake(SHORT_MILLIS);
            long lastSign = System.nanoTime();
            createZnode(client, root + "/e", CreateMode.EPHEMERAL);
            client.disconnect();
            await("the ephemeral znode is removed", () -> !isThere(witness, root + "/e"));
            assertThat(Duration.ofNanos(System.nanoTime() - lastSign))
                    .as("time until the session expired")
                    .isGreaterThanOrEqualTo(Duration.ofMillis(SHORT_MILLIS));
        }
    }

    @Test
    void item016PingsKeepASessionAlive() throws IOException {
        int timeout = 4 * TICK_MILLIS;
        try (RawClient client = new RawClient(server());
                RawClient witness = raw()) {
            client.handshake(timeout);
            createZnode(client, root + "/e", CreateMode.EPHEMERAL);
            long begin = System.nanoTime();
            await("twice the session timeout has passed", () -> {
                requireOk(client.call(-2, OpCode.ping));
                return System.nanoTime() - begin
                        > Duration.ofMillis(2L * timeout).toNanos();
            });
            assertThat(isThere(witness, root + "/e")).isTrue();
        }
    }

    @Test
    void item017AuthPacketsDoNotKeepASessionAlive() throws IOException {
        try (RawClient client = new RawClient(server());
                RawClient late = new RawClient(server())) {
            ConnectResponse session = client.handshake(SHORT_MILLIS);
            await("the session expires", () -> {
                try {
                    return client.call(-4, OpCode.auth, new AuthPacket(0, "digest", bytes("user:word")))
                                    .header()
                                    .getErr()
                            != 0;
                } catch (EOFException | SocketException e) {
                    // The server closed the connection when the session expired.
                    return true;
                }
            });
            assertRefused(late.handshake(SHORT_MILLIS, session.getSessionId(), session.getPasswd()));
        }
    }

    @Test
    void item018ExpiredSessionIsRefusedAndReported() throws Exception {
        ConnectResponse session;
        try (RawClient client = new RawClient(server());
                RawClient witness = raw();
                RawClient late = new RawClient(server())) {
            session = client.handshake(SHORT_MILLIS);
            createZnode(client, root + "/e", CreateMode.EPHEMERAL);
            client.disconnect();
            await("the session expires", () -> !isThere(witness, root + "/e"));
            assertRefused(late.handshake(SHORT_MILLIS, session.getSessionId(), session.getPasswd()));
            assertThat(late.bytesUntilClosed()).isZero();
        }
        CountDownLatch expired = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(
                cluster.connectString(),
                SHORT_MILLIS,
                event -> {
                    if (event.getState() == KeeperState.Expired) {
                        expired.countDown();
                    }
                },
                session.getSessionId(),
                session.getPasswd());
        try {
            assertThat(expired.await(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            client.close();
        }
    }

    /** Each ephemeral znode must be deleted once, with one event, by the expiry or by the close request. */
    @Test
    void item021ExpiryAndCloseAtTheSameTimeEndTheSessionOnce() throws Exception {
        int sessions = 10;
        Events events = new Events();
        ZooKeeper watcher = connect();
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < sessions; i++) {
                RawClient client = new RawClient(server());
                clients.add(client);
                client.handshake(SHORT_MILLIS);
                createZnode(client, root + "/e" + i, CreateMode.EPHEMERAL);
                watcher.exists(root + "/e" + i, events);
            }
            // When the first session expires, the others are due too. Close them now.
            assertThat(events.nextText()).startsWith("NodeDeleted");
            for (RawClient client : clients) {
                assertClosedOrEnded(client);
            }
            for (int i = 1; i < sessions; i++) {
                assertThat(events.nextText()).startsWith("NodeDeleted");
            }
            assertThat(watcher.exists(root, false).getCversion()).isEqualTo(2 * sessions);
            assertThat(events.arrived()).isEmpty();
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    private static void assertClosedOrEnded(RawClient client) throws IOException {
        try {
            client.send(9, OpCode.closeSession);
            RawClient.Frame reply = requireOk(client.receive());
            assertThat(reply.header().getXid()).isEqualTo(9);
        } catch (EOFException | SocketException e) {
            // The session expired first. The server then sends no reply.
            return;
        }
        assertThat(client.bytesUntilClosed()).isZero();
    }

    @Test
    void item022NoEphemeralRemainsAfterItsSession() throws IOException {
        try (RawClient witness = raw()) {
            for (int round = 0; round < 20; round++) {
                try (RawClient client = raw()) {
                    String path = root + "/e" + round;
                    client.sendRaw(frames(
                            RawClient.bytes(new RequestHeader(1, OpCode.create), toCreate(path, CreateMode.EPHEMERAL)),
                            RawClient.bytes(new RequestHeader(2, OpCode.closeSession))));
                    requireOk(client.receive());
                    requireOk(client.receive());
                    assertThat(isThere(witness, path)).isFalse();
                }
            }
            assertThat(stat(witness, root).getCversion()).isEqualTo(40);
        }
    }

    @Test
    void item026ExpiryDoesNotAffectOtherSessions() throws IOException {
        int timeout = 4 * TICK_MILLIS;
        try (RawClient silent = new RawClient(server());
                RawClient lively = new RawClient(server())) {
            silent.handshake(timeout);
            lively.handshake(timeout);
            createZnode(silent, root + "/silent", CreateMode.EPHEMERAL);
            createZnode(lively, root + "/lively", CreateMode.EPHEMERAL);
            await("the silent session expires", () -> !isThere(lively, root + "/silent"));
            assertThat(isThere(lively, root + "/lively")).isTrue();
            assertThat(silent.bytesUntilClosed()).isZero();
        }
    }

    @Test
    void item027ReconnectCanChangeTheTimeout() throws IOException {
        try (RawClient shrinking = new RawClient(server());
                RawClient shrunk = new RawClient(server());
                RawClient growing = new RawClient(server());
                RawClient grown = new RawClient(server());
                RawClient witness = raw()) {
            ConnectResponse large = shrinking.handshake(20 * TICK_MILLIS);
            createZnode(shrinking, root + "/shrunk", CreateMode.EPHEMERAL);
            ConnectResponse small = growing.handshake(4 * TICK_MILLIS);
            createZnode(growing, root + "/grown", CreateMode.EPHEMERAL);

            assertThat(grown.handshake(20 * TICK_MILLIS, small.getSessionId(), small.getPasswd())
                            .getTimeOut())
                    .isEqualTo(20 * TICK_MILLIS);
            assertThat(shrunk.handshake(4 * TICK_MILLIS, large.getSessionId(), large.getPasswd())
                            .getTimeOut())
                    .isEqualTo(4 * TICK_MILLIS);
            requireOk(shrunk.call(-2, OpCode.ping));
            requireOk(grown.call(-2, OpCode.ping));
            await("the session with the shorter timeout expires", () -> !isThere(witness, root + "/shrunk"));
            assertThat(isThere(witness, root + "/grown")).isTrue();
        }
    }
}
