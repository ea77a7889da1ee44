package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockHold.Mode;
import synod.tree.Paths;

class LockTableTest {
    private static final AclNames STAFF = new AclNames(Paths.of("staff"), Paths.of("staff"), AclNames.SUPER);

    private final LockCell cell = new LockCell();
    private final long session = cell.open("x509:CN=ann");

    private LockStatus create(String path, boolean isDirectory, boolean isEphemeral) {
        return cell.apply(new LockCommand.Create(session, Paths.of(path), isDirectory, isEphemeral, Bytes.EMPTY, null));
    }

    @Test
    void nodesFormTree() {
        assertThat(create("/a", true, false)).isEqualTo(LockStatus.OK);
        assertThat(create("/a/b", true, false)).isEqualTo(LockStatus.OK);
        assertThat(create("/a-c", true, false)).isEqualTo(LockStatus.OK);
        assertThat(create("/a-c/x", false, false)).isEqualTo(LockStatus.OK);
        assertThat(create("/a/c", false, false)).isEqualTo(LockStatus.OK);
        assertThat(create("/a/c", false, false)).isEqualTo(LockStatus.EXISTS);
        assertThat(create("/a/c/d", false, false)).isEqualTo(LockStatus.NO_DIRECTORY);
        assertThat(create("/b/c", false, false)).isEqualTo(LockStatus.NO_DIRECTORY);
        assertThat(names("/")).containsExactly("/a", "/a-c", "/acl");
        assertThat(names("/a")).containsExactly("/a/b", "/a/c");
        assertThat(names("/a/b")).isEmpty();
    }

