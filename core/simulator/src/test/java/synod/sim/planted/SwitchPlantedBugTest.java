package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
                                "has lost /",
                                "ZabStart",
                                "core.undelivered()",
                                "List.of()")
                        .inScript("importedDiskMeetsLaggingServer"),
                PlantedBug.of(
                        "SW4: sessions lose their passwords at a switch",
                        "rule SW13 ",
                        "ZooKeeperState",
                        "ZooKeeperSettings.DEFAULT_SESSION_SECRET",
                        "Sessions.ZOOKEEPER_SECRET"),
                PlantedBug.of(
                        "SW5: the log ends while a member is missing",
                        "has no disk for",
                        "LogSwitcher",
                        "obstacle(mayDrop) != null",
                        "false"),
                PlantedBug.of(
                        "SW6: a transaction follows the switch",
                        "rule SW9 ",
                        "ZabSwitcher",
                        "return isRequested || isProposed || hasLeft;",
                        "return isRequested;"),
                PlantedBug.of(
                                "SW7: a server leaves when it has logged the switch",
                                "rule SW9 ",
                                "ZabReplica",
                                "switcher.onTick(now);",
                                "switcher.onTick(now); if (!switcher.hasLeft() && ZabSwitcher.logged(core) != null) {"
                                        + " core.undelivered().forEach(open -> effects.deliver(open.zxid(), open)); }")
                        .inScript("switchWithoutQuorum"),
                PlantedBug.of(
                        "SW8: a crash leaves files of both protocols",
                        "rule SW9 ",
                        "ProtocolFiles",
                        "ProtocolSwitch last = recover();",
                        "ProtocolSwitch last = recover(); snapshots.list().stream().filter(name ->"
                                + " name.startsWith(\"snapshot\")).forEach(snapshots::delete);"),
                PlantedBug.of(
                        "SW8: a server that has left votes in ZAB after a restart",
                        "the snapshot cannot be read",
                        "ProtocolFiles",
                        "journal.exists(CURRENT) ? read(CURRENT) : null;",
                        "journal.exists(CURRENT) ? read(CURRENT) : null; journal.delete(CURRENT);"),
                PlantedBug.of(
                        "SW9: the log waits for every voter",
                        "rule SW9 ",
                        "NextProtocol",
                        "log.append(JournalEntries.of(new Record.Identified(change.identityOf(self))));",
                        ""),
                PlantedBug.of(
                        "SW9: a server gives up its state while it replays the journal",
                        "leaves without the state",
                        "LogSwitcher",
                        "log.isPartlyLoaded()",
                        "false"),
                PlantedBug.of(
                        "SW10: a late server ignores the switch",
                        "rule SW10 ",
                        "ZabSwitcher",
                        "leave(change, null);",
                        ""),
                PlantedBug.of(
                        "SW10: an empty disk votes in the log at once",
                        "there before its restart",
                        "NextProtocol",
                        "if (!end.isNamed()) {",
                        "if (!end.isNamed() && change.to() == ServerProtocol.ZAB) {"),
                PlantedBug.of(
                                "SW11: an empty disk votes in ZAB",
                                "has lost /",
                                "ZabStart",
                                "isKnown ? zxid",
                                "!isLost ? zxid")
                        .inScript("emptyDiskMeetsLaggingServer"),
                PlantedBug.of(
                        "SW12: ZAB begins again with its first epoch",
                        "rule I14 ",
                        "NextProtocol",
                        "Zxid.epoch(change.zxid());",
                        "1;"),
                PlantedBug.of(
                                "SW14: an entry above the switch is applied",
                                "rule SW14 ",
                                "LogApplier",
                                "if (end != null) {",
                                "if (false) {")
                        .and("replica.paxos.Proposer", "&& !switcher.holdsProposals()", ""),
                PlantedBug.of(
                        "SW16: sessions of the log get passwords that ZAB refuses",
                        "rule SW13 ",
                        "LogSwitcher",
                        "host.state.sessions().hashCount() > 0",
                        "false"));
    }

    static PlantedBug ofOldFolder() {
        return PlantedBug.of(
                        "SW14: a folder from before two switches votes",
                        "the last switch of the old folder",
                        "ZabSwitcher",
                        "tag.position() < since.zxid()",
                        "false")
                .and(
                        "ZabSwitcher",
                        "zab.lastLogged() < change.zxid()",
                        "change.to() == ServerProtocol.PAXOS && zab.lastLogged() < change.zxid()");
    }

    @Test
    void bugOfTheOldFolderIsFoundByItsScript() throws Exception {
        Hunt.SEARCH.assertFound("oldFolder", ofOldFolder());
    }

    static PlantedBug ofLostLeader() {
        return PlantedBug.of(
                "SW14: a server leaves the log before a quorum has stored the switch",
                "a quorum serves with ZAB",
                "LogSwitcher",
                "hasStored(voter) && change.names(voter, diskOf(voter))",
                "true");
    }

    @Test
    void earlyLeaveIsFound() throws Exception {
        Hunt.SEARCH.assertFound("leaderLostAtSwitch", ofLostLeader());
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("switches", bug);
    }
}
