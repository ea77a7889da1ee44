package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.server.net.Sockets;
import synod.testkit.Ports;

/** Tests the limits for connections between servers with ZAB. */
@Timeout(120)
class QuorumLinksTest {
    private static final PeerSecurity PLAIN = PeerSecurity.none();
    private static final int LIMIT = 1 << 20;
    private static final int MORE_THAN_A_SOCKET = 32 * LIMIT;

    private record OneLeader(ServerLine line, LongConsumer accepted, CompletableFuture<Long> sent)
            implements QuorumEvents {
        @Override
        public void onQuorumSent(long connection) {
            sent.complete(connection);
        }

        @Override
        public ServerLine lineOf(NodeId server) {
            return line;
        }

        @Override
        public void onQuorumAccepted(long connection) {
            accepted.accept(connection);
        }

        @Override
        public void onQuorumBytes(long connection, Bytes bytes) {}

        @Override
        public void onQuorumClosed(long connection) {}
    }

    @Test
    void confirmsBytesWhenTheyHaveLeft() throws Exception {
        try (ServerSocket port = Ports.listen();
                Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
                PeerNames names = new PeerNames(sockets.loop())) {
            ServerLine line = ServerLine.parse(NodeId.of(1), "127.0.0.1:" + port.getLocalPort() + ":1");
            OneLeader events = new OneLeader(line, connection -> {}, new CompletableFuture<>());
            QuorumLinks links = new QuorumLinks(
                    sockets,
                    new QuorumLinkSettings(line, false, LIMIT, 30_000, PLAIN),
                    events,
                    names,
                    new PeerGuard(PLAIN, List::of));
            sockets.loop()
                    .submit(() -> {
                        links.connect(line.id(), 1);
                        links.write(1, Bytes.wrap(new byte[MORE_THAN_A_SOCKET]));
                        links.confirmSent(1);
                    })
                    .get();
            try (Socket other = port.accept()) {
                assertThat(other.getInputStream().read()).isZero();
                assertThat(events.sent).isNotDone();
                other.getInputStream().skipNBytes(MORE_THAN_A_SOCKET - 1);
                assertThat(events.sent.get()).isOne();
            }
        }
    }

    /** Without this rule, silent strangers could take all connections of the port. */
    @Test
    void onlyConnectionsWithoutAnAnswerAreClosed() throws Exception {
        int port = Ports.free();
        ServerLine line = ServerLine.parse(NodeId.of(1), "127.0.0.1:" + port + ":1");
        CompletableFuture<Long> first = new CompletableFuture<>();
        try (Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
                PeerNames names = new PeerNames(sockets.loop())) {
            QuorumLinks[] links = new QuorumLinks[1];
            QuorumEvents answersFirst = new OneLeader(
                    line,
                    connection -> {
                        if (first.complete(connection)) {
                            links[0].write(connection, Bytes.wrap(new byte[] {1}));
                        }
                    },
                    new CompletableFuture<>());
            links[0] = new QuorumLinks(
                    sockets,
                    new QuorumLinkSettings(line, false, LIMIT, 50, PLAIN),
                    answersFirst,
                    names,
                    new PeerGuard(PLAIN, List::of));
            links[0].start();
            try (Socket learner = connect(port)) {
                assertThat(learner.getInputStream().read()).isOne();
                try (Socket stranger = connect(port)) {
                    assertThat(stranger.getInputStream().read()).isEqualTo(-1);
                }

                sockets.loop()
                        .submit(() -> {
                            links[0].write(first.join(), Bytes.wrap(new byte[] {2}));
                            links[0].flush();
                        })
                        .get();
                assertThat(learner.getInputStream().read()).isEqualTo(2);
            }
        }
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        return socket;
    }
}
