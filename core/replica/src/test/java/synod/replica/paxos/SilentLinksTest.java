package synod.replica.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.replica.paxos.SilentLinks.SILENT_NANOS;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;

class SilentLinksTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId SILENT = NodeId.of(2);
    private static final NodeId HEARD = NodeId.of(3);

    private final SilentLinks links = new SilentLinks(0);
    private long now;
    private boolean isLeading;

    /** Ticks every second, and returns the renewed links. */
    private List<NodeId> run(long nanos, boolean isFollower) {
        List<NodeId> renewed = new ArrayList<>();
        for (long end = now + nanos; now < end; ) {
            now += SECOND;
            links.onHeard(now, HEARD);
            links.onTick(now, isFollower, isLeading).forEach(link -> renewed.add(link.peer()));
        }
        return renewed;
    }

    @Test
    void renewsOnlySilentLinksAndEachOncePerInterval() {
        links.onLinkUp(0, SILENT);
        links.onLinkUp(0, HEARD);
        assertThat(run(SILENT_NANOS - SECOND, false)).isEmpty();
        assertThat(run(SILENT_NANOS, false)).containsExactly(SILENT);
        links.onLinkDown(SILENT);
        assertThat(run(2 * SILENT_NANOS, false)).isEmpty();
    }

    @Test
    void leaderRenewsALinkThatHasWorkedWhenItStepsDown() {
        links.onLinkUp(0, SILENT);
        links.onHeard(0, SILENT);
        isLeading = true;
        assertThat(run(SILENT_NANOS - 2 * SECOND, false)).isEmpty();
        isLeading = false;
        assertThat(run(SECOND, false)).containsExactly(SILENT);
        assertThat(run(SILENT_NANOS - SECOND, false)).isEmpty();
    }

    @Test
    void silenceDoesNotCountOnAFollower() {
        links.onLinkUp(0, SILENT);
        assertThat(run(9 * SILENT_NANOS, true)).isEmpty();
        assertThat(run(SILENT_NANOS - SECOND, false)).isEmpty();
        assertThat(run(SECOND, false)).containsExactly(SILENT);
    }

    @Test
    void aPauseOfThisServerDoesNotCount() {
        links.onLinkUp(0, SILENT);
        now += 9 * SILENT_NANOS;
        assertThat(run(SILENT_NANOS, false)).isEmpty();
    }
}
