package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.storage.MalformedSnapshotException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;

/** Tests that a snapshot has the state of one zxid while the tree changes, can be loaded, and is refused if damaged. */
public final class SnapshotTest {
    private final Changes changes = new Changes();

    /** An executed request with its arguments, to execute it again. */
    private record Done(Request request, Caller caller, long zxid) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("full")
    void isOfOneZxidWhileTheTreeGoesOn(long seed) throws MalformedSnapshotException {
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random);
        Tree tree = new Tree();
        long zxid = 0;
        for (int round = 0; round < 15; round++) {
            for (int i = random.nextInt(60); i > 0; i--) {
                tree.execute(requests.any(), requests.caller(), ++zxid, zxid, changes);
            }
            SortedMap<String, String> then = TreeModelTest.dump(tree);
            long digest = tree.digest();
            long content = tree.contentDigest();
            long then64 = zxid;
            SnapshotCursor cursor = tree.beginSnapshot();
            List<Done> since = new ArrayList<>();
            List<Bytes> blocks = new ArrayList<>();
            int pace = 1 + random.nextInt(5);
            while (!cursor.advance(random.nextInt(pace + 1), blocks::add)) {
                for (int i = random.nextInt(6); i > 0; i--) {
                    Done done = new Done(requests.any(), requests.caller(), ++zxid);
                    tree.execute(done.request, done.caller, done.zxid, done.zxid, changes);
                    since.add(done);
                }
            }
            Tree loaded = load(join(blocks), random);
            assertThat(TreeModelTest.dump(loaded))
                    .as("seed %d round %d", seed, round)
                    .isEqualTo(then);
            assertThat(pathsOf(blocks)).containsExactlyInAnyOrderElementsOf(then.keySet());
            assertThat(loaded.lastZxid()).isEqualTo(then64).isEqualTo(cursor.zxid());
            assertThat(loaded.digest()).isEqualTo(digest);
            assertThat(loaded.contentDigest()).isEqualTo(content);
            for (Done done : since) {
                loaded.execute(done.request, done.caller, done.zxid, done.zxid, changes);
            }
            assertSame(loaded, tree);
            changes.clear();
            tree = random.nextBoolean() ? loaded : tree;
        }
    }

    private static List<String> pathsOf(List<Bytes> blocks) throws MalformedSnapshotException {
        List<String> paths = new ArrayList<>();
        TreeLoader loader = new TreeLoader();
        loader.divertTo(znode -> paths.add(znode.path().length() == 0 ? "/" : Znode.text(znode.path())));
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        assertThat(loader.isComplete()).isTrue();
        return paths;
    }

    private static void assertSame(Tree one, Tree other) {
        assertThat(one.digest()).isEqualTo(other.digest());
        assertThat(one.contentDigest()).isEqualTo(other.contentDigest());
        assertThat(one.nodeCount()).isEqualTo(other.nodeCount());
        assertThat(one.approximateDataSize()).isEqualTo(other.approximateDataSize());
        assertThat(one.ephemeralCount()).isEqualTo(other.ephemeralCount());
        assertThat(one.ephemeralOwners()).isEqualTo(other.ephemeralOwners());
        for (long owner : one.ephemeralOwners()) {
            assertThat(one.ephemerals(owner, Bytes.EMPTY)).isEqualTo(other.ephemerals(owner, Bytes.EMPTY));
        }
        assertThat(names(one)).isEqualTo(names(other));
        assertThat(one.acls.size()).isEqualTo(other.acls.size());
    }

    private static List<Bytes> names(Tree tree) {
        Znode root = new Znode();
        assertThat(tree.find(Paths.ROOT, root)).isTrue();
        List<Bytes> names = new ArrayList<>();
        root.children((array, offset, length) -> names.add(Bytes.copyOf(array, offset, length)));
        return names;
    }

    @Test
    void containsTheMembersOfItsTime() throws MalformedSnapshotException {
        Tree tree = new Tree();
        Bytes before = Paths.of("before");
        tree.showMembership(before, 7, 7, changes);
        SnapshotCursor cursor = tree.beginSnapshot();
        tree.showMembership(Paths.of("after"), 8, 8, changes);
        List<Bytes> blocks = new ArrayList<>();
        while (!cursor.advance(1, blocks::add)) {
            // All blocks are wanted.
        }
        Znode config = new Znode();
        assertThat(load(join(blocks), new Random(1)).find(Paths.CONFIG, config)).isTrue();
        assertThat(config.data()).isEqualTo(before);
        assertThat(config.mzxid()).isEqualTo(7);
    }

    @Test
    void largeZnodesAndTheirOldVersionsLeaveInShortSlices() throws MalformedSnapshotException {
        Tree tree = new Tree();
        Caller caller = new Caller(1, List.of());
        Bytes data = Bytes.wrap(new byte[400_000]);
        long zxid = 0;
        for (int i = 0; i < 20; i++) {
            Request create = new Request.Create(Paths.of("/n" + i), data, Acl.OPEN, CreateMode.PERSISTENT, false);
            tree.execute(create, caller, ++zxid, 1, changes);
        }
        long content = tree.contentDigest();
        SnapshotCursor cursor = tree.beginSnapshot();
        for (int i = 0; i < 10; i++) {
            tree.execute(new Request.SetData(Paths.of("/n" + i), Bytes.EMPTY, -1), caller, ++zxid, 1, changes);
        }
        assertThat(cursor.waitingBytes()).isGreaterThan(10L * data.length());

        List<Bytes> blocks = new ArrayList<>();
        for (boolean isComplete = false; !isComplete; ) {
            List<Bytes> slice = new ArrayList<>();
            isComplete = cursor.advance(250, slice::add);
            assertThat(join(slice).length).isLessThan(4 * data.length());
            blocks.addAll(slice);
        }
        TreeLoader loader = new TreeLoader();
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        assertThat(loader.finish().contentDigest()).isEqualTo(content);
    }

    @Test
    void aMillionthOfTheWorkIsDoneAtATime() throws MalformedSnapshotException {
        Tree tree = new Tree();
        Caller caller = new Caller(1, List.of());
        long zxid = 0;
        for (int i = 0; i < 20_000; i++) {
            Bytes path = Paths.of("/n" + i);
            tree.execute(
                    new Request.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT, false),
                    caller,
                    ++zxid,
                    1,
                    changes);
        }
        long content = tree.contentDigest();
        SnapshotCursor cursor = tree.beginSnapshot();
        List<Bytes> blocks = new ArrayList<>();
        int slices = 1;
        while (!cursor.advance(100, blocks::add)) {
            slices++;
            // All znodes are deleted while the cursor is among them, and others are created.
            for (int i = 0; i < 100; i++) {
                int victim = (slices * 7919 + i * 104_729) % 20_000;
                tree.execute(new Request.Delete(Paths.of("/n" + victim), -1), caller, ++zxid, 1, changes);
                tree.execute(
                        new Request.Create(Paths.of("/m" + zxid), Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT, false),
                        caller,
                        ++zxid,
                        1,
                        changes);
            }
            changes.clear();
        }
        assertThat(slices).isGreaterThan(150);
        assertThat(load(join(blocks), new Random(1)).contentDigest()).isEqualTo(content);
    }

    /** Blocks of one byte make the loader take one znode at a time. With one large block, it takes runs of siblings. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5_000, Integer.MAX_VALUE})
    void loadsManySiblingsOfAllKinds(int blockLength) throws MalformedSnapshotException {
        Tree tree = new Tree();
        Caller caller = new Caller(1, List.of());
        List<Acl> other = List.of(Acl.of(Acl.ALL, "world", "anyone"), Acl.of(Acl.READ, "ip", "127.0.0.1"));
        long zxid = 0;
        tree.execute(create("/p", Acl.OPEN, CreateMode.PERSISTENT), caller, ++zxid, zxid, changes);
        for (int i = 0; i < 1_000; i++) {
            CreateMode mode = i % 300 == 1 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
            tree.execute(create("/p/" + i, i % 7 == 0 ? other : Acl.OPEN, mode), caller, ++zxid, zxid, changes);
            if (i % 250 == 0) {
                tree.execute(create("/p/" + i + "/below", Acl.OPEN, mode), caller, ++zxid, zxid, changes);
            }
        }
        Tree expected = load(image(tree), new Random(1));
        long memory = tree.memoryBytes();
        long dataSize = tree.approximateDataSize();
        SnapshotCursor cursor = tree.beginSnapshot();
        // The snapshot gets these znodes first. The second kind makes the loader reserve the place of its parent.
        for (String path : List.of("/p/17", "/p/900", "/p/250/below", "/p/750/below")) {
            tree.execute(new Request.SetData(Paths.of(path), Bytes.EMPTY, -1), caller, ++zxid, zxid, changes);
        }
        List<Bytes> blocks = new ArrayList<>();
        while (!cursor.advance(100, blocks::add)) {
            // All blocks are wanted.
        }

        byte[] image = join(blocks);
        TreeLoader loader = new TreeLoader();
        for (int at = 0; at < image.length; ) {
            at += loader.accept(Bytes.wrap(image, at, Math.min(blockLength, image.length - at)));
        }
        Tree loaded = loader.finish();
        assertSame(loaded, expected);
        assertThat(TreeModelTest.dump(loaded)).isEqualTo(TreeModelTest.dump(expected));
        assertThat(loaded.memoryBytes()).isEqualTo(memory);
        assertThat(loaded.approximateDataSize()).isEqualTo(dataSize);
        assertThat(loaded.ephemeralCount()).isEqualTo(4);
        Znode znode = new Znode();
        assertThat(loaded.find(Paths.of("/p"), znode)).isTrue();
        assertThat(znode.descendants()).isEqualTo(1_004);
        assertThat(loaded.find(Paths.ROOT, znode)).isTrue();
        assertThat(znode.descendants()).isEqualTo(1_008);
    }

    private static Request create(String path, List<Acl> acl, CreateMode mode) {
        return new Request.Create(Paths.of(path), Paths.of("data"), acl, mode, false);
    }

    @Test
    void onlyOneIsMadeAtATime() {
        Tree tree = new Tree();
        SnapshotCursor first = tree.beginSnapshot();
        assertThatThrownBy(tree::beginSnapshot).isInstanceOf(InvariantViolationException.class);
        first.abort();
        SnapshotCursor second = tree.beginSnapshot();
        assertThat(second.advance(1000, block -> {})).isTrue();
        assertThat(second.advance(1000, block -> {})).isTrue();
        tree.beginSnapshot();
        assertThatThrownBy(() -> first.advance(1, block -> {})).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void saysHowManyBytesItUsed() throws MalformedSnapshotException {
        byte[] image = image(smallTree());
        byte[] longer = java.util.Arrays.copyOf(image, image.length + 7);
        TreeLoader loader = new TreeLoader();
        assertThat(loader.accept(Bytes.wrap(longer))).isEqualTo(image.length);
        assertThat(loader.isComplete()).isTrue();
        assertThat(loader.accept(Bytes.wrap(longer))).isZero();
        assertThat(loader.finish().contentDigest()).isEqualTo(smallTree().contentDigest());
    }

    @Test
    void refusesAnImageThatEndsAnywhere() throws MalformedSnapshotException {
        byte[] image = image(smallTree());
        for (int length = 0; length < image.length; length++) {
            TreeLoader loader = new TreeLoader();
            assertThat(loader.accept(Bytes.copyOf(image, 0, length))).isEqualTo(length);
            assertThat(loader.isComplete()).isFalse();
            assertThatThrownBy(loader::finish)
                    .isInstanceOf(MalformedSnapshotException.class)
                    .hasMessageContaining("" + length);
        }
    }

    @Test
    void refusesAnImageWithAnyBitTurned() {
        Tree tree = smallTree();
        long whole = tree.contentDigest();
        byte[] image = image(tree);
        int refused = 0;
        for (int at = 0; at < image.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = image.clone();
                damaged[at] ^= (byte) (1 << bit);
                refused += attempt(damaged, whole).contains("snapshot") ? 1 : 0;
            }
        }
        // Skip the zxid and the running digest in the header. Only the checksum of the block on disk protects them.
        assertThat(refused).isBetween(8 * (image.length - 20), 8 * image.length);
    }

    @Test
    void refusesRandomBytes() {
        Random random = new Random(5);
        byte[] empty = image(new Tree());
        for (int i = 0; i < 5_000; i++) {
            // A good header, followed by bytes that look like items.
            byte[] image = java.util.Arrays.copyOf(empty, 24 + random.nextInt(200));
            for (int at = 24; at < image.length; at++) {
                image[at] = (byte) (random.nextInt(3) > 0 ? random.nextInt(6) : random.nextInt());
            }
            assertThat(attempt(image, 0)).contains("snapshot");
        }
    }

    /**
     * Loads a snapshot and returns the error message, or an empty text after a success.
     *
     * @param whole the expected content digest after a success
     */
    private static String attempt(byte[] image, long whole) {
        TreeLoader loader = new TreeLoader();
        try {
            loader.accept(Bytes.wrap(image));
            assertThat(loader.finish().contentDigest()).isEqualTo(whole);
            return "";
        } catch (MalformedSnapshotException e) {
            assertThatThrownBy(() -> {
                        loader.accept(Bytes.wrap(image));
                        loader.finish();
                    })
                    .isInstanceOf(MalformedSnapshotException.class);
            return String.valueOf(e.getMessage());
        }
    }

    private Tree smallTree() {
        Tree tree = new Tree();
        RandomRequests requests = new RandomRequests(new Random(3));
        for (long zxid = 1; zxid < 60; zxid++) {
            tree.execute(requests.any(), requests.caller(), zxid, zxid, changes);
        }
        return tree;
    }

    public static byte[] image(Tree tree) {
        List<Bytes> blocks = new ArrayList<>();
        assertThat(tree.beginSnapshot().advance(Integer.MAX_VALUE, blocks::add)).isTrue();
        return join(blocks);
    }

    private static byte[] join(List<Bytes> blocks) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Consumer<Bytes> add = block -> all.write(block.array(), block.offset(), block.length());
        blocks.forEach(add);
        return all.toByteArray();
    }

    private static Tree load(byte[] image, Random random) throws MalformedSnapshotException {
        TreeLoader loader = new TreeLoader();
        int most = 1 + random.nextInt(random.nextBoolean() ? 5 : 5000);
        for (int at = 0; at < image.length; ) {
            int size = Math.min(image.length - at, random.nextInt(most + 1));
            assertThat(loader.accept(Bytes.copyOf(image, at, size))).isEqualTo(size);
            at += size;
        }
        return loader.finish();
    }
}
