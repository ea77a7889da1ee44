package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.zookeeper.ZnodeExpirySettings;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Reply;
import synod.tree.Request;

final class ZnodeExpiryTest {
    private static final long MILLISECOND = 1_000_000;

    /** The command names the state that the leader saw, so that a later change makes it void. */
    @Test
    void findsAnEmptyContainerOnceWhileItLeads() {
        List<String> paths = new ArrayList<>();
        Tree tree = new Tree();
        Changes changes = new Changes();
        Caller caller = new Caller(1, List.of());
        tree.execute(
                new Request.Create(path("/c"), null, Acl.OPEN, CreateMode.CONTAINER, false), caller, 1, 0, changes);
        tree.execute(
                new Request.Create(path("/c/x"), null, Acl.OPEN, CreateMode.PERSISTENT, false), caller, 2, 0, changes);
        tree.execute(new Request.Delete(path("/c/x"), -1), caller, 3, 0, changes);
        ZnodeExpiry expiry = new ZnodeExpiry(new ZnodeExpirySettings(1, 60, 0), tree, 0);
        expiry.onElected(0);
        List<long[]> figures = new ArrayList<>();
        expiry.onTick(1, 0, (path, mzxid, pzxid) -> {
            paths.add(new String(path.toArray(), StandardCharsets.UTF_8));
            figures.add(new long[] {mzxid, pzxid});
        });
        assertThat(paths).containsExactly("/c");
        assertThat(figures).singleElement().isEqualTo(new long[] {1, 3});
        expiry.onSteppedDown();
        expiry.onTick(Long.MAX_VALUE / 2, 0, (path, mzxid, pzxid) -> paths.add("again"));
        assertThat(paths).hasSize(1);
    }

    @Test
    void anElectionDoesNotPostponeThePass() {
        ZnodeExpiry expiry = new ZnodeExpiry(new ZnodeExpirySettings(60, 60, 0), new Tree(), 0);
        expiry.onElected(10);
        expiry.onSteppedDown();
        expiry.onElected(50);
        assertThat(expiry.deadline(50)).isEqualTo(60);
    }

    @Test
    void newContainersWithAscendingNamesDoNotStarveOtherZnodes() {
        Tree tree = new Tree();
        execute(tree, new Request.Create(path("/service"), null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, 1, false));
        ZnodeExpiry expiry = new ZnodeExpiry(new ZnodeExpirySettings(1_000 * MILLISECOND, 10_000, 0), tree, 0);
        expiry.onElected(0);
        // 200 locks a second, which is more than the limit for removals.
        for (long millis = 0; millis < 3_000; millis += 5) {
            abandonContainer(tree, "/lock-" + (100_000 + millis));
            expiry.onTick(
                    millis * MILLISECOND, millis, (path, mzxid, pzxid) -> execute(tree, new Request.Delete(path, -1)));
        }
        assertThat(tree.rows().find(path("/service"))).isNull();
    }

    @Test
    void longTurnsDoNotLowerTheRateOfRemovals() {
        Tree tree = new Tree();
        for (int i = 0; i < 3_000; i++) {
            abandonContainer(tree, "/c" + i);
        }
        // Ten removals are due in each millisecond, and a turn takes two.
        ZnodeExpiry expiry = new ZnodeExpiry(new ZnodeExpirySettings(1, 600_000, 0), tree, -1);
        expiry.onElected(0);
        int[] removals = {0};
        for (long millis = 0; millis <= 264; millis += 2) {
            expiry.onTick(millis * MILLISECOND, millis, (path, mzxid, pzxid) -> removals[0]++);
        }
        assertThat(removals[0]).isBetween(2_000, 2_640);
    }

    private static void abandonContainer(Tree tree, String name) {
        execute(tree, new Request.Create(path(name), null, Acl.OPEN, CreateMode.CONTAINER, false));
        execute(tree, new Request.Create(path(name + "/x"), null, Acl.OPEN, CreateMode.PERSISTENT, false));
        execute(tree, new Request.Delete(path(name + "/x"), -1));
    }

    private static void execute(Tree tree, Request request) {
        assertThat(tree.execute(request, new Caller(1, List.of()), tree.lastZxid() + 1, 0, new Changes()))
                .isNotInstanceOf(Reply.Failed.class);
    }

    private static Bytes path(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
