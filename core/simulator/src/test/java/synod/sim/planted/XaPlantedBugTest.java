package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes rules of the outcome registry and of the transaction manager in turn, together with their assertions. */
@Tag("full")
final class XaPlantedBugTest {
    private static final String REALM = "RealmCommands";
    private static final String COMMIT = "XaCommit";
    private static final String RECOVERY = "XaRecovery";
    private static final String PHASE_TWO = "PhaseTwo";

    static Stream<PlantedBug> bugs() {
        return Stream.of(ofRegistry(), ofCoordinator(), ofRecovery(), ofMarkers(), ofDeployments())
                .flatMap(bugs -> bugs);
    }

    /** Also removes the assertions, so that the checker of the simulation has to find the bug. */
    private static PlantedBug bug(String name, String rule, String type, String right, String wrong) {
        return PlantedBug.of(name, rule, type, right, wrong)
                .and("RegistryRule", "if (!isKept) {", "if (subject == this) {");
    }

    private static Stream<PlantedBug> ofRegistry() {
        String decide = "if (known != Ruling.IN_PROGRESS) {";
        return Stream.of(
                bug(
                        "R1: a closed epoch decides",
                        "R1:",
                        REALM,
                        decide,
                        "if (known != Ruling.IN_PROGRESS && known != Ruling.FENCED) {"),
                bug(
                        "R1: a commit replaces an abort",
                        "R1:",
                        REALM,
                        decide,
                        "if (known != Ruling.IN_PROGRESS && known != Ruling.ABORTED) {"),
                bug(
                        "R1: an abort of an open epoch is not kept",
                        "R1:",
                        REALM,
                        "(entry.isCommitted() || !isOpen(entry.id().epoch()))",
                        "true"),
                bug(
                        "R5: an epoch number is given twice",
                        "R5:",
                        REALM,
                        "new EpochId(origin, ++realm.lastEpoch)",
                        "new EpochId(origin, 1 + ++realm.lastEpoch % 3)"),
                bug(
                        "R6: a closed epoch keeps its aborts",
                        "R6:",
                        REALM,
                        "realm.entriesOf(epoch).forEach(this::store);",
                        ""),
                bug(
                        "R7: one finished branch removes the entry",
                        "R7:",
                        "OutcomeEntry",
                        "branches.stream().allMatch(",
                        "branches.isEmpty() || branches.stream().anyMatch("),
                bug(
                        "R9: the registry has no limit",
                        "R9:",
                        REALM,
                        "if (!hasRoom(decide.id(), 1 + decide.branches().size())) {",
                        "if (decide.branches().isEmpty()) {"));
    }

    private static Stream<PlantedBug> ofCoordinator() {
        return Stream.of(
                bug(
                        "R2: a commit does not wait for the answer",
                        "R2:",
                        COMMIT,
                        "if (reply == null) {",
                        "if (reply == null) { finish(prepared, true);"),
                bug(
                        "R3: a timeout rolls back after the decision was sent",
                        "R3:",
                        COMMIT,
                        "if (reply == null) {",
                        "if (reply == null) { finish(prepared, false);"),
                bug(
                                "R4: a repeated decision believes FENCED",
                                "R4:",
                                COMMIT,
                                "boolean isOnlyCopy = decisionsSent == 1;",
                                "boolean isOnlyCopy = decisionsSent == 1 || ruling == Ruling.FENCED;")
                        .inScript("takeoverAfterLostAnswer"),
                bug(
                        "a failed prepare counts as a read-only vote",
                        "one phase with other changes",
                        "XaBranch",
                        "vote.code() == XAResource.XA_RDONLY",
                        "!vote.isOk()"),
                bug(
                        "a failed commit in one phase counts as a rollback",
                        "R4:",
                        COMMIT,
                        "new XaResult(XaResult.Kind.UNKNOWN, unclear",
                        "new XaResult(XaResult.Kind.ROLLED_BACK, unclear"),
                bug(
                        "J1: the error code 0 counts as success",
                        "AC3:",
                        "XaAnswer",
                        "isSuccess ? FAILED : e.errorCode",
                        "e.errorCode"),
                bug(
                        "J1: XAER_NOTA is believed",
                        "R7:",
                        PHASE_TWO,
                        "case XAResource.XA_OK ->",
                        "case XAResource.XA_OK, XAException.XAER_NOTA ->"),
                bug(
                        "J1: XAER_RMERR is believed",
                        "damage without a cause",
                        PHASE_TWO,
                        "state = afterResourceError(host, source, xid, pending.detail());",
                        "state = BranchState.HEURISTIC_ROLLBACK;"));
    }

