package synod.replica.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.MemberPolicy;

class LevelScheduleTest {
    private static final LevelRange OLDER = new LevelRange(1, 6);
    private static final LevelRange NEWER = new LevelRange(1, 7);
    private static final long DAY = 1_000;
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);
    private static final NodeId OBSERVER = NodeId.of(4);
    private static final Membership VOTERS = Membership.ofVoters(1, 2, 3);
    private static final Membership MEMBERS = new Membership(VOTERS.voters(), List.of(OBSERVER), VOTERS.quorums());

    private final LevelSchedule schedule =
            new LevelSchedule(NodeId.of(1), new UpgradeSettings(NEWER, DAY), MemberPolicy.STRICT);

    @BeforeEach
    void lead() {
        schedule.onLeading();
    }

    private void link(LevelRange two, LevelRange three, LevelRange observer) {
        schedule.onLinkUp(TWO, two);
        schedule.onLinkUp(THREE, three);
        schedule.onLinkUp(OBSERVER, observer);
    }

    private int due(long now, int current) {
        return schedule.due(now, current, MEMBERS);
    }

    @Test
    void newEnsembleBeginsWithHighestCommonLevel() {
        link(NEWER, NEWER, NEWER);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(7);
    }

    @Test
    void newEnsembleWithAnOlderMemberBeginsWithItsLevel() {
        link(NEWER, OLDER, NEWER);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(6);
    }

    @Test
    void newEnsembleWithAnUnknownVoterBeginsWithLowestServedLevel() {
        schedule.onLinkUp(TWO, NEWER);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(6);
    }

    @Test
    void newEnsembleNeedsNeitherItsObserversNorThePresentLinksOfItsFounders() {
        schedule.onLinkUp(TWO, NEWER);
        schedule.onLinkUp(THREE, NEWER);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(7);
        schedule.onLinkDown(THREE);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(7);
        schedule.onLinkUp(OBSERVER, OLDER);
        schedule.onLinkDown(OBSERVER);
        assertThat(due(0, FeatureLevel.NONE)).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void oldDataRisesToTheServedLevelWithoutRequestOrMembers(int level) {
        assertThat(due(0, level)).isEqualTo(6);
        link(NEWER, NEWER, NEWER);
        assertThat(due(0, level)).isEqualTo(6);
    }

    @Test
    void requestRaisesTheLevelWhenAllMembersSupportIt() {
        link(NEWER, NEWER, OLDER);
        schedule.request();
        assertThat(due(0, 6)).isEqualTo(FeatureLevel.NONE);
        schedule.onLinkUp(OBSERVER, NEWER);
        assertThat(due(0, 6)).isEqualTo(7);
        schedule.onProposed();
        assertThat(due(0, 6)).isEqualTo(FeatureLevel.NONE);
    }

    @Test
    void lostMemberDelaysTheRaise() {
        link(NEWER, NEWER, NEWER);
        schedule.request();
        schedule.onLinkDown(THREE);
        assertThat(due(0, 6)).isEqualTo(FeatureLevel.NONE);
    }

    @Test
    void levelRisesWithoutRequestAfterTheConfiguredTime() {
        link(NEWER, NEWER, NEWER);
        assertThat(due(5, 6)).isEqualTo(FeatureLevel.NONE);
        assertThat(schedule.deadline(6, 5)).isEqualTo(5 + DAY);
        assertThat(due(5 + DAY - 1, 6)).isEqualTo(FeatureLevel.NONE);
        assertThat(due(5 + DAY, 6)).isEqualTo(7);
    }

    @Test
    void deadlineEndsIfAMemberIsDownAtTheConfiguredTime() {
        link(NEWER, NEWER, NEWER);
        assertThat(due(5, 6)).isEqualTo(FeatureLevel.NONE);
        schedule.onLinkDown(THREE);
        assertThat(due(5 + DAY, 6)).isEqualTo(FeatureLevel.NONE);
        assertThat(schedule.deadline(6, 5 + DAY)).isEqualTo(Long.MAX_VALUE);
        schedule.onLinkUp(THREE, NEWER);
        assertThat(due(6 + DAY, 6)).isEqualTo(7);
    }

    @Test
    void nextLeaderDoesNotKnowTheRequest() {
        link(NEWER, NEWER, NEWER);
        schedule.request();
        schedule.onLeading();
        assertThat(due(0, 6)).isEqualTo(FeatureLevel.NONE);
    }

    @Test
    void nothingIsDueAtTheHighestLevel() {
        link(NEWER, NEWER, NEWER);
        schedule.request();
        assertThat(due(2 * DAY, 7)).isEqualTo(FeatureLevel.NONE);
        assertThat(schedule.deadline(7, 0)).isEqualTo(Long.MAX_VALUE);
    }
}
