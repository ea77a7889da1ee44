package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.view;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;

/** The writes of ClickHouse Keeper at a source and at its mirror. */
final class MirrorSubtreeTest {
    private final SitePair pair = new SitePair(1, 1);

    private static Request ifMissing(String path) {
        return new Request.CreateIfMissing((Request.Create) persistent(path));
    }

    private static Request recursive(String path) {
        return new Request.DeleteRecursive(Paths.of(path), -1);
    }

    private void createTree() {
        for (String path : List.of("/top", "/top/app", "/top/app/a", "/top/app/a/b", "/top/other")) {
            pair.write(ifMissing(path));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mirrorFollowsEachWriteWithoutANewCopy(boolean isWhole) {
        createTree();
        pair.follow(isWhole ? WHOLE : part("/top/app"));
        int copies = pair.copies();

        for (Request request : List.of(
                ifMissing("/top/app/a"),
                new Request.TryDelete(Paths.of("/top/app/a"), -1),
                new Request.TryDelete(Paths.of("/top/app/a/b"), -1),
                SimRequests.create("/top/app/a/own", "", CreateMode.EPHEMERAL),
                new Request.Multi(List.of(
                        ifMissing("/top/app/c"),
                        recursive("/top/app"),
                        ifMissing("/top/app"),
                        ifMissing("/top/app/a"))),
                recursive("/top"),
                recursive("/top"))) {
            pair.write(request);
            pair.awaitEqual();
        }

        assertThat(view(pair.mirror).znodes()).doesNotContainKey("/top/app");
        assertThat(pair.copies()).isEqualTo(copies);
    }

    @Test
    void clientOfAMirrorCannotDeleteThePartFromAbove() {
        createTree();
        pair.follow(part("/top/app"));
        SiteClient client = pair.clientOf(pair.mirror);

        for (Request request : List.of(
                recursive("/top"),
                recursive("/top/app/a"),
                ifMissing("/top/app/new"),
                new Request.TryDelete(Paths.of("/top/app/a/b"), -1))) {
            assertThat(client.write(request).error()).as("%s", request).isEqualTo(ErrorCode.NO_AUTH.code());
        }
        assertThat(client.write(ifMissing("/top/own")).error()).isZero();
        assertThat(client.write(recursive("/top/own")).error()).isZero();
        pair.awaitEqual();
    }

    @Test
    void fenceOfAPartHoldsAgainstADeleteFromAbove() {
        createTree();
        pair.follow(part("/top/app")).promote();

        assertThat(pair.client.write(recursive("/top")).error()).isEqualTo(ErrorCode.NO_AUTH.code());
        pair.write(recursive("/top/other"));
        assertThat(view(pair.source).znodes()).containsKey("/top/app/a/b");
    }
}
