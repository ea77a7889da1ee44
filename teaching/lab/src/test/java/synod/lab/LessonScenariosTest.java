package synod.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.Lab.Format;
import synod.lab.play.PlayableProtocol;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioException;

/** Changes one thing in the scenarios of the lessons, to check that they fail for the reason that they name. */
final class LessonScenariosTest {
    private static String source(String name) {
        return String.valueOf(Library.text(name));
    }

    private static String shown(String text) {
        return Lab.show(Lab.play(Scenario.parse(text), null, 0), Format.TEXT);
    }

    @ParameterizedTest
    @CsvSource({"without-p1, one-vote", "without-p2, without-p2a", "without-p2a, without-p2b"})
    void theNextDraftChoosesOneValueInTheSameRun(String draft, String next) {
        String text = shown(source("derive-" + draft).replace(draft + "\n", next + "\n"));
        assertThat(text).contains("NOT MET", "kept        S2");
    }

    @Test
    void promisesSaveTheLastDraft() {
        String paxos = source("derive-without-promise")
                .replaceAll("draft .*", "")
                .replace("Query", "Prepare")
                .replace("Report", "Promise");
        assertThat(shown(paxos)).contains("B -> P: Refused").doesNotContain("BROKEN");
    }

    @Test
    void aLogWithItsEndKeepsTheChosenValue() {
        assertThat(shown(source("multipaxos-lost-end").replace("disk B lying", "")))
                .contains("C: 2: x=1 (chosen and applied)")
                .doesNotContain("BROKEN");
    }

    @Test
    void earlyVotesOfAMajorityChooseNothing() {
        String text = source("multipaxos-early-votes").replace("deliver Accept", "drop Accept to C\ndeliver Accept");
        assertThat(shown(text.substring(0, text.indexOf("partition A"))))
                .contains("A <- B: Written 4")
                .doesNotContain("x=1 (chosen and applied)");
    }

    @Test
    void votersInDoubtWaitForAWitnessAndThenLearnTheirSlots() {
        assertThat(shown(source("multipaxos-early-votes") + "run 1s\n"))
                .containsSubsequence("A: is in doubt", "A: waits for more voters", "the partition ends", "A: leads 2.A")
                .contains("A: has no doubt", "B: has no doubt");
    }

    @Test
    void aLossOfPowerInAllVotersLosesTheWriteAndMarksThePlace() {
        assertThat(shown(source("multipaxos-early-votes").replace("unhold-fsync C", "crash C\nrestart C")))
                .contains("4: possible-loss (chosen and applied)", "BROKEN      ML10");
    }

    @Test
    void theTruePromiseKeepsTheChosenValue() {
        assertThat(shown(source("basics-forged-message").replace("forge B", "")))
                .contains("Q: learns X")
                .doesNotContain("BROKEN");
    }

    @ParameterizedTest
    @CsvSource({"without-p1", "one-vote", "without-p2", "without-p2a", "without-p2b", "without-p2c", "without-promise"})
    void aReaderCanContinueEachDraft(String draft) {
        String more = "crash P A\nrestart P A\npropose P Z\nrun 1s\n";
        assertThat(shown(source("derive-" + draft) + more)).contains("P: starts ballot 2.P", "kept        S1");
    }

    @Test
    void learnersAskIfTheirDistinguishedLearnerHasCrashed() {
        assertThat(shown(source("paxos-learn-one").replace("deliver all", "crash P\nrun 1s")))
                .contains("L -> A: Ask", "L: learns X", "M: learns X");
    }

    @ParameterizedTest
    @CsvSource({
        "draft p3, without-p1",
        "distinguished A, must be a learner",
        "learners Z, expected one of",
        "forge A, no promise of A"
    })
    void aWrongLineIsExplained(String line, String explanation) {
        assertThatThrownBy(() -> shown("protocol paxos\nnodes P A\nproposers P\n" + line))
                .isInstanceOf(ScenarioException.class)
                .hasMessageContaining(explanation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3pc-abort", "3pc-textbook-lost-abort"})
    void theNamesOfTwoPhaseCommitPlayTheSameRun(String name) {
        String earlier = source(name)
                .replace("deliver CanCommit", "deliver Prepare")
                .replaceAll("(deliver|drop) Abort", "$1 Decided");
        assertThat(earlier).isNotEqualTo(source(name));
        assertThat(shown(earlier))
                .isEqualTo(shown(source(name)))
                .contains("A: CanCommit", "A: Abort", "logs undo, redo", "applies undo");
    }

    @Test
    void oneLostPreCommitSplitsTheTextbookVariantIfTheCoordinatorIsSlow() {
        String oneLoss =
                "protocol 3pc\nnodes coord A B\nbegin\ndeliver CanCommit\ndeliver Voted\ndrop PreCommit to B\n";
        assertThat(shown(oneLoss + "run 3s")).doesNotContain("BROKEN");
        assertThat(shown(oneLoss + "deliver all\ntimer A B")).contains("BROKEN      AC1");
    }

    @Test
    void aResourceAcceptsALateWriteUntilItHasSeenTheNextToken() {
        assertThat(shown(source("chubby-paused-holder").replace("use Q", "")))
                .contains("NOT MET  R refused 1; found: accepted 1");
    }

    @Test
    void semiSyncLosesAnAcknowledgedWriteAfterItsTimeout() {
        assertThat(shown(source("shipping-semi-sync").replace("crash A", "run 2s\ncrash A")))
                .contains("BROKEN      KEPT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"chubby-fail-over", "chubby-disk-lost", "shipping-consensus-same-faults"})
    void aMessageWithoutANameIsDescribed(String name) {
        assertThat(shown(source(name)))
                .contains("receives a replication message from")
                .doesNotContain("receives other");
    }

    @Test
    void aCommitUndoesNothing() {
        assertThat(shown(source("3pc-commit"))).contains("coord -> A: doCommit").doesNotContain("applies undo");
    }

    @Test
    void twoPhaseCommitPlaysAScenarioWithTheNamesOfThreePhases() {
        assertThat(Lab.play(Library.scenario("3pc-abort"), PlayableProtocol.TWO_PHASE, 0)
                        .isAsExpected())
                .isTrue();
    }
}
