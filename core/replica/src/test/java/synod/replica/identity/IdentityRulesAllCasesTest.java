package synod.replica.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.kernel.InvariantViolationException;
import synod.replica.Services.Use;
import synod.replica.identity.IdentityFacts.LaterTimeline;
import synod.replica.identity.IdentityFacts.Quorum;
import synod.replica.identity.IdentityFacts.Rival;
import synod.replica.identity.StartStep.Cause;

/** Tries every input of {@link IdentityRules}. */
final class IdentityRulesAllCasesTest {
    private record Case(
            IdentityState state,
            IdentityFacts facts,
            IdentityState next,
            @Nullable Cause quarantine) {
        boolean runs() {
            return state != IdentityState.STOPPING && !state.isRecorded();
        }
    }

    private static final List<Case> CASES = allCases();

    private static List<Case> allCases() {
        List<Case> cases = new ArrayList<>();
        for (IdentityFacts facts : allFacts()) {
            for (IdentityState state : IdentityState.values()) {
                IdentityRules.Decision decision = IdentityRules.decide(state, facts);
                cases.add(new Case(state, facts, decision.state(), decision.quarantine()));
            }
        }
        return List.copyOf(cases);
    }

    private static List<IdentityFacts> allFacts() {
        List<IdentityFacts> all = new ArrayList<>();
        for (Quorum quorum : Quorum.values()) {
            for (LaterTimeline later : LaterTimeline.values()) {
                for (Rival rival : Rival.values()) {
                    for (Use use : Use.values()) {
                        for (int bits = 0; bits < 64; bits++) {
                            all.add(new IdentityFacts(
                                    quorum,
                                    later,
                                    (bits & 1) != 0,
                                    (bits & 2) != 0,
                                    rival,
                                    use,
                                    (bits & 4) != 0,
                                    (bits & 8) != 0,
                                    (bits & 16) != 0,
                                    (bits & 32) != 0));
                        }
                    }
                }
            }
        }
        return all;
    }

    private static void assertImplies(Predicate<Case> premise, Predicate<Case> conclusion) {
        assertThat(CASES.stream().anyMatch(premise))
                .as("a case has the premise")
                .isTrue();
        assertThat(CASES.stream().filter(premise).filter(conclusion.negate()).findFirst())
                .isEmpty();
    }

    @Test
    void clientsDataGoesOnlyForAQuorumOrAConsent() {
        assertImplies(
                each -> each.quarantine != null && each.facts.use() == Use.HOLDS_DATA,
                each -> each.facts.later() == LaterTimeline.REPLACING
                        || each.facts.isOutvoted()
                        || each.facts.hasConsent());
    }

    @Test
    void outvotedServerGivesUpItsDataUnlessItStopsAlready() {
        for (IdentityState state : IdentityState.values()) {
            assertThat(IdentityRules.decide(state, IdentityFacts.OUTVOTED).quarantine())
                    .isEqualTo(state == IdentityState.STOPPING ? null : Cause.DIVERGED);
        }
    }

    @Test
    void memberOfAWorkingQuorumKeepsItsData() {
        assertImplies(
                each -> each.runs() && each.facts.quorum() == Quorum.WORKING && each.facts.use() == Use.HOLDS_DATA,
                each -> each.quarantine == null);
    }

    @Test
    void onlyAWorkingLaterTimelineSupersedesAServer() {
        assertImplies(
                Case::runs,
                each -> (each.next == IdentityState.SUPERSEDED) == (each.facts.later() != LaterTimeline.NONE));
    }

    @Test
    void waitingTimelineIsSuspendedBesideTheQuorumThatItReplaces() {
        assertImplies(
                each -> each.runs() && each.facts.later() == LaterTimeline.NONE,
                each -> (each.next == IdentityState.SUSPENDED)
                        == (each.facts.quorum() == Quorum.FORMING && each.facts.hearsReplacedQuorum()));
    }

    @Test
    void noFactEndsARecordedStop() {
        assertImplies(each -> !each.runs(), each -> each.next == each.state);
    }

    @Test
    void timelineWithoutItsVotersAdmitsNoClients() {
        assertImplies(each -> each.facts.quorum() == Quorum.FORMING, each -> !each.next.admitsClients());
    }

    @Test
    void theRulesTakeExactlyTheLegalTransitions() {
        for (IdentityState state : IdentityState.values()) {
            assertThat(CASES.stream()
                            .filter(each -> each.state == state && each.next != state)
                            .map(Case::next)
                            .distinct())
                    .as("after %s", state)
                    .containsExactlyInAnyOrderElementsOf(state.successors().stream()
                            .filter(next -> next != IdentityState.STOPPING)
                            .toList());
        }
        assertThatThrownBy(() -> IdentityState.SUPERSEDED.become(IdentityState.ACTIVE))
                .isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void theDecisionRecordShowsTheLegalTransitions() throws IOException {
        String transitions = Stream.of(IdentityState.values())
                .filter(state -> !state.successors().isEmpty())
                .map(state -> state + " -> "
                        + state.successors().stream().map(IdentityState::name).collect(Collectors.joining(", ")))
                .collect(Collectors.joining("\n", "```text\n", "\n```"));

        assertThat(Files.readString(
                        Path.of("../../docs/internals/decisions/0083-a-server-gives-up-data-for-two-reasons.md")))
                .contains(transitions);
    }
}
