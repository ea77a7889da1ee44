package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.kernel.FeatureLevel;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** An ensemble loses its quorum in the middle of a rolling upgrade from the last release. The survivor runs another release than its peers. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
final class RecoveryDuringUpgradeIT {
    @TempDir
    Path folder;

    private final Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of("maxSessionTimeout=10000"));
    private final ServerProcess returning = cluster.servers().get(0);
    private final ServerProcess replaced = cluster.servers().get(1);
    private final ServerProcess survivor = cluster.servers().get(2);
    private final int adminPort = Ports.free();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoveredEnsembleCanRollBackAndFinish(boolean isSurvivorUpgraded) throws Exception {
        String old = Release.LAST.classpath();
        cluster.servers().forEach(server -> server.useClasspath(old));
        survivor.openAdminPort(adminPort);
        Files.writeString(
                folder.resolve("auth"),
                synod("token", "create", "me", "--role", "admin", "--data-dir", survivor.folder() + "/data")
                        .out());
        cluster.startAndWait();
        for (ServerProcess server : isSurvivorUpgraded ? List.of(survivor) : List.of(returning, replaced)) {
            server.install(null);
            restart(server);
        }
        create(survivor, "/kept");

        survivor.stop();
        long lostZxid = create(returning, "/lost");
        returning.kill();
        replaced.kill();
        replaced.wipe();
        replaced.start();
        survivor.start();
        String preview = Await.await("a preview with the replacement")
                .until(
                        () -> asAdmin("recover", "quorum").out(),
                        text -> text.matches("(?s).*\n2 +(empty|contained).*--apply.*"));
        Commands.Outcome done = asAdmin(
                "recover",
                "quorum",
                "--apply",
                preview.substring(preview.lastIndexOf(' ')).strip());
        assertThat(done.out()).as(done.toString()).contains("Done. Timeline 2");
        assertThat(create(replaced, "/recovered")).isGreaterThan(lostZxid);
        returning.start();
        assertAllHave(Release.LAST.level(), "kept", "recovered");
        assertThat(returning.folder().resolve("data/synod-aside/1")).isNotEmptyDirectory();

        cluster.servers().forEach(server -> server.useClasspath(old));
        cluster.servers().forEach(this::restart);
        create(survivor, "/rolled-back");
        assertAllHave(Release.LAST.level(), "kept", "recovered", "rolled-back");

        cluster.servers().forEach(server -> server.install(null));
        cluster.servers().forEach(this::restart);
        Commands.Outcome finished = asAdmin("upgrade", "finish", "--admin", "127.0.0.1:" + adminPort);
        assertThat(finished.code()).as(finished.toString()).isZero();
        assertAllHave(FeatureLevel.SUPPORTED.highest(), "kept", "recovered", "rolled-back");
    }

    private void restart(ServerProcess server) {
        assertThat(server.stop()).isZero();
        server.start();
        cluster.awaitServing();
    }

    private Commands.Outcome synod(String... words) throws Exception {
        return new Commands(folder, survivor.address()).run("", words);
    }

    private Commands.Outcome asAdmin(String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--auth-file", folder + "/auth"));
        return synod(all.toArray(String[]::new));
    }

    /** Returns the zxid of the new znode. */
    private static long create(ServerProcess server, String path) throws Exception {
        try (ZooKeeper zk = Clients.connect(server.address())) {
            Stat stat = new Stat();
            zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, stat);
            return stat.getCzxid();
        }
    }

    private void assertAllHave(int level, String... names) throws Exception {
        cluster.awaitServing();
        for (ServerProcess server : cluster.servers()) {
            Await.text(() -> server.ask("mntr").orElse(""), "zk_synod_feature_level\t" + level);
            try (ZooKeeper zk = Clients.connect(server.address())) {
                assertThat(zk.getChildren("/", false)).contains(names).doesNotContain("lost");
            }
        }
    }
}
