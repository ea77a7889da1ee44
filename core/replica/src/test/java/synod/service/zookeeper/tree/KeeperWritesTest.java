package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Stat;
import synod.tree.Txn;

/** The writes and checks of ClickHouse Keeper in the tree. */
final class KeeperWritesTest {
    private static final Caller SUPER = new Caller(1, List.of(Identity.of("super", "")));
    private static final Reply DELETED = Reply.Deleted.INSTANCE;
    private static final int NO_LIMIT = -1;

    private final Tree tree = new Tree();
    private final Changes changes = new Changes();
    private long zxid;

    private Reply execute(Request request) {
        changes.clear();
        return tree.execute(request, SUPER, ++zxid, 0, changes);
    }

    private static Request.Create create(String path) {
        return new Request.Create(Paths.of(path), Paths.of("/lock"), Acl.OPEN, CreateMode.PERSISTENT, false);
    }

    private void createAll(String... paths) {
        for (String path : paths) {
            assertThat(execute(create(path))).isInstanceOf(Reply.Created.class);
        }
    }

    private static Request recursive(String path, int limit) {
        return new Request.DeleteRecursive(Paths.of(path), limit);
    }

    private static Request multi(Request... parts) {
        return new Request.Multi(List.of(parts));
    }

    private static Reply failed(ErrorCode... codes) {
        List<Reply> results =
                List.of(codes).stream().<Reply>map(Reply.Failed::of).toList();
        return codes.length == 1 ? results.get(0) : new Reply.Multi(results);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("full")
    void answersAsTheModel(long seed) {
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random);
        Twin twin = new Twin();
        for (int step = 1; step <= 1_500; step++) {
            Caller someone = requests.caller();
            Caller caller = random.nextBoolean() ? someone : new Caller(someone.session(), SUPER.identities());
            List<Request> parts = new ArrayList<>();
            for (int left = 1 + random.nextInt(5); left > 0; left--) {
                Twin before = new Twin(twin.nodes);
                before.execute(new Request.Multi(parts), caller, step, step);
                parts.add(random.nextInt(6) == 0 ? requests.single() : next(random, before));
            }
            Request request = parts.size() == 1 ? parts.get(0) : new Request.Multi(parts);
            assertThat(tree.execute(request, caller, step, step, changes))
                    .as("step %d: %s by %s", step, request, caller)
                    .isEqualTo(twin.execute(request, caller, step, step));
            changes.clear();
        }
        assertThat(TreeModelTest.dump(tree)).isEqualTo(TreeModelTest.dump(twin));
    }

