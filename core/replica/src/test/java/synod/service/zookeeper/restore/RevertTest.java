package synod.service.zookeeper.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.journal.MemoryDisk;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.RecordedTree;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/** Takes back the changes of a script, while other clients write too. */
@Tag("full")
final class RevertTest implements LiveTree {
    private static final long SCRIPT = 2;
    private static final long OTHER = 3;

    private RecordedTree server = new RecordedTree();
    private final MemoryDisk scratch = new MemoryDisk();
    private int sortBytes = Scratch.SORT_BYTES;
    private int piecesLeft = Integer.MAX_VALUE;
    private int reads;

    // Writes of another client at three moments of an undo.
    private Runnable duringPlan = () -> {};
    private Runnable afterPlan = () -> {};
    private Runnable beforeEachPiece = () -> {};

    @Override
    public <T> T read(Function<Tree, T> reader) {
        reads++;
        return reader.apply(server.tree);
    }

    /** Returns the first zxid of the writes. */
    private long as(long session, Runnable writes) {
        long first = server.zxid() + 1;
        long own = server.session;
        List<Identity> identities = server.identities;
        server.session = session;
        server.identities = List.of(RecordedTree.SUPER);
        writes.run();
        server.session = own;
        server.identities = identities;
        return first;
    }

    private List<String> undoAction(long zxid) {
        return undo(new ChangeSelection.Query(Paths.ROOT, zxid, 0, 0, 0, Long.MAX_VALUE, null, null, false));
    }

    private List<String> undoScript() {
        return undo(new ChangeSelection.Query(Paths.ROOT, 0, 0, SCRIPT, 0, Long.MAX_VALUE, null, null, false));
    }

    private List<String> undo(ChangeSelection.Query query) {
        HistoryView view = server.view();
        as(OTHER, duringPlan);
        try (Revert revert = new Revert(
                new ChangeSelection(query, view),
                view,
                this,
                new Scratch(scratch, sortBytes),
                new Revert.Settings(100, 1 << 20))) {
            RestoreSummary summary = revert.plan();
            RestoreWrites writes = revert.writes(server.view());
            as(OTHER, afterPlan);
            server.identities = List.of(RecordedTree.SUPER, revert.marker());
            for (List<Request> piece = writes.next(); !piece.isEmpty() && piecesLeft-- > 0; piece = writes.next()) {
                as(OTHER, beforeEachPiece);
                if (piece.stream().filter(request -> !server.attempt(request)).count() > 0) {
                    assertThat(writes.repeat()).isTrue();
                }
            }
            server.identities = List.of(RecordedTree.SUPER);
            return Stream.concat(
                            summary.lines().stream().map(line -> line.action() + " " + line.path()),
                            summary.kept().stream().map(kept -> kept.path() + ": " + kept.reason()))
                    .toList();
        }
    }

    /** Returns the znodes without their counters, which only rise. */
    private Map<String, SavedZnode> znodes() {
        Map<String, SavedZnode> all = new TreeMap<>(SavedZnode.subtree(server.tree, Paths.of("/p")));
        all.replaceAll((path, znode) -> new SavedZnode(znode.data(), znode.acl(), znode.lifetime(), 0));
        return all;
    }

    private String data(String path) {
        return Paths.text(Objects.requireNonNull(
                Objects.requireNonNull(znodes().get(path)).data()));
    }

    private void close(String path) {
        server.write(new Request.SetAcl(Paths.of(path), Acl.READ_ONLY, -1));
    }

    @Test
    void takesBackOnlyTheAction() {
        server.create("/p", "/p/a", "/p/a/x", "/p/b", "/p/b/x", "/p/c");
        as(SCRIPT, () -> server.set("/p/a", "before the action"));
        long first = as(SCRIPT, () -> server.delete("/p/a/x"));
        as(OTHER, () -> server.set("/p/b", "between"));
        as(SCRIPT, () -> server.delete("/p/b/x"));
        as(OTHER, () -> server.create("/p/c/1"));
        as(SCRIPT, () -> server.create("/p/after"));

        assertThat(undoAction(first)).containsExactly("CREATE /p/a/x", "CREATE /p/b/x");

        assertThat(znodes()).containsKeys("/p/a/x", "/p/b/x", "/p/c/1", "/p/after");
        assertThat(undoAction(first)).isEmpty();
    }

