package synod.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.members.ServerLine;

/** Tests the limit of the bytes that wait for another server with ZAB. */
class QuorumLinksTest {
    private static final int LIMIT = 1 << 20;
    private static final int SNAPSHOT = 32 * LIMIT;

    private record OneLeader(ServerLine line) implements ZabEvents {
        @Override
        public ServerLine lineOf(NodeId server) {
            return line;
        }

        @Override
        public void onQuorumAccepted(long connection) {}

        @Override
        public void onQuorumBytes(long connection, Bytes bytes) {}

        @Override
        public void onQuorumClosed(long connection) {}
    }

    @Test
    void snapshotAboveTheLimitDoesNotEndTheConnection() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
                Background names = new Background()) {
            ServerLine line = ServerLine.parse(NodeId.of(1), "127.0.0.1:" + port.getLocalPort() + ":1");
            QuorumLinks links =
                    new QuorumLinks(sockets, new ZabLinkSettings(line, false, LIMIT, null), new OneLeader(line), names);
            sockets.loop()
                    .submit(() -> {
                        links.connect(line.id(), 1);
                        links.write(1, Bytes.wrap(new byte[SNAPSHOT]));
                    })
                    .get();
            try (Socket other = port.accept()) {
                assertThat(other.getInputStream().read()).isZero();

                sockets.loop()
                        .submit(() -> {
                            links.write(1, Bytes.wrap(new byte[1]));
                            links.flush();
                        })
                        .get();

                assertThat(other.getInputStream().readNBytes(SNAPSHOT).length).isEqualTo(SNAPSHOT);
            }
        }
    }
}
