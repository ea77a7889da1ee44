package synod.service.mirror.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import synod.service.work.ExecutedSteps;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** The work for an entry of the change log with many long names, as a recursive delete has them. */
class LargeEntryTest {
    private static final int ROWS = 2_000;
    private static final int NAME_BYTES = 200;

    /** Returns 0 if the entry fits. */
    public static final class Check implements ExecutedSteps.Scenario {
        @Override
        public LongSupplier get() {
            Tree tree = new Tree();
            List<ZnodeRow> entry = new ArrayList<>();
            for (int i = 0; i < ROWS; i++) {
                ZnodeRow row = ZnodeRow.of(ZnodeRow.Kind.CREATE, Paths.of("/" + "n".repeat(NAME_BYTES) + i));
                tree.rows().put(row, new Changes());
                entry.add(ZnodeRow.of(ZnodeRow.Kind.DELETE, row.path()));
            }
            MirroredTree mirror =
                    new MirroredTree(tree, MirrorConfig.of("site", List.of("a:1"), PathFilter.whole(false)));
            return () -> mirror.misfit(entry) == null ? 0 : 1;
        }
    }

    @Test
    void theCheckReadsEachNameOnlyAFewTimes() throws ReflectiveOperationException {
        ExecutedSteps.Count count = ExecutedSteps.of(Check.class);

        assertThat(count.result()).isZero();
        assertThat(count.executed()).isBetween((long) ROWS * NAME_BYTES, 12L * ROWS * NAME_BYTES);
    }
}