    @Test
    void zxidInsideAnActionStandsForItsTransaction() {
        server.create("/p", "/p/1", "/p/2", "/p/3");
        long first = as(SCRIPT, () -> server.delete("/p/1", "/p/2", "/p/3"));

        assertThat(undoAction(first + 1)).containsExactly("CREATE /p/2");
        assertThatThrownBy(() -> undoAction(server.zxid() + 1)).hasMessageContaining("no such write");
    }

    @Test
    void sessionIsLimitedToItsTimeAndPath() {
        server.create("/p", "/p/early", "/p/wrong", "/p/late", "/q");
        as(SCRIPT, () -> server.set("/p/early", "new"));
        long since = server.millis + 1;
        as(SCRIPT, () -> List.of("/p/wrong", "/q").forEach(path -> server.set(path, "new")));
        long until = server.millis;
        as(SCRIPT, () -> server.set("/p/late", "new"));

        assertThat(undo(new ChangeSelection.Query(Paths.of("/p"), 0, 0, SCRIPT, since, until, null, null, false)))
                .containsExactly("SET /p/wrong");
    }

    @Test
    void laterWritesOfOthersAreConflictsEvenWithEqualValues() {
        server.create("/p", "/p/again", "/p/dir", "/p/dir/x", "/p/gone", "/p/part", "/p/same");
        as(SCRIPT, () -> {
            server.delete("/p/again", "/p/dir/x");
            List.of("/p/gone", "/p/part", "/p/same").forEach(path -> server.set(path, "wrong"));
            server.create("/p/new", "/p/new/parent", "/p/new/own", "/p/twin");
        });
        as(OTHER, () -> {
            server.create("/p/again", "theirs", CreateMode.PERSISTENT);
            server.delete("/p/dir", "/p/gone", "/p/twin");
            server.create("/p/new/parent/child", "/p/twin");
            server.set("/p/same", "wrong");
            close("/p/part");
        });

        assertThat(undoScript())
                .containsExactly(
                        "DELETE /p/new/own",
                        "SET /p/part",
                        "/p/again: it was created again later",
                        "/p/dir/x: its parent is missing or ephemeral",
                        "/p/gone: it was deleted later",
                        "/p/new: it has children that stay",
                        "/p/new/parent: it has children that stay",
                        "/p/same: it was changed later",
                        "/p/twin: it was changed later");
        assertThat(Objects.requireNonNull(znodes().get("/p/part")).acl()).isEqualTo(Acl.READ_ONLY);
    }

    @Test
    void writeBetweenThoseOfTheSessionIsAConflict() {
        server.create("/p");
        as(SCRIPT, () -> server.set("/p", "one"));
        as(OTHER, () -> server.set("/p", "two"));
        as(SCRIPT, () -> server.set("/p", "three"));

        assertThat(undoScript()).containsExactly("/p: it was changed later");
    }

    @Test
    void actionsCanBeUndoneNewestFirstAndAnUndoCanBeUndone() {
        server.create("/p");
        long one = as(SCRIPT, () -> server.set("/p", "one"));
        long two = as(OTHER, () -> server.set("/p", "two"));
        undoAction(two);
        assertThat(undoAction(one)).containsExactly("SET /p");
        assertThat(data("/p")).isEqualTo("saved");

        undoAction(server.zxid());

        assertThat(data("/p")).isEqualTo("one");
    }

    @Test
    void removedContainersComeBackForTheirChildWithTheirCounter() {
        server.create("/p");
        server.create("/p/c", "", CreateMode.CONTAINER);
        server.create("/p/c/q", "", CreateMode.CONTAINER);
        server.create("/p/c/q/1", "/p/c/q/2");
        server.delete("/p/c/q/1");
        Map<String, SavedZnode> before = znodes();
        as(SCRIPT, () -> server.delete("/p/c/q/2"));
        server.cause = ZnodeChange.Cause.LIFETIME;
        server.delete("/p/c/q", "/p/c");
        server.cause = ZnodeChange.Cause.REQUEST;

        assertThat(undoScript()).containsExactly("CREATE /p/c", "CREATE /p/c/q", "CREATE /p/c/q/2", "SEQUENCE /p/c/q");

        assertThat(znodes()).isEqualTo(before);
        assertThat(Objects.requireNonNull(server.tree.rows().find(Paths.of("/p/c/q")))
                        .creates())
                .isEqualTo(2);
    }

