package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Takes the rules of a migration out of the sources. The simulation of switching servers must notice each. */
@Tag("full")
final class SwitchPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "SW1, SW17: a replaced voter keeps only its snapshot",
                        "ZabStart",
                        "core.undelivered()",
                        "List.of()"),
                PlantedBug.of(
                        "SW4: sessions lose their passwords at a switch",
                        "ZooKeeperState",
                        "ZooKeeperSettings.DEFAULT_SESSION_SECRET",
                        "Sessions.ZOOKEEPER_SECRET"),
                PlantedBug.of(
                        "SW5: the log ends while a member is missing",
                        "LogSwitcher",
                        "obstacle(mayDrop) != null",
                        "false"),
                PlantedBug.of(
                        "SW6: a transaction follows the switch",
                        "ZabSwitcher",
                        "return isRequested || isProposed || hasLeft;",
                        "return isRequested;"),
                PlantedBug.of(
                        "SW7: a server leaves when it has logged the switch",
                        "ZabReplica",
                        "switcher.onTick(now);",
                        "switcher.onTick(now); if (!switcher.hasLeft() && ZabSwitcher.logged(core) != null) {"
                                + " core.undelivered().forEach(open -> effects.deliver(open.zxid(), open)); }"),
                PlantedBug.of(
                        "SW8: a crash leaves files of both protocols",
                        "ProtocolFiles",
                        "ProtocolSwitch last = recover();",
                        "ProtocolSwitch last = recover(); snapshots.list().stream().filter(name ->"
                                + " name.startsWith(\"snapshot\")).forEach(snapshots::delete);"),
                PlantedBug.of(
                        "SW8: a server that has left votes in ZAB after a restart",
                        "ProtocolFiles",
                        "journal.exists(CURRENT) ? read(CURRENT) : null;",
                        "journal.exists(CURRENT) ? read(CURRENT) : null; journal.delete(CURRENT);"),
                PlantedBug.of(
                        "SW9: the log waits for every voter",
                        "NextProtocol",
                        "log.append(JournalEntries.of(new Record.Identified(change.identityOf(self))));",
                        ""),
                PlantedBug.of("SW10: a late server ignores the switch", "ZabSwitcher", "leave(change, null);", ""),
                PlantedBug.of(
                        "SW10: an empty disk votes in the log at once",
                        "NextProtocol",
                        "if (!end.isNamed()) {",
                        "if (!end.isNamed() && change.to() == ServerProtocol.ZAB) {"),
                PlantedBug.of(
                        "SW11: an empty disk votes in ZAB",
                        "ZabStart",
                        "isLost || isEmpty ? Zxid.UNKNOWN",
                        "isLost ? Zxid.UNKNOWN"),
                PlantedBug.of(
                        "SW12: ZAB begins again with its first epoch",
                        "NextProtocol",
                        "Zxid.epoch(change.zxid());",
                        "1;"),
                PlantedBug.of(
                                "SW14: an entry above the switch is applied",
                                "LogApplier",
                                "if (end != null) {",
                                "if (false) {")
                        .and("replica.paxos.Proposer", "&& !switcher.holdsProposals()", ""),
                PlantedBug.of(
                        "SW14: a server leaves the log before a quorum has stored the switch",
                        "LogSwitcher",
                        "hasStored(voter) && change.names(voter, diskOf(voter))",
                        "true"),
                PlantedBug.of(
                                "SW14: a folder from before two switches votes",
                                "ZabSwitcher",
                                "tag.position() < since.zxid()",
                                "false")
                        .and(
                                "ZabSwitcher",
                                "zab.lastLogged() < change.zxid()",
                                "change.to() == ServerProtocol.PAXOS && zab.lastLogged() < change.zxid()"),
                PlantedBug.of(
                        "SW16: sessions of the log get passwords that ZAB refuses",
                        "LogSwitcher",
                        "host.state.sessions().hashCount() > 0",
                        "false"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("switches", bug);
    }
}
