package synod.replica.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.replica.paxos.SilentLinks.SILENT_NANOS;

import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;

class SilentLinksTest {
    private static final NodeId SILENT = NodeId.of(2);
    private static final NodeId HEARD = NodeId.of(3);

    private final SilentLinks links = new SilentLinks(0);

    @Test
    void renewsOnlySilentLinksAndEachOncePerInterval() {
        links.onLinkUp(0, SILENT);
        links.onLinkUp(0, HEARD);
        links.onHeard(1, HEARD);
        assertThat(links.onTick(SILENT_NANOS - 1, false)).isEmpty();
        assertThat(links.onTick(SILENT_NANOS, false)).containsExactly(SILENT);
        links.onLinkDown(HEARD);
        assertThat(links.onTick(2 * SILENT_NANOS - 1, false)).isEmpty();
        assertThat(links.onTick(2 * SILENT_NANOS, false)).containsExactly(SILENT);
    }

    @Test
    void silenceCountsOnlyFromTheLossOfTheLeader() {
        links.onLinkUp(0, SILENT);
        assertThat(links.onTick(9 * SILENT_NANOS, true)).isEmpty();
        assertThat(links.onTick(10 * SILENT_NANOS - 1, false)).isEmpty();
        assertThat(links.onTick(10 * SILENT_NANOS, false)).containsExactly(SILENT);
    }
}
