package synod.service.zookeeper.tree.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.RandomRequests;
import synod.service.zookeeper.tree.SnapshotTest;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeGrowth;
import synod.service.zookeeper.tree.TreeLoader;
import synod.service.zookeeper.watch.WatchFilter;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;
import synod.tree.WatchKind;

/** The estimate of a tree's memory decides results, so every way to the same znodes must give the same number. */
final class TreeMemoryTest {
    private final Tree tree = new Tree();
    private final TreeGrowth growth = new TreeGrowth(tree);
    private final Caller caller = new Caller(9, List.of(Identity.of("digest", "u:h")));
    private long zxid;

    private Reply run(Request request) {
        return tree.execute(request, caller, ++zxid, 1, new Changes());
    }

    private static Request create(String path, int bytes, List<Acl> acl, CreateMode mode) {
        return new Request.Create(Paths.of(path), Bytes.wrap(new byte[bytes]), acl, mode, false);
    }

    private static Request set(String path, int bytes) {
        return new Request.SetData(Paths.of(path), Bytes.wrap(new byte[bytes]), -1);
    }

    @Test
    void snapshotsAndCopiesHaveTheSameMemory() throws MalformedSnapshotException, MalformedBytesException {
        RandomRequests requests = new RandomRequests(new Random(1));
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < 30; i++) {
                tree.execute(requests.any(), requests.caller(), ++zxid, zxid, new Changes());
            }
            TreeLoader loader = new TreeLoader();
            loader.accept(Bytes.wrap(SnapshotTest.image(tree)));
            assertThat(loader.finish().memoryBytes()).isEqualTo(tree.memoryBytes());
            assertThat(CanonicalTree.of(tree, zxid + 1).memoryBytes()).isEqualTo(tree.memoryBytes());
        }
    }

    @Test
    void theListOfMembersDoesNotCount() throws MalformedSnapshotException {
        long empty = tree.memoryBytes();
        assertThat(growth.adds(set("/zookeeper/config", 5))).isFalse();
        tree.showMembership(Paths.of("server.1=db1:2888:3888"), 0, 0, new Changes());
        TreeLoader loader = new TreeLoader();
        loader.accept(Bytes.wrap(SnapshotTest.image(tree)));
        assertThat(List.of(tree.memoryBytes(), loader.finish().memoryBytes())).containsOnly(empty);
    }

    @Test
    void deletesGiveEverythingBack() {
        long empty = tree.memoryBytes();
        List<Acl> own = List.of(new Acl(Acl.ALL, Paths.of("auth"), null));
        run(create("/a", 600_000, own, CreateMode.EPHEMERAL));
        assertThat(tree.memoryBytes() - empty).as("a whole region of the heap").isGreaterThan(1 << 20);
        run(set("/a", 10));
        assertThat(tree.memoryBytes() - empty).isBetween(400L, 600L);
        run(new Request.Delete(Paths.of("/a"), -1));
        assertThat(tree.memoryBytes()).isEqualTo(empty);
    }

    @Test
    void onlyWritesThatNeedMoreMemoryAdd() {
        run(create("/a", 10, Acl.OPEN, CreateMode.PERSISTENT));
        Request delete = new Request.Delete(Paths.of("/a"), -1);
        List<Acl> unknown = List.of(new Acl(Acl.READ, Paths.of("digest"), Paths.of("v:h")));
        assertThat(List.of(set("/a", 10), delete, new Request.SetAcl(Paths.of("/a"), Acl.READ_ONLY, -1)))
                .noneMatch(growth::adds);
        Request multi = new Request.Multi(List.of(delete, create("/b", 0, Acl.OPEN, CreateMode.PERSISTENT)));
        assertThat(List.of(set("/a", 11), new Request.SetAcl(Paths.of("/a"), unknown, -1), multi))
                .allMatch(growth::adds);
        assertThat(growth.refusal(multi, 5, 6)).isEqualTo(new Txn.MultiFailed(5, 6, 1, 2, ErrorCode.QUOTA_EXCEEDED));
    }

    @Test
    void watchesGiveEverythingBack() {
        Watches watches = new Watches();
        for (long connection = 1; connection <= 2; connection++) {
            for (WatchKind kind : List.of(WatchKind.DATA, WatchKind.CHILDREN)) {
                watches.add(kind, Paths.of("/a"), connection);
                watches.add(kind, Paths.of("/b"), connection);
            }
        }
        assertThat(watches.memoryBytesOf(1)).isEqualTo(2 * Watches.cost(2));
        Changes changes = new Changes();
        run(create("/a", 0, Acl.OPEN, CreateMode.PERSISTENT));
        tree.execute(new Request.Delete(Paths.of("/a"), -1), caller, ++zxid, 1, changes);
        List<Long> told = new ArrayList<>();
        watches.trigger(changes, WatchFilter.NONE, (connection, type, path, at) -> told.add(connection));
        assertThat(told).containsExactly(1L, 2L);
        assertThat(watches.memoryBytesOf(1)).isEqualTo(Watches.cost(2));
        watches.remove(WatchKind.ANY, Paths.of("/b"), 1);
        watches.removeConnection(2);
        assertThat(List.of(watches.memoryBytes(), watches.memoryBytesOf(1))).containsOnly(0L);
    }
}
