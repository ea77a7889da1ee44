package synod.feature.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.kernel.HostPort;
import synod.server.net.ConnectionBudget;
import synod.server.net.Sockets;
import synod.testkit.Ports;

/** The messages of the DNS responder, byte by byte. {@code CellDnsIT} asks it with {@code dig}. */
@Timeout(120)
@Tag("full")
class DnsResponderTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int WAIT_MILLIS = 60_000;
    private static final String CELL = name("cell");
    private static final String ASK_NS = CELL + "0002 0001";
    private static final String ASK_SRV = name("_synod-chubby", "_tcp", "cell") + "0021 0001";
    private static final String OPT = "00 0029 04d0 00 00 0000 0000";

    private static String name(String... labels) {
        StringBuilder hex = new StringBuilder();
        for (String label : labels) {
            hex.append(HEX.toHexDigits((byte) label.length()))
                    .append(HEX.formatHex(label.getBytes(StandardCharsets.ISO_8859_1)));
        }
        return hex + "00";
    }

    private static String plain(String hex) {
        return hex.replace(" ", "");
    }

    /** Returns a message with the id 7. */
    private static byte[] message(String hex) {
        return HEX.parseHex("0007" + plain(hex));
    }

    private static List<CellServer> servers(int count) {
        List<InetAddress> addresses = List.of(LOOPBACK);
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new CellServer(id, new HostPort("127.0.0.1", 2281), addresses, id == 1))
                .toList();
    }

    /** Returns the response without its id. */
    private static String ask(int servers, boolean isDatagram, String hex) {
        DnsQuery query = Objects.requireNonNull(DnsQuery.read(message(hex)));
        DnsAnswer answer = new CellZone("cell", servers(servers)).answer(query);
        return HEX.formatHex(answer.encode(query, isDatagram).toArray()).substring(4);
    }

    private static void assertAnswer(String query, String response) {
        assertThat(ask(1, true, query)).as(query).isEqualTo(plain(response));
    }

    @Test
    void nameServersComeWithTheirAddresses() {
        String question = name("CeLl") + "0002 0001";
        assertAnswer(
                "0100 0001 0000 0000 0000" + question,
                "8500 0001 0001 0000 0001" + question + "c00c 0002 0001 0000003c 000f" + name("server-1", "cell")
                        + "08 7365727665722d31 c00c 0001 0001 00000001 0004 7f000001");
    }

    @Test
    void malformedQueriesGetAFormatError() {
        String empty = "8001 0000 0000 0000 0000";
        assertAnswer("0000 0000 0000 0000 0000", empty);
        assertAnswer("0000 0002 0000 0000 0000" + ASK_NS + ASK_NS, empty);
        String label = "a".repeat(63);
        for (String question : List.of(
                "",
                CELL + "0002",
                "c00c 0002 0001",
                name(label + "a") + "0002 0001",
                name(label, label, label, "a".repeat(62)) + "0002 0001")) {
            assertAnswer("0000 0001 0000 0000 0000" + question, empty);
        }
        assertAnswer("0000 0001 0000 0000 0000" + ASK_NS + "00", "8001 0001 0000 0000 0000" + ASK_NS);
        assertAnswer("0000 0001 0000 0000 0001" + ASK_NS, "8001 0001 0000 0000 0000" + ASK_NS);
    }

    @Test
    void errorsOfEdnsGetAnOptRecord() {
        String refused = "8001 0001 0000 0000 0001" + ASK_NS + OPT;
        assertAnswer("0000 0001 0000 0000 0002" + ASK_NS + OPT + OPT, refused);
        assertAnswer("0000 0001 0001 0000 0000" + ASK_NS + OPT, refused);
        assertAnswer("0000 0001 0000 0000 0001" + ASK_NS + "0161" + OPT, refused);
        assertAnswer("0000 0001 0000 0000 0001" + ASK_NS + "00 0029 04d0 00 00 0000 0004 000a 0008", refused);
        assertAnswer(
                "0000 0001 0000 0000 0001" + ASK_NS + "00 0029 1000 00 01 ffff 0000",
                "8000 0001 0000 0000 0001" + ASK_NS + "00 0029 04d0 01 00 8000 0000");
    }

    @Test
    void refusalsRepeatTheQuestionAndClaimNoAuthority() {
        String counts = "0001 0000 0000 0000";
        for (String question : List.of(
                CELL + "00fc 0001",
                CELL + "00fb 0001",
                CELL + "0010 0003",
                name("a.cell") + "0001 0001",
                "00 0002 0001")) {
            assertAnswer("0000" + counts + question, "8005" + counts + question);
        }
        assertAnswer("0000" + counts + CELL + "00fd 0001", "8004" + counts + CELL + "00fd 0001");
        assertAnswer("0000" + counts + CELL + "0029 0001", "8001" + counts + CELL + "0029 0001");
        assertAnswer("2800" + counts + ASK_NS, "a804" + counts + ASK_NS);
        assertThat(DnsQuery.read(message("8000" + counts + ASK_NS))).isNull();
        assertThat(DnsQuery.read(message("0000 0001"))).isNull();
    }

    @Test
    void datagramsFollowTheLengthThatTheClientAccepts() {
        String withOpt = "0000 0001 0000 0000 0001" + ASK_SRV;
        String truncated = plain("8600 0001 0000 0000 0001" + ASK_SRV + OPT);
        assertThat(ask(20, true, "0000 0001 0000 0000 0000" + ASK_SRV))
                .isEqualTo(plain("8600 0001 0000 0000 0000" + ASK_SRV));
        assertThat(ask(20, true, withOpt + OPT)).startsWith(plain("8400 0001 0014"));
        assertThat(ask(40, true, withOpt + "00 0029 ffff 00 00 0000 0000")).isEqualTo(truncated);
        assertThat(ask(40, false, withOpt + OPT)).startsWith(plain("8400 0001 0028"));
        assertThat(ask(5, true, withOpt + "00 0029 0001 00 00 0000 0000"))
                .as("a length below 512 counts as 512")
                .startsWith(plain("8400 0001 0005"));
        assertThat(ask(12, true, "0000 0001 0000 0000 0000" + ASK_NS))
                .as("the addresses are optional")
                .startsWith(plain("8400 0001 000c 0000 0000"));
    }

    @Test
    void everyDamagedQueryGetsAResponse() {
        SplittableRandom random = new SplittableRandom(1);
        CellZone zone = new CellZone("cell", servers(3));
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = message("0000 0001 0000 0000 0001" + ASK_SRV + OPT);
            for (int changes = 0; changes < 2; changes++) {
                bytes[random.nextInt(3, bytes.length)] = (byte) random.nextInt();
            }
            DnsQuery query = Objects.requireNonNull(DnsQuery.read(bytes));
            assertThat(zone.answer(query).encode(query, true).length()).isBetween(DnsQuery.HEADER_BYTES, 512);
        }
    }

    private static DnsResponder open(String host, Sockets.Kind transport) throws IOException {
        List<CellServer> servers = servers(20);
        return new DnsResponder(
                new HostPort(host, Ports.free()),
                "cell",
                () -> servers,
                ConnectionBudget.alone(ConnectionBudget.Port.DNS),
                transport);
    }

    /** Asks from 127.0.0.1, so the routes choose this address as the sender of each answer. */
    private static void assertAnswersFrom(List<String> hosts, Sockets.Kind transport) throws IOException {
        byte[] query = message("0000 0001 0000 0000 0000" + ASK_NS);
        try (DnsResponder responder = open("", transport);
                DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
            socket.setSoTimeout(WAIT_MILLIS);
            for (String host : hosts) {
                InetSocketAddress asked = new InetSocketAddress(host, responder.port());
                socket.send(new DatagramPacket(query, query.length, asked));
                DatagramPacket answer = new DatagramPacket(new byte[512], 512);
                socket.receive(answer);
                assertThat(answer.getSocketAddress()).isEqualTo(asked);
            }
        }
    }

    @Test
    void portForAllAddressesAnswersFromTheOneThatWasAsked() throws IOException {
        assertAnswersFrom(List.of("127.0.0.1"), Sockets.Kind.NIO);
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1"));
        if (Epoll.isAvailable()) {
            // These are more addresses than the port keeps sockets for.
            IntStream.range(0, 100).forEach(i -> hosts.add("127.0.0." + (1 + i / 2 % 40)));
        }
        assertAnswersFrom(hosts, Sockets.Kind.AUTO);
    }

    @Test
    void connectionAnswersAllQueriesThatWereSentAhead() throws Exception {
        int count = 2_000;
        ByteArrayOutputStream queries = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            // A malformed query does not end the connection.
            byte[] query = message("0000 0001 0000 0000 0000" + (i == 0 ? "" : ASK_SRV));
            new DataOutputStream(queries).writeShort(query.length);
            queries.writeBytes(query);
        }
        try (DnsResponder responder = open("127.0.0.1", Sockets.Kind.AUTO);
                Socket socket = new Socket(LOOPBACK, responder.port())) {
            socket.setSoTimeout(WAIT_MILLIS);
            FutureTask<Integer> sent = new FutureTask<>(() -> {
                queries.writeTo(socket.getOutputStream());
                return queries.size();
            });
            new Thread(sent).start();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < count; i++) {
                assertThat(in.readNBytes(in.readUnsignedShort()))
                        .startsWith(message(i == 0 ? "8001" : "8400 0001 0014"));
            }
            assertThat(sent.get()).isEqualTo(queries.size());
            assertThat(responder.responses(DnsAnswer.Code.FORMERR)).isOne();
        }
    }
}
