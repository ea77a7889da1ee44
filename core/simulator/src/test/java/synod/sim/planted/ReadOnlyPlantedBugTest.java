package synod.sim.planted;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Bugs of a server in read-only mode. */
@Tag("full")
final class ReadOnlyPlantedBugTest {
    static List<PlantedBug> bugs() {
        return List.of(
                PlantedBug.of(
                        "a read-only server takes any client",
                        "does not accept a read-only server",
                        "SessionHandshake",
                        "request.readOnly() && server.isReadOnly()",
                        "server.isReadOnly()"),
                PlantedBug.of(
                        "a read-only server takes a client that is ahead",
                        "got a reply with zxid",
                        "SessionHandshake",
                        "return request.lastZxidSeen() >",
                        "return !server.isReadOnly() && request.lastZxidSeen() >"),
                PlantedBug.of(
                        "a read-only server queues writes",
                        "a refused write at the isolated",
                        "RequestReader",
                        "return OpCode.isWrite(type)",
                        "return type == OpCode.MULTI"),
                PlantedBug.of(
                        "read-only connections outlast the mode",
                        "the end of read-only mode",
                        "ZooKeeperClients",
                        "clients.closeIf(connection -> connection.isReadOnly, CloseReason.READ_ONLY_ENDED);",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("readOnly", bug);
    }
}
