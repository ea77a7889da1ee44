package synod.replica.serving;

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
import org.junit.jupiter.api.Test;
import synod.kernel.InvariantViolationException;
import synod.replica.log.ServingMode;
import synod.replica.serving.ServingFacts.Contact;
import synod.replica.serving.ServingFacts.Data;
import synod.replica.serving.ServingFacts.Disk;
import synod.replica.serving.ServingFacts.History;
import synod.replica.serving.ServingFacts.Progress;
import synod.replica.serving.ServingFacts.Trust;
import synod.replica.serving.ServingState.Closed;
import synod.replica.serving.ServingState.Draining;
import synod.replica.serving.ServingState.Joining;
import synod.replica.serving.ServingState.Leaving;
import synod.replica.serving.ServingState.Open;
import synod.replica.serving.ServingState.ReadOnly;

/** Tries every input of {@link ServingRules}. They do not read the obstacle of the present state, so one of each kind is enough. */
final class ServingRulesAllCasesTest {
    /** The most transitions that one set of facts may cause: open, draining, closed, read-only. */
    private static final int MAX_STEPS = 3;

    private static final List<ServingState> STATES = List.of(
            new Joining(),
            new Open(),
            new Draining(Obstacle.NO_LEADER),
            new ReadOnly(),
            new Leaving(),
            new Closed(Obstacle.NO_LEADER));

    /**
     * @param next the state after one transition
     * @param settled the state after all
     * @param closesClients true if one of them closes all connections
     */
    private record Case(
            ServingState state, ServingFacts facts, ServingState next, ServingState settled, boolean closesClients) {
        boolean mayHaveWrongData() {
            return facts.isHeld() || facts.trust() != Trust.TRUSTED || facts.history() == History.OVERTAKEN;
        }

        boolean isSoundMember() {
            return !mayHaveWrongData() && !facts.isRemoved();
        }

        boolean keepsUp() {
            return facts.contact() == Contact.RECENT && facts.disk() == Disk.KEEPS_UP && !facts.isTooOld();
        }
    }

    private static final List<Case> CASES = allCases();

    private static List<Case> allCases() {
        List<Case> cases = new ArrayList<>();
        for (Trust trust : Trust.values()) {
            for (History history : History.values()) {
                for (Data data : Data.values()) {
                    for (Progress progress : Progress.values()) {
                        for (ServingFacts facts : allFacts(trust, history, data, progress)) {
                            STATES.forEach(state -> cases.add(caseOf(state, facts)));
                        }
                    }
                }
            }
        }
        return cases;
    }

    private static List<ServingFacts> allFacts(Trust trust, History history, Data data, Progress progress) {
        List<ServingFacts> all = new ArrayList<>();
        for (Contact contact : Contact.values()) {
            for (Disk disk : Disk.values()) {
                for (int bits = 0; bits < 32; bits++) {
                    all.add(new ServingFacts(
                            (bits & 1) != 0,
                            trust,
                            history,
                            (bits & 2) != 0,
                            data,
                            progress,
                            contact,
                            (bits & 4) != 0,
                            disk,
                            (bits & 8) != 0,
                            (bits & 16) != 0));
                }
            }
        }
        return all;
    }

    private static Case caseOf(ServingState state, ServingFacts facts) {
        ServingState settled = state;
        boolean closesClients = false;
        for (int step = 0; step < MAX_STEPS; step++) {
            settled = settled.become(ServingRules.next(settled, facts));
            closesClients |= settled.mode() == ServingMode.NONE;
        }
        return new Case(state, facts, ServingRules.next(state, facts), settled, closesClients);
    }

    private static void assertImplies(Predicate<Case> premise, Predicate<Case> conclusion) {
        assertThat(CASES.stream().anyMatch(premise))
                .as("a case has the premise")
                .isTrue();
        assertThat(CASES.stream().filter(premise).filter(conclusion.negate()).findFirst())
                .isEmpty();
    }

    @Test
    void theTransitionsEnd() {
        assertImplies(
                _ -> true, each -> ServingRules.next(each.settled, each.facts).equals(each.settled));
    }

    @Test
    void serverWhoseDataMayBeWrongClosesAtOnce() {
        assertImplies(Case::mayHaveWrongData, each -> each.next instanceof Closed);
    }

