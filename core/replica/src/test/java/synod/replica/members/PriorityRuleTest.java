package synod.replica.members;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.replica.members.PriorityRule.Condition.ABSENT;
import static synod.replica.members.PriorityRule.Condition.FIT;
import static synod.replica.members.PriorityRule.Condition.SLOW;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.members.PriorityRule.Condition;
import synod.replica.members.PriorityRule.Step;
import synod.replica.members.PriorityRule.Voter;

/** The cases of the rule, at a leader with the priority 1 and one other voter. */
final class PriorityRuleTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);
    private static final Step STAY = new Step.Stay();
    private static final Step HAND_OVER = new Step.HandOver(OTHER);

    private final PriorityRule rule = new PriorityRule(SELF, 30 * SECOND);
    private long now;

    PriorityRuleTest() {
        rule.onLeader(now, SELF);
    }

    /** Reviews once a second, and returns the last step. All earlier ones must do nothing. */
    private Step after(int reviews, int stored, int configured, Condition condition) {
        Step step = STAY;
        for (int i = 0; i < reviews; i++) {
            assertThat(step).as("review " + i).isEqualTo(STAY);
            now += SECOND;
            step = rule.review(
                    now, List.of(new Voter(SELF, 1, 1, FIT), new Voter(OTHER, stored, configured, condition)));
        }
        return step;
    }

    private static Step store(int priority) {
        return new Step.Store(List.of(new Member(SELF, 1), new Member(OTHER, priority)));
    }

    @Test
    void onlyAStrictlyHigherPriorityGetsTheLeadership() {
        assertThat(after(999, 0, 0, FIT)).isEqualTo(STAY);
        assertThat(after(999, 1, 1, FIT)).isEqualTo(STAY);
        assertThat(after(1, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }

    @Test
    void voterMustBeFitWithoutABreak() {
        assertThat(after(30, 2, 2, FIT)).isEqualTo(STAY);
        assertThat(after(1, 2, 2, ABSENT)).isEqualTo(STAY);
        assertThat(after(30, 2, 2, FIT)).isEqualTo(STAY);
        now += 60 * SECOND;
        assertThat(after(31, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }

    @Test
    void priorityRisesWhenSteadyAndFallsAtOnce() {
        assertThat(after(31, 0, 2, FIT)).isEqualTo(store(2));
        assertThat(after(1, 2, 0, FIT)).isEqualTo(store(0));
    }

    @Test
    void slowVoterLosesItsPriorityAndWaitsLonger() {
        assertThat(after(10, 2, 2, SLOW)).isEqualTo(store(0));
        assertThat(after(999, 0, 2, SLOW)).isEqualTo(STAY);
        assertThat(after(301, 0, 2, FIT)).isEqualTo(store(2));
        assertThat(after(1, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }

    @Test
    void failedTransferAndShortLeadershipWaitLonger() {
        rule.onPreferred(OTHER);
        assertThat(after(301, 2, 2, FIT)).isEqualTo(HAND_OVER);
        lead(299);
        assertThat(after(301, 2, 2, FIT)).isEqualTo(HAND_OVER);
        lead(300);
        assertThat(after(31, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }

    private void lead(int seconds) {
        rule.onPreferred(OTHER);
        rule.onLeader(now, OTHER);
        now += seconds * SECOND;
        rule.onLeader(now, SELF);
    }

    @Test
    void choiceOfAnOperatorLastsUntilAnotherServerLeads() {
        rule.onLeader(now, OTHER);
        rule.onOperatorTransfer(now);
        rule.onLeader(now, SELF);
        assertThat(after(999, 2, 2, FIT)).isEqualTo(STAY);
        rule.onLeader(now, SELF);
        assertThat(after(999, 2, 2, FIT)).isEqualTo(STAY);
        rule.onLeader(now, OTHER);
        rule.onLeader(now, SELF);
        assertThat(after(31, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }

    @Test
    void choiceOfTheBestVoterDoesNotOutlastNewPriorities() {
        rule.keep();
        assertThat(after(31, 0, 0, FIT)).isEqualTo(STAY);
        assertThat(after(1, 2, 2, FIT)).isEqualTo(HAND_OVER);
    }
}
