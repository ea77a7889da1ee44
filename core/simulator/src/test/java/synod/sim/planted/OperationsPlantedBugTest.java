package synod.sim.planted;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Bugs in reconfig, backup, seed, recover and history. The checker of the workload must find each one. */
@Tag("full")
final class OperationsPlantedBugTest {
    static Stream<BugList> lists() {
        return Stream.concat(ofMembers(), ofSavedStates());
    }

    private static Stream<BugList> ofMembers() {
        return Stream.of(
                new BugList(
                        "reconfig",
                        List.of(
                                PlantedBug.of(
                                        "a reconfig ignores its version",
                                        "ReconfigCall",
                                        "Reconfigurations",
                                        "isCurrent ? ErrorCode.OK : ErrorCode.BAD_VERSION",
                                        "ErrorCode.OK"),
                                PlantedBug.of(
                                        "a reconfig undoes a faster one",
                                        "ReconfigCall",
                                        "MemberRequest",
                                        "outcome = Outcome.CONFLICT;",
                                        "start(membership);"),
                                PlantedBug.of(
                                        "the copy of a question is refused",
                                        "ReconfigCall",
                                        "QuestionTokens",
                                        "recent.contains(token)",
                                        "token < 0"))),
                new BugList(
                        "configZnode",
                        List.of(PlantedBug.of(
                                "new members fire no watch",
                                "reads a change before the event",
                                "Tree",
                                "changes.add(EventType.DATA_CHANGED, Paths.CONFIG, zxid, acl(walk.record()), null);",
                                ""))));
    }

    private static Stream<BugList> ofSavedStates() {
        return Stream.of(
                new BugList(
                        "backup",
                        List.of(
                                PlantedBug.of(
                                        "any saved snapshot is a backup",
                                        "after the acknowledgement of",
                                        "Backups",
                                        "slot == savedSlot",
                                        "savedSlot > 0"),
                                PlantedBug.of(
                                        "a backup does not sync",
                                        "after the acknowledgement of",
                                        "BackupSyncs",
                                        "running.sync(this::onSynced)",
                                        "onSynced()"),
                                PlantedBug.of(
                                                "the file of a backup is not kept",
                                                "gives a damaged backup",
                                                "SnapshotWork",
                                                "return transfers.hold(slot);",
                                                "return transfers.read(slot, 0, 1).total();")
                                        .and("SnapshotWork", "transfers.release(slot);", ""))),
                new BugList(
                        "seededEnsemble",
                        List.of(PlantedBug.of(
                                "a seeded server shows the old members",
                                "members of the old ensemble",
                                "MembersZnode",
                                "(isFound && found.dataLength() > 0)",
                                "false"))),
                new BugList(
                        "recoveryPlan",
                        List.of(PlantedBug.of(
                                "a recovery stays in its epoch",
                                "continues at zxid",
                                "StoppedServer",
                                "        beginLaterEpoch(zookeeper(), recovered.featureLevel(), lastMillis());\n",
                                ""))),
                new BugList(
                        "recoveredWrites",
                        List.of(PlantedBug.of(
                                "a recovery drops the undecided values",
                                "WriteLedger.require",
                                "RecoveryPlan",
                                "decided(disks, base.chosen)",
                                "new TreeMap<>()"))),
                new BugList(
                        "history",
                        List.of(PlantedBug.of(
                                "the history has the new value instead of the old one",
                                "the history of",
                                "Tree",
                                "TreeRows.Op.SET, path, before, after",
                                "TreeRows.Op.SET, path, after, after"))),
                new BugList(
                        "undo",
                        List.of(PlantedBug.of(
                                "a restore keeps the kind of a znode that was created again",
                                "the history of",
                                "Rewind",
                                "saved.lifetime() != row.lifetime()",
                                "false"))));
    }

    static Stream<Arguments> bugs() {
        return lists().flatMap(list -> list.bugs().stream().map(bug -> Arguments.of(list.simulation(), bug)));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(String simulation, PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound(simulation, bug);
    }
}
