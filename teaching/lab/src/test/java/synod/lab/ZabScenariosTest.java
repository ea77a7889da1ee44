package synod.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.play.PlayableProtocol;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioException;
import synod.lab.trace.Trace;
import synod.lab.trace.Trace.Check;

/** Checks the connections, snapshots and expectations of scenarios with ZAB. */
final class ZabScenariosTest {
    private static final String PROPOSED = "protocol zab\nnodes A B C\nrun 100ms\npropose C x=1\n";

    private static Trace play(String text) {
        return Lab.play(Scenario.parse(text), null, 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "no leader",
                "A leads",
                "A elected B",
                "C follows C",
                "A promised 2",
                "A epoch 2",
                "A logged (1,1)",
                "A synced Snap",
                "C applied x=1",
                "C history x=1"
            })
    void aWrongExpectationFails(String expected) {
        assertThat(play(PROPOSED + "expect " + expected).isAsExpected()).isFalse();
    }

    @Test
    void aLossBreaksTheConnectionUntilTheNextSynchronization() {
        Trace trace = play(PROPOSED + """
                drop Proposal to A
                propose C x=2
                run 100ms
                expect A logged (0,0)
                run 2s
                expect A history x=1 x=2
                expect nothing broken
                """);
        assertThat(trace.checks()).allMatch(Check::holds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"duplicate Proposal", "deliver Proposal to B\ndeliver Ack\ndeliver Commit to A"})
    void aConnectionNeitherCopiesNorReorders(String lines) {
        assertThatThrownBy(() -> play(PROPOSED + lines))
                .isInstanceOf(ScenarioException.class)
                .hasMessageFindingMatch("makes no copies|behind an earlier message");
    }

    @Test
    void aReceivedSnapshotSurvivesARestart() {
        Trace trace = play(Library.text("zab-sync-snap") + "crash A\nrestart A\nexpect A applied x=6");
        assertThat(trace.checks()).allMatch(Check::holds);
    }

    @Test
    void zabDoesNotDeliverTheProposalThatMultiPaxosChooses() {
        String text = String.valueOf(Library.text("multipaxos-lone-proposal")).replace("C B A", "A B C");
        assertThat(Lab.play(Scenario.parse(text), PlayableProtocol.ZAB, 0).checks())
                .anyMatch(check -> check.equals(new Check(check.line(), "A applied x=2", false, "nothing")));
    }

    @Test
    void hiddenStepsBecomeOneStepWithTheSameResult() {
        Trace trace = play(PROPOSED + "hide\nrun 30ms\nshow C commits.\nexpect A applied x=1");
        assertThat(trace.steps()).hasSize(play(PROPOSED).steps().size() + 1);
        assertThat(trace.isAsExpected()).isTrue();
        assertThat(Lab.show(trace, Lab.Format.SVG)).contains("Not drawn: C commits.");
    }
}
