package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.feature.migration.SavedState;
import synod.feature.migration.SavedZnodes;
import synod.kernel.Bytes;
import synod.replica.migration.files.ZooKeeperImport;
import synod.server.Server;
import synod.server.files.Directories;
import synod.server.files.TransferException;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;

/**
 * Cuts each kind of file at random places, and gives it to each reader. None may take it for a whole one, unless the cut leaves a valid
 * file. {@code -Dsynod.from=N} chooses another tree and other places.
 */
@Tag("full")
final class CutFilesTest {
    private static final int ZNODES = 60;
    private static final int RANDOM_CUTS = 8;

    private static final List<String> READERS = List.of(
            "backup verify IN",
            "snapshot verify IN",
            "snapshot stat IN",
            "snapshot dump IN",
            "snapshot diff IN IN",
            "snapshot export --from IN -o OUT",
            "snapshot import --from IN -o OUT");
    private static final String SEED = "seed --from IN --data-dir OUT";

    private static final Map<String, Supplier<Object>> VERBS =
            Map.of("backup", BackupVerb::new, "snapshot", SnapshotVerb::new, "seed", SeedVerb::new);

    private final long seed = Long.getLong("synod.from", 1);
    private final Random random = new Random(seed);
    private final List<Bytes> transactions = new ArrayList<>();
    private String printed = "";

    @TempDir
    Path folder;

    @BeforeEach
    void createTransactions() {
        List<String> paths = new ArrayList<>(List.of(""));
        for (long zxid = 1; zxid <= ZNODES; zxid++) {
            String path = paths.get(random.nextInt(paths.size())) + "/n" + zxid;
            paths.add(path);
            // Zeros look like preallocated space, and the long values fill several blocks.
            byte[] data = new byte[random.nextInt(zxid % 10 == 0 ? 60_000 : 200)];
            if (random.nextBoolean()) {
                random.nextBytes(data);
            }
            List<Acl> acl = random.nextBoolean() ? Acl.OPEN : Acl.READ_ONLY;
            Txn create = new Txn.Create(zxid, zxid, Paths.of(path), Bytes.wrap(data), acl, 0, -1, false);
            transactions.add(
                    TransactionCodec.encode(new OrderedTransaction(0, 1, zxid, zxid, OpCode.CREATE, 0, create)));
        }
    }

    private SavedState stateAfter(int count) throws Exception {
        ZooKeeperImport.Log log = ZooKeeperImport.empty().log();
        for (Bytes transaction : transactions.subList(0, count)) {
            log.apply(transaction);
        }
        return new SavedState(log.finish(0), "test");
    }

