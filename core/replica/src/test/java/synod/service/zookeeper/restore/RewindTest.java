package synod.service.zookeeper.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import synod.journal.MemoryDisk;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.RecordedTree;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/** Restores subtrees from the history of a tree. */
final class RewindTest implements Restorer, LiveTree {
    private static final long UNSEEN = Rewind.Target.UNSEEN;

    private RecordedTree server = new RecordedTree();
    private final MemoryDisk scratch = new MemoryDisk();
    private int sortBytes = Scratch.SORT_BYTES;
    private int piecesLeft = Integer.MAX_VALUE;

    // The counted work.
    private int reads;
    private int checkedZnodes;
    private int requests;
    private int mostFiles;

    @Override
    public boolean may(int permission, List<Acl> acl) {
        checkedZnodes++;
        return true;
    }

    @Override
    public Acl grant() {
        throw new AssertionError("the super user needs no entry");
    }

    @Override
    public <T> T read(Function<Tree, T> reader) {
        reads++;
        mostFiles = Math.max(mostFiles, scratch.list().size());
        return reader.apply(server.tree);
    }

    private Rewind rewind(long zxid, long seen) {
        Rewind.Target target = new Rewind.Target(Paths.of("/a"), zxid, seen);
        return new Rewind(target, this, server.view(), this, new Scratch(scratch, sortBytes), 1 << 20);
    }

    private List<String> restore(long zxid, long seen) {
        try (Rewind rewind = rewind(zxid, seen)) {
            RestoreSummary summary = rewind.plan(100);
            List<Identity> own = server.identities;
            server.identities = List.of(RecordedTree.SUPER, new Rewind.Target(Paths.ROOT, zxid, seen).marker());
            for (; piecesLeft > 0; piecesLeft--) {
                List<Request> piece = rewind.writes().next();
                if (piece.isEmpty()) {
                    assertThat(rewind.writes().done()).isEqualTo(summary.total());
                    break;
                }
                requests += piece.size();
                piece.forEach(server::write);
            }
            server.identities = own;
            return summary.lines().stream()
                    .map(line -> line.action() + " " + line.path())
                    .toList();
        }
    }

    private Map<String, SavedZnode> subtree() {
        return SavedZnode.subtree(server.tree, Paths.of("/a"));
    }

    /** Returns the work for undoing 1,000 deletes in a subtree of this size. */
    private List<Long> workIn(int znodes) {
        server = new RecordedTree();
        server.create("/a");
        for (int i = 0; i < znodes; i++) {
            server.create("/a/n" + (1_000_000 + i));
        }
        long zxid = server.view().zxid();
        for (int i = 0; i < 1_000; i++) {
            server.delete("/a/n" + (1_000_000 + i));
        }
        reads = 0;
        checkedZnodes = 0;
        requests = 0;
        restore(zxid, UNSEEN);
        assertThat(subtree()).hasSize(znodes + 1);
        return List.of(server.readBytes, (long) reads, (long) checkedZnodes, (long) requests);
    }

    @Test
    void workFollowsTheChangesAndNotTheTree() {
        List<Long> small = workIn(5_000);
        List<Long> large = workIn(50_000);

        // The scan ends in the block before the moment, whose length differs.
        assertThat(large.get(0)).isBetween(25_000L, small.get(0) + 1_200).isLessThan(40_000);
        assertThat(large.subList(1, 4)).isEqualTo(small.subList(1, 4));
        assertThat(large.get(1)).isLessThan(10);
    }

    @Test
    void subtreeThatIsMuchLargerThanTheMemoryOfTheSortComesBack() {
        sortBytes = 400;
        List<String> paths = new ArrayList<>(List.of("/a"));
        for (int i = 0; i < 4_000; i++) {
            paths.add(i % 50 == 0 ? "/a/d" + i / 50 : "/a/d" + i / 50 + "/n" + i);
        }
        paths.forEach(path -> server.create(path, path, CreateMode.PERSISTENT));
        long zxid = server.zxid();
        Map<String, SavedZnode> saved = subtree();
        paths.forEach(path -> server.set(path, "later"));
        server.write(new Request.DeleteRecursive(Paths.of("/a"), 10_000));

        assertThat(restore(zxid, UNSEEN))
                .startsWith("CREATE /a", "CREATE /a/d0", "CREATE /a/d0/n1", "CREATE /a/d0/n10");

        assertThat(subtree()).isEqualTo(saved);
        assertThat(mostFiles).isBetween(3, 150);
        assertThat(scratch.list()).isEmpty();
    }