    /** Returns a request that often succeeds in this state. The names sort around the slash. */
    private static Request next(Random random, Twin twin) {
        List<String> paths = twin.nodes.keySet().stream()
                .filter(path -> !path.startsWith("/zookeeper/"))
                .toList();
        String present = paths.get(random.nextInt(paths.size()));
        String child = (present.equals("/") ? "" : present)
                + List.of("/a", "/a-", "/a0").get(random.nextInt(3));
        Bytes either = Paths.of(random.nextBoolean() ? present : child);
        int version = random.nextInt(3) - 1;
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> new Request.CreateIfMissing(create(child));
            case 3 -> new Request.SetData(Paths.of(present), either, -1);
            case 4 -> new Request.TryDelete(either, version);
            case 5, 6 -> new Request.DeleteRecursive(either, random.nextInt(7) - 1);
            case 7 -> new Request.CheckMissing(either, version);
            default -> {
                long[] f = Twin.fields(twin.stat(present));
                f[random.nextInt(f.length)] = -1;
                f[random.nextInt(f.length)] += random.nextInt(4) == 0 ? 1 : 0;
                yield new Request.CheckStat(
                        Paths.of(present),
                        -1,
                        new Stat(
                                f[0],
                                f[1],
                                f[2],
                                f[3],
                                (int) f[4],
                                (int) f[5],
                                (int) f[6],
                                f[7],
                                (int) f[8],
                                (int) f[9],
                                f[10]));
            }
        };
    }

    @Test
    void recursiveDeleteReportsChildrenBeforeTheirParent() {
        createAll("/a", "/a/b", "/a/b/c", "/a-", "/a0");
        assertThat(execute(recursive("/a", 2))).isEqualTo(failed(ErrorCode.NOT_EMPTY));
        assertThat(execute(recursive("/a", 3))).isEqualTo(DELETED);
        assertThat(changes.paths()).map(Paths::text).containsExactly("/a/b/c", "/a/b", "/a");
        assertThat(execute(recursive("/a", 3))).isEqualTo(new Reply.Unchanged(DELETED));
        assertThat(changes.size()).isZero();
        for (String path : List.of("/", "/zookeeper", "//a-", "a")) {
            assertThat(execute(recursive(path, NO_LIMIT))).as(path).isEqualTo(failed(ErrorCode.BAD_ARGUMENTS));
        }
    }

    @Test
    void recursiveDeletesOfOneTransactionShareALimit() {
        createAll("/a", "/b");
        for (int i = 1; i < SubtreeDeletion.MAX_ZNODES; i++) {
            execute(create("/a/" + i));
        }
        assertThat(execute(multi(recursive("/b", NO_LIMIT), recursive("/a", NO_LIMIT))))
                .isEqualTo(failed(ErrorCode.OK, ErrorCode.NOT_EMPTY));
        assertThat(execute(recursive("/a", NO_LIMIT))).isEqualTo(DELETED);
        assertThat(changes.size()).isEqualTo(SubtreeDeletion.MAX_ZNODES);
    }

    @Test
    void longPathsAndManyIdentitiesLowerTheLimit() {
        String parent = "/" + "p".repeat(500_000);
        createAll(parent, "/short");
        for (int i = 0; i < 9; i++) {
            createAll(parent + "/" + i, "/short/" + i);
        }
        assertThat(execute(recursive(parent, NO_LIMIT))).isEqualTo(failed(ErrorCode.NOT_EMPTY));
        Caller crowd = new Caller(1, Collections.nCopies(30_000, Identity.of("digest", "u:h")));
        assertThat(tree.execute(recursive("/short", NO_LIMIT), crowd, ++zxid, 0, changes))
                .isEqualTo(failed(ErrorCode.NOT_EMPTY));
    }

    @Test
    void guardsAndFencesHoldAgainstEachWrite() {
        createAll("/top", "/top/app", "/top/app/leaf", "/synod", "/synod/guards", "/synod/guards/top%2Fapp");
        Bytes lock = Paths.of("/lock");
        FencePaths.write(tree, FencePaths.of(lock), lock, true, ++zxid, 0, changes);
        assertThat(execute(recursive("/synod", NO_LIMIT))).isEqualTo(failed(ErrorCode.NO_AUTH));
        for (Request write : List.of(
                new Request.CreateIfMissing(create("/top/app/new")),
                new Request.TryDelete(Paths.of("/top/app/leaf"), -1),
                recursive("/top", NO_LIMIT))) {
            assertThat(execute(write)).isEqualTo(failed(ErrorCode.NO_AUTH));
            Reply late = execute(multi(write, new Request.Check(FencePaths.of(lock), 3)));
            assertThat(((Reply.Multi) late).results()).contains(failed(ErrorCode.BAD_VERSION));
            assertThat(changes.size()).isZero();
            execute(multi(write, new Request.Check(FencePaths.of(lock), 1)));
            assertThat(changes.size()).isPositive();
        }
    }

    @Test
    void createOfAnExistingZnodeAddsMemoryOnlyAfterADelete() {
        createAll("/a");
        TreeGrowth growth = new TreeGrowth(tree);
        Request again = new Request.CreateIfMissing(create("/a"));
        assertThat(growth.adds(multi(again, recursive("/a", 1)))).isFalse();
        assertThat(growth.adds(new Request.CreateIfMissing(create("/b")))).isTrue();
        Request replace = multi(recursive("/a", 1), again);
        assertThat(growth.adds(replace)).isTrue();
        assertThat(growth.refusal(replace, 9, 0)).isEqualTo(new Txn.MultiFailed(9, 0, 1, 2, ErrorCode.QUOTA_EXCEEDED));
    }
}
