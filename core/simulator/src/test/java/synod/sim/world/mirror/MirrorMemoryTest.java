package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.service.mirror.state.ShippingCommand;
import synod.service.zookeeper.ClientLimits;
import synod.sim.host.SimServer;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;

/** A mirror with less memory than its source. */
@Tag("full")
final class MirrorMemoryTest {
    private static final long SECOND = 1_000_000_000L;

    private final SitePair pair = new SitePair(1, 1);

    private void restartMirror(long stateBytes) {
        pair.mirror.memory = ClientLimits.NONE.with(stateBytes, ClientLimits.UNLIMITED);
        SimServer node = pair.mirror.servers().get(0).node;
        node.crashHere();
        node.start();
    }

    private long dataBytes() {
        return pair.mirror.leader().replica().figures().memory().data().bytes();
    }

    private void fillSource() {
        for (int i = 0; i < 100; i++) {
            pair.write(SimRequests.create("/n" + i, "x".repeat(500), CreateMode.PERSISTENT));
        }
    }

    private void assertWaitsForMoreMemory() {
        pair.sites.run(5 * SECOND);
        assertThat(dataBytes()).isBetween(20_000L, 30_000L);
        assertThat(pair.mirror.notes).anyMatch(note -> note.contains("its data fills the memory"));
        restartMirror(200_000);
        pair.awaitEqual();
    }

    @Test
    void stopsApplyingEntriesUntilItHasMoreMemory() {
        restartMirror(20_000);
        pair.follow(SitePair.WHOLE);
        fillSource();
        assertWaitsForMoreMemory();
    }

    @Test
    void stopsItsFirstCopyUntilItHasMoreMemory() {
        restartMirror(20_000);
        fillSource();
        pair.mirror.submit(new ShippingCommand.Configure(pair.source.config(SitePair.WHOLE, "/", 0, false), true));
        assertWaitsForMoreMemory();
    }

    /** The source describes the deleted znodes by one empty chunk, and the copy needs a row for each. */
    @Test
    void stopsACopyThatDeletesManyZnodesUntilItHasMoreMemory() {
        restartMirror(100_000);
        pair.follow(SitePair.WHOLE);
        IntStream.range(0, 600).forEach(i -> pair.create("/n" + i));
        pair.awaitEqual();
        pair.cut();
        IntStream.range(0, 600).forEach(i -> pair.write(SimRequests.delete("/n" + i)));
        pair.create("/z");
        IntStream.range(0, 300).forEach(i -> pair.set("/z", "x".repeat(500)));
        pair.heal();
        pair.sites.run(10 * SECOND);

        assertThat(pair.mirror.notes).anyMatch(note -> note.contains("its data fills the memory"));
        assertThat(dataBytes()).isBetween(90_000L, 115_000L);
        restartMirror(400_000);
        pair.awaitEqual();
    }
}
