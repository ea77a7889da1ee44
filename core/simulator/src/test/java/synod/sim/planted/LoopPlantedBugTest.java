package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.host.FrameOrder;
import synod.testkit.planted.PlantedBug;

/** Bugs in the turns of the event loop and in the limits of the client port, which the simulator shares with a server. */
@Tag("full")
final class LoopPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "the frames of a turn wait for another input",
                        "waits outside of a turn",
                        "Turns",
                        "if (frames.hasNext()) {",
                        "if (false) {"),
                PlantedBug.of(
                        "a turn does not set the timer",
                        "stays in the past",
                        "Turns",
                        "timer.set(running.deadline(), now);",
                        "if (inputs == 0) { timer.set(running.deadline(), now); }"),
                PlantedBug.of(
                        "an fsync on the loop is not reported",
                        "did not make progress",
                        "Turns",
                        "running.onDurable(position);",
                        ""),
                PlantedBug.of(
                        "a fetched snapshot is not loaded",
                        "did not make progress",
                        "Turns",
                        "isReopening = !isRetired;",
                        ""),
                PlantedBug.of(
                        "a new node inherits the order to reload",
                        "reloads without an order",
                        "Turns",
                        "        isReopening = false;\n",
                        ""),
                PlantedBug.of(
                        "the journal waits for a snapshot that has ended",
                        "did not make progress",
                        "Turns",
                        "journal.onSnapshotEnded();",
                        ""),
                PlantedBug.of(
                        "a closed connection keeps its memory",
                        "but has no request",
                        "RequestMemory",
                        "add(connection, -connection.requestBytes);",
                        ""),
                PlantedBug.of(
                                "a connection that waits for memory is not read again",
                                "replies to the whole burst",
                                "RequestMemory",
                                "        resumed.forEach(paused::remove);\n        resumed.forEach(connection -> connection.waitForMemory(false));",
                                "")
                        .inScript("burstAboveRequestMemory"),
                PlantedBug.of(
                        "a request overtakes those in the throttle",
                        FrameOrder.RULE,
                        "Throttle",
                        "queue.addLast(new Waiting(",
                        "queue.addFirst(new Waiting("),
                PlantedBug.of(
                        "a closed connection keeps its places in the throttle",
                        "after the election of a new leader",
                        "Throttle",
                        "inProcess -= connection.outstanding();",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("loop", bug);
    }
}
