package synod.sim.world.identity;

import static synod.replica.members.MemberPolicy.STRICT;
import static synod.replica.members.MemberPolicy.ZOOKEEPER;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The identity scripts that mutants name. Each returns its first failure, or null. Tests call them by reflection. */
public final class IdentityHunt {
    private IdentityHunt() {}

    private static <S extends IdentityScript> @Nullable String run(S script, Consumer<S> steps) {
        return script.world.run(() -> steps.accept(script)).failure();
    }

    public static @Nullable String diskLossAfterARestore(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::diskLossAfterARestore);
    }

    public static @Nullable String replacedDiskInAnElection(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::replacedDiskInAnElection);
    }

    public static @Nullable String journalFromBeforeTheJoin(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::journalFromBeforeTheJoin);
    }

    public static @Nullable String rollbackDuringACatchUp(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::rollbackDuringACatchUp);
    }

    public static @Nullable String timelineRestoredToItsFirstFiles(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::timelineRestoredToItsFirstFiles);
    }

    public static @Nullable String strayServerInASplitBrain(long seed) {
        return run(new RestoredDiskScripts(seed, STRICT), RestoredDiskScripts::strayServerInASplitBrain);
    }

    public static @Nullable String changeOpenAtTheStart(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::changeOpenAtTheStart);
    }

    public static @Nullable String siblingTimelines(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::siblingTimelines);
    }

    public static @Nullable String lateAnswerOfAWipedServer(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::lateAnswerOfAWipedServer);
    }

    public static @Nullable String witnessOfACopyDuringAnOutage(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::witnessOfACopyDuringAnOutage);
    }

    public static @Nullable String followersDisagreeAboutAStart(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::followersDisagreeAboutAStart);
    }

    public static @Nullable String emptyWitnessOfACopy(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::emptyWitnessOfACopy);
    }

    public static @Nullable String outrankedServerBesideItsOldTimeline(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::outrankedServerBesideItsOldTimeline);
    }

    public static @Nullable String recoveryWithTheAddressesOfAClone(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::recoveryWithTheAddressesOfAClone);
    }

    public static @Nullable String followerAddsAnUnverifiedServer(long seed) {
        return run(new ForeignServerScripts(seed, ZOOKEEPER), ForeignServerScripts::followerAddsAnUnverifiedServer);
    }

    public static @Nullable String addedVoterLeavesForAnotherCluster(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::addedVoterLeavesForAnotherCluster);
    }

    public static @Nullable String timelineAwaitsAnUnlistedVoter(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::timelineAwaitsAnUnlistedVoter);
    }

    public static @Nullable String timelineOnAnotherMachine(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::timelineOnAnotherMachine);
    }

    public static @Nullable String voterAmongEmptyStrangers(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::voterAmongEmptyStrangers);
    }

    public static @Nullable String emptyServerOutsideTheMembers(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::emptyServerOutsideTheMembers);
    }

    public static @Nullable String nonMemberRestartsBesideStuckVoters(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::nonMemberRestartsBesideStuckVoters);
    }

    public static @Nullable String namesakeOfARemovedServer(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::namesakeOfARemovedServer);
    }

    public static @Nullable String memberRefusesTheCertificatesOfItsPeers(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::memberRefusesTheCertificatesOfItsPeers);
    }

    public static @Nullable String halfRenumberedServerMustBeWiped(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::halfRenumberedServerMustBeWiped);
    }

    public static @Nullable String replacedLogWithoutAQuorum(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::replacedLogWithoutAQuorum);
    }

    public static @Nullable String emptyServersJoinAnUnseededClone(long seed) {
        return run(new AddressScripts(seed, ZOOKEEPER), AddressScripts::emptyServersJoinAnUnseededClone);
    }

    public static @Nullable String emptyReplacementsAtNewAddresses(long seed) {
        return run(new AddressScripts(seed, STRICT), AddressScripts::emptyReplacementsAtNewAddresses);
    }

    public static @Nullable String replacementsLoseTheirConnection(long seed) {
        return run(new AddressScripts(seed, STRICT), AddressScripts::replacementsLoseTheirConnection);
    }

    public static @Nullable String serverWithoutPeersJoinsADivergedClone(long seed) {
        return run(new AddressScripts(seed, STRICT), AddressScripts::serverWithoutPeersJoinsADivergedClone);
    }

    public static @Nullable String formerMachineOfAVoterRestarts(long seed) {
        return run(new AddressScripts(seed, STRICT), AddressScripts::formerMachineOfAVoterRestarts);
    }

    public static @Nullable String podLosesItsJournalAgainAndAgain(long seed) {
        return run(new QuarantineScripts(seed, STRICT), QuarantineScripts::podLosesItsJournalAgainAndAgain);
    }

    public static @Nullable String quarantinedServersMeet(long seed) {
        return run(new QuarantineScripts(seed, STRICT), QuarantineScripts::quarantinedServersMeet);
    }

    public static @Nullable String followerRestartsBesideSlowPeers(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::followerRestartsBesideSlowPeers);
    }

    public static @Nullable String followerRestartsBesideSlowAndMissingPeers(long seed) {
        return run(new AdviceScripts(seed, STRICT), AdviceScripts::followerRestartsBesideSlowAndMissingPeers);
    }

    public static @Nullable String finishedRehearsalReplacesADeadServer(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::finishedRehearsalReplacesADeadServer);
    }

    public static @Nullable String rehearsalOfOneReplacesADeadServer(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::rehearsalOfOneReplacesADeadServer);
    }

    public static @Nullable String waitingRehearsalMeetsAnEmptyServer(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::waitingRehearsalMeetsAnEmptyServer);
    }

    public static @Nullable String emptyServerHearsARehearsal(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::emptyServerHearsARehearsal);
    }

    public static @Nullable String secondSurvivorFollowsTheRecovery(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::secondSurvivorFollowsTheRecovery);
    }

    public static @Nullable String rehearsalTakesTheNumberOfAPreviewer(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::rehearsalTakesTheNumberOfAPreviewer);
    }

    public static @Nullable String previewedServerServesAgain(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::previewedServerServesAgain);
    }

    public static @Nullable String incompleteServerMeetsARehearsal(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::incompleteServerMeetsARehearsal);
    }

    public static @Nullable String supersededSiteReturns(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::supersededSiteReturns);
    }

    public static @Nullable String servingRehearsalOfOneMeetsTheQuorum(long seed) {
        return run(new TimelineScripts(seed, STRICT), TimelineScripts::servingRehearsalOfOneMeetsTheQuorum);
    }

    public static @Nullable String journalLossOnAFullDisk(long seed) {
        return run(new QuarantineScripts(seed, STRICT), QuarantineScripts::journalLossOnAFullDisk);
    }

    public static @Nullable String witnessOfACopyMeetsAQuorum(long seed) {
        return run(new ForeignServerScripts(seed, STRICT), ForeignServerScripts::witnessOfACopyMeetsAQuorum);
    }

    public static @Nullable String followerRevertedWithMemory(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::followerRevertedWithMemory);
    }

    public static @Nullable String copyRestoredTwice(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::copyRestoredTwice);
    }

    public static @Nullable String coldCopiesRestored(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::coldCopiesRestored);
    }

    public static @Nullable String newestCopyMissesTheElection(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::newestCopyMissesTheElection);
    }

    public static @Nullable String oldCopyMeetsALaggingVoter(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::oldCopyMeetsALaggingVoter);
    }

    public static @Nullable String sourceRecoveredAfterAPromotion(long seed) {
        return run(new MirrorSiteScripts(seed, STRICT), MirrorSiteScripts::sourceRecoveredAfterAPromotion);
    }

    public static @Nullable String waivedSourceMeetsItsPromotedMirror(long seed) {
        return run(new MirrorSiteScripts(seed, STRICT), MirrorSiteScripts::waivedSourceMeetsItsPromotedMirror);
    }

    public static @Nullable String mirrorIsAheadOfTheRecoveredSource(long seed) {
        return run(new MirrorSiteScripts(seed, STRICT), MirrorSiteScripts::mirrorIsAheadOfTheRecoveredSource);
    }

    public static @Nullable String mirrorIsRecovered(long seed) {
        return run(new MirrorSiteScripts(seed, STRICT), MirrorSiteScripts::mirrorIsRecovered);
    }

    public static @Nullable String refusedMirrorIsPromoted(long seed) {
        return run(new MirrorSiteScripts(seed, STRICT), MirrorSiteScripts::refusedMirrorIsPromoted);
    }

    public static @Nullable String oldCopyRestartsAfterAFutileRecovery(long seed) {
        return run(new OldCopyScripts(seed, STRICT), OldCopyScripts::oldCopyRestartsAfterAFutileRecovery);
    }
}
