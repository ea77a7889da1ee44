package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.host.FrameOrder;
import synod.testkit.planted.PlantedBug;

/** Removes each limit of the clients' memory in turn. The simulation of greedy clients must then fail. */
@Tag("full")
final class MemoryPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "the data has no limit",
                        "bytes of data, and the limit",
                        "StateMemory",
                        "return dataBytes() < forData(limitBytes());",
                        "return true;"),
                PlantedBug.of(
                        "a snapshot is without the capacities of the voters",
                        "differs from that of others",
                        "VoterCapacities",
                        "if (out.length() > 0) {",
                        "if (out.length() < 0) {"),
                PlantedBug.of(
                        "a loaded znode is not counted",
                        "bytes of data at slot",
                        "Tree",
                        "        memory.add(path, record, 1);\n        index(ZnodeRecord.owner(record), path);\n",
                        "        index(ZnodeRecord.owner(record), path);\n"),
                PlantedBug.of(
                        "watch events have no limit",
                        "wait for the clients of",
                        "UnreadReplies",
                        "if (backlog.bytes() > limit) {",
                        "if (backlog.bytes() < 0) {"),
                PlantedBug.of(
                        "watches have no limit",
                        "bytes of watches",
                        "WatchBudget",
                        "if (total <= limit / 2) {",
                        "if (total >= 0) {"),
                PlantedBug.of(
                        "a read waits for room while a later write is applied",
                        FrameOrder.RULE,
                        "RequestRouter",
                        "if (!isNextWriteDue && !hasRoom(connection, next.request(), answered++)) {",
                        "if (!hasRoom(connection, next.request(), answered++)) {"),
                PlantedBug.of(
                        "a read passes a blocked write",
                        FrameOrder.RULE,
                        "RequestRouter",
                        "if (backpressure.follows(connection, frame, isLate)) {",
                        "if (header.type() != OpCode.GET_DATA && backpressure.follows(connection, frame, isLate)) {"));
    }

    static PlantedBug ofBlockedWrite() {
        return PlantedBug.of(
                "a blocked write is never released",
                "replies to the blocked write",
                "RequestRouter",
                "        backpressure.onReadsAnswered(connection);\n",
                "");
    }

    @Test
    void forgottenWriteIsFound() throws Exception {
        Hunt.SEARCH.assertFound("blockedWrite", ofBlockedWrite());
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("memory", bug);
    }
}