    @Test
    void ephemeralAndGuardedZnodesStay() {
        server.create("/p", "/p/jobs", "/p/jobs/1", "/p/free");
        server.create("/p/held", "", CreateMode.EPHEMERAL);
        as(SCRIPT, () -> {
            server.delete("/p/held", "/p/jobs/1", "/p/free");
            server.create("/p/live", "", CreateMode.EPHEMERAL);
        });
        server.create("/synod", "/synod/guards");
        server.create("/synod/guards/p%2Fjobs", "/lock", CreateMode.PERSISTENT);

        assertThat(undoScript())
                .containsExactly(
                        "CREATE /p/free",
                        "/p/held: it was ephemeral, so only its owner can create it",
                        "/p/jobs/1: /p/jobs has a guard: remove it for the undo",
                        "/p/live: it is ephemeral, and ends with its session");
    }

    /** The last moment is after the check of a piece, so only the checks in its requests protect the other client. */
    @Test
    void conflictsAtEachMomentOfTheUndoStay() {
        Map<String, Runnable> writes = new TreeMap<>(Map.of(
                "/p/deleted", () -> server.create("/p/deleted", "theirs", CreateMode.PERSISTENT),
                "/p/set", () -> server.set("/p/set", "theirs"),
                "/p/acl",
                        () -> server.write(
                                new Request.SetAcl(Paths.of("/p/acl"), List.of(Acl.of(3, "world", "anyone")), -1)),
                "/p/new", () -> server.create("/p/new/child"),
                "/p/closed", () -> close("/p/closed"),
                "/p/twin",
                        () -> {
                            server.delete("/p/twin");
                            server.create("/p/twin");
                        }));
        writes.forEach((path, write) -> {
            for (int moment = 0; moment < 3; moment++) {
                server = new RecordedTree();
                server.create("/p", "/p/deleted", "/p/set", "/p/acl", "/p/free");
                as(SCRIPT, () -> {
                    server.delete("/p/deleted", "/p/free");
                    server.set("/p/set", "wrong");
                    close("/p/acl");
                    server.create("/p/new", "/p/closed", "/p/twin");
                });
                List<SavedZnode> theirs = new ArrayList<>();
                // The pieces are the deletes, the set and the creates, and the access list.
                int[] wait = {moment < 2 ? 0 : path.equals("/p/acl") ? 2 : path.matches("/p/(deleted|set)") ? 1 : 0};
                Runnable once = () -> {
                    if (wait[0]-- == 0) {
                        write.run();
                        theirs.add(Objects.requireNonNull(znodes().get(path)));
                    }
                };
                duringPlan = moment == 0 ? once : () -> {};
                afterPlan = moment == 1 ? once : () -> {};
                beforeEachPiece = moment == 2 ? once : () -> {};

                List<String> result = undoScript();

                assertThat(result).as("%s at %s", path, moment).hasSize(7).contains("CREATE /p/free");
                assertThat(result.get(6)).startsWith(path + ": ");
                assertThat(theirs).containsExactly(znodes().get(path));
            }
        });
    }

    @Test
    void largeUndoUsesFilesAndShortReadsAndCanBeRepeated() {
        sortBytes = 20_000;
        server.create("/p");
        for (int i = 0; i < 3_000; i++) {
            server.create(i % 50 == 0 ? "/p/d" + i / 50 : "/p/d" + i / 50 + "/n" + i);
        }
        Map<String, SavedZnode> before = znodes();
        long first = as(SCRIPT, () -> server.write(new Request.DeleteRecursive(Paths.of("/p"), 10_000)));
        piecesLeft = 2;
        undoAction(first);
        assertThat(znodes()).hasSize(2_000);
        assertThat(reads).isBetween(3_000 / Rewind.BATCH_ZNODES, 20);
        piecesLeft = Integer.MAX_VALUE;

        undoAction(first);

        assertThat(znodes()).isEqualTo(before);
        assertThat(scratch.list()).isEmpty();
    }

    private static Request create(String path, List<Acl> acl) {
        return new Request.Create(Paths.of(path), Paths.of("saved"), acl, CreateMode.PERSISTENT, false);
    }

    private static Request delete(String path) {
        return new Request.Delete(Paths.of(path), -1);
    }

