package synod.feature.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.migration.files.ZooKeeperImport;
import synod.replica.zab.ZabData;
import synod.server.files.TransferException;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Stat;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;

/** Tests of the conversion between backups and data folders of ZooKeeper. {@code TransferIT} uses real servers. */
final class SavedStateTest {
    private static final long SESSION = 0x1234567L;

    @TempDir
    Path folder;

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Bytes create(long zxid, String path, @Nullable Bytes data, long owner) {
        Txn create = new Txn.Create(zxid, 1_000 + zxid, Paths.of(path), data, Acl.READ_ONLY, owner, -1, false);
        return TransactionCodec.encode(new OrderedTransaction(owner, 1, zxid, 1_000 + zxid, OpCode.CREATE, 0, create));
    }

    private static Bytes open(long zxid, long session) {
        return TransactionCodec.encode(
                new OrderedTransaction(session, 0, zxid, 1_000, TransactionCodec.CREATE_SESSION, 30_000, null));
    }

    private static List<Bytes> transactions() {
        return List.of(
                open(1, SESSION),
                create(2, "/a", bytes("text"), 0),
                create(3, "/a/null", null, 0),
                create(4, "/a/live", Bytes.EMPTY, SESSION));
    }

    private static ZooKeeperState state(List<Bytes> transactions) throws MalformedBytesException {
        ZooKeeperImport.Log log = ZooKeeperImport.empty().log();
        for (Bytes transaction : transactions) {
            log.apply(transaction);
        }
        return log.finish(0);
    }

