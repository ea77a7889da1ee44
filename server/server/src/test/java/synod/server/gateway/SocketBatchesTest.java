package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.kernel.HostPort;
import synod.server.net.IoThreads;
import synod.server.net.Sockets;
import synod.testkit.Await;

/** Many clients send while the event loop is held, so that their sockets are in the same batches. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SocketBatchesTest {
    /** More than one batch takes. */
    private static final int CLIENTS = 150;

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final EchoNode node = new EchoNode(sockets);
    private final ClientGateway gateway = new ClientGateway(
            sockets,
            new GatewaySettings(
                    new HostPort("127.0.0.1", 0), -1, 0, 0, 1 << 20, 64 << 20, 64 << 10, 60_000, false, List.of()),
            node,
            node);
    private final List<Socket> raw = new ArrayList<>();
    private final List<Wire> clients = new ArrayList<>();

    private interface Step {
        void take(int client) throws IOException;
    }

    @BeforeEach
    void connect() throws IOException {
        node.connect(gateway);
        gateway.use(new IoThreads(3));
        int port = gateway.start().plain();
        for (int i = 0; i < CLIENTS; i++) {
            raw.add(new Socket(InetAddress.getLoopbackAddress(), port));
            clients.add(new Wire(raw.get(i)));
            clients.get(i).frame(new byte[45]);
            assertThat(clients.get(i).frame()).hasSize(37);
        }
    }

    @AfterEach
    void everythingIsGivenBack() throws IOException {
        try {
            for (Wire client : clients) {
                client.close();
            }
            Await.until(() -> onLoop(() -> gateway.connections().size()) == 0);
            assertThat(onLoop(() -> List.copyOf(node.gone))).hasSize(CLIENTS).doesNotHaveDuplicates();
            assertThat(onLoop(
                            () -> gateway.requests().bytes() + gateway.unsent().bytes()))
                    .isZero();
        } finally {
            gateway.stopAccepting();
            sockets.close();
        }
    }

    private <T> T onLoop(Callable<T> question) {
        return sockets.loop().submit(question).syncUninterruptibly().getNow();
    }

    private void inOneTurn(Step step) throws IOException {
        Semaphore held = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        sockets.loop().execute(() -> {
            held.release();
            released.acquireUninterruptibly();
        });
        held.acquireUninterruptibly();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                step.take(i);
            }
        } finally {
            released.release();
        }
    }

    /** Returns a frame whose body repeats the last byte of its xid. */
    private static byte[] request(int xid, int type, int bytes) {
        byte[] frame = new byte[12 + bytes];
        Arrays.fill(frame, (byte) xid);
        return ByteBuffer.wrap(frame).putInt(8 + bytes).putInt(xid).putInt(type).array();
    }

    private void expectReply(int client, int xid) throws IOException {
        assertThat(ByteBuffer.wrap(clients.get(client).frame()).getInt()).isEqualTo(xid);
    }

    @Test
    void eachClientKeepsItsBytesAndItsOrder() throws IOException {
        for (int round = 0; round < 3; round++) {
            // Some clients send more than their part of the space of a batch, and some replies need a buffer of their
            // own.
            node.replyBytes = round == 1 ? 40_000 : 16;
            inOneTurn(client -> {
                for (int i = 0; i < 3; i++) {
                    clients.get(client).send(request(3 * client + i, 4, 17 * client));
                }
            });
            for (int xid = 0; xid < 3 * CLIENTS; xid++) {
                expectReply(xid / 3, xid);
            }
            if (round == 1) {
                // A server that stops serves its clients for a while without the threads.
                gateway.stopAccepting();
            }
        }
        assertThat(onLoop(() -> List.copyOf(node.received)).subList(CLIENTS, 10 * CLIENTS))
                .allMatch(frame -> {
                    int xid = ByteBuffer.wrap(frame.toArray()).getInt();
                    byte[] sent = request(xid, 4, 17 * (xid / 3));
                    return Arrays.equals(frame.toArray(), Arrays.copyOfRange(sent, 4, sent.length));
                });
    }

    @Test
    void clientsThatEndDoNotAffectTheOthersOfTheirBatch() throws IOException {
        inOneTurn(client -> {
            Wire wire = clients.get(client);
            switch (client % 5) {
                case 0 -> wire.close();
                case 1 -> {
                    wire.send(request(client, 4, 0));
                    raw.get(client).setSoLinger(true, 0);
                    wire.close();
                }
                case 2 -> wire.send(new byte[] {-1, -1, -1, -1});
                case 3 -> wire.send(request(client, 99, 0));
                default -> wire.send(request(client, 4, 0));
            }
        });
        for (int client = 0; client < CLIENTS; client += 5) {
            assertThat(clients.get(client + 2).isClosedByServer()).isTrue();
            expectReply(client + 3, client + 3);
            assertThat(clients.get(client + 3).isClosedByServer()).isTrue();
            expectReply(client + 4, client + 4);
        }
    }

    @Test
    void failedWritesCloseTheirConnections() throws IOException {
        node.isQuiet = true;
        inOneTurn(client -> clients.get(client).send(request(client, 4, 0)));
        Await.until(() -> onLoop(node.received::size) >= 2 * CLIENTS);
        // The replies are written before the event loop looks at its sockets again.
        inOneTurn(client -> {
            if (client == 0) {
                sockets.loop().execute(() -> {
                    node.answerLate();
                    gateway.flush();
                });
            }
            if (client % 2 == 0) {
                raw.get(client).setSoLinger(true, 0);
                raw.get(client).close();
            }
        });
        for (int client = 1; client < CLIENTS; client += 2) {
            expectReply(client, client);
        }
    }

    @Test
    void bytesOfASocketThatItsBatchHasClosedAreDropped() throws IOException {
        inOneTurn(client -> clients.get(client).send(request(client, 98, 0)));
        for (Wire client : clients) {
            assertThat(client.isClosedByServer()).isTrue();
        }
        assertThat(onLoop(node.received::size)).isEqualTo(CLIENTS + 1);
    }
}