    private long multi(long session, Request... parts) {
        return as(session, () -> server.write(new Request.Multi(List.of(parts))));
    }

    @Test
    void refusedMultisNameTheirCauseAndTheOthersAreUndone() {
        server.create("/p", "/p/a", "/p/b", "/p/c", "/p/d");
        List.of("/p/a", "/p/b", "/p/c").forEach(path -> multi(SCRIPT, delete(path), create(path + "2", Acl.OPEN)));
        multi(SCRIPT, delete("/p/d"), create("/p/d", Acl.READ_ONLY));
        multi(OTHER, delete("/p/a2"), create("/p/a3", Acl.OPEN));
        as(OTHER, () -> server.create("/p/b2/child"));

        assertThat(undoScript())
                .containsExactly(
                        "DELETE /p/c2",
                        "CREATE /p/c",
                        "/p/a2: it was deleted later",
                        "/p/b2: it has children that stay",
                        "/p/d: a multi has recreated it with another ACL, and no multi can set an ACL",
                        "/p/a: " + AtomicUnits.IN_CONFLICT,
                        "/p/b: " + AtomicUnits.IN_CONFLICT);
    }

    @Test
    void multiThatExceedsARequestIsUndoneOnlyIfItMayBeSplit() {
        server.create("/p");
        List.of("/p/a", "/p/b").forEach(path -> server.create(path, "x".repeat(600_000), CreateMode.PERSISTENT));
        long zxid = multi(SCRIPT, delete("/p/a"), delete("/p/b"));

        assertThat(undoAction(zxid))
                .containsExactly("/p/a: " + AtomicUnits.TOO_LARGE, "/p/b: " + AtomicUnits.TOO_LARGE);
        assertThat(undoSplit(zxid)).containsExactly("CREATE /p/a", "CREATE /p/b");
    }

    private List<String> undoSplit(long zxid) {
        return undo(new ChangeSelection.Query(Paths.ROOT, zxid, 0, 0, 0, Long.MAX_VALUE, null, null, true));
    }

    @Test
    void multiThatDeletesASubtreeIsRefusedWithItsCauseFirst() {
        for (List<Request> parts : List.of(
                List.of(delete("/p/z"), delete("/p/a/x"), delete("/p/a"), delete("/p")),
                List.<Request>of(new Request.DeleteRecursive(Paths.of("/p"), 10)))) {
            server = new RecordedTree();
            server.create("/p", "/p/a", "/p/a/x");
            server.create("/p/z", "", CreateMode.EPHEMERAL);
            long zxid = multi(SCRIPT, parts.toArray(Request[]::new));

            assertThat(undoAction(zxid))
                    .containsExactly(
                            "/p/z: it was ephemeral, so only its owner can create it",
                            "/p: " + AtomicUnits.IN_CONFLICT,
                            "/p/a: " + AtomicUnits.IN_CONFLICT,
                            "/p/a/x: " + AtomicUnits.IN_CONFLICT);
            assertThat(znodes()).isEmpty();
            assertThat(undoSplit(zxid)).startsWith("CREATE /p", "CREATE /p/a", "CREATE /p/a/x");
        }
    }

    @Test
    void multiThatDeletesASubtreeComesBackInOneRequest() {
        server.create("/p");
        List<Request> deletes = new ArrayList<>(List.of(delete("/p")));
        for (int i = 0; i < 2_500; i++) {
            server.create("/p/" + i);
            deletes.add(0, delete("/p/" + i));
        }
        Map<String, SavedZnode> before = znodes();
        long zxid = multi(SCRIPT, deletes.toArray(Request[]::new));
        piecesLeft = 1;

        undoAction(zxid);

        assertThat(znodes().size()).isEqualTo(before.size());
    }

    @Test
    void childrenOfARefusedMultiNameItAsTheirCause() {
        server.create("/p", "/p/a", "/p/b", "/p/c", "/p/d");
        List.of("/p/y", "/p/z").forEach(path -> server.create(path, "x".repeat(600_000), CreateMode.PERSISTENT));
        long first = as(SCRIPT, () -> server.delete("/p/a"));
        multi(SCRIPT, delete("/p/b"), delete("/p/c"));
        multi(SCRIPT, delete("/p/d"), delete("/p/y"), delete("/p/z"), delete("/p"));

        assertThat(undoAction(first))
                .containsExactly(
                        "/p: " + AtomicUnits.TOO_LARGE,
                        "/p/d: " + AtomicUnits.TOO_LARGE,
                        "/p/y: " + AtomicUnits.TOO_LARGE,
                        "/p/z: " + AtomicUnits.TOO_LARGE,
                        "/p/a: " + AtomicUnits.PARENT_REFUSED,
                        "/p/b: " + AtomicUnits.PARENT_REFUSED,
                        "/p/c: " + AtomicUnits.PARENT_REFUSED);
    }