    private static void writeLog(Path file, List<Bytes> transactions, int reserved) throws IOException {
        Files.createDirectories(file.getParent());
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
            out.writeInt(0x5a4b4c47);
            out.writeInt(2);
            out.writeLong(0);
            for (Bytes transaction : transactions) {
                Adler32 checksum = new Adler32();
                checksum.update(transaction.array(), transaction.offset(), transaction.length());
                out.writeLong(checksum.getValue());
                out.writeInt(transaction.length());
                out.write(transaction.array(), transaction.offset(), transaction.length());
                out.writeByte('B');
            }
            out.write(new byte[reserved]);
        }
    }

    /** Returns the znodes that only one of the states has in this form. */
    private static List<String> differences(ZooKeeperState one, ZooKeeperState other) {
        List<String> first = znodes(one.tree());
        List<String> second = znodes(other.tree());
        return Stream.concat(first.stream(), second.stream())
                .filter(znode -> first.contains(znode) != second.contains(znode))
                .toList();
    }

    /** Leaves out the members, because each ensemble has its own. */
    private static List<String> znodes(Tree tree) {
        List<String> all = new ArrayList<>();
        Map<Long, List<Acl>> acls = new TreeMap<>();
        TreeExport.write(tree, new TreeExport.Sink() {
            @Override
            public void onAccessList(long number, List<Acl> list) {
                acls.put(number, list);
            }

            @Override
            public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
                if (!path.equals(Paths.CONFIG)) {
                    String content = data == null ? "null" : Arrays.toString(data.toArray());
                    all.add(Paths.text(path) + " " + content + " " + acls.get(list) + " " + stat);
                }
            }
        });
        return all;
    }

    /** Items 82 and 84: all fields survive both directions. */
    @Test
    void exportAndImportKeepEverything() throws Exception {
        ZooKeeperState state = state(transactions());
        Path backup = folder.resolve("backup");
        new SavedState(state, "test").writeBackup(backup);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
        Path exported = folder.resolve("exported");
        SavedState.read(backup, null).writeZooKeeper(exported, 3);
        assertThat(Files.readString(exported.resolve("myid"))).isEqualTo("3\n");
        assertThat(Files.readString(exported.resolve("version-2/currentEpoch"))).isEqualTo("0");
        SavedState again = SavedState.read(exported, null);
        assertThat(differences(state, again.state())).isEmpty();
        assertThat(again.state().zxid()).isEqualTo(4);
        assertThat(again.state().sessions().timeoutMillis(SESSION)).isEqualTo(30_000);
        assertThat(again.state().sessions().password(SESSION))
                .isEqualTo(state.sessions().password(SESSION));
        assertThatThrownBy(() -> again.writeBackup(backup)).hasMessageContaining("exists already");
    }

    /** Item 81: the log continues after the snapshot, and its end can be torn. */
    @Test
    void laterTransactionsOfTheLogAreApplied() throws Exception {
        Path version = folder.resolve("version-2");
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(folder, null);
        writeLog(version.resolve("log.1"), transactions(), 1_000);
        assertThat(differences(SavedState.read(folder, null).state(), state(transactions())))
                .isEmpty();
        byte[] whole = Files.readAllBytes(version.resolve("log.1"));
        Files.write(version.resolve("log.1"), java.util.Arrays.copyOf(whole, whole.length - 1_010));
        assertThat(SavedState.read(folder, null).state().zxid()).isEqualTo(3);
        whole[40] ^= 1;
        Files.write(version.resolve("log.1"), whole);
        assertThatThrownBy(() -> SavedState.read(folder, null))
                .hasMessageContaining("log.1 cannot be used: its record at byte 16 is damaged: wrong checksum");
    }

    @Test
    void onlyALogFileThatEndsInsideARecordIsALoss() throws Exception {
        Path log = folder.resolve("version-2/log.1");
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(folder, null);
        writeLog(log, transactions().subList(0, 3), 0);
        int boundary = (int) Files.size(log);
        writeLog(log, transactions(), 0);
        byte[] whole = Files.readAllBytes(log);
        for (int length = boundary; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            Files.write(log, cut);
            SavedState read = SavedState.read(folder, null);
            assertThat(read.state().zxid()).isEqualTo(3);
            if (length == boundary) {
                assertThat(read.losses()).isEmpty();
            } else {
                assertThat(read.losses())
                        .singleElement()
                        .asString()
                        .contains(log + " ends at byte " + length + ",", "the data ends at zxid 0x3.");
            }
        }

        Files.write(log, Arrays.copyOf(Arrays.copyOf(whole, whole.length - 5), whole.length + 100));
        assertThat(SavedState.read(folder, null).losses()).as("a crash").isEmpty();

        Files.write(log, Arrays.copyOf(whole, whole.length - 5));
        writeLog(log.resolveSibling("log.4"), transactions().subList(3, 4), 0);
        assertThat(SavedState.read(folder, null).losses())
                .as("the next file continues")
                .isEmpty();
    }

    /** ZooKeeper checks the preallocated space without the length of the next record, so a long one can make the file grow. */
    @Test
    @Tag("full")
    void crashInARecordThatOutgrowsThePreallocatedSpaceIsNoLoss() throws Exception {
        int preallocated = 64 << 20;
        byte[] ones = new byte[preallocated / 3];
        Arrays.fill(ones, (byte) 1);
        Path log = folder.resolve("version-2/log.1");
        writeLog(
                log,
                List.of(
                        create(1, "/a", Bytes.wrap(ones), 0),
                        create(2, "/b", Bytes.wrap(ones), 0),
                        create(3, "/c", Bytes.wrap(ones, 0, ones.length - 10_000), 0),
                        create(4, "/d", Bytes.wrap(ones, 0, 100_000), 0)),
                0);
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.setLength(preallocated + 50_000);
            List<String> warnings = new ArrayList<>();
            assertThat(SavedState.load(folder, null, LossPolicy.REFUSE, warnings::add)
                            .state()
                            .zxid())
                    .isEqualTo(3);
            assertThat(warnings).singleElement().asString().contains("normal after a crash");

            for (int copied : new int[] {preallocated, preallocated - 1}) {
                file.setLength(copied);
                assertThat(SavedState.read(folder, null).losses()).hasSize(1);
            }
        }
    }

    /** ZooKeeper 3.9 extends a log only between two batches, so whole records can follow the preallocated space. */
    @Test
    @Tag("full")
    void crashInABatchThatOutgrowsThePreallocatedSpaceIsNoLoss() throws Exception {
        Bytes third = Bytes.wrap(new byte[(64 << 20) / 3 + 10_000]);
        Bytes torn = create(4, "/d", bytes("text"), 0);
        Path log = folder.resolve("version-2/log.1");
        writeLog(
                log, List.of(create(1, "/a", third, 0), create(2, "/b", third, 0), create(3, "/c", third, 0), torn), 0);
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            long body = file.length() - 1 - torn.length();
            for (long length : new long[] {body + torn.length(), body + 5, body, body - Integer.BYTES}) {
                file.setLength(length);
                SavedState read = SavedState.read(folder, null);
                boolean isInsideTheBody = length == body + 5;
                assertThat(read.losses()).as("at %d", length - body).hasSize(isInsideTheBody ? 1 : 0);
                assertThat(read.warnings()).hasSize(isInsideTheBody ? 0 : 1);
            }
        }
    }

    @Test
    void wrongLogDirectoryIsCalledByItsSetting() throws Exception {
        Path data = folder.resolve("data");
        new SavedState(state(transactions()), "test").writeZooKeeper(data, null);
        assertThatThrownBy(() -> SavedState.read(data, folder.resolve("nope")))
                .hasMessageContainingAll("nope/version-2", "name the dataLogDir");
    }

    @Test
    void refusalNamesOnlyTheNewestOfManyDamagedSnapshots() throws Exception {
        Path version = Files.createDirectories(folder.resolve("version-2"));
        for (int i = 10; i < 90; i++) {
            Files.writeString(version.resolve("snapshot." + i), "ZKSN");
        }
        assertThatThrownBy(() -> SavedState.read(folder, null))
                .hasMessageContainingAll("snapshot.89", "snapshot.87", "and 77 more")
                .hasMessageNotContaining("snapshot.86");
    }

    /** Item 81: a damaged snapshot is ignored if there is an older one. */
    @Test
    void olderSnapshotReplacesDamagedOne() throws Exception {
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(folder, null);
        Path version = folder.resolve("version-2");
        writeLog(version.resolve("log.1"), transactions(), 0);
        byte[] good = Files.readAllBytes(version.resolve("snapshot.2"));
        Files.write(version.resolve("snapshot.3"), java.util.Arrays.copyOf(good, good.length / 2));
        SavedState read = SavedState.read(folder, null);
        assertThat(read.source()).contains("snapshot.2 and 2 later transactions", "snapshot.3 cannot be used");
        assertThat(read.state().zxid()).isEqualTo(4);
    }

    /** ZooKeeper 3.4 writes its first snapshot only after many transactions. */
    @Test
    void logFromTheFirstTransactionNeedsNoSnapshot() throws Exception {
        Path alone = folder.resolve("alone");
        writeLog(alone.resolve("version-2/log.1"), transactions().subList(0, 2), 0);
        writeLog(alone.resolve("version-2/log.3"), transactions().subList(2, 4), 100);
        assertThat(differences(SavedState.read(alone, null).state(), state(transactions())))
                .isEmpty();

        Path member = Files.createDirectories(folder.resolve("member/version-2"));
        List<Bytes> ofEnsemble = List.of(open(0x1_0000_0001L, SESSION), create(0x2_0000_0001L, "/a", null, 0));
        writeLog(folder.resolve("logs/version-2/log.100000001"), ofEnsemble, 0);
        assertThat(differences(SavedState.read(member, folder.resolve("logs")).state(), state(ofEnsemble)))
                .isEmpty();
    }

    @Test
    void laterLogWithoutASnapshotIsRefused() throws Exception {
        for (long first : new long[] {2, 0x1_0000_0002L, 0x2_0000_0001L}) {
            Path data = folder.resolve("from" + first);
            writeLog(data.resolve("version-2/log." + Long.toHexString(first)), List.of(open(first, SESSION)), 0);
            assertThatThrownBy(() -> SavedState.read(data, null))
                    .hasMessageContainingAll("earlier data may be missing", "snapshot.trust.empty=true");
        }
    }

    /** The ids of its sessions begin with the same byte as the owner of a znode with a time to live. */
    @ParameterizedTest
    @ValueSource(longs = {0xff01_9b76_da88_0001L, 0xff00_003b_d744_0000L})
    void ephemeralOfServer255EndsWithItsSession(long session) throws Exception {
        long minute = 0xff00_0000_0000_ea60L;
        Txn withTtl = new Txn.Create(3, 1_003, Paths.of("/ttl"), null, Acl.OPEN, minute, -1, true);
        List<Bytes> transactions = List.of(
                open(1, session),
                create(2, "/live", null, session),
                TransactionCodec.encode(new OrderedTransaction(session, 1, 3, 1_003, OpCode.CREATE_TTL, 0, withTtl)),
                create(4, "/dead", null, session + 1));
        writeLog(folder.resolve("log/version-2/log.1"), transactions, 0);
        SavedState.read(folder.resolve("log"), null).writeZooKeeper(folder.resolve("snapshot"), null);

        for (String source : List.of("log", "snapshot")) {
            Tree tree = SavedState.read(folder.resolve(source), null).state().tree();
            Znode found = new Znode();
            assertThat(tree.ephemerals(session, Bytes.EMPTY)).containsExactly(Paths.of("/live"));
            assertThat(tree.find(Paths.of("/dead"), found)).isFalse();
            assertThat(tree.find(Paths.of("/live"), found)).isTrue();
            assertThat(found.ephemeralOwner()).isEqualTo(session);
            assertThat(tree.find(Paths.of("/ttl"), found)).isTrue();
            assertThat(found.isLapsed(1_003 + 60_001, 0)).isTrue();
        }
    }

    @Test
    void missingTransactionsAreRefused() throws Exception {
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(folder, null);
        Path version = folder.resolve("version-2");
        writeLog(version.resolve("log.4"), transactions().subList(3, 4), 0);
        assertThatThrownBy(() -> SavedState.read(folder, null))
                .hasMessageContainingAll("log.4", "missing between (0,2) and (0,4)", "another server");

        Files.delete(version.resolve("log.4"));
        Files.writeString(version.resolve("snapshot.4"), "damaged");
        assertThatThrownBy(() -> SavedState.read(folder, null))
                .hasMessageContainingAll("snapshot.4 cannot be used", "ends before it, at (0,2)");
    }

    /** Items 64 and 90. */
    @Test
    @Tag("full")
    void everyChangedBitAndEveryMissingByteIsFound() throws Exception {
        Path backup = folder.resolve("backup");
        new SavedState(state(transactions()), "test").writeBackup(backup);
        Path exported = folder.resolve("exported");
        SavedState.read(backup, null).writeZooKeeper(exported, null);
        for (Path file : List.of(backup, exported.resolve("version-2/snapshot.4"))) {
            byte[] good = Files.readAllBytes(file);
            Random random = new Random(1);
            // The last 34 bytes of ZooKeeper's snapshot are optional, and an older release does not write them.
            int checked = file.equals(backup) ? good.length : good.length - 67;
            Path damaged = folder.resolve(file.getFileName().toString());
            for (int i = 0; i < 500; i++) {
                byte[] bad = good.clone();
                bad[random.nextInt(checked)] ^= (byte) (1 << random.nextInt(8));
                Files.write(damaged, bad);
                assertThatThrownBy(() -> SavedState.read(damaged, null)).isInstanceOf(TransferException.class);
                Files.write(damaged, java.util.Arrays.copyOf(good, random.nextInt(checked)));
                assertThatThrownBy(() -> SavedState.read(damaged, null)).isInstanceOf(TransferException.class);
            }
            Files.write(damaged, good);
        }
    }

    @Test
    void compressedSnapshotIsRead() throws Exception {
        new SavedState(state(transactions()), "test").writeZooKeeper(folder, null);
        Path plain = folder.resolve("version-2/snapshot.4");
        Path packed = folder.resolve("version-2/snapshot.4.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(plain, out);
        }
        Files.delete(plain);
        assertThat(differences(SavedState.read(folder, null).state(), state(transactions())))
                .isEmpty();
    }

    @Test
    void snappyBlocksHaveLiteralsAndCopies() throws IOException {
        ByteBuffer in = ByteBuffer.wrap(new byte[] {12, 2 << 2, 'a', 'b', 'c', 2 | 8 << 2, 3, 0});
        assertThat(new String(SnappyBlocks.decompress(in), StandardCharsets.US_ASCII))
                .isEqualTo("abcabcabcabc");
        ByteBuffer before = ByteBuffer.wrap(new byte[] {12, 2 | 8 << 2, 3, 0});
        assertThatThrownBy(() -> SnappyBlocks.decompress(before)).hasMessageContaining("before its start");
    }

    @Test
    void backupAndSnapshotOfZooKeeperShowTheSameZnodes() throws Exception {
        SavedState saved = new SavedState(state(transactions()), "test");
        saved.writeBackup(folder.resolve("backup"));
        saved.writeZooKeeper(folder, null);
        Path snapshot = folder.resolve("version-2/snapshot.4");
        List<String> ofBackup = new ArrayList<>();
        List<String> ofSnapshot = new ArrayList<>();
        SavedZnodes.visit(folder.resolve("backup"), znode -> ofBackup.add(znode.toString()));
        SavedZnodes.visit(snapshot, znode -> ofSnapshot.add(znode.toString()));
        assertThat(ofSnapshot).hasSize(7).containsExactlyInAnyOrderElementsOf(ofBackup);

        byte[] good = Files.readAllBytes(snapshot);
        Files.write(snapshot, Arrays.copyOf(good, good.length - 100));
        List<StoredZnode> ofDamaged = new ArrayList<>();
        assertThatThrownBy(() -> SavedZnodes.visit(snapshot, ofDamaged::add)).hasMessageContaining("it ends at byte");
        assertThat(ofDamaged).isEmpty();
    }

    @Test
    void logNamesTheOwnerOfAnEphemeralWhoseSessionTheSnapshotLacks() throws Exception {
        long session = 0xff00_003b_d744_0000L;
        Bytes create = create(3, "/live", null, session);
        ZooKeeperImport.Log fuzzy = ZooKeeperImport.empty().log();
        fuzzy.apply(create);
        Path version = Files.createDirectories(folder.resolve("version-2"));
        ZooKeeperFiles.writeSnapshot(version, fuzzy.state());
        Files.move(version.resolve("snapshot.3"), version.resolve("snapshot.1"));
        writeLog(version.resolve("log.2"), List.of(open(2, session), create), 0);
        assertThat(SavedState.read(folder, null).state().tree().ephemerals(session, Bytes.EMPTY))
                .containsExactly(Paths.of("/live"));
    }

    /** Writes an older snapshot, a newer one with a change after its name, and a log that ends before that change. */
    private void writeSnapshotAheadOfItsLog(List<Acl> acl) throws Exception {
        new SavedState(state(transactions().subList(0, 1)), "test").writeZooKeeper(folder, null);
        ZooKeeperState fuzzy = state(transactions().subList(0, 2));
        fuzzy.tree().apply(new Txn.Create(9, 1_009, Paths.of("/late"), bytes("text"), acl, 0, 2, false), new Changes());
        new SavedState(fuzzy, "test").writeZooKeeper(folder.resolve("newer"), null);
        Files.move(folder.resolve("newer/version-2/snapshot.2"), folder.resolve("version-2/snapshot.2"));
        writeLog(folder.resolve("version-2/log.1"), transactions().subList(0, 3), 0);
    }

    @Test
    void olderSnapshotDoesNotHideALostEndOfTheLog() throws Exception {
        writeSnapshotAheadOfItsLog(UnresolvedAcls.PLACEHOLDER);
        assertThatThrownBy(() -> SavedState.read(folder, null))
                .hasMessageContainingAll("snapshot.2 has changes up to zxid 0x9", "ends at 0x3", "accept the loss");

        Files.delete(folder.resolve("version-2/snapshot.2"));
        assertThat(SavedState.read(folder, null).state().zxid()).isEqualTo(3);
    }

    @Test
    void usableSnapshotReportsALostEndOfTheLog() throws Exception {
        writeSnapshotAheadOfItsLog(Acl.OPEN);
        assertThat(SavedState.read(folder, null).losses())
                .singleElement()
                .asString()
                .contains("up to zxid 0x9", "ends at 0x3");
    }

    @Test
    void aclThatTheSnapshotLacksMustBeInTheLog() throws Exception {
        ZooKeeperState fuzzy = state(transactions().subList(0, 1));
        fuzzy.tree()
                .apply(
                        new Txn.Create(
                                2, 1_002, Paths.of("/a"), bytes("text"), UnresolvedAcls.PLACEHOLDER, 0, 1, false),
                        new Changes());
        new SavedState(fuzzy, "test").writeZooKeeper(folder, null);
        Path log = folder.resolve("version-2/log.1");
        writeLog(log, transactions().subList(0, 1), 0);
        assertThatThrownBy(() -> SavedState.read(folder, null)).hasMessageContaining("/a has an unknown ACL");
        assertThatThrownBy(new VoterFolder(folder, folder)::read).hasMessageContaining("/a has an unknown ACL");
        assertThatThrownBy(() -> SavedState.read(log.resolveSibling("snapshot.1"), null))
                .hasMessageContaining("incomplete without the transaction log");

        Txn create = new Txn.Create(2, 1_002, Paths.of("/a"), bytes("text"), Acl.READ_ONLY, 0, 1, false);
        List<Bytes> whole = List.of(
                open(1, SESSION),
                TransactionCodec.encode(new OrderedTransaction(0, 1, 2, 1_002, OpCode.CREATE, 0, create)));
        writeLog(log, whole, 0);
        assertThat(differences(SavedState.read(folder, null).state(), state(whole)))
                .isEmpty();
        assertThat(differences(
                        Objects.requireNonNull(
                                new VoterFolder(folder, folder).read().snapshot()),
                        state(whole)))
                .isEmpty();
    }

    /** A follower of ZooKeeper saves such a snapshot after it has replayed a fuzzy one (ZOOKEEPER-4846), and loads it again. */
    @ParameterizedTest
    @ValueSource(ints = {OpCode.DELETE, OpCode.SET_ACL, OpCode.CLOSE_SESSION})
    void lostAclDoesNotMatterOnceTheLogHasRemovedIt(int type) throws Exception {
        Bytes lock = Paths.of("/lock");
        Txn create = new Txn.Create(2, 0, lock, null, UnresolvedAcls.PLACEHOLDER, SESSION, 1, false);
        List<Bytes> log = new ArrayList<>(List.of(open(1, SESSION)));
        ZooKeeperImport.Log saved = ZooKeeperImport.empty().log();
        saved.apply(log.get(0));
        saved.apply(TransactionCodec.encode(new OrderedTransaction(SESSION, 1, 2, 0, OpCode.CREATE, 0, create)));
        new SavedState(saved.state(), "test").writeZooKeeper(folder, null);

        Txn removal = switch (type) {
            case OpCode.DELETE -> new Txn.Delete(3, 0, lock);
            case OpCode.SET_ACL -> new Txn.SetAcl(3, 0, lock, Acl.READ_ONLY, 1);
            default -> new Txn.CloseSession(3, 0, SESSION, List.of());
        };
        log.set(0, TransactionCodec.encode(new OrderedTransaction(SESSION, 2, 3, 0, type, 0, removal)));
        saved.apply(log.get(0));
        log.add(create(4, "/later", null, 0));
        writeLog(folder.resolve("version-2/log.3"), log, 0);

        ZabData taken = new VoterFolder(folder, folder).read();
        assertThat(differences(Objects.requireNonNull(taken.snapshot()), saved.finish(0)))
                .isEmpty();
        assertThat(taken.log()).extracting(Transaction::zxid).containsExactly(4L);
        assertThat(SavedState.read(folder, null).state().zxid()).isEqualTo(4);
    }

    @Test
    void quotaUsageIsCountedAgainUnlessAnotherQuotaIsBelow() throws Exception {
        List<Bytes> log = new ArrayList<>(transactions());
        for (String quota : List.of("/zookeeper/quota/a", "/zookeeper/quota/a/null")) {
            for (String name : List.of("", "/zookeeper_limits", "/zookeeper_stats")) {
                log.add(create(log.size() + 1L, quota + name, Bytes.EMPTY, 0));
            }
            Txn stale = new Txn.SetData(
                    log.size() + 1L, 0, Paths.of(quota + "/zookeeper_stats"), bytes("count=9,bytes=9"), 0);
            log.add(TransactionCodec.encode(new OrderedTransaction(0, 1, stale.zxid(), 0, OpCode.SET_DATA, 0, stale)));
        }
        new SavedState(state(log), "test").writeZooKeeper(folder, null);
        TreeRows rows = SavedState.read(folder, null).state().tree().rows();
        assertThat(rows.find(Paths.of("/zookeeper/quota/a/null/zookeeper_stats")))
                .returns(bytes("count=1,bytes=0"), ZnodeRow::data);
        assertThat(rows.find(Paths.of("/zookeeper/quota/a/zookeeper_stats")))
                .returns(bytes("count=9,bytes=9"), ZnodeRow::data);

        // A takeover must agree with the other servers, so it needs a reason to doubt the usage.
        Bytes usage = Paths.of("/zookeeper/quota/a/null/zookeeper_stats");
        assertThat(takenOver().find(usage)).returns(bytes("count=9,bytes=9"), ZnodeRow::data);
        log.add(create(log.size() + 1L, "/a/null/new", null, 0));
        writeLog(folder.resolve("version-2/log.1"), log, 0);
        assertThat(takenOver().find(usage)).returns(bytes("count=1,bytes=0"), ZnodeRow::data);
    }

    private TreeRows takenOver() throws Exception {
        return Objects.requireNonNull(new VoterFolder(folder, folder).read().snapshot())
                .tree()
                .rows();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data/txlog", "named"})
    void laterLogInAnotherDirectoryIsRefusedAndAnOlderOneIsNot(String place) throws Exception {
        Path data = folder.resolve("data");
        Path stale = folder.resolve("stale");
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(data, null);
        Files.writeString(folder.resolve("zoo.cfg"), "dataDir=" + data + "\ndataLogDir=" + folder.resolve("named"));
        writeLog(stale.resolve("version-2/log.1"), transactions().subList(0, 1), 0);
        List<String> warnings = new ArrayList<>();
        MissingLog.check(data, stale, warnings::add);

        writeLog(folder.resolve(place + "/version-2/log.1"), transactions(), 0);
        writeLog(folder.resolve(place + "/version-2/log.5"), List.of(), 0);
        assertThatThrownBy(() -> MissingLog.check(data, stale, warnings::add))
                .hasMessageContainingAll(place + " has a transaction log up to zxid 0x4", "after zxid 0x2");

        writeLog(stale.resolve("version-2/log.2"), transactions().subList(1, 4), 0);
        MissingLog.check(data, stale, warnings::add);
        assertThat(warnings).singleElement().asString().contains("ends at zxid 0x2");
    }

    @Test
    void onlyReadableRecordsInAnotherDirectoryAreEvidence() throws Exception {
        new SavedState(state(transactions().subList(0, 2)), "test").writeZooKeeper(folder, null);
        Path broken = Files.createDirectories(folder.resolve("broken/version-2"));
        Files.write(broken.resolve("log.9"), new byte[64]);
        List<String> warnings = new ArrayList<>();
        MissingLog.check(folder, null, warnings::add);
        assertThat(warnings).anyMatch(warning -> warning.contains("log.9 cannot be read"));

        writeLog(broken.resolve("log.1"), transactions(), 0);
        assertThatThrownBy(() -> MissingLog.check(folder, null, warnings::add))
                .hasMessageContaining("has a transaction log up to zxid 0x4");
    }
}
