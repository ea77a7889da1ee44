package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.WatchKind;

/** The watches of a closed connection leave in slices, but their room is free at once. */
final class WatchBudgetTest extends SessionFixture {
    private static final long CLOSED = 1_000;
    private static final long OTHER = 1_001;
    private static final long ANY = ClientLimits.UNLIMITED;

    private final List<Bytes> paths =
            IntStream.range(10_000, 30_000).mapToObj(i -> Paths.of("/n" + i)).toList();
    private final Watches watches = new Watches();

    private WatchBudget afterClosingTheLargestConnection() {
        paths.forEach(path -> watches.add(WatchKind.DATA, path, CLOSED));
        long room = watches.memoryBytes() / 10 * 11;
        watches.removeConnection(CLOSED);
        return new WatchBudget(new PoolLoans(new ClientLimits(ANY, ANY, ANY, room, ANY, ANY)), watches, sockets);
    }

    private RearmedWatches all() {
        return new RearmedWatches(paths, List.of(), List.of(), List.of(), List.of());
    }

    @Test
    void reconnectingClientGetsTheRoomOfItsOldConnection() {
        assertThat(afterClosingTheLargestConnection().admitsAgain(connect(), all()))
                .isTrue();
    }

    @Test
    void newWatchGetsTheRoomWithoutRemovingAllLeftovers() {
        Bytes longPath = Paths.of("/" + "w".repeat(5_000));
        assertThat(afterClosingTheLargestConnection().admits(connect(), WatchKind.DATA, longPath))
                .isTrue();
        assertThat(watches.hasLeftovers()).isTrue();
    }

    @Test
    void pathsThatAnotherConnectionWatchesStillCount() {
        WatchBudget budget = afterClosingTheLargestConnection();
        paths.forEach(path -> watches.add(WatchKind.DATA, path, OTHER));
        assertThat(budget.admitsAgain(connect(), all())).isFalse();
    }
}