    private List<String> names(String directory) {
        LockNode node = cell.node(directory);
        List<LockNode> children = cell.table.children(node);
        assertThat(children).hasSize(node.children());
        return children.stream()
                .map(child -> new String(child.path().toArray(), java.nio.charset.StandardCharsets.UTF_8))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "/a/", "//a", "/a/..", "/a\n"})
    void badNamesAreRefused(String path) {
        assertThat(create(path, false, false)).isEqualTo(LockStatus.BAD_NAME);
        assertThat(create("/" + "a".repeat(LockTable.MAX_PATH_BYTES), false, false))
                .isEqualTo(LockStatus.BAD_NAME);
    }

    @Test
    void directoryWithChildrenStays() {
        create("/a", true, false);
        long directory = cell.value;
        create("/a/b", false, false);
        long file = cell.value;
        assertThat(cell.apply(new LockCommand.Delete(session, directory))).isEqualTo(LockStatus.NOT_EMPTY);
        assertThat(cell.apply(new LockCommand.Delete(session, file))).isEqualTo(LockStatus.OK);
        assertThat(cell.apply(new LockCommand.Delete(session, directory))).isEqualTo(LockStatus.OK);
        assertThat(cell.apply(new LockCommand.Delete(session, directory))).isEqualTo(LockStatus.NO_NODE);
        long admin = cell.openSuper();
        assertThat(cell.apply(new LockCommand.Delete(admin, 1))).isEqualTo(LockStatus.NOT_EMPTY);
        assertThat(cell.apply(new LockCommand.Delete(admin, 2))).isEqualTo(LockStatus.BAD_ARGUMENT);
    }

    @Test
    void contentIsReplacedWholeAndComparedByGeneration() {
        long file = cell.create(session, "/file", "one");
        assertThat(cell.apply(new LockCommand.SetContent(session, file, Paths.of("two"), 0)))
                .isEqualTo(LockStatus.OK);
        assertThat(cell.value).isEqualTo(1);
        assertThat(cell.apply(new LockCommand.SetContent(session, file, Paths.of("three"), 0)))
                .isEqualTo(LockStatus.CHANGED);
        assertThat(LockTable.content(cell.node(file))).isEqualTo(Paths.of("two"));
        assertThat(cell.apply(new LockCommand.SetContent(session, file, Bytes.EMPTY, LockCommand.ANY_GENERATION)))
                .isEqualTo(LockStatus.OK);
        assertThat(cell.node(file).contentGeneration()).isEqualTo(2);
        assertThat(cell.node(file).checksum()).isEqualTo(LockNode.checksum(Bytes.EMPTY));
    }

    @Test
    void contentHasMaximumLength() {
        long file = cell.create(session, "/file", "one");
        Bytes longest = Bytes.wrap(new byte[LockNode.MAX_CONTENT_BYTES]);
        Bytes tooLong = Bytes.wrap(new byte[LockNode.MAX_CONTENT_BYTES + 1]);
        assertThat(cell.apply(new LockCommand.SetContent(session, file, longest, 0)))
                .isEqualTo(LockStatus.OK);
        assertThat(cell.apply(new LockCommand.SetContent(session, file, tooLong, 1)))
                .isEqualTo(LockStatus.TOO_LONG);
        assertThat(cell.apply(new LockCommand.Create(session, Paths.of("/b"), false, false, tooLong, null)))
                .isEqualTo(LockStatus.TOO_LONG);
        assertThat(cell.node(file).content()).isEqualTo(longest);
    }

    @Test
    void masterDeletesOnlyUnlockedEphemerals() {
        long permanent = cell.create(session, "/permanent", "");
        create("/ephemeral", false, true);
        long ephemeral = cell.value;
        cell.acquire(session, ephemeral, Mode.SHARED);
        assertThat(cell.apply(new LockCommand.DeleteUnused(permanent))).isEqualTo(LockStatus.BAD_ARGUMENT);
        assertThat(cell.apply(new LockCommand.DeleteUnused(ephemeral))).isEqualTo(LockStatus.LOCKED);
        cell.release(session, ephemeral);
        assertThat(cell.apply(new LockCommand.DeleteUnused(ephemeral))).isEqualTo(LockStatus.OK);
        assertThat(cell.table.node(ephemeral)).isNull();
    }

    @Test
    void accessListsAreFiles() {
        long admin = cell.openSuper();
        long other = cell.open("x509:CN=bob");
        cell.apply(new LockCommand.Create(admin, Paths.of("/f"), false, false, Bytes.EMPTY, STAFF));
        long file = cell.value;
        assertThat(cell.acquire(session, file, Mode.SHARED)).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(create("/acl/staff", false, false)).isEqualTo(LockStatus.NO_PERMISSION);
        cell.create(admin, "/acl/staff", "x509:CN=bobby\nx509:CN=ann");
        assertThat(cell.acquire(session, file, Mode.SHARED)).isEqualTo(LockStatus.OK);
        assertThat(cell.acquire(other, file, Mode.SHARED)).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(cell.apply(new LockCommand.SetContent(other, file, Bytes.EMPTY, 0)))
                .isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(cell.apply(new LockCommand.Delete(other, file))).isEqualTo(LockStatus.NO_PERMISSION);
        for (LockSession reader : cell.table.sessions()) {
            assertThat(LockRights.mayRead(cell.table, reader, cell.node(file)))
                    .as("session %d reads", reader.id())
                    .isEqualTo(reader.id() != other);
        }
        assertThat(cell.apply(new LockCommand.SetAcl(session, file, AclNames.OPEN, 0)))
                .isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(cell.apply(new LockCommand.SetAcl(admin, file, AclNames.OPEN, 1)))
                .isEqualTo(LockStatus.CHANGED);
        assertThat(cell.apply(new LockCommand.SetAcl(admin, file, AclNames.OPEN, 0)))
                .isEqualTo(LockStatus.OK);
        assertThat(cell.acquire(other, file, Mode.SHARED)).isEqualTo(LockStatus.OK);
        assertThat(cell.node(file).aclGeneration()).isEqualTo(1);
    }

    @Test
    void waitingWriterBlocksLaterReaders() {
        long file = cell.create(session, "/f", "");
        long writer = cell.open();
        long reader = cell.open();
        cell.acquire(session, file, Mode.SHARED);
        assertThat(cell.acquire(writer, file, Mode.EXCLUSIVE)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.acquire(reader, file, Mode.SHARED)).isEqualTo(LockStatus.WAITING);
        cell.takeEvents();
        cell.release(writer, file);
        assertThat(cell.takeEvents()).containsExactly("granted to " + reader);
    }

    @Test
    void repeatedRequestHasSameResult() {
        long file = cell.create(session, "/f", "");
        long other = cell.open();
        cell.acquire(session, file, Mode.EXCLUSIVE);
        cell.acquire(other, file, Mode.SHARED);
        long digest = cell.table.digest();
        assertThat(cell.acquire(session, file, Mode.EXCLUSIVE)).isEqualTo(LockStatus.OK);
        assertThat(cell.value).isEqualTo(1);
        assertThat(cell.acquire(session, file, Mode.SHARED)).isEqualTo(LockStatus.BAD_ARGUMENT);
        assertThat(cell.acquire(other, file, Mode.SHARED)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.table.digest()).isEqualTo(digest);
    }

    @Test
    void twoHandlesOfOneSessionExcludeEachOther() {
        long file = cell.create(session, "/f", "");
        cell.acquire(session, file, Mode.EXCLUSIVE);
        LockCommand second = new LockCommand.Acquire(session, 2, file, Mode.EXCLUSIVE, true, 0, false);
        assertThat(cell.apply(second)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.release(session, file)).isEqualTo(LockStatus.OK);
        assertThat(cell.release(session, file)).isEqualTo(LockStatus.NOT_HELD);
        assertThat(cell.apply(second)).isEqualTo(LockStatus.OK);
        cell.apply(new LockCommand.EndSession(session, false));
        assertThat(cell.node(file).lock().holds()).isEmpty();
    }

    @Test
    void sequencerIsValidWhileLockIsHeld() throws MalformedBytesException {
        long file = cell.create(session, "/f", "");
        cell.acquire(session, file, Mode.EXCLUSIVE);
        Sequencer sequencer =
                Sequencer.decode(cell.sequencer(file, Mode.EXCLUSIVE).encode());
        assertThat(cell.table.isValid(sequencer)).isTrue();
        assertThat(cell.table.isValid(cell.sequencer(file, Mode.SHARED))).isFalse();
        cell.apply(new LockCommand.EndSession(session, true));
        assertThat(cell.table.isValid(sequencer)).as("during the lock delay").isFalse();
    }

    @Test
    void malformedSequencersAreRefused() {
        Bytes good = new Sequencer(Paths.of("/f"), 3, 4, Mode.SHARED).encode();
        for (int length = 0; length < good.length(); length++) {
            Bytes cut = good.slice(0, length);
            assertThatThrownBy(() -> Sequencer.decode(cut)).isInstanceOf(MalformedBytesException.class);
        }
        byte[] other = good.toArray();
        other[0]++;
        assertThatThrownBy(() -> Sequencer.decode(Bytes.wrap(other))).isInstanceOf(MalformedBytesException.class);
    }

    @Test
    void snapshotShowsStateAtItsCreation() throws MalformedBytesException {
        long file = cell.create(session, "/f", "x".repeat(100_000));
        cell.create(session, "/g", "y".repeat(100_000));
        cell.acquire(session, file, Mode.EXCLUSIVE);
        long digest = cell.table.digest();
        LockSection section = (LockSection) cell.table.snapshot();
        cell.apply(new LockCommand.EndSession(session, true));
        List<Bytes> blocks = LockCell.blocks(section, 1);
        LockTable loaded = LockCell.load(blocks);
        assertThat(loaded.digest()).isEqualTo(digest).isNotEqualTo(cell.table.digest());
        assertThat(loaded.isValid(new Sequencer(Paths.of("/f"), file, 1, Mode.EXCLUSIVE)))
                .isTrue();
    }

    @Test
    void emptySectionIsNewCell() throws MalformedBytesException {
        assertThat(LockCell.load(List.of()).digest()).isEqualTo(new LockTable(LockFences.NONE).digest());
    }

    @Test
    void damagedSnapshotsAreRefused() {
        cell.create(session, "/f", "content");
        List<Bytes> blocks = LockCell.blocks(cell.table.snapshot(), 100);
        assertThatThrownBy(() -> LockCell.load(blocks.subList(0, blocks.size() - 1)))
                .isInstanceOf(MalformedBytesException.class);
        for (int block = 0; block < blocks.size(); block++) {
            for (int at = 0; at < blocks.get(block).length(); at++) {
                byte[] damaged = blocks.get(block).toArray();
                damaged[at] ^= 1;
                List<Bytes> changed = new ArrayList<>(blocks);
                changed.set(block, Bytes.wrap(damaged));
                assertThatThrownBy(() -> LockCell.load(changed))
                        .as("byte %d of block %d", at, block)
                        .isInstanceOf(MalformedBytesException.class);
            }
        }
    }

    @Test
    void directoryIsListedBeforeShorterNames() {
        LockCell own = new LockCell();
        long session = own.open();
        for (String path : List.of("/a-long-name", "/b", "/b/c")) {
            own.apply(new LockCommand.Create(session, Paths.of(path), true, false, Bytes.EMPTY, null));
        }
        assertThat(own.table.children(own.node("/a-long-name"))).isEmpty();
        assertThat(own.table.children(own.node("/b"))).containsExactly(own.node("/b/c"));
    }

    @Test
    void keysAndStretchSurviveSnapshot() throws MalformedBytesException {
        LockCell own = new LockCell();
        SigningKey first = new SigningKey(Paths.of("a"), Paths.of("secret"));
        SigningKey second = new SigningKey(Paths.of("b"), Paths.of("other"));
        long digest = own.table.digest();
        assertThat(own.apply(new LockCommand.AddKey(0, first))).isEqualTo(LockStatus.OK);
        assertThat(own.table.digest()).isNotEqualTo(digest);
        assertThat(own.apply(new LockCommand.AddKey(0, second))).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(own.apply(new LockCommand.AddKey(own.open(), second))).isEqualTo(LockStatus.NO_PERMISSION);
        own.apply(new LockCommand.AddKey(own.openSuper(), second));
        own.apply(new LockCommand.SetStretch(3));

        LockTable loaded = LockCell.load(LockCell.blocks(own.table.snapshot(), 10));

        assertThat(loaded.cell()).isEqualTo(new CellState(3, List.of(first, second)));
        assertThat(loaded.usedBytes()).isEqualTo(own.table.usedBytes());
        assertThat(loaded.cell().toString()).doesNotContain(first.privateKey().toString());
    }

    @Test
    @Tag("full")
    void quotasLimitSubtreesAndCell() {
        LockCell own = new LockCell();
        long session = own.open();
        String largest = "x".repeat(LockNode.MAX_CONTENT_BYTES);
        long small = own.create(session, "/small", "");
        List<Integer> files = new ArrayList<>();
        for (String top : List.of("/a", "/b", "/c", "/d", "/e")) {
            own.apply(new LockCommand.Create(session, Paths.of(top), true, false, Bytes.EMPTY, null));
            for (int i = 0; i < 130; i++) {
                own.create(session, top + "/" + i, largest);
            }
            assertThat(own.status).isEqualTo(LockStatus.OVER_QUOTA);
            files.add(own.node(top).children());
        }
        assertThat(files).containsExactly(127, 127, 127, 127, 3);

        LockCommand grow = new LockCommand.SetContent(session, small, Paths.of(largest), LockCommand.ANY_GENERATION);
        assertThat(own.apply(grow)).isEqualTo(LockStatus.OVER_QUOTA);
        own.apply(new LockCommand.Delete(session, own.node("/a/0").instance()));
        assertThat(own.apply(grow)).isEqualTo(LockStatus.OK);
    }

    /** Creates files of the largest size in several directories until the quota is used up. Returns their number. */
    private static int fill(LockCell own, long session, String prefix) {
        String largest = "x".repeat(LockNode.MAX_CONTENT_BYTES);
        for (int i = 0; ; i++) {
            String directory = prefix + i / 100;
            own.apply(new LockCommand.Create(session, Paths.of(directory), true, false, Bytes.EMPTY, null));
            own.create(session, directory + "/" + i, largest);
            if (own.status != LockStatus.OK) {
                assertThat(own.status).isEqualTo(LockStatus.OVER_QUOTA);
                return i;
            }
        }
    }

    @Test
    @Tag("full")
    void quotaOfPrincipalCoversAllItsSessionsAndSubtrees() throws MalformedBytesException {
        LockCell before = new LockCell();
        long ann = before.open("ip:10.0.0.1", "x509:CN=ann");
        long small = before.create(ann, "/small", "");
        assertThat(fill(before, ann, "/a")).isEqualTo(255);

        LockCell own = new LockCell(LockCell.load(LockCell.blocks(before.table.snapshot(), 100)));
        assertThat(own.table.shares()).isEqualTo(before.table.shares());
        assertThat(fill(own, own.open("ip:10.0.0.2", "x509:CN=ann"), "/b")).isZero();
        long neighbour = own.open("ip:10.0.0.1");
        Bytes largest = Paths.of("x".repeat(LockNode.MAX_CONTENT_BYTES));
        LockCommand grow = new LockCommand.SetContent(neighbour, small, largest, LockCommand.ANY_GENERATION);
        assertThat(own.apply(grow)).as("the creator pays").isEqualTo(LockStatus.OVER_QUOTA);
        long other = own.create(neighbour, "/other", "x".repeat(LockNode.MAX_CONTENT_BYTES));
        assertThat(own.status).isEqualTo(LockStatus.OK);

        own.apply(new LockCommand.Delete(neighbour, own.node("/a0/0").instance()));
        assertThat(own.apply(grow)).isEqualTo(LockStatus.OK);
        own.apply(new LockCommand.Delete(neighbour, other));
        assertThat(own.table.shares().keySet()).containsExactly(Bytes.EMPTY, Paths.of("x509:CN=ann"));
    }

    @Test
    @Tag("full")
    void superUserHasOnlyQuotaOfCell() {
        LockCell own = new LockCell();
        own.apply(new LockCommand.OpenSession(7, true, List.of(Paths.of("ip:10.0.0.1")), Bytes.EMPTY, 1_000));
        assertThat(fill(own, own.value, "/a")).isEqualTo(511);
    }

    @Test
    @Tag("full")
    void queueOfLockHasLimit() {
        long lock = cell.create(session, "/lock", "");
        for (int handle = 0; handle <= LockTable.MAX_REQUESTS_OF_LOCK; handle++) {
            cell.apply(new LockCommand.Acquire(session, handle, lock, Mode.EXCLUSIVE, true, 0, false));
        }
        assertThat(cell.status).isEqualTo(LockStatus.TOO_MANY);
        assertThat(cell.node(lock).lock().size()).isEqualTo(LockTable.MAX_REQUESTS_OF_LOCK);
    }
}
