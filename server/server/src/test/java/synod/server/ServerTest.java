package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.EOFException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.feature.migration.SavedState;
import synod.feature.migration.StoppedFolder;
import synod.server.data.DataFolderException;
import synod.testkit.FourLetters;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** Tests of whole servers in this process, with clients that use plain sockets. */
final class ServerTest extends ServersTestCase {
    private static final int GET_DATA = 4;
    private static final int OK = 0;
    private static final int NO_NODE = -101;
    private static final String NO_HTTP = "admin.enableServer=false\n";

    private Server withoutHttp(String more) throws IOException {
        return start(ZooCfg.of(folder).withoutHttp().with(more));
    }

    /** Opens a session as soon as the server serves clients. */
    private static Wire session(int port) throws IOException {
        long until = System.nanoTime() + 60_000_000_000L;
        while (true) {
            Wire wire = new Wire(port);
            try {
                wire.sendFrame(Wire.greeting(10_000));
                byte[] answer = wire.receiveFrame();
                assertThat(answer).hasSize(37);
                assertThat(ByteBuffer.wrap(answer).getLong(8)).isNotZero();
                return wire;
            } catch (EOFException | SocketException e) {
                // The server closes the connection while it is not serving.
                wire.close();
                assertThat(System.nanoTime()).isLessThan(until);
            }
        }
    }

    private static byte[] get(int xid, String path) {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(8 + 4 + name.length + 1)
                .putInt(xid)
                .putInt(GET_DATA)
                .putInt(name.length)
                .put(name)
                .array();
    }

    private static int errorOf(byte[] reply) {
        return ByteBuffer.wrap(reply).getInt(12);
    }

    private static String dataOf(byte[] reply) {
        int length = ByteBuffer.wrap(reply).getInt(16);
        return new String(reply, 20, length, StandardCharsets.UTF_8);
    }

    @Test
    void keepsAcknowledgedWritesAfterRestart() throws IOException {
        Server server = withoutHttp("");
        try (Wire wire = session(server.clientPort())) {
            wire.sendFrame(create(1, "/a", "kept".getBytes(StandardCharsets.UTF_8)));
            assertThat(errorOf(wire.receiveFrame())).isEqualTo(OK);
            wire.sendFrame(get(2, "/missing"));
            assertThat(errorOf(wire.receiveFrame())).isEqualTo(NO_NODE);
        }
        close(server);
        try (Wire wire = session(withoutHttp("").clientPort())) {
            wire.sendFrame(get(1, "/a"));
            byte[] reply = wire.receiveFrame();
            assertThat(errorOf(reply)).isEqualTo(OK);
            assertThat(dataOf(reply)).isEqualTo("kept");
        }
    }

    @Test
    void restoresSnapshotAndJournal() throws IOException {
        Server server = withoutHttp("snapCount=40\n");
        int count = 300;
        try (Wire wire = session(server.clientPort())) {
            for (int i = 1; i <= count; i++) {
                wire.sendFrame(create(i, "/n" + i, new byte[100]));
            }
            for (int i = 1; i <= count; i++) {
                assertThat(errorOf(wire.receiveFrame())).isEqualTo(OK);
            }
        }
        close(server);
        assertThat(folder.resolve("synod/snapshots")).isNotEmptyDirectory();
        try (Wire wire = session(withoutHttp("snapCount=40\n").clientPort())) {
            for (int i = 1; i <= count; i++) {
                wire.sendFrame(get(i, "/n" + i));
            }
            for (int i = 1; i <= count; i++) {
                assertThat(errorOf(wire.receiveFrame())).as("/n%d", i).isEqualTo(OK);
            }
        }
    }

    @Test
    void answersSrvr() throws IOException {
        Server server = withoutHttp("4lw.commands.whitelist=*\n");
        session(server.clientPort()).close();
        assertThat(FourLetters.ask(server.clientPort(), "srvr"))
                .startsWith("Zookeeper version: 3.9.5-synod-")
                .contains("Mode: standalone\n", "Node count: 5\n");
        assertThat(FourLetters.ask(server.clientPort(), "mntr"))
                .contains("zk_server_state\tstandalone\n", "zk_cnt_fsynctime\t");
        assertThat(FourLetters.ask(server.clientPort(), "conf")).contains("dataDir=" + folder, "serverId=0");
        assertThat(FourLetters.ask(server.clientPort(), "dump")).contains("Session Sets (1)/(1):\n1 expire at ");
    }

