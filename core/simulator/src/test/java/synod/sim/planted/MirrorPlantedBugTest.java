package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes each safety rule of log shipping in turn. The simulation of mirrors must then fail. */
@Tag("full")
final class MirrorPlantedBugTest {
    private static final String HANDOVER = "LockHandover";

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a copy misses the entries between its chunks",
                        "that its source did not have",
                        "MirrorApplier",
                        "mirror.copy.add(entry, tree::find);",
                        "mirror.copy.position = entry.position();"),
                PlantedBug.of(
                                "entries are applied at any position",
                                "goes back from",
                                "MirrorApplier",
                                "mirror == null || mirror.position().zxid() != batch.from().zxid()",
                                "mirror == null")
                        .inScript("lateBatch"),
                PlantedBug.of(
                                "a fenced source keeps the attachments of its sessions",
                                "has seen it absent",
                                "ZooKeeperCommands",
                                "sessions.detachAll(state.nextAttachment());",
                                "")
                        .inScript("writeFromBeforeTwoSwitches"),
                PlantedBug.of(
                                "a fenced source keeps its local sessions",
                                "has seen it absent",
                                "ZooKeeperCommands",
                                "state.refusedSessions().refuseAll();",
                                "")
                        .inScript("localWriteFromBeforeTwoSwitches"),
                PlantedBug.of(
                        "a fenced source refuses its successor for a cycle",
                        "the operator finishes",
                        "DumpTask",
                        " && !isTakingOver(request)",
                        ""),
                PlantedBug.of(
                        "a late request promotes the next mirror of its name",
                        "for an earlier mirror",
                        "MirrorMachine",
                        "mirror.attempt = turn.slot();",
                        ""),
                PlantedBug.of(
                        "a gap between batches is skipped",
                        "that its source did not have",
                        "IoTask",
                        "onBatch(batch.batch());",
                        """
                        {
                            ChangeBatch sent = batch.batch();
                            onBatch(new ChangeBatch(relay.last(), sent.to(), sent.encoded()));
                        }"""),
                PlantedBug.of(
                        "a gap within a batch is skipped",
                        "that its source did not have",
                        "IoTask",
                        "batch.check(config.filter().isWhole());",
                        "batch.check(false);"),
                PlantedBug.of(
                        "semi-sync answers before the mirror has the write",
                        "before its semi-synchronous mirror",
                        "SemiSync",
                        "? confirmed : Long.MAX_VALUE",
                        "? confirmed + 1 : Long.MAX_VALUE"),
                PlantedBug.of(
                        "a late add replaces a promoted site",
                        "again without a fence",
                        "MirrorMachine",
                        "refusal == null && command.replacesData()",
                        "false"),
                PlantedBug.of(
                        "a sync at a mirror uses an old heartbeat",
                        "a sync at the mirror misses",
                        "RunningMirror",
                        " && heartbeat.token() >= sync.token",
                        ""));
    }

    static Stream<PlantedBug> bugsOfScripts() {
        return Stream.of(
                PlantedBug.of(
                        "a chunk is applied at any position",
                        "goes back from",
                        "MirrorApplier",
                        "mirror == null || mirror.position().zxid() != chunk.position().zxid()",
                        "mirror == null"),
                PlantedBug.of(
                        "a damaged record of a relay or change log is used",
                        "that its source did not have",
                        "BatchFiles",
                        "checksum(Bytes.wrap(body)) == header.getInt(Integer.BYTES)",
                        "true"),
                PlantedBug.of(
                        "a snapshot lacks the rows of a copy",
                        "that its source did not have",
                        "ShippingSection",
                        "new ArrayDeque<>(mirror.copy.rows())",
                        "new ArrayDeque<>()"),
                PlantedBug.of(
                        "a promotion takes only the next epoch",
                        "but its successor began with",
                        "Leaps",
                        "leap(zxid, PROMOTION_EPOCHS)",
                        "leap(zxid, 1)"),
                PlantedBug.of(
                        "a fenced source takes writes to a part",
                        "has changed after a planned switch",
                        "ShippingState",
                        "filter.covers(path) && filter.selects(path)",
                        "false"),
                PlantedBug.of(
                        "a fenced source takes writes",
                        "m48_oldSourceIsFenced",
                        "ShippingState",
                        "whole != null || hasWholeFence(SourceFence.State.FENCED)",
                        "whole != null"),
                PlantedBug.of(
                        "a mirror takes writes before the source has confirmed its fence",
                        "the mirror is FENCING",
                        "PromotionTask",
                        "(answer.state() == SourceFence.State.FENCED || !next.isWritable())",
                        "true"),
                PlantedBug.of(
                                "a planned switch does not wait for the last entries",
                                "has changed after a planned switch",
                                "PromotionTask",
                                "mirror.applied().zxid() >= answer.zxid()",
                                "true")
                        .and("PromotionTask", "advance(next, answer.zxid(),", "advance(next, 0,"),
                PlantedBug.of(
                        "a late add replaces a promoted part during the pause of a switch",
                        "again without a fence",
                        "ShippingState",
                        "obstacleToReplace(config, this::isHandedOver)",
                        "obstacleToReplace(config, this::isClosed)"),
                PlantedBug.of(
                        "a source accepts a mirror with a branch",
                        "m48_oldSourceIsFenced",
                        "DumpTask",
                        "} else if (common.isBefore(wanted)) {",
                        "} else if (false) {"),
                PlantedBug.of(
                        "a fence that the successor has never seen begins with the version of the old holder",
                        "RaisesTokenAndFence",
                        "Leaps",
                        "instance >>> TERM_SHIFT <<",
                        "instance >>> 63 <<"));
    }

    static Stream<PlantedBug> bugsOfLocks() {
        return Stream.of(
                PlantedBug.of(
                        "a fenced site keeps the holders of its locks",
                        "while another holds it",
                        "LockHandover",
                        "            stop();",
                        "            delay(0);"),
                PlantedBug.of(
                        "a successor grants locks at once",
                        "while another holds it",
                        "ShippingMachine",
                        "reported >= 0 ? reported : longestDelay",
                        "reported >= 0 ? 0 : longestDelay"),
                PlantedBug.of(
                        "a promoted mirror grants locks at once",
                        "while another holds it",
                        "ShippingMachine",
                        "? 0 : CellDelay.MAX_MILLIS",
                        "? 0 : 1"),
                PlantedBug.of(
                        "a successor keeps the tokens of its old nodes",
                        "a new holder has",
                        HANDOVER,
                        "node.withInstance(state.nextInstance(floor))",
                        "node"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfLocks")
    void isFoundWithLocks(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("siteLocks", bug);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("mirrors", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfScripts")
    void isFoundByScript(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("mirrorScripts", bug);
    }
}