    @Test
    void kindComesBackWhateverWasCreatedAtThePath() {
        List<CreateMode> modes = List.of(CreateMode.PERSISTENT, CreateMode.CONTAINER, CreateMode.PERSISTENT_WITH_TTL);
        for (CreateMode earlier : modes) {
            for (CreateMode later : modes) {
                server = new RecordedTree();
                server.create("/a", "saved", earlier);
                server.create("/a/child");
                long zxid = server.zxid();
                Map<String, SavedZnode> saved = subtree();
                server.delete("/a/child", "/a");
                server.create("/a", "saved", later);
                server.create("/a/child");

                assertThat(restore(zxid, UNSEEN)).hasSize(earlier == later ? 0 : 4);

                assertThat(subtree()).isEqualTo(saved);
            }
        }
    }

    @Test
    void kindStaysAboveAnEphemeralZnode() {
        server.create("/a", "/a/child");
        long zxid = server.zxid();
        server.delete("/a/child", "/a");
        server.create("/a", "other", CreateMode.CONTAINER);
        server.create("/a/held", "", CreateMode.EPHEMERAL);

        assertThat(rewind(zxid, UNSEEN).plan(9).kept())
                .singleElement()
                .matches(kept -> kept.path().equals("/a"))
                .extracting(KeptZnode::reason)
                .asString()
                .contains("a container, so the server deletes it with the restored data after its last child");
        assertThat(restore(zxid, UNSEEN)).containsExactly("CREATE /a/child", "SET /a");
    }

    @Test
    void previewBindsTheRestore() {
        server.create("/a", "/a/gone", "/a/same");
        long zxid = server.zxid();
        server.delete("/a/gone");
        long seen = server.zxid();
        List<Runnable> writes = List.of(
                () -> server.create("/a/order"),
                () -> server.set("/a/same", "new"),
                () -> server.write(new Request.SetAcl(Paths.of("/a/same"), Acl.READ_ONLY, -1)),
                () -> server.delete("/a/same"));
        for (Runnable write : writes) {
            write.run();
            long before = server.zxid();
            long last = seen;

            assertThatThrownBy(() -> restore(zxid, last)).hasMessageContaining("since the preview");

            assertThat(server.zxid()).isEqualTo(before);
            seen = before;
        }
        server.create("/a/passing");
        server.delete("/a/passing");
        server.create("/a/live", "", CreateMode.EPHEMERAL);
        restore(zxid, seen);
        assertThat(subtree()).containsOnlyKeys("/a", "/a/gone", "/a/same", "/a/live");
    }

    @Test
    void znodeThatThePreviewKeptIsNotDeletedAfterItsEphemeralHasGone() {
        server.create("/a");
        long zxid = server.zxid();
        server.create("/a/new");
        server.create("/a/new/held", "", CreateMode.EPHEMERAL);
        long seen = server.zxid();
        server.delete("/a/new/held");

        assertThatThrownBy(() -> restore(zxid, seen)).hasMessageContaining("changed /a/new since the preview");
    }

    @Test
    void writeOfAnotherClientDuringTheRestoreStopsIt() {
        server.create("/a");
        long zxid = server.zxid();
        server.create("/a/new");
        server.set("/a", "wrong");
        Rewind rewind = rewind(zxid, server.zxid());
        rewind.plan(0);
        List<Request> delete = rewind.writes().next();

        server.set("/a/new", "valuable");
        server.set("/a", "valuable");

        assertThat(server.attempt(delete.get(0))).isFalse();
        assertThatThrownBy(rewind.writes()::next).hasMessageContaining("changed /a since the preview");
    }

    @Test
    void deleteOrAclOfAnotherClientDuringThePlanStopsTheRestore() {
        server.create("/a", "/a/x", "/a/y");
        long zxid = server.zxid();
        server.set("/a/x", "wrong");
        server.set("/a/y", "wrong");
        for (Request write : List.of(
                new Request.SetAcl(Paths.of("/a/x"), Acl.READ_ONLY, -1), new Request.Delete(Paths.of("/a/y"), -1))) {
            Rewind rewind = rewind(zxid, server.zxid());
            server.write(write);
            rewind.plan(0);

            assertThatThrownBy(() -> rewind.requireUnchanged(server.view())).hasMessageContaining("since the preview");
        }
    }

    @Test
    void aclOfAnotherClientDuringTheWritesIsNotReplaced() {
        server.create("/a");
        long zxid = server.zxid();
        server.write(new Request.SetAcl(Paths.of("/a"), Acl.READ_ONLY, -1));
        Rewind rewind = rewind(zxid, server.zxid());
        rewind.plan(0);
        rewind.requireUnchanged(server.view());

        server.write(new Request.SetAcl(Paths.of("/a"), Acl.READ_ONLY, -1));

        assertThatThrownBy(rewind.writes()::next).hasMessageContaining("changed /a since the preview");
    }