    private static Stream<PlantedBug> ofRecovery() {
        return Stream.of(
                bug(
                        "R3: recovery presumes an abort without writing it",
                        "R1:",
                        REALM,
                        "store(new OutcomeEntry(id, false, ++realm.lastOrder, timeMillis, note, List.of()));",
                        ""),
                bug(
                        "J1: a failed scan counts as empty",
                        "R7:",
                        RECOVERY,
                        "PhaseTwo.noteFailedScan(host, source, e);",
                        "listed.put(source.name(), new java.util.LinkedHashSet<>());"),
                bug(
                                "J1: a scan stops after its first page",
                                "R7:",
                                PHASE_TWO,
                                "if (!collect(host, source, listed, seen, own)) {",
                                "if (collect(host, source, listed, seen, own) || calls == 0) {")
                        .inScript("takeoverOfManyBranches"),
                bug(
                        "R7: an entry that is newer than the scan is finished",
                        "R7:",
                        RECOVERY,
                        "entry.order() <= orderBeforeScans && ",
                        ""),
                bug(
                        "J3: recovery does not look up a missing branch",
                        "J3:",
                        RECOVERY,
                        "PhaseTwo.probe(link, mark(branch), ",
                        "PhaseTwo.probe(link, \"\", "),
                bug(
                        "damage is forgotten without an operator",
                        "damage was forgotten unseen",
                        PHASE_TWO,
                        "isCommit ? BranchState.CLEARED : BranchState.HEURISTIC_COMMIT",
                        "BranchState.CLEARED"));
    }

    private static Stream<PlantedBug> ofMarkers() {
        String settlement = "Settlement";
        return Stream.of(
                bug(
                        "R10: a marker commits without a pointer in the registry",
                        "R7:",
                        COMMIT,
                        "if (pointer != Ruling.DELEGATED) {",
                        "if (pointer != null && pointer != Ruling.DELEGATED) {"),
                bug(
                        "R10: a marker is deleted before the registry has the outcome",
                        "R7:",
                        settlement,
                        "(ruling == Ruling.COMMITTED || ruling == Ruling.FENCED)",
                        "ruling != Ruling.UNKNOWN"),
                bug(
                        "R10: a marker that cannot be read counts as missing",
                        "R1:",
                        settlement,
                        "            return null;",
                        "isCommitted = false;"),
                bug(
                        "R10: a failed commit of the marker counts as a rollback",
                        "R7:",
                        COMMIT,
                        "Settlement.ask(host, markers, id)",
                        "Settlement.settle(host, markers, id, false)"),
                bug(
                                "R10: a settled outcome is settled again",
                                "R7:",
                                REALM,
                                "entry == null || known(settle.id()) != Ruling.DELEGATED",
                                "entry == null")
                        .inScript("lateSettlement"));
    }

    private static Stream<PlantedBug> ofDeployments() {
        return Stream.of(
                bug(
                        "J4: absence at another database finishes a branch",
                        "R7:",
                        RECOVERY,
                        "verdict == Verdict.SAME && !branch.state().isDamage()",
                        "!branch.state().isDamage()"),
                bug(
                        "J4: the marker is missing at another database",
                        "R7:",
                        RECOVERY,
                        "} else if (verdict == Verdict.SAME) {",
                        "} else {"),
                bug(
                        "J4: a commit at a copy of the database finishes a branch",
                        "R7:",
                        RECOVERY,
                        "entry == null || fingerprints.judge(entry, source.name()) == Verdict.SAME",
                        "true"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("xa", bug);
    }

    static Stream<PlantedBug> bugsOfServers() {
        String clients = "RegistryClients";
        String submit = "log.submit(caller.connection());";
        String answer = "calls.answer(waiter, result.xid(), result.reply().encode());";
        String field = "private final CommandLog log;";
        // The server looks the outcome up when the question arrives, and sends that answer in the turn of the question.
        PlantedBug bug = bug("R8: a server answers a question from its own state", "R8:", clients, submit, submit + """
                        try {
                            RegistryRequest asked = RegistryRequest.decode(body);
                            if (asked.command() instanceof RegistryCommand.Resolve) {
                                early.put(caller.connection(), state.execute(asked, 0, ensemble.getAsLong(), 0).encode());
                            }
                        } catch (MalformedBytesException e) {
                            throw new AssertionError(e);
                        }""")
                .and(
                        clients,
                        answer,
                        "calls.answer(waiter, result.xid(), early.containsKey(waiter) ? early.remove(waiter) : result.reply().encode());")
                .and(
                        clients,
                        field,
                        field + "private final java.util.Map<Long, Bytes> early = new java.util.HashMap<>();");
        return Stream.of(bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfServers")
    void isFoundOnCompleteServers(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("registry", bug);
    }

    /** The sources pass without their assertions. */
    @Test
    void findsNothingWithoutBug() throws Exception {
        Hunt.SEARCH.assertNothingFound(
                "xa", bug("nothing", "", REALM, "private void close(", "private void  close("), 5);
    }
}
