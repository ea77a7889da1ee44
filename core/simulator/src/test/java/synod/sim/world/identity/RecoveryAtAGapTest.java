package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.members.MemberPolicy;
import synod.sim.disk.CrashStyle;

@Tag("full")
final class RecoveryAtAGapTest extends IdentityScript {
    RecoveryAtAGapTest() {
        super(1, MemberPolicy.STRICT);
    }

    /** The volume with the snapshots is reverted, and the journal no longer reaches back to them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theNewTimelineEndsWhereThePreviewSays(int voters) {
        Deployment cluster = running("a", 3);
        SimHost survivor = cluster.host(1);
        if (voters == 1) {
            changeMembers(survivor, linesOf(survivor));
        }
        writeOften(survivor);
        SimDirectory earlier = survivor.files.data.copy();
        writeOften(survivor);
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        survivor.files.data = earlier.withJournalOf(survivor.files.data);
        restartWith(survivor, linesOf(survivor));
        world.pass(5 * SECOND);
        assertThat(node(survivor).log().intactUpTo())
                .isLessThan(node(survivor).log().highestSlot());

        recover(survivor);

        write(survivor);
    }

    private void writeOften(SimHost host) {
        for (int i = 0; i < 60; i++) {
            write(host);
        }
    }
}