    @Test
    void boundRestoreCanBeRepeatedAfterEachPiece() {
        for (int pieces = 0; pieces < 5; pieces++) {
            server = new RecordedTree();
            server.create("/a", "/a/q", "/a/q/1", "/a/q/2", "/a/kind");
            server.delete("/a/q/1");
            long zxid = server.zxid();
            server.delete("/a/q/2", "/a/q", "/a/kind");
            server.create("/a/kind", "", CreateMode.CONTAINER);
            server.set("/a", "much longer");
            server.write(new Request.SetAcl(Paths.of("/a"), Acl.READ_ONLY, -1));
            long seen = server.zxid();
            piecesLeft = pieces;
            restore(zxid, seen);
            piecesLeft = Integer.MAX_VALUE;

            restore(zxid, seen);

            assertThat(restore(zxid, seen)).isEmpty();
            assertThat(subtree().get("/a/q")).isEqualTo(new SavedZnode(Paths.of("saved"), Acl.OPEN, 0, 2));
        }
    }

    private void limit(String limits) {
        server.create("/zookeeper/quota/a");
        server.create("/zookeeper/quota/a/zookeeper_limits", limits, CreateMode.PERSISTENT);
        server.create("/zookeeper/quota/a/zookeeper_stats", "count=0,bytes=0", CreateMode.PERSISTENT);
    }

    @Test
    void stateWithinAQuotaOfBytesComesBack() {
        server.create("/a", "/a/b");
        server.create("/a/a", "x".repeat(900), CreateMode.PERSISTENT);
        limit("count=-1,bytes=-1=;byteHardLimit=1000");
        long zxid = server.zxid();
        server.delete("/a/a");
        server.set("/a/b", "y".repeat(900));
        assertThat(server.attempt(new Request.SetData(Paths.of("/a"), Paths.of("z".repeat(900)), -1)))
                .isFalse();

        assertThat(restore(zxid, UNSEEN)).containsExactly("CREATE /a/a", "SET /a/b");
    }

    @Test
    void counterComesBackAlthoughTheStateFillsAQuotaOfZnodes() {
        server.create("/a", "/a/q", "/a/q/1");
        server.delete("/a/q/1");
        server.create("/a/r");
        limit("count=-1,bytes=-1=;countHardLimit=3");
        long zxid = server.zxid();
        server.delete("/a/q");

        assertThat(restore(zxid, UNSEEN)).containsExactly("CREATE /a/q", "SEQUENCE /a/q");

        assertThat(Objects.requireNonNull(subtree().get("/a/q")).sequence()).isOne();
    }

    @Test
    void restoreOfADeletedSubtreeCanBeUndone() {
        server.create("/a", "/a/b");
        long whole = server.zxid();
        server.delete("/a/b", "/a");
        long deleted = server.zxid();
        restore(whole, UNSEEN);

        assertThat(restore(deleted, UNSEEN)).containsExactly("DELETE /a", "DELETE /a/b");

        assertThat(subtree()).isEmpty();
        assertThatThrownBy(() -> restore(deleted, UNSEEN)).hasMessageContaining("no persistent znode");
    }

    @Test
    void previewNamesAGuardAboveAChangedZnode() {
        server.create("/a", "/a/jobs", "/a/jobs/1", "/a/free");
        long early = server.zxid();
        server.delete("/a/jobs/1");
        long late = server.zxid();
        server.delete("/a/free");
        server.create("/synod", "/synod/guards");
        server.create("/synod/guards/a%2Fjobs", "/lock", CreateMode.PERSISTENT);

        assertThatThrownBy(() -> restore(early, UNSEEN)).hasMessageContaining("synod guard remove /a/jobs");
        assertThat(restore(late, UNSEEN)).containsExactly("CREATE /a/free");
    }

    @Test
    void timeInsideADeleteallIsReported() {
        server.create("/a", "/a/1", "/a/2");
        server.millis += 100;
        long first = server.zxid() + 1;
        long printed = server.millis + 1;
        server.delete("/a/1", "/a/2", "/a");

        for (int kept = 1; kept <= 3; kept++) {
            ChangeGroup action = rewind(first + kept - 1, UNSEEN).actionAt(printed + kept - 1, true);
            assertThat(Objects.requireNonNull(action).count()).isEqualTo(kept);
            assertThat(action.first().zxid()).isEqualTo(first);
        }
        assertThat(rewind(first, UNSEEN).actionAt(printed, false)).isNotNull();
        assertThat(rewind(first - 1, UNSEEN).actionAt(printed - 1, true)).isNull();
        assertThat(rewind(first + 2, UNSEEN).actionAt(printed + 3, true)).isNull();
    }
}
