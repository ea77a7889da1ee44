package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.server.config.AdminSettings;
import synod.server.net.ConnectionBudget;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.PortQuota;
import synod.server.net.PortQuota.Limit;
import synod.server.net.Sockets;
import synod.testkit.Ports;

/** Tests of the HTTP server, with clients that use plain sockets. */
@Timeout(60)
@Tag("full")
final class AdminServerTest {
    private static final int BODY_BYTES = 1 << 20;

    /** It has 1,000 bytes, and pieces of an answer end at all places of it. */
    private static final String LINE = "a" + "\ud83d\ude00".repeat(249) + "bcd";

    /** The bodies of one address may have 4 MiB, and its unread answers 40 MiB. */
    private static final MemoryBudget MEMORY = new MemoryBudget(840_000_000, 1_260_000_000);

    /** The port has 48 connections. Commands may have 18 of them, and 12 from one address. */
    private final PortQuota quota = new ConnectionBudget(480, MEMORY, Set.of(Port.ADMIN), false).quota(Port.ADMIN);

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final List<Socket> opened = new ArrayList<>();
    private final Source source = new Source();
    private final BlockingQueue<Consumer<AdminAnswer>> unanswered = new LinkedBlockingQueue<>();
    private volatile boolean isServing = true;
    private int port;
    private @Nullable AdminServer server;

    /** Body with a known pattern, which can end before its announced length. */
    private static final class Source implements AdminStream {
        private static final int LENGTH = 20_000_000;
        private final AtomicLong read = new AtomicLong();
        private final CountDownLatch closed = new CountDownLatch(1);
        private volatile long available = LENGTH;

        @Override
        public long length() {
            return LENGTH;
        }

        @Override
        public void read(long offset, int max, Consumer<Bytes> then) {
            byte[] piece = new byte[(int) Math.max(0, Math.min(max, available - offset))];
            for (int i = 0; i < piece.length; i++) {
                piece[i] = (byte) ((offset + i) % 251);
            }
            read.addAndGet(piece.length);
            then.accept(Bytes.wrap(piece));
        }

        @Override
        public void close() {
            assertThat(closed.getCount()).isEqualTo(1);
            closed.countDown();
        }
    }

