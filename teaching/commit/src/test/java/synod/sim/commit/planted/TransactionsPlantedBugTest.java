package synod.sim.commit.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of the store at a time from the sources. A simulation must then find a wrong total or another error. */
@Tag("full")
final class TransactionsPlantedBugTest {
    private static final String STORE = "Store";
    private static final String RECOVERY = "StoreRecovery";
    private static final String PRUNING = "OutcomePruning";
    private static final String PARTICIPANT = "transactions.Participant";

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "undo writes no compensation records",
                        "AC1 ",
                        STORE,
                        "journal.append(new Compensation(work.id, newest.key(), newest.before(), newest.prev()));",
                        "journal.last();"),
                PlantedBug.of(
                        "undo after a restart writes no compensation records",
                        "AC1 ",
                        RECOVERY,
                        "                    new Compensation(update.transaction(), update.key(), update.before(), update.prev()));\n",
                        "                    new Aborted(update.transaction(), update.prev()));\n"),
                PlantedBug.of(
                        "a restart does not restore the locks of prepared transactions",
                        "AC1 ",
                        STORE,
                        "                    store.locks.restore(work.id, lock.key(), lock.mode());\n",
                        "                    lock.key();\n"),
                PlantedBug.of(
                        "the store votes yes without a prepared record",
                        "T1 ",
                        STORE,
                        "journal.append(new Prepared(transaction, work.undoNext(), List.copyOf(held)));",
                        "journal.last();"),
                PlantedBug.of(
                        "messages do not wait for the journal",
                        "AC1 ",
                        PARTICIPANT,
                        "            outbox.hold(journal.last(), () -> dispatch(to, message));\n",
                        "            dispatch(to, message);\n"),
                PlantedBug.of(
                        "the journal is trimmed without regard to open transactions",
                        "is missing: the journal starts",
                        STORE,
                        "            needed = Math.min(needed, checkpointed.first());\n",
                        "            needed = Math.min(needed, Long.MAX_VALUE - checkpointed.first());\n"),
                PlantedBug.of(
                        "the journal is trimmed without regard to changed pages",
                        "is missing: the journal starts",
                        STORE,
                        "            needed = page.dirtyFrom() > 0 ? Math.min(needed, page.dirtyFrom()) : needed;\n",
                        "            needed = Math.min(needed, Long.MAX_VALUE - page.dirtyFrom());\n"),
                PlantedBug.of(
                        "redo repeats changes that the page contains",
                        "but the page contains",
                        RECOVERY,
                        "        if (position <= pages.changed(update.key())) {\n            return;\n        }\n",
                        ""),
                PlantedBug.of(
                        "redo skips the changes of aborted transactions",
                        "AC1 ",
                        RECOVERY,
                        "        if (position <= pages.changed(update.key())) {",
                        "        if (traces.get(update.transaction()) != null || position <= pages.changed(update.key())) {"),
                PlantedBug.of(
                        "a restart does not undo working transactions",
                        "AC1 ",
                        RECOVERY,
                        "        analyse();\n        redo();\n        undo();\n",
                        "        analyse();\n        redo();\n        traces.values().removeIf(trace -> trace.stage == Stage.ACTIVE);\n"),
                PlantedBug.of(
                                "a failed fsync is ignored",
                                "AC1 ",
                                PARTICIPANT,
                                "                if (outbox.lastPosition() > journal.forced()) {\n                    journal.fsync();\n                }\n                performWaiting(now);\n",
                                "                long durable = journal.last();\n                try {\n                    journal.fsync();\n                } catch (DiskFailureException ignored) {\n                    durable = outbox.lastPosition();\n                }\n                performWaiting(now, durable);\n")
                        .and(
                                PARTICIPANT,
                                "    private void performWaiting(long now) {",
                                "    private void performWaiting(long now, long durable) {")
                        .and(PARTICIPANT, "outbox.onDurable(journal.forced())", "outbox.onDurable(durable)"),
                PlantedBug.of(
                                "a page is written before its changes are durable",
                                "but the journal ends at",
                                "StorePages",
                                "        if (position > journal.forced()) {\n            journal.fsync();\n        }\n",
                                "")
                        .and(
                                "StorePages",
                                "            throw StoreRule.W1.broken(",
                                "            StoreRule.W1.broken("),
                PlantedBug.of(
                        "readers do not lock",
                        "AC1 ",
                        STORE,
                        "        if (wanted.key.length() > MAX_KEY_CHARS) {\n",
                        "        if (wanted.mode == LockMode.SHARED) {\n            listener.read(request, pages.value(wanted.key));\n            return;\n        }\n        if (wanted.key.length() > MAX_KEY_CHARS) {\n"),
                PlantedBug.of(
                        "locks are released with the vote",
                        "AC1 ",
                        STORE,
                        "        locks.prepared(transaction);\n        return Vote.YES;\n",
                        "        release(transaction);\n        return Vote.YES;\n"),
                PlantedBug.of(
                        "a prepared transaction is aborted for a lock",
                        "W7 ",
                        STORE,
                        "        locks.prepared(transaction);\n        return Vote.YES;\n",
                        "        return Vote.YES;\n"),
                PlantedBug.of(
                        "a promise includes open transactions",
                        "F1 ",
                        PRUNING,
                        "lower(below, inner.oldestOpen(below.origin()));",
                        "below;"),
                PlantedBug.of(
                                "the mark is sent before it is durable",
                                "F1 ",
                                PRUNING,
                                "                    out.send(node, new Message.Prune<>(agreed));\n",
                                "                    out.sendAhead(node, new Message.Prune<>(agreed));\n")
                        .inScript("restartAfterMark"),
                PlantedBug.of(
                        "one promise is enough to prune",
                        "F1 ",
                        PRUNING,
                        "            if (theirs == null && !node.equals(self)) {\n                return;\n",
                        "            if (theirs == null && !node.equals(self)) {\n                continue;\n"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        CommitHunt.SEARCH.assertFound("bank", bug);
    }

    /** The simulation finds no error in the correct sources. */
    @Test
    void correctSourcesPass() throws Exception {
        PlantedBug nothing = PlantedBug.of("nothing", "", STORE, "    public void abort(", "    public void abort (");
        CommitHunt.SEARCH.assertNothingFound("bank", nothing, 5);
    }
}
