package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.HostPort;
import synod.server.gateway.keeper.ClientBlocks;
import synod.server.net.Sockets;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Wire;

@Timeout(60)
@Tag("full")
final class ClientGatewayTest {
    private static final byte[] CONNECT = new byte[45];
    private static final HostPort LOCAL = new HostPort("127.0.0.1", 0);

    private Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private EchoNode node = new EchoNode(sockets);
    private ClientGateway gateway = new ClientGateway(sockets, settings(100, 1 << 20, 10_000, "*"), node, node);
    private int port;

    private static GatewaySettings settings(int perAddress, int maxFrame, long handshakeMillis, String whitelist) {
        return new GatewaySettings(
                LOCAL, -1, perAddress, 0, maxFrame, 1 << 20, 64 << 10, handshakeMillis, false, List.of(whitelist));
    }

    private void start(GatewaySettings settings) throws IOException {
        gateway = new ClientGateway(sockets, settings, node, node);
        node.connect(gateway);
        port = gateway.start().plain();
    }

    @AfterEach
    void stop() {
        gateway.stopAccepting();
        sockets.loop().submit(gateway::closeAll).awaitUninterruptibly();
        sockets.close();
    }

    private <T> T onLoop(Callable<T> question) {
        return sockets.loop().submit(question).syncUninterruptibly().getNow();
    }

    private Wire connected() throws IOException {
        Wire wire = new Wire(port);
        wire.sendFrame(CONNECT);
        assertThat(wire.receiveFrame()).hasSize(37);
        return wire;
    }

    private static byte[] request(int xid, int type, int bytes) {
        return ByteBuffer.allocate(8 + bytes).putInt(xid).putInt(type).array();
    }

