package synod.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.NotificationCodec;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.ServerState;
import synod.zab.ZabMembers;

/** A stranger sends damaged bytes to the election ports and the quorum ports of running servers. */
@Tag("full")
final class ZabPortsTest extends ServersTestCase {
    private static final int STRANGER = 200;
    private static final int FOLLOWER_INFO = 11;
    private static final int ROUNDS = 200;

    private final Random random = new Random(1);

    @Test
    void ensembleSurvivesDamagedBytes() throws Exception {
        List<Integer> ports = Stream.generate(Ports::free).limit(6).toList();
        StringBuilder lines = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            lines.append("server.%d=127.0.0.1:%d:%d\n".formatted(id, ports.get(id - 1), ports.get(id + 2)));
        }
        for (int id = 1; id <= 3; id++) {
            start(ZooCfg.member(folder.resolve("zab" + id), id).with("synod.protocol=zab", lines.toString()));
        }
        awaitServing();

        for (int round = 0; round < ROUNDS; round++) {
            send(ports.get(round % 3), followerInfo());
            send(ports.get(3 + round % 3), helloAndVote(lines.toString()));
        }

        for (Server server : servers) {
            await(server::isServing);
            try (Wire wire = session(server)) {
                write(wire, "/" + server.clientPort(), "data");
            }
        }
    }

    private static byte[] followerInfo() {
        ByteBuffer packet = ByteBuffer.allocate(40).putInt(FOLLOWER_INFO).putLong(0);
        return packet.putInt(20)
                .putLong(STRANGER)
                .putInt(0x10000)
                .putLong(0)
                .putInt(-1)
                .array();
    }

    private static byte[] helloAndVote(String lines) {
        ZabMembers members = new ZabMembers(0, ServerList.parse(lines).membership());
        Message.Notification vote =
                new Message.Notification(ServerState.LOOKING, new ElectionVote(STRANGER, 0, 1, 0), members);
        ByteWriter out = new ByteWriter(256);
        out.write(new ElectionHello(STRANGER, "127.0.0.1:1").encoded());
        out.write(NotificationCodec.encode(new ElectionMessage.SyncState(true, true)));
        out.write(NotificationCodec.encode(new ElectionMessage.Vote(vote, null)));
        return out.toBytes().toArray();
    }

    /** Changes some bytes, sends them, and waits until the server has read them and has closed the connection. */
    private void send(int port, byte[] bytes) throws IOException {
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            // The ports trust the number of a member, so no byte may become one.
            bytes[random.nextInt(bytes.length)] = (byte) (4 + random.nextInt(252));
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            try {
                socket.getOutputStream().write(bytes);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (SocketException reset) {
                // The server has refused the bytes before their end.
            }
        }
    }
}
