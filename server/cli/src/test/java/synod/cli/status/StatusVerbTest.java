package synod.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.shell.ClientCommands;
import synod.testkit.Ports;

final class StatusVerbTest {
    private static final String NOT_ALLOWED = "mntr is not executed because it is not in the whitelist.\n";
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    private final List<ServerSocket> servers = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @AfterEach
    void stop() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
    }

    private int run(String... words) {
        try (ClientCommands commands = new ClientCommands(Map.of())) {
            ConnectionOptions options = new ConnectionOptions();
            SingleCommand context = new SingleCommand(options, new ByteArrayInputStream(new byte[0]), out, out, false);
            return commands.single(StatusVerb::new, options, context).execute(words);
        }
    }

    private List<String> lines() {
        return out.toString(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.replaceAll("127\\.0\\.0\\.1:\\d+", "HOST").replaceAll(" +", " "))
                .toList();
    }

    private static String srvr(String mode, String zxid, int connections) {
        return "Zookeeper version: 3.9.5-x, built on y\nLatency min/avg/max: 0/0.5/7\nConnections: " + connections
                + "\nZxid: " + zxid + "\nMode: " + mode + "\nNode count: 5\n";
    }

    /** Starts a server that replies to two commands. Returns its address. */
    private String server(String srvr, String mntr) throws IOException {
        ServerSocket server = Ports.listen();
        servers.add(server);
        Thread thread = new Thread(() -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    byte[] word = socket.getInputStream().readNBytes(4);
                    String answer = new String(word, StandardCharsets.US_ASCII).equals("srvr") ? srvr : mntr;
                    socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                } catch (IOException e) {
                    assertThat(server.isClosed())
                            .as("closed by the test: %s", e)
                            .isTrue();
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Test
    void serverThatIsTooOldIsShownWithTheUpgradeStep() throws IOException {
        String old = server(srvr("leader", "0x1", 1).replace("-x,", "-synod-0.3.0-1ed9c057,"), NOT_ALLOWED);
        String supported = server(srvr("follower", "0x1", 1).replace("-x,", "-synod-0.4.0-3f5bd2be,"), NOT_ALLOWED);

        assertThat(run("--server", supported + "," + old)).isZero();

        assertThat(lines()).contains("HOST leader yes 0x1 0 0 0.3.0-1ed9c057");
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains(old + " runs Synod 0.3.0", "Upgrade the ensemble to 0.4.0 first");
    }

    private static String nobody() {
        return "127.0.0.1:" + Ports.free();
    }

    @Test
    void printsARowForEachServer() throws IOException {
        String all = String.join(
                ",",
                server(srvr("leader", "0x20000000f", 4), "zk_server_state\tleader\nzk_synod_votes\t1\n"),
                server(srvr("follower", "0x20000000c", 1), "zk_server_state\tfollower\nzk_synod_votes\t0\n"),
                server(srvr("follower", "0x1000000ff", 1).replace("-x,", "-synod-1.0-3cfc6202,"), NOT_ALLOWED),
                server(NOT_SERVING, "zk_server_state\tlooking\nzk_synod_votes\t1\n"),
                nobody());
        assertThat(run("--server", all)).isEqualTo(1);
        assertThat(lines())
                .containsExactly(
                        "SERVER ROLE VOTES ZXID LAG CLIENTS RELEASE",
                        "HOST leader yes 0x20000000f 0 3 zookeeper-3.9.5",
                        "HOST follower no 0x20000000c 3 0 zookeeper-3.9.5",
                        "HOST follower yes 0x1000000ff old epoch 0 1.0-3cfc6202",
                        "HOST looking yes - - - - not serving clients: it has no connection to a leader, is lagging, or is waiting for its disk",
                        "HOST - - - - - - no server listens there (Connection refused)");
    }

    @Test
    void returnsAnExitCodeForEachStateOfTheEnsemble() throws IOException {
        String healthy = server(srvr("follower", "0x1", 1), "zk_x\t1\nzk_synod_votes\t1\n");
        String observer = server(srvr("observer", "0x1", 1), NOT_ALLOWED);
        String recovering = server(srvr("follower", "0x1", 1), "zk_x\t1\nzk_synod_votes\t0\n");
        String waiting = server(NOT_SERVING, NOT_SERVING);
        assertThat(run(healthy + "," + observer)).isZero();
        assertThat(run(healthy + "," + recovering)).isEqualTo(1);
        String alsoRecovering = server(srvr("follower", "0x1", 1) + "Votes: not yet\n", NOT_ALLOWED);
        assertThat(run(healthy + "," + alsoRecovering)).isEqualTo(1);
        assertThat(run(healthy + "," + waiting)).isEqualTo(1);
        assertThat(run(waiting + "," + nobody())).isEqualTo(3);
    }

    @Test
    void aLeaderNeverLagsBehindAFollowerThatHasAnsweredLater() throws IOException {
        String leader = server(srvr("leader", "0x100000005", 1), NOT_ALLOWED);
        String follower = server(srvr("follower", "0x100000009", 1), NOT_ALLOWED);
        assertThat(run(leader + "," + follower)).isZero();
        assertThat(lines())
                .contains(
                        "HOST leader yes 0x100000005 0 0 zookeeper-3.9.5",
                        "HOST follower yes 0x100000009 0 0 zookeeper-3.9.5");
    }

    @Test
    void failsIfWritesHaveStopped() throws IOException {
        assertThat(run(server(srvr("leader", "0x1", 1) + "Writes: stopped\n", NOT_ALLOWED)))
                .isEqualTo(1);
        assertThat(lines().get(1)).endsWith("writes have stopped: too few voters can write");
    }

    @Test
    void showsFullData() throws IOException {
        assertThat(run(server(srvr("leader", "0x1", 1) + "Data: full\n", NOT_ALLOWED)))
                .isZero();
        assertThat(lines().get(1)).endsWith("the memory limit is reached: run synod doctor");
    }

    @Test
    void printsTypedValuesAsJson() throws IOException {
        String leader = server(srvr("leader", "0x1f", 3), "zk_avg_latency\t0.5\nzk_synod_votes\t1\n");
        assertThat(run("--json", "--all", leader)).isZero();
        assertThat(run("--json", nobody())).isEqualTo(3);
        assertThat(lines())
                .containsExactly(
                        "{\"server\":\"HOST\",\"role\":\"leader\",\"votes\":true,\"zxid\":\"0x1f\",\"lag\":0,\"clients\":2,"
                                + "\"error\":null,\"release\":\"zookeeper-3.9.5\",\"figures\":{\"Zookeeper version\":\"3.9.5-x, built on y\",\"Latency"
                                + " min/avg/max\":\"0/0.5/7\",\"Connections\":3,\"Zxid\":\"0x1f\",\"Mode\":\"leader\",\"Node"
                                + " count\":5,\"zk_avg_latency\":0.5,\"zk_synod_votes\":1}}",
                        "{\"server\":\"HOST\",\"role\":null,\"votes\":null,\"zxid\":null,\"lag\":null,\"clients\":null,"
                                + "\"error\":\"no server listens there (Connection refused)\",\"release\":null}");
    }
}
