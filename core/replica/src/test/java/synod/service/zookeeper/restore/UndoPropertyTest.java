package synod.service.zookeeper.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.journal.MemoryDisk;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.ChangePage;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.RecordedTree;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;

/** Clients move jobs between queues and transfer amounts in multis, while an operator undoes random parts of the history. */
@Tag("full")
final class UndoPropertyTest implements LiveTree {
    private static final int SEEDS = Integer.getInteger("synod.undoSeeds", 150);
    private static final List<String> QUEUES = List.of("/todo", "/doing", "/done");
    private static final int JOBS = 10;
    private static final int ACCOUNTS = 10;
    private static final int BALANCE = 100;
    private static final int CLIENTS = 3;
    private static final long OPERATOR = 9;

    private final MemoryDisk scratch = new MemoryDisk();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private RecordedTree server = new RecordedTree();
    private SplittableRandom random = new SplittableRandom(0);

    /** Runs wherever the event loop can serve a client during an undo. */
    private Runnable meanwhile = () -> {};

    @Override
    public <T> T read(Function<Tree, T> reader) {
        meanwhile.run();
        return reader.apply(server.tree);
    }

    private void forEachSeed(Runnable run) {
        for (int seed = 0; seed < SEEDS; seed++) {
            random = new SplittableRandom(seed);
            server = new RecordedTree();
            try {
                run.run();
                assertThat(scratch.list()).isEmpty();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Map<String, String> values(String root) {
        Map<String, String> values = new TreeMap<>();
        SavedZnode.subtree(server.tree, Paths.of(root))
                .forEach((path, znode) -> values.put(path, Paths.text(Objects.requireNonNull(znode.data()))));
        values.remove(root);
        return values;
    }

    private static Request create(String path, String data) {
        return new Request.Create(Paths.of(path), Paths.of(data), Acl.OPEN, CreateMode.PERSISTENT, false);
    }

    private static Request set(String path, int value) {
        return new Request.SetData(Paths.of(path), Paths.of(Integer.toString(value)), -1);
    }

    private void send(List<Request> parts) {
        server.session = 1L + random.nextInt(CLIENTS);
        server.identities = List.of(RecordedTree.SUPER);
        server.attempt(parts.size() == 1 ? parts.get(0) : new Request.Multi(parts));
    }

    private List<Request> move() {
        String job = "job" + random.nextInt(JOBS);
        String from = QUEUES.stream()
                .filter(queue -> values(queue).containsValue(job))
                .findFirst()
                .orElseThrow();
        return List.of(new Request.Delete(Paths.of(from + "/" + job), -1), create(anyOf(QUEUES) + "/" + job, job));
    }

    /** The amounts are small, so that balances often return to earlier values. */
    private List<Request> transfer() {
        List<Map.Entry<String, String>> accounts =
                new ArrayList<>(values("/bank").entrySet());
        int amount = 1 + random.nextInt(2);
        List<Request> parts = new ArrayList<>();
        for (int change : List.of(-amount, amount)) {
            Map.Entry<String, String> account = accounts.remove(random.nextInt(accounts.size()));
            parts.add(set(account.getKey(), Integer.parseInt(account.getValue()) + change));
        }
        return parts;
    }

    private void work() {
        int kind = random.nextInt(5);
        List<Request> parts = new ArrayList<>(kind <= 2 ? move() : List.of());
        parts.addAll(kind >= 2 ? transfer() : List.of());
        send(parts);
    }

    private void requireJobsAndTotal() {
        assertThat(QUEUES.stream()
                        .flatMap(queue -> values(queue).values().stream())
                        .sorted()
                        .toList())
                .isEqualTo(IntStream.range(0, JOBS).mapToObj(job -> "job" + job).toList());
        assertThat(values("/bank").values().stream().mapToInt(Integer::parseInt).sum())
                .isEqualTo(ACCOUNTS * BALANCE);
    }

    /** Returns the changes after a zxid, oldest first. */
    private List<ZnodeChange> changesAfter(long zxid) {
        List<ZnodeChange> changes = new ArrayList<>();
        server.view().scan(change -> change.zxid() > zxid && changes.add(change));
        Collections.reverse(changes);
        return changes;
    }

    /** Names a recent change, perhaps one of an undo, with filters that can match only a part of its multi. */
    private ChangeSelection.Query anyQuery(long setupZxid) {
        ZnodeChange change = anyOf(changesAfter(Math.max(setupZxid, server.zxid() - 10)));
        TreeRows.Op op = random.nextInt(3) == 0 ? change.op() : null;
        int authors = random.nextInt(3);
        return new ChangeSelection.Query(
                anyOf(List.of(Paths.ROOT, Paths.parent(change.path()), change.path())),
                change.zxid(),
                anyOf(List.of(0L, server.zxid(), random.nextLong(change.zxid(), server.zxid() + 1))),
                authors == 0 ? change.author().session() : 0,
                0,
                Long.MAX_VALUE,
                op,
                authors == 1 ? author -> true : null,
                false);
    }

    private void count(String outcome, boolean hasHappened) {
        outcomes.merge(outcome, hasHappened ? 1 : 0, Integer::sum);
    }

    /** Returns the number of conflicts that the preview has not shown. */
    private long undo(ChangeSelection.Query query, int maxFrameBytes, int maxRequests, Runnable check) {
        HistoryView view = server.view();
        Revert.Settings settings = new Revert.Settings(100, maxFrameBytes);
        Scratch files = new Scratch(scratch, anyOf(List.of(2_000, Scratch.SORT_BYTES)));
        try (Revert revert = new Revert(new ChangeSelection(query, view), view, this, files, settings)) {
            RestoreSummary summary = revert.plan();
            long previewed = summary.totalKept();
            RestoreWrites writes = revert.writes(server.view());
            List<Request> piece = writes.next();
            for (int sent = 0; !piece.isEmpty() && sent < maxRequests; sent++, piece = writes.next()) {
                meanwhile.run();
                server.session = OPERATOR;
                server.identities = List.of(RecordedTree.SUPER, revert.marker());
                boolean isRefused = !piece.stream().allMatch(server::attempt);
                count("lost a race", isRefused);
                assertThat(!isRefused || writes.repeat()).isTrue();
                check.run();
            }
            count("interrupted", !piece.isEmpty());
            count("complete", piece.isEmpty() && summary.total() > 0 && summary.totalKept() == 0);
            count("partial", summary.total() > 0 && summary.totalKept() > 0);
            count("late conflict", summary.totalKept() > previewed);
            return summary.totalKept() - previewed;
        }
    }

    @Test
    void everyUndoPreservesTheJobsAndTheTotal() {
        meanwhile = () -> {
            if (random.nextInt(5) == 0) {
                work();
            }
        };
        forEachSeed(() -> {
            server.create("/bank", "/todo", "/doing", "/done");
            IntStream.range(0, JOBS).forEach(job -> server.write(create("/todo/job" + job, "job" + job)));
            IntStream.range(0, ACCOUNTS).forEach(account -> server.write(create("/bank/" + account, "" + BALANCE)));
            long setupZxid = server.zxid();
            for (int round = 0; round < 8; round++) {
                IntStream.rangeClosed(0, random.nextInt(6)).forEach(i -> work());
                ChangeSelection.Query query = anyQuery(setupZxid);
                int maxFrameBytes = anyOf(List.of(700, 1_500, 1 << 20));
                do {
                    undo(query, maxFrameBytes, anyOf(List.of(1, Integer.MAX_VALUE)), this::requireJobsAndTotal);
                } while (random.nextBoolean());
            }
            requireOrderedHistory();
        });
        assertThat(outcomes)
                .hasSize(5)
                .allSatisfy((name, count) -> assertThat(count).as(name).isGreaterThan(10));
    }

    private void reshape(int attempts) {
        for (int i = 0; i < attempts; i++) {
            List<Request> parts = new ArrayList<>();
            do {
                StringBuilder path = new StringBuilder("/p/" + random.nextInt(4));
                random.ints(random.nextInt(3), 0, 2)
                        .forEach(name -> path.append('/').append(name));
                String name = path.toString();
                Request change = random.nextInt(5) == 0 ? set(name, i) : new Request.Delete(Paths.of(name), -1);
                parts.add(values("/p").containsKey(name) ? change : create(name, "v" + i));
            } while (random.nextBoolean());
            send(parts);
        }
    }

    /** An undo that refuses everything would preserve every invariant. Here multis depend on the parents and children of others. */
    @Test
    void undisturbedUndoDoesWhatItsPreviewSays() {
        forEachSeed(() -> {
            server.create("/p");
            for (int round = 0; round < 5; round++) {
                reshape(20);
                Map<String, String> before = values("/p");
                server.set("/p", "begin");
                long first = server.zxid();
                reshape(40);
                boolean isOfAll = random.nextBoolean();
                ChangeSelection.Query query = new ChangeSelection.Query(
                        Paths.ROOT,
                        first,
                        server.zxid(),
                        0,
                        0,
                        Long.MAX_VALUE,
                        null,
                        isOfAll ? author -> true : null,
                        false);

                assertThat(undo(query, 1 << 20, Integer.MAX_VALUE, () -> {})).isZero();

                if (isOfAll) {
                    assertThat(values("/p")).isEqualTo(before);
                }
            }
        });
    }

    @Test
    void historyShowsTheChangesOfEachZnodeInOrder() {
        forEachSeed(() -> {
            server.create("/p");
            reshape(150);
            requireOrderedHistory();
        });
    }

    /** Reads all pages, and expands each entry to the changes of its author between its zxids. */
    private void requireOrderedHistory() {
        List<ChangeGroup> entries = new ArrayList<>();
        int limit = anyOf(List.of(2, 7, 1_000));
        for (ChangePage.Cursor next = ChangePage.Cursor.NEWEST; next != null; ) {
            ChangePage page = new ChangePage(
                    new ChangePage.Query(Paths.ROOT, true, true, limit, next, 0, change -> true), acl -> true);
            page.select(server.view());
            page.lookAt(server.tree);
            entries.addAll(page.complete(server.view()));
            next = page.next();
        }
        Collections.reverse(entries);
        List<ZnodeChange> all = changesAfter(0);
        Map<String, List<Long>> shown = new TreeMap<>();
        for (ChangeGroup entry : entries) {
            List<ZnodeChange> changes = all.stream()
                    .filter(change -> change.zxid() >= entry.first().zxid() && change.zxid() <= entry.lastZxid())
                    .filter(change -> change.author().equals(entry.first().author()))
                    .toList();
            assertThat(entry.count()).as("an entry has whole transactions").isEqualTo(changes.size());
            changes.forEach(change -> shown.computeIfAbsent(Paths.text(change.path()), path -> new ArrayList<>())
                    .add(change.zxid()));
        }
        assertThat(entries.stream().mapToInt(ChangeGroup::count).sum()).isEqualTo(all.size());
        shown.forEach((path, zxids) -> assertThat(zxids).as(path).isSorted());
    }
}