    @Test
    void releasesFolderIfPortIsInUse() throws IOException {
        try (ServerSocket taken = Ports.listen()) {
            assertThatThrownBy(() -> withoutHttp("clientPort=" + taken.getLocalPort()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot listen for clients at 127.0.0.1:" + taken.getLocalPort());
        }
        session(withoutHttp("").clientPort()).close();
    }

    @Test
    void refusesSecondServerInTheSameFolder() throws IOException {
        withoutHttp("");
        assertThatThrownBy(() -> withoutHttp(""))
                .isInstanceOf(DataFolderException.class)
                .hasMessageContaining("in use");
    }

    @Test
    void importsDataOfZooKeeperAtTheFirstStart() throws Exception {
        Server server = withoutHttp("synod.backup.dir=" + folder.resolve("backups") + "\n");
        try (Wire wire = session(server.clientPort())) {
            wire.sendFrame(create(1, "/a", "moved".getBytes(StandardCharsets.UTF_8)));
            assertThat(errorOf(wire.receiveFrame())).isEqualTo(OK);
        }
        close(server);
        Path old = folder.resolve("synod");
        StoppedFolder stopped = StoppedFolder.read(folder, null);
        stopped.content().apply(new TreeMap<>());
        Files.move(old, folder.resolve("old"));
        new SavedState(stopped.content().zookeeper(), "test").writeZooKeeper(folder, null);
        assertThatThrownBy(() -> withoutHttp("")).hasMessageContaining("synod.import=auto");
        ZooCfg.writeId(folder, 1);
        String members = String.join("\n", ZooCfg.serverLines(2));
        assertThatThrownBy(() -> withoutHttp("synod.import=auto\n" + members))
                .as("item 86: a member of an ensemble")
                .isInstanceOf(DataFolderException.class)
                .hasMessageContaining("set synod.protocol=zab");
        assertThat(old).doesNotExist();
        // A process that ended too early has left this folder.
        Files.createDirectories(old.resolve("snapshots"));
        assertThatThrownBy(() -> withoutHttp("")).hasMessageContaining("synod.import=auto");
        try (Wire wire = session(withoutHttp("synod.import=auto\n").clientPort())) {
            wire.sendFrame(get(1, "/a"));
            assertThat(dataOf(wire.receiveFrame())).isEqualTo("moved");
        }
    }

    @Test
    void threeServersReplicateWrites() throws IOException {
        List<Server> three = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            three.add(member(number, NO_HTTP));
        }
        try (Wire writer = session(three.get(0).clientPort())) {
            writer.sendFrame(create(1, "/shared", "seen".getBytes(StandardCharsets.UTF_8)));
            assertThat(errorOf(writer.receiveFrame())).isEqualTo(OK);
        }
        for (Server server : three) {
            try (Wire reader = session(server.clientPort())) {
                // The session is newer than the write, so its server has applied the write.
                reader.sendFrame(get(1, "/shared"));
                assertThat(dataOf(reader.receiveFrame())).isEqualTo("seen");
            }
        }
    }

    /** Uses numbers as in Kubernetes and in guides. */
    @Test
    @Tag("full")
    void ensembleWorksWithAnyServerNumbers() throws IOException {
        List<Integer> numbers = List.of(0, 255, 1003);
        List<String> members = numbers.stream().map(ZooCfg::serverLine).toList();
        String often = "snapCount=10\n";
        for (int round = 0; round < 2; round++) {
            List<Server> three = new ArrayList<>();
            for (int number : numbers) {
                ZooCfg file = ZooCfg.member(folder.resolve(Integer.toString(number)), number);
                three.add(start(file.withoutHttp().with(members).with(ZooCfg.SLOW_ELECTIONS, often)));
            }
            for (int place = 0; place < 3; place++) {
                try (Wire wire = session(three.get(place).clientPort())) {
                    for (int i = 0; i < 20; i++) {
                        wire.sendFrame(create(2 * i, "/n" + round + "-" + place + "-" + i, new byte[10]));
                        assertThat(errorOf(wire.receiveFrame())).isEqualTo(OK);
                        wire.sendFrame(get(2 * i + 1, "/n0-" + place + "-" + i));
                        assertThat(errorOf(wire.receiveFrame())).isEqualTo(OK);
                    }
                }
            }
            three.forEach(this::close);
        }
    }

    @Test
    @Tag("full")
    void laggingServerFetchesSnapshotAndReloadsIt() throws IOException {
        // The values fill the first segment, so the snapshots trim it.
        assertThat(catchUp(5_000))
                .anyMatch(line -> line.startsWith("fetched a snapshot of slot "))
                .contains("reloading all data from disk");
    }

    @Test
    @Tag("full")
    void laggingServerGetsTheJournalOfRestartedServers() throws IOException {
        assertThat(catchUp(50))
                .anyMatch(line -> line.startsWith("server 3 is behind: sending it the journal from slot "))
                .doesNotContain("reloading all data from disk");
    }

    /** Returns the log of three servers, one of which has missed writes of this length. */
    private List<String> catchUp(int valueBytes) throws IOException {
        String often = "snapCount=40\n";
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger("synod");
        log.setLevel(Level.INFO);
        log.setAdditive(false);
        log.addAppender(lines);
        List<Server> three = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            three.add(member(number, NO_HTTP + often));
        }
        session(three.get(2).clientPort()).close();
        close(three.get(2));
        int count = 400;
        try (Wire writer = session(three.get(0).clientPort())) {
            for (int i = 1; i <= count; i++) {
                writer.sendFrame(create(i, "/n" + i, new byte[valueBytes]));
                assertThat(errorOf(writer.receiveFrame())).isEqualTo(OK);
            }
        }
        // A restart deletes the log entries that the servers keep in memory for lagging peers. The files remain.
        close(three.get(0));
        close(three.get(1));
        Server first = member(1, NO_HTTP + often);
        member(2, NO_HTTP + often);
        session(first.clientPort()).close();
        Server late = member(3, NO_HTTP + often);
        try (Wire reader = session(late.clientPort())) {
            for (int i = 1; i <= count; i++) {
                reader.sendFrame(get(i, "/n" + i));
                assertThat(errorOf(reader.receiveFrame())).as("/n%d", i).isEqualTo(OK);
            }
        }
        log.detachAppender(lines);
        log.setAdditive(true);
        log.setLevel(null);
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
