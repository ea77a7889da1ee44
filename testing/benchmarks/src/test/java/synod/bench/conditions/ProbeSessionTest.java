package synod.bench.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import synod.bench.load.LoadConnection;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.testkit.Ports;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyEncoder;

final class ProbeSessionTest {
    private static final int SESSION_MILLIS = 90_000;
    private static final int PING_XID = -2;

    /** Synod answers pings that a waiting client has not sent. Such an answer would end the measurement of a slow write. */
    @Test
    void aSignOfLifeIsNoAnswer() throws Exception {
        try (ServerSocket server = Ports.listen();
                ProbeSession session = new ProbeSession(
                        List.of(new InetSocketAddress(server.getInetAddress(), server.getLocalPort())),
                        0,
                        SESSION_MILLIS)) {
            FutureTask<Integer> call =
                    new FutureTask<>(() -> session.call(new ClientRequest.Exists(ProbeSession.path("/n"), false)));
            new Thread(call, "client").start();
            ByteWriter out = new ByteWriter(128);
            ReplyEncoder.connected(
                    out,
                    LoadConnection.newSession(SESSION_MILLIS),
                    SESSION_MILLIS,
                    1,
                    Bytes.wrap(new byte[ReplyEncoder.PASSWORD_LENGTH]),
                    false);
            ReplyEncoder.done(out, PING_XID, 1);
            ReplyEncoder.failed(out, 1, 1, ErrorCode.NO_NODE);
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write(out.array(), 0, out.length());

                assertThat(call.get()).isEqualTo(ErrorCode.NO_NODE.code());
            }
        }
    }
}
