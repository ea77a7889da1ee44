package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.server.net.Sockets;
import synod.testkit.FourLetters;
import synod.testkit.Wire;
import synod.tree.WatchKind;

@Timeout(60)
final class FourLetterWordsTest {
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final EchoNode node = new EchoNode(sockets);
    private ClientGateway gateway =
            new ClientGateway(sockets, GatewaySettings.defaults(new HostPort("127.0.0.1", 0)), node, node);

    private int start(String... whitelist) throws IOException {
        GatewaySettings defaults = GatewaySettings.defaults(new HostPort("127.0.0.1", 0));
        gateway = new ClientGateway(
                sockets,
                new GatewaySettings(
                        defaults.address(), -1, 60, 0, 1 << 20, 1 << 20, 1 << 20, 10_000, false, List.of(whitelist)),
                node,
                node);
        node.connect(gateway);
        return gateway.start().plain();
    }

    @AfterEach
    void stop() {
        gateway.stopAccepting();
        sockets.loop().submit(gateway::closeAll).awaitUninterruptibly();
        sockets.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ruok", "stat", "mntr", "isro", "conf", "dump", "wchs", "stmk", "sess"})
    void refusesCommandOutsideWhitelist(String word) throws IOException {
        assertThat(FourLetters.ask(start("srvr"), word))
                .isEqualTo(word + " is not executed because it is not in the whitelist.\n");
    }

    @Test
    void alwaysNamesThePorts() throws IOException {
        int port = start("srvr");

        assertThat(FourLetters.ask(port, "port")).isEqualTo("clientPort=" + port + "\nmntr=false\n");
    }

    @Test
    void alwaysAllowsSrvr() throws IOException {
        assertThat(FourLetters.ask(start("ruok"), "srvr")).isEqualTo("""
                        Zookeeper version: 3.9.5-test, built on 2026-01-01
                        Latency min/avg/max: 0/0.0/0
                        Received: 1
                        Sent: 0
                        Connections: 1
                        Outstanding: 0
                        Zxid: 0x1f
                        Mode: leader
                        Node count: 5
                        Proposal sizes last/min/max: -1/-1/-1
                        """);
    }

    @Test
    void statListsClients() throws IOException {
        int port = start("*");
        try (Wire client = new Wire(port)) {
            client.sendFrame(new byte[45]);
            client.receiveFrame();
            String answer = FourLetters.ask(port, "stat");
            assertThat(answer)
                    .contains("Clients:\n /127.0.0.1:" + client.localPort() + "[1](queued=0,recved=1,sent=1)\n")
                    .containsPattern("\n /127\\.0\\.0\\.1:\\d+\\[0\\]\\(queued=0,recved=1,sent=0\\)\n\nLatency")
                    .contains("Received: 2\nSent: 1\nConnections: 2\n");
        }
    }

    @Test
    void consShowsSession() throws IOException {
        int port = start("*");
        try (Wire client = new Wire(port)) {
            client.sendFrame(new byte[45]);
            client.receiveFrame();
            client.sendFrame(ByteBuffer.allocate(8).putInt(17).putInt(4).array());
            client.receiveFrame();
            assertThat(FourLetters.ask(port, "cons"))
                    .containsPattern(" /127\\.0\\.0\\.1:" + client.localPort()
                            + "\\[1\\]\\(queued=0,recved=2,sent=2,sid=0x1234,lop=GETD,est=\\d+,to=4000,lcxid=0x11,"
                            + "lzxid=0x7,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)\n")
                    .endsWith("\n\n");
            assertThat(FourLetters.ask(port, "crst")).isEqualTo("Connection stats reset.\n");
            assertThat(FourLetters.ask(port, "srst")).isEqualTo("Server stats reset.\n");
            assertThat(FourLetters.ask(port, "cons"))
                    .containsPattern("\\(queued=0,recved=0,sent=0,sid=0x1234,lop=NA,est=\\d+,to=4000,"
                            + "lzxid=0xffffffffffffffff,lresp=0,llat=0,minlat=0,avglat=0,maxlat=0\\)\n");
            // After the reset, the server has received only the three commands.
            assertThat(FourLetters.ask(port, "stat"))
                    .contains("recved=0,sent=0")
                    .contains("Received: 2\n");
        }
    }

    @Test
    void mntrHasOneMetricPerLine() throws IOException {
        String answer = FourLetters.ask(start("*"), "mntr");
        assertThat(answer.split("\n")).allSatisfy(line -> assertThat(line).matches("zk_[a-z0-9_]+\t.+"));
        assertThat(answer)
                .startsWith("zk_version\t3.9.5-test, built on 2026-01-01\nzk_server_state\tleader\n")
                .contains("zk_peer_state\tleading - broadcast\n", "zk_quorum_size\t3\n", "zk_synod_answer\t42\n")
                .contains("zk_znode_count\t5\n", "zk_ephemerals_count\t1\n", "zk_approximate_data_size\t27\n")
                .contains("zk_learners\t2\n", "zk_watch_count\t3\n", "zk_num_alive_connections\t1\n");
    }

    @Test
    void answersOtherCommands() throws IOException {
        int port = start("*");
        assertThat(FourLetters.ask(port, "ruok")).isEqualTo("imok");
        assertThat(FourLetters.ask(port, "isro")).isEqualTo("rw");
        assertThat(FourLetters.ask(port, "conf")).isEqualTo("clientPort=1\ntickTime=2000\n");
        assertThat(FourLetters.ask(port, "dirs")).isEqualTo("datadir_size: 10\nlogdir_size: 20\n");
        assertThat(FourLetters.ask(port, "envi")).isEqualTo("Environment:\nzookeeper.version=3.9.5-test\nos.name=x\n");
        assertThat(FourLetters.ask(port, "dump"))
                .startsWith("SessionTracker dump:\nGlobal Sessions(0):\nConnections dump:\nConnections Sets (1)/(1):\n")
                .containsPattern("\n1 expire at [A-Z][a-z]{2} [A-Z][a-z]{2} \\d\\d \\d\\d:\\d\\d:\\d0 \\S+ \\d{4}:\n"
                        + "\tip: /127\\.0\\.0\\.1:\\d+ sessionId: 0x0\n$");
        assertThat(FourLetters.ask(port, "hash")).isEqualTo("80: 17\n100: -5\n");
    }

    @Test
    void listsWatchesByConnectionAndByPath() throws IOException {
        int port = start("*");
        assertThat(FourLetters.ask(port, "wchs")).isEqualTo("0 connections watching 0 paths\nTotal watches:0\n");
        assertThat(FourLetters.ask(port, "wchc")).isEqualTo("\n");
        assertThat(FourLetters.ask(port, "wchp")).isEqualTo("\n");
        try (Wire client = new Wire(port)) {
            client.sendFrame(new byte[45]);
            client.receiveFrame();
            sockets.loop()
                    .submit(() -> gateway.connections().forEach(connection -> {
                        if (connection.stats().session() != 0) {
                            node.watches.add(WatchKind.DATA, path("/a"), connection.number());
                            node.watches.add(WatchKind.PERSISTENT_RECURSIVE, path("/b/c"), connection.number());
                            node.watches.add(WatchKind.CHILDREN, path("/no"), connection.number());
                            // The gateway does not know this connection any more.
                            node.watches.add(WatchKind.DATA, path("/a"), 7);
                        }
                    }))
                    .syncUninterruptibly();
            assertThat(FourLetters.ask(port, "wchs")).isEqualTo("2 connections watching 2 paths\nTotal watches:3\n");
            assertThat(FourLetters.ask(port, "wchc").split("(?<=\n)(?=0x|\n)"))
                    .containsExactlyInAnyOrder("0x1234\n\t/a\n\t/b/c\n", "0x0\n\t/a\n", "\n");
            assertThat(FourLetters.ask(port, "wchp").split("(?<=\n)(?=/|\n)"))
                    .containsExactlyInAnyOrder("/a\n\t0x0\n\t0x1234\n", "/b/c\n\t0x1234\n", "\n");
        }
    }

    @Test
    void longListsTakeTurnsAndEndAtTheLimit() throws IOException {
        int port = start("*");
        List<String> paths =
                IntStream.range(0, 3_000).mapToObj(i -> "/\u00e4" + i).toList();
        sockets.loop()
                .submit(() -> paths.forEach(each -> node.watches.add(WatchKind.DATA, path(each), 7)))
                .syncUninterruptibly();
        try (Wire first = new Wire(port);
                Wire second = new Wire(port)) {
            first.sendRaw("wchc".getBytes(StandardCharsets.US_ASCII));
            second.sendRaw("wchp".getBytes(StandardCharsets.US_ASCII));
            assertThat(first.rest()).isEqualTo("0x0\n\t" + String.join("\n\t", paths) + "\n\n");
            assertThat(second.rest()
                            .lines()
                            .filter(line -> line.startsWith("/"))
                            .sorted())
                    .containsExactlyElementsOf(paths.stream().sorted().toList());
        }
        sockets.loop()
                .submit(() -> paths.forEach(each -> node.watches.add(WatchKind.DATA, path(each + "x".repeat(200)), 7)))
                .syncUninterruptibly();
        for (String word : List.of("wchc", "wchp")) {
            String answer = FourLetters.ask(port, word);
            assertThat(answer.length()).isBetween(512 << 10, 513 << 10);
            assertThat(answer.substring(512 << 10))
                    .endsWith("\n" + gateway.settings().cutAnswerLine() + "\n\n");
        }
    }

    private static Bytes path(String path) {
        return Bytes.wrap(path.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void returnsTraceMaskThatWasSet() throws IOException {
        int port = start("*");
        assertThat(FourLetters.ask(port, "gtmk")).isEqualTo("306");
        byte[] word = "stmk".getBytes(StandardCharsets.US_ASCII);
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(ByteBuffer.allocate(12).put(word).putLong(-5).array());
            assertThat(wire.rest()).isEqualTo("-5");
        }
        try (Wire wire = new Wire(port)) {
            // The rest of the argument arrives later, and the gateway ignores the bytes after it.
            wire.sendRaw(ByteBuffer.allocate(7).put(word).put(new byte[3]).array());
            assertThat(FourLetters.ask(port, "gtmk")).isEqualTo("-5");
            wire.sendRaw(
                    ByteBuffer.allocate(9).putInt(0).put((byte) 9).putInt(77).array());
            assertThat(wire.rest()).isEqualTo("9");
        }
        node.isServing = false;
        assertThat(FourLetters.ask(port, "gtmk")).isEqualTo("9");
    }

    @Test
    void refusesCommandBeforeItsArgument() throws IOException {
        assertThat(FourLetters.ask(start("gtmk"), "stmk"))
                .isEqualTo("stmk is not executed because it is not in the whitelist.\n");
    }

    @Test
    void showsSessionHistoryWithoutLeader() throws IOException {
        int port = start("sess");
        node.isServing = false;
        byte[] word = "sess".getBytes(StandardCharsets.US_ASCII);
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(ByteBuffer.allocate(12).put(word).putLong(0xab12).array());
            assertThat(wire.rest()).isEqualTo("0xab12: unknown here\n");
        }
    }

    @Test
    void showsReadOnlyMode() throws IOException {
        int port = start("*");
        node.isServing = false;
        assertThat(FourLetters.ask(port, "isro")).isEqualTo("null");
        node.isReadOnly = true;
        assertThat(FourLetters.ask(port, "isro")).isEqualTo("ro");
        assertThat(FourLetters.ask(port, "srvr"))
                .startsWith("Zookeeper version: 3.9.5-test, built on 2026-01-01\n"
                        + "READ-ONLY mode; serving only read-only clients\nLatency");
    }

    @Test
    void showsThatVoterDoesNotVoteYet() throws IOException {
        int port = start("*");
        node.isRecovering = true;
        assertThat(FourLetters.ask(port, "srvr")).contains("Mode: leader\nVotes: not yet\nNode count: 5\n");
    }

    @Test
    void closesConnectionAfterTelnetInterrupt() throws IOException {
        int port = start("*");
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(new byte[] {(byte) 0xff, (byte) 0xf4, (byte) 0xff, (byte) 0xfd});
            assertThat(wire.isClosedByServer()).isTrue();
        }
        assertThat(FourLetters.ask(port, "ruok")).isEqualTo("imok");
    }

    @Test
    void reportsThatServerIsNotServing() throws IOException {
        int port = start("*");
        node.isServing = false;
        assertThat(FourLetters.ask(port, "srvr")).isEqualTo(NOT_SERVING);
        assertThat(FourLetters.ask(port, "mntr")).startsWith("zk_version\t").contains("\nzk_packets_received\t");
        assertThat(FourLetters.ask(port, "conf")).isEqualTo(NOT_SERVING);
        assertThat(FourLetters.ask(port, "ruok")).isEqualTo("imok");
        assertThat(FourLetters.ask(port, "isro")).isEqualTo("null");
        assertThat(FourLetters.ask(port, "envi")).startsWith("Environment:\n");
    }

    @Test
    void ignoresCommandsAfterConnectRequest() throws IOException {
        int port = start("*");
        try (Wire client = new Wire(port)) {
            client.sendFrame(new byte[45]);
            client.receiveFrame();
            client.sendRaw("ruok".getBytes(StandardCharsets.US_ASCII));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }
}
