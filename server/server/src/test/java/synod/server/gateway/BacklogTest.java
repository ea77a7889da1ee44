package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.HostPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.server.net.Sockets;
import synod.testkit.Await;
import synod.testkit.Wire;

/** A connection whose replies do not fit into its socket. */
@SuppressWarnings("NullAway.Init") // Each test begins with fill.
@Tag("full")
final class BacklogTest {
    private static final int REPLY_BYTES = 3 << 20;

    private Sockets sockets;
    private EchoNode node;
    private ClientGateway gateway;
    private Wire wire;
    private ClientConnection connection;

    private void fill(Sockets.Kind kind) throws IOException {
        sockets = Sockets.open(kind);
        node = new EchoNode(sockets);
        gateway = new ClientGateway(sockets, GatewaySettings.defaults(new HostPort("127.0.0.1", 0)), node, node);
        node.connect(gateway);
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), gateway.start().plain()));
        wire = new Wire(socket);
        wire.sendFrame(new byte[45]);
        wire.receiveFrame();
        run(() -> gateway.connections().forEach(only -> connection = only));
        node.hasLease = false;
        node.replyBytes = REPLY_BYTES;
        wire.sendFrame(new byte[8]);
        await(() -> connection.socket().isFull());
        node.isQuiet = true;
    }

    @AfterEach
    void stop() throws IOException {
        wire.close();
        gateway.stopAccepting();
        run(gateway::closeAll);
        sockets.close();
    }

    private void run(Runnable task) {
        sockets.loop().submit(task).syncUninterruptibly();
    }

    private <T> T get(Callable<T> value) {
        return sockets.loop().submit(value).syncUninterruptibly().getNow();
    }

    private void await(Callable<Boolean> condition) {
        Await.until(() -> get(condition));
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void pingsAreHeardButAFloodOfRequestsWaits(Sockets.Kind kind) throws IOException {
        fill(kind);
        assertThat(get(connection::isWritable)).isFalse();
        wire.sendFrame(new byte[8]);
        await(() -> node.received.size() == 3);

        wire.sendFrame(new byte[65 << 10]);
        await(() -> (connection.interest() & 1) == 0);
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void backlogStaysOutOfTheKernelUntilTheNodeAllowsIt(Sockets.Kind kind) throws IOException {
        fill(kind);
        int taken = (int) (REPLY_BYTES + Integer.BYTES - get(connection::unsentBytes));
        assertThat(taken).isLessThan(400 << 10);

        wire.read(taken);
        await(() -> !node.draining.isEmpty());
        assertThat(get(connection::unsentBytes)).isGreaterThan(REPLY_BYTES - taken - ClientSocket.KERNEL_UNSENT_BYTES);

        node.hasLease = true;
        run(() -> node.order(port -> port.resumeSending(connection.number())));
        wire.read(REPLY_BYTES + Integer.BYTES - taken);
        await(connection::isWritable);
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void parkedBytesCountAsBacklogUntilTheyAreTakenOrDropped(Sockets.Kind kind) throws IOException {
        fill(kind);
        long id = connection.number();
        byte[] large = new byte[100_000];
        List<Object> seen = get(() -> {
            ReplyBacklog backlog = gateway.backlog();
            long before = backlog.bytes();
            Stream.of(new byte[] {1}, new byte[] {2, 3}, large, new byte[] {4})
                    .forEach(write -> backlog.park(id, write));
            return Arrays.asList(
                    backlog.bytes(id) - before, backlog.unpark(id), backlog.unpark(id), backlog.bytes() - before);
        });
        assertThat(seen).containsExactly(100_004L, new byte[] {1, 2, 3}, large, 1L);

        run(() -> node.order(port -> port.close(id, CloseReason.NOT_READING)));
        assertThat(get(() -> gateway.backlog().bytes())).isZero();
    }

    static Stream<Arguments> closes() {
        return Transports.available()
                .flatMap(kind -> Stream.of(
                                CloseReason.SESSION_EXPIRED, CloseReason.NOT_SERVING, CloseReason.SESSION_REVOKED)
                        .map(reason -> Arguments.of(kind, reason)));
    }

    @ParameterizedTest
    @MethodSource("closes")
    void closeResetsTheConnection(Sockets.Kind kind, CloseReason reason) throws IOException {
        fill(kind);
        run(() -> node.order(port -> port.close(connection.number(), reason)));

        assertThatThrownBy(wire::receiveFrame).isInstanceOf(SocketException.class);
        assertThat(get(() -> gateway.backlog().bytes())).isZero();
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void finalReplyNeedsNoLease(Sockets.Kind kind) throws IOException {
        fill(kind);
        run(() -> node.order(port -> port.close(connection.number(), CloseReason.SESSION_CLOSED)));

        assertThat(wire.receiveFrame()).hasSize(REPLY_BYTES);
        assertThat(wire.rest()).isEmpty();
    }
}
