package synod.service.zookeeper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.service.work.ExecutedSteps;
import synod.tree.Paths;
import synod.tree.WatchKind;

/** One connection with many watches must not stall the others. */
final class ManyWatchesTest {
    private static final int COUNT = 20_000;

    private static Watches watching(WatchKind kind) {
        Watches watches = new Watches();
        for (int i = 0; i < COUNT; i++) {
            watches.add(kind, Paths.of("/n" + i), 1);
        }
        return watches;
    }

    @Test
    void closedConnectionLosesItsWatchesInSlices() {
        Watches watches = watching(WatchKind.DATA);
        watches.add(WatchKind.DATA, Paths.of("/n7"), 2);
        assertThat(watches.removeConnection(1)).isZero();
        List<Long> listed = new ArrayList<>();
        watches.eachByPath((path, connection) -> listed.add(connection));
        assertThat(listed).containsExactly(2L);
        while (watches.hasLeftovers()) {
            int before = watches.size();
            watches.removeLeftovers();
            assertThat(before - watches.size()).isBetween(1, COUNT / 4);
        }
        assertThat(watches.summary()).isEqualTo(new Watches.Summary(1, 1, 1));
        watches.removeConnection(2);
        assertThat(watches.memoryBytes()).isZero();
    }

    /** The commands list only data watches, so child watches give empty answers. */
    public static final class EmptyAnswers implements ExecutedSteps.Scenario {
        @Override
        public LongSupplier get() {
            Watches watches = watching(WatchKind.CHILDREN);
            return () -> {
                long[] listed = {watches.summary().connections()};
                watches.eachByPath((path, connection) -> listed[0]++);
                watches.eachByConnection((path, connection) -> listed[0]++);
                return listed[0];
            };
        }
    }

    /** Both lists end after ten watches. */
    public static final class FullAnswers implements ExecutedSteps.Scenario {
        @Override
        public LongSupplier get() {
            Watches watches = watching(WatchKind.DATA);
            return () -> {
                long[] listed = {0};
                watches.eachByPath((path, connection) -> listed[0]++, () -> listed[0] == 10);
                watches.eachByConnection((path, connection) -> listed[0]++, () -> listed[0] == 20);
                return listed[0];
            };
        }
    }

    @Test
    @Tag("full")
    void fourLetterWordsCostAsMuchAsTheirAnswers() throws ReflectiveOperationException {
        ExecutedSteps.Count empty = ExecutedSteps.of(EmptyAnswers.class);
        assertThat(empty.result()).isZero();
        assertThat(empty.executed()).isLessThan(COUNT / 10);
        ExecutedSteps.Count full = ExecutedSteps.of(FullAnswers.class);
        assertThat(full.result()).isEqualTo(20);
        assertThat(full.executed()).isLessThan(COUNT / 10);
    }
}
