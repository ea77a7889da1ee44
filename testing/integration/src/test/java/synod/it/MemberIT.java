package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.backup.DetachCommand;
import synod.it.audit.Load;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.server.process.ExitCode;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Changes the members of real servers under load, with {@code bin/synod member} and with edited configuration files. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class MemberIT {
    private static final int WRITES = 50;

    private final List<Integer> adminPorts = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private Commands commands;

    @SuppressWarnings("NullAway.Init")
    private Path authFile;

    private Cluster prepare(Path folder, int servers) throws IOException {
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, servers), List.of("maxSessionTimeout=60000"));
        commands = new Commands(folder, cluster.connectString());
        authFile = Files.writeString(folder.resolve("auth"), "digest:super:test");
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            adminPorts.add(port);
            server.openAdminPort(port, Backup.SUPER_DIGEST);
        }
        return cluster;
    }

    /** Runs {@code synod member} against one server. */
    private Commands.Outcome member(int server, String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("member"));
        all.addAll(List.of(words));
        all.addAll(List.of("--admin", "127.0.0.1:" + adminPorts.get(server - 1)));
        if (!words[0].equals("list") && !words[0].equals("wait")) {
            all.addAll(List.of("--auth-file", authFile.toString()));
        }
        return commands.run("", all.toArray(new String[0]));
    }

    private void change(int asked, String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--apply");
        Commands.Outcome outcome = member(asked, all.toArray(new String[0]));
        assertThat(outcome.code()).as("%s", outcome).isZero();
    }

    private static String line(Cluster cluster, int id) throws IOException {
        ServerProcess server = cluster.servers().get(id - 1);
        return Files.readAllLines(server.folder().resolve("zoo.cfg")).stream()
                .filter(line -> line.startsWith("server." + id + "="))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitServing(ServerProcess... servers) {
        for (ServerProcess server : servers) {
            await("server " + server.id() + " serves")
                    .until(() -> !server.mode().isEmpty());
        }
    }

    @Test
    void growsAndShrinksUnderLoadWithoutLosingAnything(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 5)) {
            List<ServerProcess> servers = cluster.servers();
            ServerProcess one = servers.get(0);
            cluster.list(one);
            one.start();
            awaitServing(one);
            try (Load load = Load.start(cluster, 1)) {
                load.awaitAcknowledged(WRITES);

                // From one server to three, by edited files.
                for (ServerProcess server : servers.subList(0, 3)) {
                    cluster.list(server, 1, 2, 3);
                }
                servers.get(1).start();
                servers.get(2).start();
                assertThat(one.stop()).isZero();
                one.start();
                awaitServing(one, servers.get(1), servers.get(2));
                load.awaitAcknowledged(WRITES);

                // To five, by commands.
                for (int id = 4; id <= 5; id++) {
                    servers.get(id - 1).start();
                    change(1, "add", line(cluster, id));
                    load.awaitAcknowledged(WRITES);
                }

                // Back to one. The leader leaves each time, while there are others.
                List<ServerProcess> left = new ArrayList<>(servers);
                while (left.size() > 1) {
                    ServerProcess leader = cluster.awaitLeader();
                    left.remove(leader);
                    change(left.get(0).id(), "remove", String.valueOf(leader.id()));
                    assertThat(leader.stop()).isZero();
                    load.awaitAcknowledged(WRITES);
                }

                // All servers return, with the data that they had.
                int last = left.get(0).id();
                for (ServerProcess server : servers) {
                    if (server.id() != last) {
                        server.start();
                        change(last, "add", line(cluster, server.id()));
                    }
                }
                assertThat(member(last, "wait", "--ready").code()).isZero();
                load.awaitAcknowledged(WRITES);
                load.audit();
            }
        }
    }

    @Test
    void replacesADeadServerByAnEmptyOne(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 4)) {
            List<ServerProcess> servers = cluster.servers();
            for (ServerProcess server : servers.subList(0, 3)) {
                cluster.list(server, 1, 2, 3);
                server.start();
            }
            awaitServing(servers.get(0), servers.get(1), servers.get(2));
            try (Load load = Load.start(cluster, 2)) {
                load.awaitAcknowledged(WRITES);
                servers.get(2).kill();
                assertThat(member(1, "replace", "3", "--with", line(cluster, 4), "--apply", "--timeout", "1")
                                .code())
                        .as("the new server does not run yet")
                        .isOne();
                servers.get(3).start();
                change(1, "replace", "3", "--with", line(cluster, 4));
                load.awaitAcknowledged(WRITES);

                // The removed server learns at its start that it was removed. It does no harm, and can return.
                servers.get(2).start();
                awaitLine(servers.get(2), "is no member of the ensemble");
                await("the reason why server 3 is not ready")
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> readiness(3).contains("no-member"));
                change(1, "add", line(cluster, 3));
                assertThat(member(1, "wait", "--ready").code()).isZero();
                load.audit();
            }
        }
    }

    @Test
    void refusesASecondServerWithOneNumberAndAReplacedDisk(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 4)) {
            List<ServerProcess> servers = cluster.servers();
            servers.forEach(server -> cluster.list(server, 1, 2, 3));
            servers.subList(0, 3).forEach(ServerProcess::start);
            cluster.awaitServing();
            create(servers.get(0), "/kept");
            ServerProcess original = servers.get(2);
            ServerProcess copy = servers.get(3);
            listFourthAsThird(cluster, copy);
            ZooCfg.writeId(copy.folder().resolve("data"), 3);

            copy.start();
            awaitLine(copy, "is connected to another server with the number 3");
            create(original, "/still-a-member");

            original.stop();
            awaitLine(servers.get(0), "names itself server 3");
            assertThat(copy.logTail(200)).doesNotContain("this server votes again");
            for (ServerProcess other : servers.subList(0, 2)) {
                listFourthAsThird(cluster, other);
            }
            awaitLine(copy, "this server votes again");
            copy.stop();
            original.start();
            original.expectEnd();

            assertThat(original.awaitEnd()).isEqualTo(ExitCode.DATA_FOLDER.code());
            assertThat(original.logTail(20)).contains("server 3 has used another data directory since this one");
            create(servers.get(0), "/undisturbed");
        }
    }

    private static void listFourthAsThird(Cluster cluster, ServerProcess server) throws IOException {
        cluster.list(server, 1, 2, 4);
        server.editConfiguration(text -> text.replace("server.4=", "server.3="));
    }

    @Test
    void onlyEditsAfterTheLastChangeCount(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 3)) {
            cluster.startAll();
            cluster.awaitServing();
            ServerProcess one = cluster.servers().get(0);
            cluster.list(one, 1, 2);
            change(1, "demote", "3");

            restart(one);
            awaitLine(one, "the members have changed since their last edit");

            cluster.list(one, 1, 2, 3);
            change(1, "remove", "3");
            cluster.list(one, 1, 2);
            restart(one);
            cluster.list(one, 1, 2, 3);
            restart(one);
            awaitServing(cluster.servers().get(2));
        }
    }

    @Test
    void backupDoesNotBringItsMembersToANewServer(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 2)) {
            cluster.startAll();
            cluster.awaitServing();
            change(1, "demote", "2");
            Path backups = Files.createDirectory(folder.resolve("backups"));
            Commands.Outcome saved = commands.run(
                    "",
                    "backup",
                    "save",
                    backups.toString(),
                    "--admin",
                    "127.0.0.1:" + adminPorts.get(0),
                    "--auth-file",
                    authFile.toString());
            assertThat(saved.code()).as("%s", saved).isZero();
            cluster.servers().forEach(ServerProcess::kill);
            ServerProcess alone = cluster.servers().get(0);
            alone.wipe();
            cluster.list(alone);

            String backup;
            try (Stream<Path> files = Files.list(backups)) {
                backup = files.map(Path::toString)
                        .filter(name -> name.endsWith(".backup"))
                        .findFirst()
                        .orElseThrow();
            }
            Commands.Outcome seeded = commands.run(
                    "",
                    "seed",
                    "--from",
                    backup,
                    "--data-dir",
                    alone.folder().resolve("data").toString());
            assertThat(seeded.code()).as("%s", seeded).isZero();
            alone.start();

            try (ZooKeeper zk = Clients.connect(alone.address())) {
                assertThat(zk.getConfig(false, null)).isEmpty();
            }
        }
    }

    private static void restart(ServerProcess server) {
        assertThat(server.stop()).isZero();
        server.start();
        awaitServing(server);
    }

    private static void awaitLine(ServerProcess server, String text) {
        await(text).until(() -> server.countInLog(text) > 0);
    }

    private String readiness(int server) throws IOException {
        return Http.at(adminPorts.get(server - 1)).get("/health/ready").body();
    }

    /** Follows the documentation: after the loss of two disks out of three, continue with one server, then grow to three. */
    @Test
    void lastServerOfThreeKeepsItsDataAndGrowsAgain(@TempDir Path folder) throws Exception {
        try (Cluster cluster = prepare(folder, 3)) {
            List<ServerProcess> servers = cluster.servers();
            cluster.startAll();
            cluster.awaitServing();
            ServerProcess last = servers.get(2);
            create(last, "/kept");
            servers.forEach(ServerProcess::stop);
            servers.subList(0, 2).forEach(ServerProcess::wipe);

            Path data = last.folder().resolve("data");
            assertThatThrownBy(() -> DetachCommand.detach(data, data, "00000000"))
                    .hasMessageContaining("nothing was changed. This is server 3 of the voters 1, 2, 3");
            assertThatThrownBy(() -> DetachCommand.detach(data, folder, null)).hasMessageContaining("--data-log-dir");
            String told = String.valueOf(
                    catchThrowable(() -> DetachCommand.detach(data, data, null)).getMessage());
            String code = told.substring(told.lastIndexOf(' ') + 1);
            assertThat(DetachCommand.detach(data, data, code)).contains("server 3 is standalone now");
            assertThatThrownBy(() -> DetachCommand.detach(data, data, code)).hasMessageContaining("it was standalone");

            last.start();
            awaitServing(last);
            create(last, "/alone");
            for (int id = 1; id <= 2; id++) {
                servers.get(id - 1).start();
                change(3, "add", line(cluster, id));
            }
            last.stop();
            awaitServing(servers.get(0), servers.get(1));
            try (ZooKeeper zk = Clients.connect(servers.get(0).address())) {
                zk.sync("/", null, null);
                assertThat(zk.getChildren("/", false)).contains("kept", "alone");
            }
        }
    }

    private static void create(ServerProcess server, String path) throws Exception {
        try (ZooKeeper zk = Clients.connect(server.address())) {
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }
}