    @Test
    void conflictInARecursiveDeleteAffectsOnlyItsZnode() {
        server.create("/p", "/p/a");
        server.create("/p/z", "", CreateMode.EPHEMERAL);
        long zxid = as(SCRIPT, () -> server.write(new Request.DeleteRecursive(Paths.of("/p"), 10)));

        assertThat(undoAction(zxid))
                .contains("CREATE /p", "CREATE /p/a", "/p/z: it was ephemeral, so only its owner can create it");
    }

    /** ZooKeeper's deleteall sends multis of 1,000 deletes. Together they exceed a request. */
    @Test
    void batchesOfADeleteallAreOneAction() {
        server.create("/p");
        List<Request> deletes = new ArrayList<>(List.of(delete("/p")));
        for (int i = 0; i < 3_999; i++) {
            String path = i < 1_500 ? "/p/" + i : "/p/" + i % 1_500 + "/" + i;
            server.create(path, "x".repeat(500), CreateMode.PERSISTENT);
            deletes.add(0, delete(path));
        }
        Map<String, SavedZnode> before = znodes();
        long first = server.zxid() + 1;
        for (int i = 0; i < deletes.size(); i += 1_000) {
            multi(SCRIPT, deletes.subList(i, i + 1_000).toArray(Request[]::new));
        }

        undoAction(first);

        assertThat(znodes()).isEqualTo(before);
    }

    private void writeAtRandom(SplittableRandom random) {
        String path = "/p/" + random.nextInt(3) + (random.nextBoolean() ? "/" + random.nextInt(2) : "");
        String data = "v" + random.nextInt(3);
        server.attempt(
                switch (random.nextInt(6)) {
                    case 0, 1 ->
                        new Request.Create(Paths.of(path), Paths.of(data), Acl.OPEN, CreateMode.PERSISTENT, false);
                    case 2, 3 -> new Request.Delete(Paths.of(path), -1);
                    case 4 -> new Request.SetData(Paths.of(path), Paths.of(data), -1);
                    default -> new Request.SetAcl(Paths.of(path), random.nextBoolean() ? Acl.OPEN : Acl.READ_ONLY, -1);
                });
    }

    @Test
    void randomSessionIsUndoneAndTheLastWritesOfOthersSurvive() {
        for (int seed = 0; seed < 400; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            server = new RecordedTree();
            server.create("/p");
            for (int i = 0; i < 15; i++) {
                writeAtRandom(random);
            }
            Map<String, SavedZnode> before = znodes();
            long first = as(SCRIPT, () -> server.set("/p", "wrong"));
            boolean isAlone = seed % 2 == 0;
            for (int i = 0; i < 25; i++) {
                as(isAlone || random.nextInt(4) > 0 ? SCRIPT : OTHER, () -> writeAtRandom(random));
            }
            Map<String, SavedZnode> after = znodes();
            Map<String, ZnodeChange> last = new TreeMap<>();
            server.view().scan(change -> {
                last.putIfAbsent(Paths.text(change.path()), change.withoutData());
                return change.zxid() > first;
            });

            undoScript();

            Map<String, SavedZnode> now = znodes();
            if (isAlone) {
                assertThat(now).as("seed %s", seed).isEqualTo(before);
            }
            last.values().removeIf(change -> change.author().session() != OTHER);
            for (ZnodeChange change : last.values()) {
                String path = Paths.text(change.path());
                Function<SavedZnode, Object> part = switch (change.op()) {
                    case SET -> znode -> String.valueOf(znode.data());
                    case ACL -> SavedZnode::acl;
                    case CREATE, DELETE -> znode -> znode;
                };
                assertThat(Optional.ofNullable(now.get(path)).map(part))
                        .as("%s with seed %s", path, seed)
                        .isEqualTo(Optional.ofNullable(after.get(path)).map(part));
            }
        }
    }
}