    /** Writes all transactions without preallocated space, and returns the lengths that end between two records. */
    private Set<Integer> writeLog(Path file) throws IOException {
        Set<Integer> boundaries = new TreeSet<>(Set.of(0));
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
            out.writeBytes("ZKLG");
            out.writeInt(2);
            out.writeLong(0);
            for (Bytes transaction : transactions) {
                boundaries.add(out.size());
                out.writeLong(checksum(transaction.toArray()));
                out.writeInt(transaction.length());
                out.write(transaction.toArray());
                out.writeByte('B');
            }
        }
        return boundaries;
    }

    private static long checksum(byte[] bytes) {
        Adler32 checksum = new Adler32();
        checksum.update(bytes);
        return checksum.getValue();
    }

    /** Returns true if a command succeeds. Otherwise it must say why, and leave no result. */
    private boolean succeeds(String line, Path input) throws IOException {
        Path output = folder.resolve("output");
        String[] words = Arrays.stream(line.split(" ", -1))
                .map(word -> word.equals("IN") ? input.toString() : word.equals("OUT") ? output.toString() : word)
                .toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = new CommandLine(VERBS.getOrDefault(words[0], Object::new).get())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Arrays.copyOfRange(words, 1, words.length));
        printed = out + "" + err;
        if (code != 0) {
            assertThat(err.toString()).as(line).contains("synod: ").doesNotContain("\tat ");
            assertThat(Files.isRegularFile(output)
                            || Files.exists(output.resolve("synod"))
                            || Files.exists(output.resolve("version-2")))
                    .as("%s leaves a result", line)
                    .isFalse();
        }
        if (Files.isDirectory(output)) {
            Directories.delete(output);
        }
        Files.deleteIfExists(output);
        return code == 0;
    }

    /** Returns random lengths below that of a file, some of them near its ends. */
    private Set<Integer> cuts(int length) {
        Set<Integer> cuts = new TreeSet<>(Set.of(0, length - 1));
        for (int i = 0; i < RANDOM_CUTS; i++) {
            int near = 1 + random.nextInt(Math.min(64, length - 1));
            cuts.add(i % 4 == 0 ? near : i % 4 == 1 ? length - near : random.nextInt(length));
        }
        return cuts;
    }

    /** Cuts a file at each length, and requires that no reader takes the input that has it. */
    private void assertRefused(Path file, Set<Integer> lengths, Path input, List<String> readers) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        for (String reader : readers) {
            assertThat(succeeds(reader, input))
                    .as("%s of the whole file: %s", reader, printed)
                    .isTrue();
        }
        for (int length : lengths) {
            Files.write(file, Arrays.copyOf(whole, length));
            String cut = "%s cut at %d of %d bytes, seed %d".formatted(file.getFileName(), length, whole.length, seed);
            for (String reader : readers) {
                assertThat(succeeds(reader, input))
                        .as("%s of %s: %s", reader, cut, printed)
                        .isFalse();
            }
            assertThatThrownBy(
                            () -> SavedZnodes.subtree(BackupFiles.choose(input, line -> {}), Paths.ROOT, line -> {}),
                            "restore of %s",
                            cut)
                    .isInstanceOf(TransferException.class);
        }
        Files.write(file, whole);
    }

    private void assertRefused(Path file, Path input, List<String> readers) throws IOException {
        assertRefused(file, cuts((int) Files.size(file)), input, readers);
    }

    @Test
    void backup() throws Exception {
        Path file = Files.createDirectory(folder.resolve("backups")).resolve("monday.backup");
        stateAfter(ZNODES).writeBackup(file);

        assertRefused(
                file, file, Stream.concat(READERS.stream(), Stream.of(SEED)).toList());
        assertRefused(
                file,
                folder.resolve("backups"),
                List.of("backup verify IN", "backup list IN", "snapshot dump IN", SEED));
    }

    @Test
    void snapshotOfAServer() throws Exception {
        stateAfter(ZNODES).writeBackup(folder.resolve("first"));
        Path data = folder.resolve("server");
        assertThat(new CommandLine(new SeedVerb())
                        .setOut(new PrintWriter(new StringWriter()))
                        .execute("--from=" + folder.resolve("first"), "--data-dir=" + data))
                .isZero();
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (LocalServers servers = new LocalServers()) {
            Server server = servers.start(ZooCfg.of(data).with(ZooCfg.SUPER_USER));
            Await.until(server::isServing);
            try (Client client = LocalServers.connect("127.0.0.1:" + server.clientPort())) {
                client.call(Call.createWithoutStat("/later", null, AccessRule.OPEN));
            }
            Http admin = Http.at(server.adminPort()).as("digest super:test");
            assertThat(admin.get("/commands/snapshot?streaming=false").statusCode())
                    .isEqualTo(200);
        }
        Path snapshots = data.resolve("synod/snapshots");
        List<Path> files = Directories.names(snapshots).stream()
                .filter(name -> name.matches("snapshot-\\p{XDigit}{16}-.*"))
                .sorted()
                .map(snapshots::resolve)
                .toList();
        Path renamed = Files.copy(files.getLast(), backups.resolve("copied"));
        assertRefused(renamed, renamed, List.of("backup verify IN", "snapshot dump IN", SEED));

        // The older snapshot and the journal can replace a cut one, so a copy of the directory gives everything or
        // nothing.
        assertThat(succeeds(SEED, data)).as(printed).isTrue();
        String whole = printed.substring(0, printed.indexOf(" znodes"));
        assertThat(whole).endsWith("contains " + (ZNODES + 6));
        for (Path file : files.reversed()) {
            byte[] bytes = Files.readAllBytes(file);
            for (int length : cuts(bytes.length)) {
                Files.write(file, Arrays.copyOf(bytes, length));
                assertThat(!succeeds(SEED, data) || printed.contains(whole + " znodes"))
                        .as("%s cut at %d, seed %d: %s", file.getFileName(), length, seed, printed)
                        .isTrue();
            }
        }
    }

    @Test
    void snapshotOfZooKeeper() throws Exception {
        Path data = folder.resolve("apache");
        stateAfter(ZNODES).writeZooKeeper(data, null);
        Path file = data.resolve("version-2/snapshot." + Long.toHexString(ZNODES));
        byte[] whole = Files.readAllBytes(file);
        // Each release adds a section with a checksum, so a cut after one of them leaves a whole file of an older
        // release.
        List<Integer> sectionEnds = new ArrayList<>();
        for (int end = whole.length - 100; end <= whole.length; end++) {
            if (ByteBuffer.wrap(whole).getLong(end - 13) == checksum(Arrays.copyOf(whole, end - 13))) {
                sectionEnds.add(end);
            }
        }
        Set<Integer> lengths = cuts(whole.length);
        lengths.removeAll(sectionEnds);
        assertRefused(file, lengths, file, READERS);

        // ZooKeeper starts after a crash behind the first checksum, because all znodes are there.
        assertRefused(file, cuts(sectionEnds.getFirst()), data, READERS);
        Files.write(file, Arrays.copyOf(whole, sectionEnds.getFirst() + 5));
        assertThat(succeeds("backup verify IN", data)).as(printed).isTrue();

        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(whole);
        }
        Path compressed = Files.write(folder.resolve(file.getFileName() + ".gz"), packed.toByteArray());
        assertRefused(compressed, compressed, READERS);
    }

    @Test
    void logOfZooKeeper() throws Exception {
        Path data = folder.resolve("apache");
        stateAfter(1 + random.nextInt(ZNODES / 2)).writeZooKeeper(data, null);
        Path file = data.resolve("version-2/log.1");
        Set<Integer> boundaries = writeLog(file);
        Set<Integer> lengths = cuts((int) Files.size(file));
        // A record begins with zeros.
        lengths.add(List.copyOf(boundaries).get(1 + random.nextInt(ZNODES)) + 1 + random.nextInt(4));
        lengths.removeAll(boundaries);

        assertRefused(file, lengths, data, READERS);

        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        assertThat(succeeds("snapshot import --from IN -o OUT --accept-loss", data))
                .as(printed)
                .isTrue();
        assertThat(printed).contains("WRITES MAY BE MISSING", "at zxid 0x" + Long.toHexString(ZNODES - 1));
    }

    @Test
    void tornRecordInPreallocatedSpaceIsACrash() throws Exception {
        Path data = folder.resolve("apache");
        stateAfter(1).writeZooKeeper(data, null);
        Path file = data.resolve("version-2/log.1");
        List<Integer> boundaries = List.copyOf(writeLog(file));
        byte[] whole = Files.readAllBytes(file);
        for (int length : cuts(whole.length - boundaries.get(2))) {
            int written = boundaries.get(2) + length;
            Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, written), whole.length + 4096));
            long records =
                    boundaries.stream().filter(boundary -> boundary <= written).count() - 2;

            assertThat(succeeds("snapshot import --from IN -o OUT", data))
                    .as(printed)
                    .isTrue();
            assertThat(printed)
                    .contains("at zxid 0x" + Long.toHexString(records) + "\n")
                    .doesNotContain("warning");
        }
    }
}
