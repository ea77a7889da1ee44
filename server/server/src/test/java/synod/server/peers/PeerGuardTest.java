package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.LoginPacket;
import synod.replica.wire.quorum.LoginPacket.Status;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.security.PeerLogins;
import synod.server.security.PeerSaslSettings;
import synod.server.security.SaslConfigurationException;
import synod.server.security.ServerHosts;
import synod.testkit.Ports;

/** Tests of logins with DIGEST-MD5 on real connections. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // The recorded events show the result of each write.
final class PeerGuardTest {
    private static final String HOST = "127.0.0.1";
    private static final String MESSAGE = "the first message";
    private static final String HIDDEN = "never active";
    private static final Bytes HELLO = new ElectionHello(3, "c:3888").encoded();
    private static final String JAAS = """
            QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="right"; };
            QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="%s" password="%s"; };
            """;

    /** The rounds in which an ensemble switches SASL on. */
    enum Round {
        OFF,
        ENABLED,
        LOGS_IN,
        REQUIRED
    }

    @TempDir
    private Path folder;

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final Background threads = new Background();
    private final BlockingQueue<String> accepted = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        threads.close();
        sockets.close();
    }

    private PeerLogins logins(Round round, String jaas) throws IOException {
        Path file = Files.writeString(folder.resolve("jaas.conf"), jaas);
        return new PeerLogins(
                new PeerSaslSettings(
                        file.toString(),
                        "QuorumServer",
                        "QuorumLearner",
                        round != Round.ENABLED,
                        round == Round.REQUIRED,
                        "zk/_HOST",
                        false),
                new ServerHosts(List.of()),
                Clock.systemUTC());
    }

    private PeerGuard guard(Round round, String user, String password, Executor executor) throws IOException {
        PeerLogins logins = round == Round.OFF ? null : logins(round, JAAS.formatted(user, password));
        return new PeerGuard(new PeerSecurity(null, logins, new ServerHosts(List.of()), executor, executor), List::of);
    }

    /** Reports at the end of a connection what it has received. With a text, it sends that and closes. */
    private static final class Recorder extends ChannelInboundHandlerAdapter {
        private final StringBuilder received = new StringBuilder();
        private final Consumer<String> result;
        private final String sent;
        private boolean wasActive;

        Recorder(String sent, Consumer<String> result) {
            this.sent = sent;
            this.result = result;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            wasActive = true;
            if (!sent.isEmpty()) {
                context.writeAndFlush(Unpooled.copiedBuffer(sent, StandardCharsets.ISO_8859_1))
                        .addListener(done -> context.close());
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            received.append(in.toString(StandardCharsets.ISO_8859_1));
            in.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            result.accept(wasActive ? received.toString() : HIDDEN + received);
        }
    }

    private static ChannelInitializer<SocketChannel> initializer(Consumer<SocketChannel> setup) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                setup.accept(channel);
            }
        };
    }

    private int listen(Round round, boolean isElection, Executor executor) throws IOException {
        PeerGuard guard = guard(round, "peer", "right", executor);
        var bound = sockets.listen(new HostPort(HOST, 0), -1, initializer(channel -> {
            guard.accept(channel, isElection ? PeerGuard.Port.ELECTION : PeerGuard.Port.PEER);
            channel.pipeline().addLast(new Recorder("", accepted::add));
        }));
        return ((InetSocketAddress) bound.syncUninterruptibly().channel().localAddress()).getPort();
    }

    private CompletableFuture<String> dial(PeerGuard guard, int port, Bytes greeting) {
        CompletableFuture<String> result = new CompletableFuture<>();
        new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.stream())
                .handler(initializer(channel -> {
                    guard.dial(channel, new HostPort(HOST, port), greeting);
                    channel.pipeline().addLast(new Recorder(MESSAGE, result::complete));
                }))
                .connect(HOST, port)
                .syncUninterruptibly();
        return result;
    }

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({
        "OFF, ENABLED, peer, right, true",
        "ENABLED, OFF, peer, right, true",
        "ENABLED, LOGS_IN, peer, right, true",
        "LOGS_IN, ENABLED, peer, right, true",
        "LOGS_IN, REQUIRED, peer, right, true",
        "REQUIRED, LOGS_IN, peer, right, true",
        "REQUIRED, REQUIRED, peer, right, true",
        "OFF, REQUIRED, peer, right, false",
        "ENABLED, REQUIRED, peer, right, false",
        "REQUIRED, REQUIRED, peer, wrong, false",
        "REQUIRED, REQUIRED, other, right, false",
        "LOGS_IN, ENABLED, peer, wrong, false"
    })
    void onlyAnAllowedServerGetsThrough(Round dialling, Round accepting, String user, String password, boolean passes)
            throws Exception {
        for (Bytes greeting : List.of(Bytes.EMPTY, HELLO)) {
            int port = listen(accepting, greeting.length() > 0, threads);

            dial(guard(dialling, user, password, threads), port, greeting).get();

            assertThat(accepted.take()).isEqualTo(passes ? text(greeting) + MESSAGE : HIDDEN);
        }
    }

    @ParameterizedTest
    @CsvSource({"LOGS_IN, true", "REQUIRED, false"})
    void aHelloAloneCountsOnlyIfNoLoginIsRequired(Round round, boolean passes) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listen(round, true, threads))) {
            socket.getOutputStream().write(HELLO.toArray());
        }
        assertThat(accepted.take()).isEqualTo(passes ? text(HELLO) : HIDDEN);
    }

    @Test
    void aServerThatOnlyClaimsSuccessGetsNoMessage() throws Exception {
        try (ServerSocket listener = Ports.listen()) {
            var result = dial(guard(Round.REQUIRED, "peer", "right", threads), listener.getLocalPort(), Bytes.EMPTY);
            try (Socket socket = listener.accept()) {
                String challenge = "realm=\"r\",nonce=\"abc\",charset=utf-8,algorithm=md5-sess";
                socket.getOutputStream().write(packet(Status.SUCCEEDED, challenge));

                assertThat(result.get()).isEqualTo(HIDDEN);
            }
        }
    }

    private static byte[] packet(Status status, String token) {
        return new LoginPacket(status, Bytes.wrap(token.getBytes(StandardCharsets.UTF_8)))
                .encoded()
                .toArray();
    }

    @ParameterizedTest
    @CsvSource({"7, 0", "0, -2", "0, 65537", "0, 2147483647"})
    void anInvalidPacketIsAnsweredWithAFailure(int status, int length) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listen(Round.REQUIRED, false, threads))) {
            byte[] header = packet(Status.CONTINUES, "");
            ByteBuffer.wrap(header).putInt(8, status).putInt(12, length);
            socket.getOutputStream().write(header);

            assertThat(new DataInputStream(socket.getInputStream()).readAllBytes())
                    .isEqualTo(packet(Status.FAILED, ""));
        }
        assertThat(accepted.take()).isEqualTo(HIDDEN);
    }

    @Test
    void bytesThatArriveWhileTheMechanismIsBusyHaveALimit() throws Exception {
        BlockingQueue<Runnable> neverRun = new LinkedBlockingQueue<>();
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), listen(Round.REQUIRED, false, neverRun::add))) {
            socket.getOutputStream().write(packet(Status.CONTINUES, ""));
            neverRun.take();
            socket.getOutputStream().write(new byte[LoginGate.MAX_HELD_BYTES + 1]);

            assertThat(socket.getInputStream().readAllBytes()).isEqualTo(packet(Status.FAILED, ""));
            assertThat(neverRun).isEmpty();
        }
    }

    @Test
    void idleConnectionsDoNotKeepAServerOut() throws Exception {
        int port = listen(Round.REQUIRED, false, threads);
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < PeerGuard.MAX_WAITING; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            dial(guard(Round.REQUIRED, "peer", "right", threads), port, Bytes.EMPTY)
                    .get();

            assertThat(List.of(accepted.take(), accepted.take())).containsExactly(HIDDEN, MESSAGE);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "QuorumServer, Other, 'no section QuorumServer, which quorum.auth.enableSasl=true needs'",
        "QuorumLearner, Other, name another with quorum.auth.learner.saslLoginContext",
        "user_peer, peer, section QuorumServer has no user",
        "password, word, section QuorumLearner has no login"
    })
    void anIncompleteFileStopsTheStart(String part, String replacement, String message) {
        assertThatThrownBy(() -> logins(Round.ENABLED, JAAS.replace(part, replacement)))
                .isInstanceOf(SaslConfigurationException.class)
                .hasMessageContaining(message);
    }
}