    @Test
    void serverLeavesExactlyWhileItIsRemoved() {
        assertImplies(
                each -> !each.mayHaveWrongData(), each -> (each.next instanceof Leaving) == each.facts.isRemoved());
    }

    @Test
    void serverOpensExactlyWhenItHasCaughtUpWithoutAnObstacle() {
        assertImplies(
                each -> !(each.state instanceof Open),
                each -> (each.settled instanceof Open)
                        == (each.facts.progress() == Progress.CAUGHT_UP && each.isSoundMember() && each.keepsUp()));
    }

    @Test
    void leaderIsAskedExactlyIfItsAnswerWouldOpenTheServer() {
        assertImplies(
                each -> each.facts.progress() == Progress.CAUGHT_UP,
                each -> ServingRules.mayOpen(each.facts) == (each.settled instanceof Open));
    }

    @Test
    void serverStaysOpenExactlyWhileItKeepsUp() {
        assertImplies(
                each -> each.state instanceof Open && each.facts.progress() != Progress.NEEDS_SNAPSHOT,
                each -> (each.settled instanceof Open) == (each.isSoundMember() && each.keepsUp()));
    }

    @Test
    void lapseThatMayEndAtAnyMomentClosesNoSession() {
        assertImplies(
                each -> (each.state instanceof Open || each.state instanceof Draining || each.state instanceof Leaving)
                        && each.isSoundMember()
                        && each.facts.history() == History.MATCHED
                        && each.facts.progress() != Progress.NEEDS_SNAPSHOT
                        && each.facts.disk() != Disk.FULL
                        && !each.facts.isReadOnlyDue()
                        && each.facts.hasSessions(),
                each -> !each.closesClients);
    }

    @Test
    void serverThatCannotAnswerWritesForLongKeepsNoWriters() {
        assertImplies(
                each -> each.facts.progress() == Progress.NEEDS_SNAPSHOT || each.facts.disk() == Disk.FULL,
                each -> !(each.settled instanceof Open || each.settled instanceof Draining));
    }

    @Test
    void onlyAQuorumVouchesForADisputedHistory() {
        assertImplies(
                each -> each.facts.history() == History.DISPUTED,
                each -> !(each.settled instanceof Draining || each.settled instanceof ReadOnly));
    }

    @Test
    void readOnlyModeBeginsWithAllDataAndWithoutConnections() {
        assertImplies(
                each -> !(each.state instanceof ReadOnly) && each.settled instanceof ReadOnly,
                each -> each.facts.isReadOnlyDue()
                        && each.facts.data() == Data.LOADED
                        && (each.closesClients || each.state.mode() == ServingMode.NONE));
    }

    @Test
    void emptyServerIsNeverReadOnly() {
        assertImplies(each -> each.facts.data() == Data.MISSING, each -> !(each.settled instanceof ReadOnly));
    }

    @Test
    void serverThatHandsOverTakesNoNewClients() {
        assertThat(STATES.stream().map(state -> new ServingReport(state, true).mode()))
                .containsExactly(
                        ServingMode.NONE,
                        ServingMode.CONNECTED,
                        ServingMode.CONNECTED,
                        ServingMode.CONNECTED,
                        ServingMode.LEAVING,
                        ServingMode.NONE);
    }

    @Test
    void theRulesTakeExactlyTheLegalTransitions() {
        for (ServingState state : STATES) {
            assertThat(CASES.stream()
                            .filter(each -> each.state.equals(state))
                            .map(each -> nameOf(each.next))
                            .filter(name -> !name.equals(nameOf(state)))
                            .distinct())
                    .as("after %s", state)
                    .containsExactlyInAnyOrderElementsOf(successorsOf(state).toList());
        }
        assertThatThrownBy(() -> new Open().become(new ReadOnly())).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void theManualShowsTheLegalTransitions() throws IOException {
        String transitions = STATES.stream()
                .map(state -> nameOf(state) + " -> " + successorsOf(state).collect(Collectors.joining(", ")))
                .collect(Collectors.joining("\n", "```text\n", "\n```"));

        assertThat(Files.readString(Path.of("../../docs/internals/server.md"))).contains(transitions);
    }

    private static Stream<String> successorsOf(ServingState state) {
        return STATES.stream()
                .filter(next -> !next.equals(state) && state.mayBecome(next))
                .map(ServingRulesAllCasesTest::nameOf);
    }

    private static String nameOf(ServingState state) {
        return state.getClass().getSimpleName();
    }
}
