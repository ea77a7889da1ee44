package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.world.identity.IdentityHunt;
import synod.testkit.planted.BugSearch;
import synod.testkit.planted.PlantedBug;

/** Removes one identity guard at a time that random runs rarely need. Its script must then fail, and pass with the guard. */
@Tag("full")
final class IdentityScriptsPlantedBugTest {
    private static final BugSearch SEARCH = new BugSearch(IdentityHunt.class);

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        SEARCH.assertFound("identity", bug);
    }

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                        ofRestoredDisks(),
                        ofForeignServers(),
                        ofCopies(),
                        ofAddresses(),
                        ofDiagnoses(),
                        ofMessages(),
                        ofGivingUpData(),
                        ofTimelines(),
                        ofOldCopies(),
                        ofMirrors())
                .flatMap(bugs -> bugs);
    }

    private static Stream<PlantedBug> ofRestoredDisks() {
        return Stream.of(
                PlantedBug.of(
                                "a voter with a lost disk votes at once",
                                "has lost the acknowledged write",
                                "VotingStatus",
                                "bootstrap = null;\n                startRecovery(now);",
                                "bootstrap = null; isJustFormed = true; identityStore.save(identityStore.identity().withVoting(true), out);")
                        .inScript("diskLossAfterARestore"),
                PlantedBug.of(
                                "only a leader reports a replaced disk",
                                "the refusal of the replaced disk",
                                "multipaxos.Roles",
                                "votingStatus.reportIfReplaced(from, message.generations(), newest, out);",
                                "")
                        .inScript("replacedDiskInAnElection"),
                PlantedBug.of(
                                "a snapshot gives a vote to an older journal",
                                "votes without its promises",
                                "VotingStatus",
                                "identity.isVoting() && identity.isFormed()",
                                "identity.isVoting()")
                        .inScript("journalFromBeforeTheJoin"),
                PlantedBug.of(
                                "a start waits for a slot that was rolled back",
                                "the end of the catch-up",
                                "ReadBarriers",
                                "barrier.token < token && slot >= 0",
                                "false")
                        .inScript("rollbackDuringACatchUp"),
                PlantedBug.of(
                                "a new timeline begins without a lineage",
                                "the same ballot",
                                "NewTimeline",
                                "new Record.Adopted(Lineage.EMPTY, List.of())",
                                "new Record.Identified(identity)")
                        .inScript("timelineRestoredToItsFirstFiles"),
                PlantedBug.of(
                                "a diverged non-member keeps its connection",
                                "fork:",
                                "PeerChannel",
                                "admission.makeRoomFor(said);",
                                "")
                        .inScript("strayServerInASplitBrain"));
    }

    private static Stream<PlantedBug> ofForeignServers() {
        return Stream.of(
                PlantedBug.of(
                                "a change that ends at the start outdates the file",
                                "serves beside the cluster in its file",
                                "ForeignClusters",
                                "wasOutnumbered |= isStarting;",
                                "")
                        .inScript("changeOpenAtTheStart"),
                PlantedBug.of(
                                "a timeline stops only beside the one that it has replaced",
                                "the stop of one timeline",
                                "ForeignClusters",
                                "seen.servesBeside(node)",
                                "seen.isOutrankedBy(node)")
                        .inScript("siblingTimelines"),
                PlantedBug.of(
                                "the answer of an earlier process counts",
                                "counts as foreign",
                                "ServerIdentity",
                                "!links.isConnected(said.from())",
                                "true")
                        .inScript("lateAnswerOfAWipedServer"),
                PlantedBug.of(
                                "a later timeline is remembered by server number",
                                "rejoined its old timeline",
                                "ReplacedLogs",
                                "found.get(answer.address())",
                                "found.get(new HostPort(\"server\", answer.hello().from().value()))")
                        .and(
                                "ReplacedLogs",
                                "found.remove(answer.address())",
                                "found.remove(new HostPort(\"server\", answer.hello().from().value()))")
                        .and(
                                "ReplacedLogs",
                                "answer.address(),",
                                "new HostPort(\"server\", answer.hello().from().value()),")
                        .inScript("outrankedServerBesideItsOldTimeline"),
                PlantedBug.of(
                                "a removed server stays unverified",
                                "was not added",
                                "LinkTable",
                                "link.connection.dropLater();",
                                "")
                        .inScript("followerAddsAnUnverifiedServer"));
    }

    private static Stream<PlantedBug> ofCopies() {
        return Stream.of(
                PlantedBug.of(
                                "one peer takes the vote of a server in a quorum",
                                "has lost its vote",
                                "StartHistory",
                                "(wasMatched ||",
                                "(false ||")
                        .inScript("witnessOfACopyMeetsAQuorum"),
                PlantedBug.of(
                                "a restart forgets that a peer has met a copy",
                                "has lost its vote",
                                "StartHistory",
                                "|| known.equals(peers.get(self))",
                                "")
                        .inScript("witnessOfACopyMeetsAQuorum"),
                PlantedBug.of(
                                "an outage puts matched data in question again",
                                "has lost its vote",
                                "OldCopyRules",
                                "(loss.hasOtherQuorum(now) ||",
                                "(true ||")
                        .inScript("witnessOfACopyDuringAnOutage"),
                PlantedBug.of(
                                "two serving members get no advice about a start",
                                "no server names a remedy",
                                "PeerAdmission",
                                " If both follow the same leader, do that with either one, while all other voters are up",
                                "")
                        .inScript("followersDisagreeAboutAStart"),
                PlantedBug.of(
                                "an empty server names the starts of its peers",
                                "has lost its vote",
                                "PeerAdmission",
                                "isDoubted || ensembleId() == 0 ?",
                                "isDoubted ?")
                        .inScript("emptyWitnessOfACopy"),
                PlantedBug.of(
                                "a recovery keeps the addresses of another deployment",
                                "the own addresses",
                                "RecoveryPreview",
                                "own.mayBeAt(member.electionAddress())",
                                "true")
                        .inScript("recoveryWithTheAddressesOfAClone"));
    }

    private static Stream<PlantedBug> ofAddresses() {
        return Stream.of(
                PlantedBug.of(
                                "the first connection ends the search at the address in the file",
                                "the health of b",
                                "LinkTable",
                                "link.listed = connection.isDialled() ? link.dialled : null;",
                                "link.listed = null;")
                        .inScript("emptyServersJoinAnUnseededClone"),
                PlantedBug.of(
                                "an empty server takes its file for the members",
                                "the health of a",
                                "LinkTable",
                                " && admission.ensembleId() != 0",
                                "")
                        .inScript("emptyReplacementsAtNewAddresses"),
                PlantedBug.of(
                                "a server with a cluster forgets the address in its file",
                                "the connection of the replacements",
                                "LinkTable",
                                "address.equals(link.listed) && ",
                                "")
                        .inScript("replacementsLoseTheirConnection"),
                PlantedBug.of(
                                "a server dials an address that the members have replaced",
                                "is still dialled",
                                "LinkTable",
                                "link.isTaken() && (address == null",
                                "false && (address == null")
                        .inScript("formerMachineOfAVoterRestarts"),
                PlantedBug.of(
                                "a server without peers rejoins for ever",
                                "again and again",
                                "Startup",
                                "return knowsNoPeer &&",
                                "return false &&")
                        .inScript("serverWithoutPeersJoinsADivergedClone"));
    }

    private static Stream<PlantedBug> ofDiagnoses() {
        return Stream.of(
                PlantedBug.of(
                                "an edit is advised for voters that the file lacks",
                                "the advice START_OR_RECOVER",
                                "Diagnosis",
                                "found.remedy() == Remedy.CORRECT_LINES && listsNoMissingVoter()",
                                "false")
                        .inScript("addedVoterLeavesForAnotherCluster"),
                PlantedBug.of(
                                "the quorum of an unrelated cluster prevents a recovery",
                                "the advice START_OR_RECOVER",
                                "ServerIdentity",
                                "answer.isIntended() && isRelated",
                                "answer.isIntended()")
                        .inScript("addedVoterLeavesForAnotherCluster"),
                PlantedBug.of(
                                "a timeline waits for voters that the file lacks",
                                "the advice RECOVER",
                                "Diagnosis",
                                "!missing().isEmpty() && listsNoMissingVoter()",
                                "false")
                        .inScript("timelineAwaitsAnUnlistedVoter"),
                PlantedBug.of(
                                "a timeline does not notice that it is on another machine",
                                "the advice REJOIN",
                                "Diagnosis",
                                "return ofMisplacedData(new IdentityStatus(",
                                "return (new IdentityStatus(")
                        .inScript("timelineOnAnotherMachine"),
                PlantedBug.of(
                                "a voter is stuck although it knows a quorum",
                                "beside a working quorum",
                                "Diagnosis",
                                "&& !loss.hasOtherQuorum(now)",
                                "")
                        .inScript("voterAmongEmptyStrangers"),
                PlantedBug.of(
                                "a server without a cluster is advised to rejoin",
                                "the advice ADD_MEMBER",
                                "Diagnosis",
                                "node.ensembleId() == 0 ? Remedy.ADD_MEMBER : remedyBesideQuorum()",
                                "Remedy.REJOIN")
                        .inScript("emptyServerOutsideTheMembers"),
                PlantedBug.of(
                                "the report of a non-member counts as progress",
                                "hides the lost quorum",
                                "QuorumLoss",
                                "node.membership().indexOf(server) < 0 ?",
                                "false ?")
                        .inScript("nonMemberRestartsBesideStuckVoters"),
                PlantedBug.of(
                                "a member does not name the certificates that it refuses",
                                "the certificates as the cause",
                                "Diagnosis",
                                "!muted.isEmpty()",
                                "false")
                        .inScript("memberRefusesTheCertificatesOfItsPeers"));
    }

    private static Stream<PlantedBug> ofMessages() {
        return Stream.of(
                PlantedBug.of(
                                "a refusal omits the address of the namesake",
                                "the address of the namesake",
                                "PeerAdmission",
                                "+ link.connection.wire()",
                                "")
                        .inScript("namesakeOfARemovedServer"),
                PlantedBug.of(
                                "a half renumbered server does not name its saved state",
                                "omits the saved state",
                                "EmptyPeersProbe",
                                "+ savedState",
                                "")
                        .inScript("halfRenumberedServerMustBeWiped"),
                PlantedBug.of(
                                "a restart is advised beside a replaced log without a quorum",
                                "a futile restart",
                                "PeerAdmission",
                                "String remedy = said.standing().hasQuorum()",
                                "String remedy = true")
                        .inScript("replacedLogWithoutAQuorum"));
    }

    private static Stream<PlantedBug> ofGivingUpData() {
        return Stream.of(
                PlantedBug.of(
                                "a missing peer leads to the advice to discard data",
                                "intact data is to be discarded",
                                "Diagnosis",
                                "< LinkTable.EXCLUDED_NANOS",
                                "< LASTING_NANOS")
                        .inScript("followerRestartsBesideSlowAndMissingPeers"),
                PlantedBug.of(
                                "slow peers lead to the advice to discard data",
                                "intact data is to be discarded",
                                "Diagnosis",
                                "< LinkTable.EXCLUDED_NANOS",
                                "< LASTING_NANOS")
                        .inScript("followerRestartsBesideSlowPeers"),
                PlantedBug.of(
                                "quarantined servers bootstrap",
                                "serves an empty tree",
                                "ReplicaStart",
                                "|| !settings.members().mayBootstrap()",
                                "")
                        .inScript("quarantinedServersMeet"),
                PlantedBug.of(
                                "ten small copies prevent a repair",
                                "the health of a",
                                "Quarantine",
                                "addsCopy && known.isEmpty()",
                                "addsCopy")
                        .inScript("podLosesItsJournalAgainAndAgain"),
                PlantedBug.of(
                                "a quarantine ignores a full disk",
                                "despite an obstacle",
                                "Quarantine",
                                "space.freeBytes() + savedSnapshots * space.snapshotBytes() < space.neededBytes()",
                                "false")
                        .inScript("journalLossOnAFullDisk"));
    }

    private static Stream<PlantedBug> ofTimelines() {
        return Stream.of(
                PlantedBug.of(
                                "a lone later timeline stops a quorum",
                                "an outsider has stopped",
                                "LinkOwner",
                                "hello.standing().hasQuorum() &&",
                                "")
                        .inScript("finishedRehearsalReplacesADeadServer"),
                PlantedBug.of(
                                "an outnumbered timeline stops a quorum",
                                "an outsider has stopped",
                                "LinkOwner",
                                "!= PeerHello.Standing.OUTNUMBERED",
                                "!= 4")
                        .inScript("servingRehearsalOfOneMeetsTheQuorum"),
                PlantedBug.of(
                                "an outnumbered timeline serves for a moment",
                                "the rehearsed server serves",
                                "ForeignClusters",
                                "isStray = isOutnumbered(node)",
                                "isStray = false")
                        .inScript("rehearsalOfOneReplacesADeadServer"),
                PlantedBug.of(
                                "a waiting timeline stays armed",
                                "the rehearsal has taken over",
                                "IdentityRules",
                                "&& facts.hearsReplacedQuorum()",
                                "&& false")
                        .inScript("waitingRehearsalMeetsAnEmptyServer"),
                PlantedBug.of(
                                "an empty server believes a lone timeline",
                                "the empty server in the working quorum",
                                "ReplacedLogs",
                                "answer.isOfWorkingQuorum()",
                                "true")
                        .inScript("emptyServerHearsARehearsal"),
                PlantedBug.of(
                                "a recovery forgets its preview",
                                "the second survivor",
                                "Startup",
                                "previewed = Previewed.in(data.volumes());",
                                "")
                        .inScript("secondSurvivorFollowsTheRecovery"),
                PlantedBug.of(
                                "a server number proves a consent",
                                "without a quorum or a consent",
                                "LinkOwner",
                                "previewed == ownIncarnation",
                                "true")
                        .inScript("rehearsalTakesTheNumberOfAPreviewer"),
                PlantedBug.of(
                                "a consent outlasts a quorum",
                                "without a quorum or a consent",
                                "QuorumLoss",
                                "previewers.clear();",
                                "")
                        .inScript("previewedServerServesAgain"),
                PlantedBug.of(
                                "a waiting timeline replaces incomplete data",
                                "has taken incomplete data",
                                "QuorumProbe",
                                "isLaterTimeline ? configured : members",
                                "members")
                        .inScript("incompleteServerMeetsARehearsal"),
                PlantedBug.of(
                                "a working later timeline stops nobody",
                                "the stop",
                                "IdentityRules",
                                "facts.later() != LaterTimeline.NONE",
                                "false")
                        .inScript("supersededSiteReturns"));
    }

    private static Stream<PlantedBug> ofOldCopies() {
        return Stream.of(
                PlantedBug.of(
                                "a futile recovery makes an old copy incomplete",
                                "waited in vain",
                                "Recovery",
                                "known = known.with(members.self(), generation);",
                                "known = known.with(members.self(), generation); identityStore.save(identityStore.identity().withVoting(false), out);")
                        .inScript("oldCopyRestartsAfterAFutileRecovery"),
                PlantedBug.of(
                                "a reverted memory keeps its verdict",
                                "the recovery",
                                "StartHistory",
                                "&& !owner.isExcluded()",
                                "")
                        .inScript("followerRevertedWithMemory"),
                PlantedBug.of(
                                "an old copy gets a new folder number",
                                "waited in vain",
                                "StartHistory",
                                "List.of(forgotten.folder(), next)",
                                "List.of(forgotten.folder() + 2, next)")
                        .inScript("copyRestoredTwice"),
                PlantedBug.of(
                                "old copies never continue",
                                "waited in vain",
                                "OldCopy",
                                "isAllowed ? Phase.ELECTABLE",
                                "false ? Phase.ELECTABLE")
                        .inScript("coldCopiesRestored"),
                PlantedBug.of(
                                "a quorum of old copies is enough",
                                "by themselves",
                                "Candidate",
                                "needsAllVoters() &&",
                                "false &&")
                        .inScript("newestCopyMissesTheElection"),
                PlantedBug.of(
                                "a restart returns the vote of an old copy",
                                "after a restart",
                                "StartHistory",
                                "this.isOldCopy = store.isMarked();",
                                "")
                        .inScript("newestCopyMissesTheElection"),
                PlantedBug.of(
                                "an old copy keeps its vote",
                                "has forgotten",
                                "ServerIdentity",
                                "node -> node.log().inform(new Notice.OldCopyRevealed())",
                                "node -> {}")
                        .inScript("oldCopyMeetsALaggingVoter"));
    }

    private static Stream<PlantedBug> ofMirrors() {
        return Stream.of(
                PlantedBug.of(
                                "a source forgets a mirror that it refuses",
                                "both sites take writes",
                                "DumpTask",
                                "new Subscriber(idOf(request), Long.MAX_VALUE, false)",
                                "new Subscriber(\"reader\", Long.MAX_VALUE, false)")
                        .inScript("refusedMirrorIsPromoted"),
                PlantedBug.of(
                                "a recovered source does not wait for its mirror",
                                "both sites take writes",
                                "StoppedServer",
                                "awaitsMirrors ? shipping",
                                "false ? shipping")
                        .inScript("sourceRecoveredAfterAPromotion"),
                PlantedBug.of(
                                "the leap of a recovery counts as a later promotion",
                                "both sites take writes",
                                "ShippingState",
                                "(whole == null ? leapZxid : zxid)",
                                "zxid")
                        .inScript("sourceRecoveredAfterAPromotion"),
                PlantedBug.of(
                                "a promoted mirror stays below the fenced zxid",
                                "goes back",
                                "MirrorMachine",
                                "&& step.zxid() >= state.leapZxid",
                                "&& false")
                        .inScript("waivedSourceMeetsItsPromotedMirror"),
                PlantedBug.of(
                                "a second recovery forgets the awaited mirror",
                                "has not waited",
                                "ShippingState",
                                "Stream.concat(known, awaitedMirrors().stream())",
                                "known")
                        .inScript("mirrorIsAheadOfTheRecoveredSource"),
                PlantedBug.of(
                                "a following mirror does not end the wait",
                                "a write at",
                                "DumpTask",
                                "endWaitFor(request, () -> subscribe(request))",
                                "subscribe(request)")
                        .inScript("mirrorIsAheadOfTheRecoveredSource"),
                PlantedBug.of(
                                "a recovered mirror leaps",
                                "goes back",
                                "StoppedServer",
                                "!zookeeper().shipping().isFrozen()",
                                "true")
                        .inScript("mirrorIsRecovered"));
    }
}
