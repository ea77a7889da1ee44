package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.ElectionMessage;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.security.ClientCertificate;
import synod.server.security.PeerTls;
import synod.server.security.SelfMade;
import synod.server.security.ServerHosts;
import synod.server.security.Tls;
import synod.testkit.Ports;

/** Tests the attempts to connect to an election port. The links belong to server 2, and the test plays server 1 or 3. */
@Timeout(45)
@Tag("full")
class ElectionLinksTest {
    private static final NodeId LOWER = NodeId.of(1);
    private static final NodeId HIGHER = NodeId.of(3);
    private static final ElectionMessage MESSAGE = new ElectionMessage.SyncState(true, false);

    @TempDir
    private Path folder;

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final Background names = new Background();
    private final ServerLine own = ServerLine.parse(NodeId.of(2), "127.0.0.1:1:" + Ports.free());
    private final ServerSocket other = Ports.listen();
    private final Logger logger = (Logger) LoggerFactory.getLogger("peers");
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            lines.add(line.getFormattedMessage());
        }
    };

    /** Each attempt looks up the address of its server once. */
    private final AtomicInteger lookups = new AtomicInteger();

    private volatile boolean isServing = true;

    ElectionLinksTest() throws IOException {}

    private final class Events implements ElectionEvents {
        @Override
        public ServerLine lineOf(NodeId server) {
            lookups.incrementAndGet();
            return ServerLine.parse(server, "127.0.0.1:1:" + other.getLocalPort());
        }

        @Override
        public List<String> memberHosts() {
            return List.of("127.0.0.1");
        }

        @Override
        public boolean isServing() {
            return isServing;
        }

        @Override
        public void onElectionMessage(NodeId from, ElectionMessage message) {}
    }

    @BeforeEach
    void listen() throws IOException {
        other.setSoTimeout(60_000);
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() throws IOException {
        logger.detachAppender(appender);
        logger.setLevel(null);
        sockets.close();
        names.close();
        other.close();
    }

    private ElectionLinks links(PeerSecurity security) {
        return new ElectionLinks(
                sockets,
                new QuorumLinkSettings(own, false, 1 << 20, 30_000, security),
                new Events(),
                new PeerNames(sockets.loop()));
    }

    private ElectionLinks linksWithTls(long handshakeMillis) throws Exception {
        Tls tls = Tls.open(SelfMade.of("CN=server").settings(folder, ClientCertificate.NEED, handshakeMillis), names);
        return links(tls, false);
    }

    private ElectionLinks links(Tls tls, boolean acceptsPlain) {
        return links(new PeerSecurity(
                new PeerTls(tls, true, acceptsPlain, null), null, new ServerHosts(List.of()), names, names));
    }

    private void send(ElectionLinks links, NodeId to) {
        sockets.loop().submit(() -> links.send(to, MESSAGE)).syncUninterruptibly();
    }

    @Test
    void noAttemptBeginsDuringAHandshake() throws Exception {
        ElectionLinks links = linksWithTls(120_000);
        send(links, HIGHER);
        try (Socket first = other.accept()) {
            assertThat(first.getInputStream().read()).as("a handshake record").isEqualTo(0x16);
            for (int i = 0; i < 32; i++) {
                send(links, HIGHER);
            }
            assertThat(lookups).hasValue(1);
        }
        assertThat(lines.take()).contains("TLS handshake", "has closed the connection");
        // The messages have waited for the next attempt.
        try (Socket second = other.accept()) {
            assertThat(second.getInputStream().read()).isEqualTo(0x16);
        }
    }

    /** ZooKeeper asks for a connection in this way, and without one it cannot join the ensemble. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void helloCountsIfItsConnectionEndsDuringTheCertificateCheck(boolean acceptsPlain) throws Exception {
        SelfMade made = SelfMade.of("CN=server");
        CompletableFuture<Void> closed = new CompletableFuture<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Executor slowChecks = task -> {
            if (isFirst.getAndSet(false)) {
                names.execute(task);
            } else {
                names.execute(() -> {
                    closed.join();
                    awaitReads();
                    task.run();
                });
            }
        };
        links(Tls.open(made.settings(folder, ClientCertificate.NEED, 120_000), slowChecks), acceptsPlain)
                .start();
        var client = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(made.key(), made.certificate())
                .trustManager(made.certificate())
                .build();

        try (Socket asking = client.context()
                .getSocketFactory()
                .createSocket("127.0.0.1", own.electionAddress().port())) {
            asking.getOutputStream()
                    .write(new ElectionHello(LOWER.value(), "127.0.0.1:" + other.getLocalPort())
                            .encoded()
                            .toArray());
        } finally {
            closed.complete(null);
        }

        try (Socket answer = other.accept()) {
            assertThat(answer.getInputStream().read()).as("a handshake record").isEqualTo(0x16);
        }
    }

    /** The event loop polls its sockets between two timers. */
    private void awaitReads() {
        for (int i = 0; i < 3; i++) {
            sockets.loop().schedule(() -> {}, 1, TimeUnit.MILLISECONDS).syncUninterruptibly();
        }
    }

    @Test
    void logNamesAHandshakeThatTakesTooLong() throws Exception {
        send(linksWithTls(50), LOWER);
        assertThat(lines.take()).contains("TLS handshake", "within 50 ms", "handshakeDetectionTimeoutMillis");
    }

    @Test
    void serverWithoutALeaderConnectsAgainAndRepeatsItsMessage() throws Exception {
        isServing = false;
        send(links(PeerSecurity.none()), LOWER);
        int hello = new ElectionHello(2, own.electionAddress().toString()).length();
        for (int connection = 0; connection < 3; connection++) {
            try (Socket socket = other.accept()) {
                assertThat(socket.getInputStream().readNBytes(hello + 1)).hasSize(hello + 1);
            }
        }
    }

    @Test
    void questionClosesOnlyAConnectionThatIsOlder() throws Exception {
        ElectionLinks links = links(PeerSecurity.none());
        links.start();
        try (Socket early = connect();
                Socket first = connect()) {
            ask(first);
            try (Socket answer = other.accept()) {
                assertThat(answer.getInputStream().read()).isNotNegative();
                ask(early);
                assertThat(sockets.loop().submit(lookups::get).get())
                        .as("two questions and one attempt")
                        .isEqualTo(3);

                try (Socket late = connect()) {
                    ask(late);
                }
                answer.getInputStream().readAllBytes();
                other.accept().close();
            }
        }
    }

    private Socket connect() throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(), own.electionAddress().port());
    }

    private static void ask(Socket socket) throws IOException {
        socket.getOutputStream()
                .write(new ElectionHello(1, "127.0.0.1:1").encoded().toArray());
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
}
