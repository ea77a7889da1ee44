package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.SavedState;
import synod.feature.migration.SeedCommand;
import synod.kernel.Bytes;
import synod.replica.migration.files.ZooKeeperImport;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;

/**
 * Measures the import and export of many znodes, beside the start of both products with the same data. It prints the times and
 * requires none. {@code -Dsynod.it.znodes=1000000} sets the number of znodes.
 */
@Tag("full")
class TransferTimesIT {
    private static final int ZNODES = Integer.getInteger("synod.it.znodes", 20_000);
    private static final int PER_PARENT = 1_000;

    @TempDir
    Path scratch;

    private interface Step {
        void run() throws Exception;
    }

    private static void time(String what, Step step) throws Exception {
        long began = System.nanoTime();
        step.run();
        System.out.printf("%-40s %6.1f s%n", what, (System.nanoTime() - began) / 1e9);
    }

    private static SavedState znodes() throws Exception {
        ZooKeeperImport.Log log = ZooKeeperImport.empty().log();
        Bytes data = Bytes.wrap("some data of a hundred bytes ".repeat(4).getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < ZNODES; i++) {
            String parent = "/p" + i / PER_PARENT;
            String path = i % PER_PARENT == 0 ? parent : parent + "/n" + i;
            Txn create = new Txn.Create(i + 1, 1_000, Paths.of(path), data, Acl.OPEN, 0, -1, false);
            log.apply(TransactionCodec.encode(new OrderedTransaction(0, 0, i + 1, 1_000, OpCode.CREATE, 0, create)));
        }
        return new SavedState(log.finish(1_000), "test");
    }

    private static void start(Cluster cluster) {
        cluster.servers().forEach(server -> server.javaOptions("-Xmx2g"));
        cluster.startAll();
        cluster.awaitServing();
    }

    @Test
    void printsTimes() throws Exception {
        Path exported = scratch.resolve("zookeeper");
        Path backup = scratch.resolve("backup");
        SavedState state = znodes();
        // The first use creates the class archive, which must not count for the first server.
        assertThat(JavaCommand.of()).isNotEmpty();
        System.out.println(ZNODES + " znodes");
        time("export to a folder of ZooKeeper", () -> state.writeZooKeeper(exported, null));
        time("import from this folder", () -> SavedState.read(exported, null).writeBackup(backup));
        try (Cluster apache = Cluster.prepare(new Shape(Product.APACHE, 1), List.of())) {
            ServerProcess server = apache.servers().get(0);
            Path version = Files.createDirectories(server.folder().resolve("data/version-2"));
            try (Stream<Path> files = Files.list(exported.resolve("version-2"))) {
                for (Path file : files.toList()) {
                    Files.copy(file, version.resolve(file.getFileName()));
                }
            }
            time("start of ZooKeeper with this folder", () -> start(apache));
        }
        try (Cluster synod = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of())) {
            Path data = synod.servers().get(0).folder().resolve("data");
            time("seed with the import", () -> SeedCommand.seed(backup, data, data));
            time("start of Synod with the import", () -> start(synod));
        }
        assertThat(Files.size(backup)).isGreaterThan(100L * ZNODES);
    }
}