    private static int xidOf(byte[] reply) {
        return ByteBuffer.wrap(reply).getInt();
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void carriesFramesBothWays(Sockets.Kind kind) throws IOException {
        start(kind, settings(100, 1 << 20, 10_000, "srvr"));
        try (Wire wire = connected()) {
            for (int xid = 1; xid <= 500; xid++) {
                wire.sendFrame(request(xid, 4, xid % 7 == 0 ? 70_000 : xid));
            }
            for (int xid = 1; xid <= 500; xid++) {
                assertThat(xidOf(wire.receiveFrame())).isEqualTo(xid);
            }
        }
    }

    /** Returns a handshake of ClickHouse. Its length does not count the options. */
    private static byte[] handshake(int version, byte... options) {
        return ByteBuffer.allocate(49 + options.length)
                .putInt(45)
                .putInt(version)
                .put(options)
                .putLong(9)
                .putInt(30_000)
                .putLong(0)
                .putInt(16)
                .array();
    }

    @Test
    void carriesLongXidsOfClickHouse() throws IOException {
        start(settings(100, 1 << 20, 10_000, "srvr"));
        try (Wire wire = new Wire(port)) {
            for (byte one : handshake(11, (byte) 0)) {
                wire.sendRaw(new byte[] {one});
            }
            assertThat(xidOf(wire.receiveFrame())).as("the version").isEqualTo(11);
            assertThat(onLoop(() -> node.received.get(0).toArray())).isEqualTo(Arrays.copyOfRange(handshake(0), 4, 49));
            for (long xid : new long[] {1, 1L << 30, 1L << 32, Long.MAX_VALUE}) {
                wire.sendFrame(
                        ByteBuffer.allocate(70_000).putLong(xid).putInt(4).array());
                assertThat(ByteBuffer.wrap(wire.receiveFrame()).getLong()).isEqualTo(xid);
            }
        }
    }

    private Wire compressed(byte[] handshake) throws IOException {
        Wire wire = new Wire(port);
        wire.sendRaw(handshake);
        assertThat(xidOf(wire.receiveFrame())).as("the version").isEqualTo(handshake[7]);
        return wire;
    }

    private static byte[] framed(byte[] body) {
        return ByteBuffer.allocate(4 + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    @ParameterizedTest
    @CsvSource({"10, '', 4", "11, 01, 8", "12, 0001, 4", "12, 0101, 8"})
    void carriesCompressedFramesOfEachVersion(int version, String options, int xidBytes) throws IOException {
        start(settings(100, 4 << 20, 10_000, "srvr"));
        try (Wire wire = compressed(handshake(version, HexFormat.of().parseHex(options)))) {
            for (int length : new int[] {16, 16_384, 70_000, 2_500_000, 20}) {
                node.replyBytes = length;
                ByteBuffer message = ByteBuffer.allocate(4 + length + (version == 12 ? 1 : 0));
                byte[] half = new byte[length / 4];
                new Random(length).nextBytes(half);
                message.putInt(length).putInt(xidBytes, length).put(4 + length - half.length, half);
                wire.sendRaw(ClientBlocks.of(message.array()));

                ByteBuffer reply = ClientBlocks.readFrame(wire);
                assertThat(reply.remaining()).isEqualTo(xidBytes + length);
                assertThat(reply.getInt(xidBytes)).as("the xid").isEqualTo(length);
                byte[] received =
                        onLoop(() -> node.received.get(node.received.size() - 1).toArray());
                assertThat(received).hasSize(length + 4 - xidBytes).endsWith(half);
                assertThat(onLoop(() -> gateway.requests().bytes())).isZero();
            }
        }
    }

    @Test
    void closesConnectionAfterDamagedBlock() throws IOException {
        start(settings(100, 1 << 20, 10_000, "srvr"));
        try (Wire wire = compressed(handshake(10))) {
            byte[] block = ClientBlocks.of(framed(request(1, 4, 100_000)));
            block[0]++;
            wire.sendRaw(block);
            assertThat(wire.isClosedByServer()).isTrue();
        }
        assertThat(onLoop(() -> node.received)).as("the handshake").hasSize(1);
        assertThat(onLoop(() -> gateway.requests().bytes())).isZero();
    }

    /** Some kilobytes, which arrive in one read, hold many times the memory for requests. */
    @ParameterizedTest
    @CsvSource({"AUTO, 300000, 1, 20", "AUTO, 10000, 1, 500", "NIO, 10000, 1, 500", "AUTO, 1000, 100, 50"})
    void decompressesOnlyWhileThereIsMemory(Sockets.Kind kind, int bytes, int framesInBlock, int blocks)
            throws IOException {
        start(kind, settings(100, 1 << 20, 10_000, "srvr"));
        node.isQuiet = true;
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (int block = 0; block < blocks; block++) {
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            for (int i = 1; i <= framesInBlock; i++) {
                frames.writeBytes(framed(request(block * framesInBlock + i, 4, bytes)));
            }
            sent.writeBytes(ClientBlocks.of(frames.toByteArray()));
        }
        try (Wire wire = compressed(handshake(10))) {
            wire.sendRaw(sent.toByteArray());
            awaitOnLoop(() -> gateway.requests().waitingConnections() == 1);
            assertThat(onLoop(() -> (long) bytes * (node.received.size() - 1))).isBetween(1L, 1L << 20);
            assertThat(onLoop(() -> gateway.requests().bytes())).isLessThan(1 << 20);

            sockets.loop().execute(node::answerLate);
            for (int xid = 1; xid <= blocks * framesInBlock; xid++) {
                assertThat(ClientBlocks.readFrame(wire).getInt(4)).isEqualTo(xid);
            }
            assertThat(onLoop(() -> gateway.requests().bytes())).isZero();
            wire.sendRaw(ClientBlocks.of(framed(request(7, 4, 0))));
            assertThat(ClientBlocks.readFrame(wire).getInt(4)).isEqualTo(7);
        }
    }

    private void start(Sockets.Kind kind, GatewaySettings settings) throws IOException {
        sockets.close();
        sockets = Sockets.open(kind);
        node = new EchoNode(sockets);
        start(settings);
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void keepsOrderOfRepliesThatWait(Sockets.Kind kind) throws IOException {
        start(kind, settings(100, 1 << 20, 10_000, "srvr"));
        node.replyBytes = 400_000;
        try (Wire lazy = connected();
                Wire other = connected()) {
            for (int xid = 1; xid <= 40; xid++) {
                lazy.sendFrame(request(xid, 4, 0));
            }
            // The replies have 16 MB, more than the socket takes. The gateway serves the others meanwhile.
            awaitOnLoop(() -> hasBacklog());
            other.sendFrame(request(1, 4, 0));
            assertThat(xidOf(other.receiveFrame())).isEqualTo(1);
            for (int xid = 1; xid <= 40; xid++) {
                assertThat(xidOf(lazy.receiveFrame())).isEqualTo(xid);
            }
            // The client reads again and gets all waiting replies.
            lazy.sendFrame(request(41, 4, 0));
            assertThat(xidOf(lazy.receiveFrame())).isEqualTo(41);
            assertThat(onLoop(() -> hasBacklog())).isFalse();
        }
        awaitOpen(0);
    }

    private boolean hasBacklog() {
        boolean[] found = new boolean[1];
        gateway.connections().forEach(connection -> found[0] |= !connection.isWritable());
        return found[0];
    }

    @ParameterizedTest
    @MethodSource("synod.server.gateway.Transports#available")
    void forgetsClientThatLeavesDuringReplies(Sockets.Kind kind) throws IOException {
        start(kind, settings(100, 1 << 20, 10_000, "srvr"));
        node.replyBytes = 400_000;
        try (Wire lazy = connected()) {
            for (int xid = 1; xid <= 40; xid++) {
                lazy.sendFrame(request(xid, 4, 0));
            }
            awaitOnLoop(() -> hasBacklog());
        }
        awaitOpen(0);
        assertThat(onLoop(gateway::outstanding)).isZero();
        assertThat(onLoop(() -> List.copyOf(node.gone))).hasSize(1);
    }

    @Test
    void takesBytesOneByOne() throws IOException {
        start(settings(100, 1 << 20, 10_000, "srvr"));
        try (Wire wire = new Wire(port)) {
            ByteBuffer bytes = ByteBuffer.allocate(4 + 45 + 4 + 8);
            bytes.putInt(45).put(CONNECT).putInt(8).putInt(3).putInt(11);
            for (byte each : bytes.array()) {
                wire.sendRaw(new byte[] {each});
            }
            assertThat(wire.receiveFrame()).hasSize(37);
            assertThat(xidOf(wire.receiveFrame())).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, 0, 7, 4097, Integer.MAX_VALUE, 0x61626364})
    void closesConnectionAfterInvalidLength(int length) throws IOException {
        start(settings(100, 4096, 10_000, "srvr"));
        try (Wire fresh = new Wire(port)) {
            fresh.sendRaw(ByteBuffer.allocate(4).putInt(length).array());
            assertThat(fresh.isClosedByServer()).isTrue();
        }
        try (Wire open = connected()) {
            open.sendRaw(ByteBuffer.allocate(4).putInt(length).array());
            assertThat(open.isClosedByServer()).isTrue();
        }
    }

    @Test
    void acceptsFrameOfMaximumLength() throws IOException {
        start(settings(100, 4096, 10_000, "srvr"));
        try (Wire wire = connected()) {
            wire.sendFrame(request(1, 4, 4096 - 8));
            assertThat(xidOf(wire.receiveFrame())).isEqualTo(1);
        }
    }

    @Test
    void closesConnectionAboveLimit() throws IOException {
        start(settings(2, 4096, 10_000, "srvr"));
        try (Wire first = connected();
                Wire second = connected();
                Wire third = new Wire(port)) {
            assertThat(third.isClosedByServer()).isTrue();
            first.sendFrame(request(1, 99, 0));
            assertThat(xidOf(first.receiveFrame())).isEqualTo(1);
            assertThat(first.isClosedByServer()).isTrue();
            // The gateway frees the place when the event loop has seen the end of the connection.
            awaitOpen(1);
            try (Wire fourth = connected()) {
                assertThat(fourth.localPort()).isPositive();
            }
            assertThat(second.localPort()).isPositive();
        }
    }

    private void awaitOpen(int expected) {
        awaitOnLoop(() -> gateway.connections().size() == expected);
    }

    private void awaitOnLoop(Callable<Boolean> condition) {
        Await.until(() -> onLoop(condition));
    }

    @Test
    void closesConnectionWithoutSession() throws IOException {
        start(settings(100, 4096, 50, "srvr"));
        try (Wire silent = new Wire(port);
                Wire half = new Wire(port);
                Wire open = connected()) {
            half.sendRaw(new byte[] {0, 0, 0});
            assertThat(silent.isClosedByServer()).isTrue();
            assertThat(half.isClosedByServer()).isTrue();
            open.sendFrame(request(5, 11, 0));
            assertThat(xidOf(open.receiveFrame())).isEqualTo(5);
        }
    }

    @Test
    void sendsAllRepliesBeforeClosing() throws IOException {
        start(settings(100, 4096, 10_000, "srvr"));
        node.replyBytes = 300_000;
        try (Wire wire = connected()) {
            for (int xid = 1; xid <= 9; xid++) {
                wire.sendFrame(request(xid, 4, 0));
            }
            wire.sendFrame(request(10, 99, 0));
            for (int xid = 1; xid <= 10; xid++) {
                assertThat(wire.receiveFrame()).hasSize(300_000);
            }
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void stopsReadingClientThatDoesNotRead() throws IOException {
        start(settings(100, 1 << 20, 10_000, "srvr"));
        node.replyBytes = 100_000;
        try (Wire greedy = connected()) {
            int sent = 0;
            List<byte[]> replies = new ArrayList<>();
            while (sent < 200) {
                greedy.sendFrame(request(++sent, 4, 0));
            }
            // The replies have 20 MB. The gateway keeps only about 1 MiB of them in memory.
            while (onLoop(() -> gateway.connections().size()) == 1 && replies.size() < sent) {
                replies.add(greedy.receiveFrame());
            }
            assertThat(replies).hasSize(200);
            assertThat(xidOf(replies.get(199))).isEqualTo(200);
        }
    }

    @Test
    void stopsReadingWhileRequestsUseTooMuchMemory() throws IOException {
        start(settings(100, 1 << 20, 10_000, "srvr"));
        node.isQuiet = true;
        try (Wire wire = connected()) {
            Thread sender = new Thread(() -> {
                try {
                    for (int xid = 1; xid <= 64; xid++) {
                        wire.sendFrame(request(xid, 4, 500_000));
                    }
                } catch (IOException e) {
                    // The test closes the connection in the meantime.
                    Thread.currentThread().interrupt();
                }
            });
            sender.setDaemon(true);
            sender.start();
            awaitOnLoop(() -> gateway.requests().waitingConnections() == 1);
            long bytes = onLoop(() -> {
                long sum = 0;
                for (synod.kernel.Bytes frame : node.received) {
                    sum += frame.length();
                }
                return sum;
            });
            // The limit is 1 MiB, and one more read of the socket may follow.
            assertThat(bytes).isLessThan(4 << 20);
            // The gateway does not see the end of a connection that it does not read, so close it here.
            sockets.loop().submit(gateway::closeAll).awaitUninterruptibly();
            awaitOpen(0);
        }
        assertThat(onLoop(gateway::outstanding)).isZero();
        assertThat(onLoop(() -> gateway.requests().bytes())).isZero();
    }

    @Test
    void reportsOnlyConnectionsThatSentBytes() throws IOException {
        start(settings(100, 4096, 10_000, "ruok"));
        try (Wire probe = new Wire(port)) {
            assertThat(probe.localPort()).isPositive();
        }
        assertThat(FourLetters.ask(port, "ruok")).isEqualTo("imok");
        connected().close();
        awaitOpen(0);
        assertThat(onLoop(() -> List.copyOf(node.gone))).hasSize(1);
    }
}
