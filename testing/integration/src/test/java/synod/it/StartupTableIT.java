package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.cluster.Clients;
import synod.server.files.Directories;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Runs the rows of {@code startup-table.txt} on real processes. {@code -Dsynod.it.row=REGEX} selects rows by their names. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
class StartupTableIT {
    record Row(String text) {
        String field(String name) {
            return valueIn(text, name + ":");
        }

        @Override
        public String toString() {
            return field("row");
        }
    }

    private static String valueIn(String text, String prefix) {
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst()
                .orElse("");
    }

    static Stream<Row> rows() throws IOException {
        return Stream.of(Files.readString(Path.of("src/test/resources/startup-table.txt"))
                        .split("\n\n"))
                .skip(1)
                .map(Row::new)
                .filter(row -> row.field("row").matches(System.getProperty("synod.it.row", ".*")));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void serversReachTheOutcome(Row row) throws Exception {
        String expected = row.field("outcome");
        try (Cluster cluster = Cluster.prepare(
                new Shape(Product.SYNOD, expected.split(" ", -1).length), List.of(Clients.LONG_SESSIONS))) {
            cluster.servers()
                    .forEach(server ->
                            server.configure("admin.enableServer=true\nadmin.serverAddress=127.0.0.1\nadmin.serverPort="
                                    + Ports.free()));
            for (String step : row.field("steps").split(", ", -1)) {
                String[] words = step.split(" ", -1);
                take(
                        cluster,
                        words[0],
                        Stream.of(words)
                                .skip(1)
                                .map(id -> cluster.servers().get(Integer.parseInt(id) - 1))
                                .toList());
            }
            Await.await(row.toString())
                    .pollInterval(Duration.ofMillis(300))
                    .untilAsserted(() -> assertThat(outcome(cluster)).isEqualTo(expected));
            if (!row.field("logs").isEmpty()) {
                ServerProcess last = cluster.servers().get(cluster.servers().size() - 1);
                assertThat(last.countInLog(row.field("logs"))).isPositive();
            }
            if (expected.matches(".*(probing|stuck).*")) {
                assertCommandsNameTheStates(
                        cluster, expected.contains("stuck") ? "A lost quorum" : "choose the ensemble");
            }
        }
    }

    private static void assertCommandsNameTheStates(Cluster cluster, String remedy) throws Exception {
        for (ServerProcess server : cluster.servers().subList(1, 3)) {
            for (String command : List.of("status", "doctor")) {
                Commands.Outcome outcome =
                        new Commands(server.folder(), server.address()).run("", command, "--server", server.address());
                assertThat(outcome.out().replaceAll("\\s+", " "))
                        .as(outcome.err())
                        .contains("(state " + stateOf(server) + ")", remedy);
                assertThat(outcome.code()).isNotZero();
            }
        }
    }

    private static void take(Cluster cluster, String step, List<ServerProcess> servers) throws Exception {
        switch (step) {
            case "ensemble" -> {
                take(cluster, "start", servers);
                take(cluster, "await", servers);
                create(servers.get(0), "/data", false);
            }
            case "list-only" ->
                servers.forEach(server -> {
                    cluster.list(server, servers.stream().map(ServerProcess::id).toArray(Integer[]::new));
                    server.configure("standaloneEnabled=false");
                });
            case "copy" -> {
                servers.get(1).wipe();
                Directories.copy(root(servers.get(0)), root(servers.get(1)));
            }
            case "empty-followers" -> emptyFollowers(cluster);
            default -> {
                assertThat(servers).as(step).isNotEmpty();
                for (ServerProcess server : servers) {
                    takeOn(cluster, step, server);
                }
            }
        }
    }

    private static void takeOn(Cluster cluster, String step, ServerProcess server) throws Exception {
        switch (step) {
            case "start" -> server.start();
            case "await" -> Await.until(() -> !server.mode().isEmpty());
            case "stop" -> server.stop();
            case "wipe" -> server.wipe();
            case "save" -> server.saveData();
            case "restore" -> server.restoreData();
            case "lose-journal" -> Directories.delete(root(server).resolve("journal"));
            case "no-repair" -> Files.writeString(root(server).resolve("no-repair"), "under investigation");
            case "policy" -> server.configure("synod.members.policy=zookeeper");
            case "standalone" -> cluster.list(server);
            case "list-all" -> cluster.list(server, 1, 2, 3);
            case "create-and-delete" -> create(server, "/probe", true);
            default -> throw new IllegalArgumentException("unknown step " + step);
        }
    }

    private static Path root(ServerProcess server) {
        return server.folder().resolve("data/synod");
    }

    private static void create(ServerProcess server, String path, boolean deletes) throws Exception {
        try (ZooKeeper zk = Clients.connect(server.address())) {
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            if (deletes) {
                zk.delete(path, -1);
            }
        }
    }

    /** The pause leaves the leader with a slot that no follower has accepted. */
    private static void emptyFollowers(Cluster cluster) throws Exception {
        ServerProcess leader = cluster.awaitLeader();
        List<ServerProcess> followers = cluster.servers().stream()
                .filter(server -> !server.equals(leader))
                .toList();
        ZooKeeper zk = Clients.connect(leader.address());
        try {
            followers.forEach(ServerProcess::pause);
            zk.setData("/data", new byte[1], -1, (code, path, context, stat) -> {}, null);
            Await.until(() -> leader.mode().isEmpty());
            followers.forEach(ServerProcess::kill);
            followers.forEach(ServerProcess::wipe);
            followers.forEach(ServerProcess::start);
        } finally {
            // An orderly close would wait for a quorum.
            zk.getTestable().injectSessionExpiration();
            zk.close();
        }
    }

    private static String outcome(Cluster cluster) {
        List<String> words = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            boolean hasCopy = Files.exists(server.folder().resolve("data/synod-aside/1/synod"));
            words.add(stateOf(server) + (hasCopy ? "+aside" : ""));
        }
        return String.join(" ", words);
    }

    private static String stateOf(ServerProcess server) {
        if (!server.isAlive()) {
            return server.hasEndedByItself() ? "exit-" + server.awaitEnd() : "down";
        }
        String report = server.ask("srvr").orElse("");
        if (report.contains("Mode: ")) {
            // ZooKeeper counts five znodes in an empty tree.
            return Integer.parseInt(valueIn(report, "Node count:")) > 5 ? "data" : "empty";
        }
        // Each start passes some of these states, but only one that lasts is logged.
        String state = valueIn(server.ask("port").orElse(""), "state=");
        String line = state.equals("probing") ? "waiting for the other voters: " : "state " + state + ": ";
        return server.countInLog(line) > 0 ? state : "briefly-" + state;
    }
}
