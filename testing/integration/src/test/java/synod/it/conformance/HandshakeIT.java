package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.conformance.Requests.createZnode;
import static synod.it.conformance.Requests.isThere;
import static synod.it.conformance.Requests.requireOk;
import static synod.it.conformance.Requests.toSet;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.Shape;
import synod.testkit.SharesServers;

/** Tests of new sessions and reconnects on one server. */
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
@SharesServers
@Tag("full")
class HandshakeIT extends ConformanceTestCase {
    HandshakeIT(Shape shape) {
        super(shape);
    }

    static void assertRefused(ConnectResponse response) {
        assertThat(response.getTimeOut()).isZero();
        assertThat(response.getSessionId()).isZero();
        assertThat(response.getPasswd()).isEqualTo(new byte[16]);
    }

    @Test
    void item001SessionTimeoutIsLimitedByTicks() throws IOException {
        int[][] askedAndGiven = {
            {0, 2 * TICK_MILLIS},
            {1, 2 * TICK_MILLIS},
            {2 * TICK_MILLIS, 2 * TICK_MILLIS},
            {3_210, 3_210},
            {20 * TICK_MILLIS, 20 * TICK_MILLIS},
            {20 * TICK_MILLIS + 1, 20 * TICK_MILLIS},
            {Integer.MAX_VALUE, 20 * TICK_MILLIS},
            {-1, 2 * TICK_MILLIS}
        };
        // The shared servers grant longer sessions than the default.
        Cluster own = Cluster.start(shape(), TICK_MILLIS, List.of());
        for (int[] each : askedAndGiven) {
            try (RawClient client = new RawClient(own.servers().get(0))) {
                assertThat(client.handshake(each[0]).getTimeOut())
                        .as("requested %d", each[0])
                        .isEqualTo(each[1]);
            }
        }
    }

    @Test
    void item003ReplyHasTheReadOnlyByteIfTheRequestHasIt() throws IOException {
        byte[] request = RawClient.bytes(new ConnectRequest(0, 0, 5_000, 0, new byte[16], false));
        assertThat(request).hasSize(45);
        try (RawClient modern = new RawClient(server());
                RawClient old = new RawClient(server())) {
            modern.sendFrame(request);
            assertThat(modern.receiveFrame()).hasSize(37).endsWith(0);
            old.sendFrame(Arrays.copyOf(request, 44));
            assertThat(old.receiveFrame()).hasSize(36);
        }
    }

    @Test
    void item004ClientReconnectsWithIdAndPassword() throws IOException {
        try (RawClient first = new RawClient(server());
                RawClient second = new RawClient(server())) {
            ConnectResponse begun = first.handshake(8_000);
            assertThat(begun.getSessionId()).isNotZero();
            assertThat(begun.getPasswd()).hasSize(16).isNotEqualTo(new byte[16]);
            first.disconnect();
            ConnectResponse again = second.handshake(8_000, begun.getSessionId(), begun.getPasswd());
            assertThat(again).isEqualTo(begun);
        }
    }

    @Test
    void item005WrongPasswordIsRefusedAndTheSessionStays() throws IOException {
        try (RawClient owner = new RawClient(server());
                RawClient intruder = new RawClient(server());
                RawClient again = new RawClient(server())) {
            ConnectResponse session = owner.handshake(8_000);
            createZnode(owner, root + "/e", CreateMode.EPHEMERAL);
            byte[] wrong = session.getPasswd().clone();
            wrong[15] ^= 1;
            assertRefused(intruder.handshake(8_000, session.getSessionId(), wrong));
            assertThat(intruder.bytesUntilClosed()).isZero();

            // ZooKeeper also closes the owner's connection, so the owner must reconnect.
            assertThat(again.handshake(8_000, session.getSessionId(), session.getPasswd()))
                    .isEqualTo(session);
            assertThat(isThere(again, root + "/e")).isTrue();
            createZnode(again, root + "/later", CreateMode.EPHEMERAL);
        }
    }

    @Test
    void item006UnknownSessionIsRefused() throws IOException {
        try (RawClient client = new RawClient(server())) {
            assertRefused(client.handshake(8_000, 0x1234567L, new byte[16]));
            assertThat(client.bytesUntilClosed()).isZero();
        }
    }

    /** Uses a separate server, because the end of another session would change the zxid. */
    @Test
    void item007ClientWithALaterZxidIsRefused() throws IOException {
        try (Cluster alone = Cluster.start(shape());
                RawClient witness = raw(alone.servers().get(0));
                RawClient ahead = new RawClient(alone.servers().get(0));
                RawClient level = new RawClient(alone.servers().get(0))) {
            long zxid = witness.call(-2, OpCode.ping).header().getZxid();
            ahead.sendFrame(RawClient.bytes(new ConnectRequest(0, zxid + 1, 8_000, 0, new byte[16], false)));
            assertThat(ahead.bytesUntilClosed()).isZero();
            assertThat(level.handshake(new ConnectRequest(0, zxid, 8_000, 0, new byte[16], false))
                            .getSessionId())
                    .isNotZero();
        }
    }

    @Test
    void item008NewConnectionReplacesTheOldOne() throws IOException {
        try (RawClient older = new RawClient(server());
                RawClient newer = new RawClient(server())) {
            ConnectResponse session = older.handshake(8_000);
            createZnode(older, root + "/e", CreateMode.EPHEMERAL);
            assertThat(newer.handshake(8_000, session.getSessionId(), session.getPasswd()))
                    .isEqualTo(session);
            assertThat(older.bytesUntilClosed()).isZero();
            assertThat(isThere(newer, root + "/e")).isTrue();
            createZnode(newer, root + "/later", CreateMode.EPHEMERAL);
        }
    }

    @Test
    void item024NewSessionNeedsNoPassword() throws IOException {
        try (RawClient client = new RawClient(server())) {
            // The password can be null, although the record has no such annotation.
            ConnectRequest request = new ConnectRequest();
            request.setTimeOut(8_000);
            ConnectResponse response = client.handshake(request);
            assertThat(response.getSessionId()).isNotZero();
            assertThat(response.getPasswd()).hasSize(16);
            assertThat(isThere(client, root)).isTrue();
        }
    }

    @Test
    void item025OldClientCanReadAndWrite() throws IOException {
        byte[] request = RawClient.bytes(new ConnectRequest(0, 0, Clients.TIMEOUT_MILLIS, 0, new byte[16], false));
        try (RawClient old = new RawClient(server())) {
            old.sendFrame(Arrays.copyOf(request, 44));
            assertThat(old.receiveFrame()).hasSize(36);
            assertThat(createZnode(old, root + "/old", CreateMode.PERSISTENT)).isEqualTo(root + "/old");
            requireOk(old.call(2, OpCode.setData, toSet(root + "/old", 0)));
            assertThat(Requests.stat(old, root + "/old").getVersion()).isEqualTo(1);
            requireOk(old.call(3, OpCode.delete, Requests.toDelete(root + "/old")));
            assertThat(isThere(old, root + "/old")).isFalse();
        }
    }
}