    private void start(long idleMillis) {
        List<AdminCommand> commands = List.of(
                new AdminCommand(
                        List.of("echo", "e"),
                        false,
                        (request, then) -> then.accept(AdminAnswer.of(Map.of("said", request.arguments())))),
                new AdminCommand(List.of("always"), true, (request, then) -> then.accept(AdminAnswer.of(Map.of()))),
                new AdminCommand(
                        List.of("refused"),
                        true,
                        (request, then) -> then.accept(new AdminAnswer(503, Map.of(), "not today"))),
                new AdminCommand(
                        List.of("upload"), true, true, 0, (request, then) -> then.accept(AdminAnswer.ofStatus(503))),
                new AdminCommand(List.of("/slow"), true, false, BODY_BYTES, (request, then) -> unanswered.add(then)),
                new AdminCommand(
                        List.of("repeat"),
                        true,
                        (request, then) -> then.accept(AdminAnswer.of(Map.of(
                                "lines",
                                Collections.nCopies(
                                        Integer.parseInt(request.arguments().getOrDefault("n", "")), LINE))))),
                new AdminCommand(
                        List.of("long"),
                        true,
                        (request, then) -> then.accept(AdminAnswer.ofHeaders(Map.of("last_zxid", "0x1"), source))));
        AdminSettings settings = new AdminSettings(new HostPort("127.0.0.1", 0), "/commands", idleMillis);
        AdminServer made = new AdminServer(
                sockets,
                settings,
                Map.of("/health", (accept, login) -> new AdminPage.Text(200, "text/plain", "ok")),
                new AdminServer.Commands(sockets.loop(), commands, () -> isServing),
                null,
                quota,
                MEMORY);
        port = made.start();
        server = made;
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : opened) {
            socket.close();
        }
        AdminServer running = server;
        if (running != null) {
            running.close();
        }
        sockets.close();
    }

    private Socket open() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        opened.add(socket);
        return socket;
    }

    /** Sends a text and returns everything that the server sends back. */
    private String send(String text) throws IOException {
        Socket socket = open();
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        InputStream in = socket.getInputStream();
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    private String request(String method, String path) throws IOException {
        return send(method + " " + path + " HTTP/1.1\r\nHost: here\r\n\r\n");
    }

    private static String body(String answer) {
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    @Test
    void answersCommandByNameAndAlias() throws IOException {
        start(10_000);
        String expected = """
                {
                  "said" : {
                    "a" : "b c"
                  },
                  "command" : "echo",
                  "error" : null
                }
                """;
        for (String name : List.of("echo", "e")) {
            String answer = request("GET", "/commands/" + name + "?a=b%20c");
            assertThat(answer).startsWith("HTTP/1.1 200 OK\r\n").contains("application/json");
            assertThat(body(answer)).isEqualTo(expected);
        }
        assertThat(body(send("POST /commands/e?a=b+c HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\nxy")))
                .isEqualTo(expected);
    }

    @Test
    void linesOfTheHeadMayEndInLineFeed() throws IOException {
        start(10_000);
        assertThat(send("GET /commands/echo HTTP/1.0\n\n")).contains(" 200 OK", "said");
        assertThat(send("GET /health HTTP/1.1\nHost: x\n\n")).contains(" 200 OK");
    }

    @Test
    void refusesOtherPathsAndMethods() throws IOException {
        start(10_000);
        assertThat(request("GET", "/commands/nothing"))
                .startsWith("HTTP/1.1 200 ")
                .contains("\"error\" : \"Unknown command: nothing\"");
        assertThat(request("GET", "/commands/%22%0a")).contains("\"command\" : \"\\\"\\n\"");
        assertThat(request("GET", "/other")).startsWith("HTTP/1.1 404 ");
        assertThat(request("GET", "/commandsecho")).startsWith("HTTP/1.1 404 ");
        assertThat(request("TRACE", "/commands")).startsWith("HTTP/1.1 403 ");
        assertThat(request("PUT", "/commands")).startsWith("HTTP/1.1 405 ");
        assertThat(request("HEAD", "/commands/nothing"))
                .startsWith("HTTP/1.1 200 ")
                .contains("content-length: ")
                .endsWith("\r\n\r\n");
        assertThat(request("GET", "/commands/refused"))
                .startsWith("HTTP/1.1 503 ")
                .contains("not today");
    }

    @Test
    void listsCommandsWithLinks() throws IOException {
        start(10_000);
        for (String path : List.of("/commands", "/commands/")) {
            assertThat(request("GET", path))
                    .contains("text/html")
                    .contains("href=\"/commands/echo\"")
                    .contains("href=\"/commands/always\"");
        }
    }

    @Test
    void answersSomeCommandsWhileNotServing() throws IOException {
        start(10_000);
        isServing = false;
        assertThat(request("GET", "/commands/e"))
                .contains("not currently serving requests")
                .contains("\"echo\"");
        assertThat(request("GET", "/commands/always")).contains("\"error\" : null");
    }

    @Test
    void refusesInvalidAndIncompleteRequests() throws IOException {
        start(200);
        assertThat(request("GET", "/commands/" + "x".repeat(20_000))).contains(" 400 ");
        assertThat(send("GET /commands HTTP/1.1\r\nHost: x\r\nContent-Length: 100000000\r\n\r\n"))
                .contains(" 413 ");
        assertThat(send("\u0016\u0003\u0001 nothing of HTTP\r\n\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(send("GET /comm")).isEmpty();
        assertThat(request("GET", "/commands/always")).contains("\"error\" : null");
    }

    @Test
    void sendsLongAnswerInParts() throws Exception {
        start(10_000);
        Socket socket = open();
        socket.getOutputStream().write("GET /commands/long HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.read());
        }
        assertThat(head.toString().toLowerCase(java.util.Locale.ROOT))
                .startsWith("http/1.1 200 ")
                .contains("last_zxid: 0x1\r\n", "content-length: 20000000\r\n", "application/octet-stream");
        for (int at = 0; at < Source.LENGTH; ) {
            byte[] bytes = in.readNBytes(Math.min(100_000, Source.LENGTH - at));
            for (byte each : bytes) {
                assertThat(each).isEqualTo((byte) (at++ % 251));
            }
        }
        assertThat(in.read()).isEqualTo(-1);
        source.closed.await();
    }

    @Test
    void stopsReadingSourceIfClientDoesNotRead() throws Exception {
        start(500);
        Socket socket = open();
        socket.getOutputStream().write("GET /commands/long HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        // The server closes the connection after the idle timeout. Until then it has read only one part more than the
        // buffers of the operating system hold.
        source.closed.await();
        assertThat(source.read.get()).isBetween(1L, Source.LENGTH - 1L);
    }

    @Test
    void closesConnectionIfSourceEndsEarly() throws Exception {
        start(10_000);
        source.available = 1_000_000;
        byte[] all = send("GET /commands/long HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8);
        assertThat(new String(all, StandardCharsets.UTF_8)).contains("content-length: 20000000");
        source.closed.await();
    }

    @Test
    void ignoresBodyOfUpload() throws Exception {
        start(10_000);
        Socket socket = open();
        String head = "POST /commands/upload HTTP/1.1\r\nContent-Length: 3000000\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(new byte[3_000_000]);
        String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(answer).startsWith("HTTP/1.1 503 ").contains("\"command\" : \"upload\"");
    }

    private Socket put(int sentBytes) throws IOException {
        Socket socket = open();
        String head = "PUT /slow HTTP/1.1\r\nContent-Length: " + BODY_BYTES + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(new byte[sentBytes]);
        return socket;
    }

    @Test
    void limitsBytesOfBodiesUntilTheirRoutesAnswer() throws Exception {
        start(20_000);
        for (int i = 0; i < 3; i++) {
            Socket incomplete = put(BODY_BYTES - 1);
            incomplete.shutdownOutput();
            assertThat(incomplete.getInputStream().read()).isEqualTo(-1);
        }
        List<Consumer<AdminAnswer>> waiting = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Socket complete = put(BODY_BYTES);
            waiting.add(unanswered.take());
            complete.close();
        }
        assertThat(new String(put(BODY_BYTES).getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("HTTP/1.1 429 ")
                .contains("\"busy\"");
        waiting.get(0).accept(AdminAnswer.ofStatus(401));
        Socket next = put(BODY_BYTES);
        unanswered.take().accept(AdminAnswer.ofStatus(200));
        assertThat(new String(next.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void replacesOldestIdleConnection() throws IOException {
        start(50_000);
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < 48; i++) {
            idle.add(open());
        }
        assertThat(request("GET", "/health")).endsWith("ok");
        assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
        assertThat(quota.refusals(Limit.CONNECTIONS)).isEqualTo(1);
        idle.get(1).getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(idle.get(1).getInputStream().readAllBytes()).asString().endsWith("ok");
    }

    private Socket begin(String path) throws IOException {
        Socket socket = open();
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void countsCommandsUntilTheyEndAndStillAnswersPages() throws Exception {
        start(50_000);
        Socket patient = begin("/slow");
        Consumer<AdminAnswer> first = unanswered.take();
        for (int i = 1; i < 12; i++) {
            Socket impatient = begin("/slow");
            assertThat(unanswered.take()).isNotNull();
            impatient.close();
        }
        for (int i = 0; i < 100; i++) {
            open();
        }
        assertThat(request("GET", "/commands/always")).startsWith("HTTP/1.1 429 ");
        assertThat(request("GET", "/health")).endsWith("ok");
        first.accept(AdminAnswer.ofStatus(200));
        assertThat(patient.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200 ");
        assertThat(request("GET", "/commands/always")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void limitsUnreadAnswers() throws IOException {
        start(50_000);
        assertThat(request("GET", "/commands/repeat?n=50000"))
                .startsWith("HTTP/1.1 413 ")
                .contains("-Xmx");
        Socket unread = begin("/commands/repeat?n=30000");
        assertThat(unread.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        assertThat(request("GET", "/commands/repeat?n=20000")).startsWith("HTTP/1.1 429 ");
        assertThat(request("GET", "/commands/repeat?n=100").split(LINE, -1)).hasSize(101);
        assertThat(unread.getInputStream().readAllBytes().length).isGreaterThan(30_000_000);
        assertThat(request("HEAD", "/commands/repeat?n=20000")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void startsWithoutCommandsIfPortIsInUse() throws IOException {
        try (ServerSocket taken = Ports.listen()) {
            AdminSettings settings =
                    new AdminSettings(new HostPort("127.0.0.1", taken.getLocalPort()), "/commands", 1_000);
            try (AdminServer without = new AdminServer(
                    sockets,
                    settings,
                    Map.of(),
                    new AdminServer.Commands(sockets.loop(), List.of(), () -> true),
                    null,
                    quota,
                    MEMORY)) {
                assertThat(without.start()).isEqualTo(-1);
            }
        }
    }
}
