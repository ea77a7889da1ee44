package synod.service.zookeeper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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

    static void visitAll(Watches.Listing listing, Watches.Visitor visitor) {
        for (boolean isDone = false; !isDone; ) {
            isDone = listing.step(visitor);
        }
    }

    @Test
    void closedConnectionLosesItsWatchesInSlices() {
        Watches watches = watching(WatchKind.DATA);
        watches.add(WatchKind.DATA, Paths.of("/n7"), 2);
        assertThat(watches.removeConnection(1)).isZero();
        List<Long> listed = new ArrayList<>();
        visitAll(watches.byPath(), (path, connection) -> listed.add(connection));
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

    /** The tables grow and shrink between the steps, and the list of the connection drops its stale entries. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchThatExistsThroughoutIsListedOnce(boolean isByPath) {
        Watches watches = new Watches();
        List<String> lasting =
                IntStream.range(0, 1_000).mapToObj(i -> "/lasting" + i).toList();
        toggle(watches, true);
        lasting.forEach(path -> watches.add(WatchKind.DATA, Paths.of(path), 1));
        // Another connection keeps the path, so the list of the first one has it twice.
        watches.add(WatchKind.DATA, Paths.of("/lasting7"), 2);
        watches.remove(WatchKind.DATA, Paths.of("/lasting7"), 1);
        watches.add(WatchKind.DATA, Paths.of("/lasting7"), 1);

        List<String> listed = new ArrayList<>();
        Watches.Visitor collect = (path, connection) -> {
            if (connection == 1 && Paths.text(path).startsWith("/lasting")) {
                listed.add(Paths.text(path));
            }
        };
        Watches.Listing listing = isByPath ? watches.byPath() : watches.byConnection();
        int steps = 0;
        while (!listing.step(collect)) {
            if (++steps % 101 == 0) {
                toggle(watches, steps % 202 == 0);
            }
        }
        assertThat(steps).isGreaterThan(1_000);
        assertThat(listed.stream().sorted().toList())
                .isEqualTo(lasting.stream().sorted().toList());
    }

    private static void toggle(Watches watches, boolean adds) {
        for (int i = 0; i < 4_000; i++) {
            if (adds) {
                watches.add(WatchKind.DATA, Paths.of("/n" + i), 1);
            } else {
                watches.remove(WatchKind.DATA, Paths.of("/n" + i), 1);
            }
        }
    }

    @Test
    void listLeavesOutAConnectionThatClosesMeanwhile() {
        Watches watches = watching(WatchKind.DATA);
        watches.add(WatchKind.DATA, Paths.of("/n7"), 2);
        Watches.Listing listing = watches.byConnection();
        List<Long> listed = new ArrayList<>();
        while (listed.isEmpty()) {
            assertThat(listing.step((path, connection) -> listed.add(connection)))
                    .isFalse();
        }
        watches.removeConnection(1);
        watches.removeLeftovers();
        visitAll(listing, (path, connection) -> listed.add(connection));
        assertThat(listed).containsExactly(1L, 2L);
    }
}
