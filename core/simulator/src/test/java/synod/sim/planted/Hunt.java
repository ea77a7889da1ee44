package synod.sim.planted;

import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.check.FaultEpisode;
import synod.check.FaultEpisode.Kind;
import synod.kernel.InvariantViolationException;
import synod.sim.multipaxos.LogScripts;
import synod.sim.multipaxos.LogSimulation;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;
import synod.sim.paxos.SmallWorld;
import synod.sim.world.CountingScripts;
import synod.sim.world.DelayedSnapshotScript;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.all.CombinedWorld;
import synod.sim.world.all.WorkloadKind;
import synod.sim.world.all.WorldShape;
import synod.sim.world.conditions.BadDays;
import synod.sim.world.conditions.DiskScripts;
import synod.sim.world.conditions.LastingFaultScripts;
import synod.sim.world.conditions.PriorityScripts;
import synod.sim.world.durability.PowerLosses;
import synod.sim.world.guarantees.ClientScripts;
import synod.sim.world.guarantees.CongestionScript;
import synod.sim.world.guarantees.GuaranteeWorkload;
import synod.sim.world.guarantees.Timers;
import synod.sim.world.identity.FileCrashesTest;
import synod.sim.world.identity.OperatorErrors;
import synod.sim.world.locks.LockScripts;
import synod.sim.world.locks.LockWorkload;
import synod.sim.world.migration.MigrationScripts;
import synod.sim.world.migration.SwitchScripts;
import synod.sim.world.mirror.MirrorScripts;
import synod.sim.world.mirror.MirrorWorld;
import synod.sim.world.mirror.SiteLockWorld;
import synod.sim.world.outcomes.RegistryWorkload;
import synod.sim.world.overload.OverloadWorkload;
import synod.sim.world.rollback.RollbackScripts;
import synod.sim.world.rollback.Rollbacks;
import synod.sim.world.upgrade.MixedLevelWorld;
import synod.sim.world.zookeeper.PaceScripts;
import synod.sim.world.zookeeper.WorldRun;
import synod.sim.xa.XaScripts;
import synod.sim.xa.XaWorld;
import synod.sim.zab.ZabScripts;
import synod.sim.zab.ZabSimulation;
import synod.sim.zab.ZabWorld;
import synod.testkit.planted.BugSearch;

/** Simulations that run with a planted bug. Tests call them by reflection. */
public final class Hunt {
    static final BugSearch SEARCH = new BugSearch(Hunt.class);

    private static final long SECOND = 1_000_000_000L;

    private static final Timers USUAL_TIMERS = new Timers(2_000, 0, false, false, false);

    private Hunt() {}

    /** Runs transaction managers with the outcome registry. */
    public static @Nullable String xa(long seed) {
        return XaWorld.run(seed, line -> {}).failure();
    }

    /** Simulates whole replicas with clients of the outcome registry. Returns the first error, or null. */
    public static @Nullable String registry(long seed) {
        return RegistryWorkload.run(seed, 0, null).failure();
    }

    /** Simulates an ensemble of whole replicas. Returns the first error, or null. */
    public static @Nullable String world(long seed) {
        WorldSettings settings = new WorldSettings(0, 4, 25 * SECOND, 60 * SECOND, 60, true, true);
        WorldResult result = WorldRun.run(settings, seed, null);
        return result.failure();
    }

    /** Simulates whole replicas with little memory and greedy clients. Returns the first error, or null. */
    public static @Nullable String memory(long seed) {
        return OverloadWorkload.run(seed, 0, null).failure();
    }

    /** Runs the script of a write that waits behind a read. Ignores the seed. */
    public static @Nullable String blockedWrite(long seed) {
        return ClientScripts.blockedWrite();
    }

    /** Simulates whole servers with narrow limits around their nodes. Returns the first error, or null. */
    public static @Nullable String loop(long seed) {
        Set<WorkloadKind> kinds = Set.of(WorkloadKind.KEYS, WorkloadKind.LARGE_VALUES, WorkloadKind.SMALL_HOSTS);
        return CombinedWorld.run(WorldShape.usual(seed, 0, kinds), null).failure();
    }

    /** Simulates whole servers on long links and slow disks. Returns the first error, or null. */
    public static @Nullable String conditions(long seed) {
        return BadDays.run(seed, 0, null).failure();
    }

    /** Runs the scripts of leader priorities, up to the first that fails. */
    public static @Nullable String priorities(long seed) {
        String failure = PriorityScripts.flapping(seed);
        failure = failure != null ? failure : PriorityScripts.operatorTransfer(seed);
        return failure != null ? failure : PriorityScripts.slowLink(seed);
    }

    /** Runs the script of a follower with a full disk. */
    public static @Nullable String fullFollower(long seed) {
        return LastingFaultScripts.fullFollower(seed);
    }

    /** Runs the script of five voters, of which one is cut off. */
    public static @Nullable String fourOfFive(long seed) {
        return LastingFaultScripts.fourOfFive(seed);
    }

    /** Runs the script of followers without a link to each other. */
    public static @Nullable String separatedFollowers(long seed) {
        return LastingFaultScripts.separatedFollowers(seed);
    }

    /** Serves a drawn journal to a peer. */
    public static @Nullable String servedRecords(long seed) {
        return ServedRecords.run(seed);
    }

    /** Simulates servers that answer before their disks, and lose their power. */
    public static @Nullable String durability(long seed) {
        return PowerLosses.run(seed, 0, null).failure();
    }

    /** Simulates disks that return to earlier copies. */
    public static @Nullable String rollback(long seed) {
        return Rollbacks.run(seed, 0, null).failure();
    }

    /** Simulates a rolling upgrade. Returns the first error, or null. */
    public static @Nullable String upgrade(long seed) {
        return MixedLevelWorld.run(seed, null).failure();
    }

    /** Simulates clients that share a fenced resource by means of a lock. Returns the first error, or null. */
    public static @Nullable String locks(long seed) {
        return LockWorkload.run(seed, 0, null).failure();
    }

    /** Simulates a source and its mirror, mostly with one server each, which is faster. Returns the first error, or null. */
    public static @Nullable String mirrors(long seed) {
        return MirrorWorld.run(seed, seed % 4 == 0 ? 3 : 1, null).failure();
    }

    /** Simulates clients of one lock at two sites that switch. Returns the first error, or null. */
    public static @Nullable String siteLocks(long seed) {
        return SiteLockWorld.run(seed, null).failure();
    }

    /** Runs the scripted simulation of mirrors whose number is the seed. Returns the first error, or null. */
    public static @Nullable String mirrorScripts(long seed) {
        return MirrorScripts.run(seed);
    }

    /** Simulates the log while its members change. Returns the first error, or null. */
    public static @Nullable String membership(long seed) {
        Throwable failure = LogSimulation.run(LogSimulationSettings.changingMembership(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Simulates the log alone. Returns the first error, or null. */
    public static @Nullable String log(long seed) {
        Throwable failure = LogSimulation.run(LogSimulationSettings.defaults(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Runs one ensemble with ZAB. Returns the first error, or null. */
    public static @Nullable String zab(long seed) {
        Throwable failure = ZabSimulation.run(LogSimulationSettings.defaults(), seed, TraceSink.NONE)
                .failure();
        return failure == null ? null : failure.toString();
    }

    /** Tries all states of small clusters with single-decree Paxos. Ignores the seed. Returns the first error, or null. */
    public static @Nullable String decree(long seed) {
        try {
            SmallWorld.Bound[] bounds = {
                new SmallWorld.Bound(3, 1, 1, false, false, 100_000),
                new SmallWorld.Bound(3, 1, 1, false, true, 100_000),
                new SmallWorld.Bound(3, 2, 1, false, false, 100_000),
                new SmallWorld.Bound(3, 2, 1, false, true, 100_000)
            };
            for (SmallWorld.Bound bound : bounds) {
                SmallWorld.Result result = SmallWorld.search(bound);
                if (result.broken() != null) {
                    return result.broken() + " after " + result.trace();
                }
            }
            return null;
        } catch (InvariantViolationException broken) {
            return String.valueOf(broken.getMessage());
        }
    }

    /** Runs whole servers that switch between ZAB and Multi-Paxos. */
    public static @Nullable String switches(long seed) {
        return ZabWorld.run(seed, ZabWorld.Plan.SWITCHES, null).failure();
    }

    /** Runs whole servers with ZAB. */
    public static @Nullable String zabServers(long seed) {
        return ZabWorld.run(seed, ZabWorld.Plan.FAULTS, null).failure();
    }

    /** Runs whole servers with ZAB, and returns only a failure that one method of their checker has found. */
    private static @Nullable String zabCheck(String method, long seed) {
        String failure = zabServers(seed);
        return failure != null && failure.contains("ZabLogChecker." + method) ? failure : null;
    }

    public static @Nullable String zabMajority(long seed) {
        return zabCheck("onReply", seed);
    }

    public static @Nullable String zabState(long seed) {
        return zabCheck("checkState", seed);
    }

    public static @Nullable String zabEphemerals(long seed) {
        return zabCheck("checkEphemerals", seed);
    }

    /** Runs a new ensemble with ZAB whose servers crash in their first election. */
    public static @Nullable String firstElection(long seed) {
        return ZabWorld.run(seed, ZabWorld.Plan.FIRST_ELECTION, null).failure();
    }

    /** Runs the script of a folder from before two switches. Ignores the seed. */
    public static @Nullable String oldFolder(long seed) {
        return MigrationScripts.oldFolder();
    }

    /** Runs the script of a leader that fails right after a switch. Ignores the seed. */
    public static @Nullable String leaderLostAtSwitch(long seed) {
        return MigrationScripts.leaderLostAtSwitch();
    }

    /** Runs a world of {@code sim all}. */
    public static @Nullable String all(long seed) {
        return CombinedWorld.run(seed, 0, null).failure();
    }

    /** Runs a world of {@code sim all}, and returns only a failure that one checker has found. */
    private static @Nullable String foundBy(String checker, long seed, WorkloadKind... kinds) {
        String failure = CombinedWorld.run(WorldShape.usual(seed, 0, Set.of(kinds)), null)
                .failure();
        return failure != null && failure.contains(checker + ".java") ? failure : null;
    }

    public static @Nullable String oneShotWatches(long seed) {
        return foundBy("OneShotWatches", seed, WorkloadKind.ONE_SHOT_WATCHES);
    }

    public static @Nullable String access(long seed) {
        return foundBy("AccessWorkload", seed, WorkloadKind.ACCESS);
    }

    public static @Nullable String tokens(long seed) {
        return foundBy("TokenWorkload", seed, WorkloadKind.TOKENS, WorkloadKind.BACKUP);
    }

    public static @Nullable String multi(long seed) {
        return foundBy("MultiWorkload", seed, WorkloadKind.MULTI);
    }

    public static @Nullable String readOnly(long seed) {
        return CombinedWorld.run(WorldShape.usual(seed, 3, Set.of(WorkloadKind.READ_ONLY)), null)
                .failure();
    }

    public static @Nullable String reconfig(long seed) {
        return foundBy("ReconfigCall", seed, WorkloadKind.RECONFIG);
    }

    public static @Nullable String configZnode(long seed) {
        return foundBy("ConfigReader", seed, WorkloadKind.RECONFIG);
    }

    public static @Nullable String backup(long seed) {
        return foundBy("BackupWorkload", seed, WorkloadKind.BACKUP);
    }

    public static @Nullable String seededEnsemble(long seed) {
        return foundBy("SeededEnsemble", seed, WorkloadKind.BACKUP, WorkloadKind.RECONFIG);
    }

    public static @Nullable String recoveryPlan(long seed) {
        return foundBy("RecoveryWorkload", seed, WorkloadKind.RECOVERY);
    }

    public static @Nullable String recoveredWrites(long seed) {
        return foundBy("WriteLedger", seed, WorkloadKind.RECOVERY);
    }

    public static @Nullable String history(long seed) {
        return foundBy("HistoryWorkload", seed, WorkloadKind.HISTORY);
    }

    public static @Nullable String undo(long seed) {
        return foundBy("SavedMoment", seed, WorkloadKind.HISTORY);
    }

    public static @Nullable String journalSpace(long seed) {
        return foundBy("SimFiles", seed, WorkloadKind.KEYS, WorkloadKind.LARGE_VALUES, WorkloadKind.JOURNAL_SIZES);
    }

    public static @Nullable String policy(long seed) {
        return foundBy("PolicyWorkload", seed, WorkloadKind.MEMBER_POLICY);
    }

    public static @Nullable String majority(long seed) {
        return foundBy("MajorityChecker", seed, WorkloadKind.MEMBERS);
    }

    /** Runs a world of {@code sim guarantees} with three servers, and only with the drawn episodes that pass a test. */
    private static @Nullable String episodes(long seed, Timers timers, Predicate<FaultEpisode> wanted) {
        return GuaranteeWorkload.run(seed, 3, null, timers, wanted).failure();
    }

    private static Predicate<FaultEpisode> atFollower(Kind... kinds) {
        return episode -> !episode.atLeader() && episode.kinds().equals(Set.of(kinds));
    }

    public static @Nullable String flappingFollower(long seed) {
        return episodes(seed, USUAL_TIMERS, atFollower(Kind.FLAPPING));
    }

    public static @Nullable String cutFollower(long seed) {
        return episodes(seed, USUAL_TIMERS, atFollower(Kind.CUT));
    }

    public static @Nullable String suspendedFollower(long seed) {
        return episodes(
                seed,
                USUAL_TIMERS,
                atFollower(Kind.CUT, Kind.SUSPENSION).and(episode -> episode.downNanos() > 2 * SECOND));
    }

    public static @Nullable String thinLink(long seed) {
        return episodes(seed, USUAL_TIMERS, atFollower(Kind.THIN_LINK));
    }

    public static @Nullable String pausingFollower(long seed) {
        return episodes(seed, USUAL_TIMERS, atFollower(Kind.CUT, Kind.PAUSES));
    }

    public static @Nullable String longElections(long seed) {
        return episodes(seed, new Timers(2_000, 1_500, false, false, false), atFollower(Kind.CUT));
    }

    public static @Nullable String suspendedLeader(long seed) {
        return episodes(
                seed,
                USUAL_TIMERS,
                episode -> episode.atLeader() && episode.kinds().contains(Kind.SUSPENSION));
    }

    public static @Nullable String cutLeader(long seed) {
        return episodes(
                seed,
                USUAL_TIMERS,
                episode -> episode.atLeader() && episode.kinds().equals(Set.of(Kind.CUT)));
    }

    public static @Nullable String pausingBridge(long seed) {
        return episodes(
                seed,
                USUAL_TIMERS,
                episode -> episode.atLeader() && episode.kinds().equals(Set.of(Kind.ONE_LINK_CUT)));
    }

    public static @Nullable String localSessions(long seed) {
        return episodes(seed, new Timers(2_000, 0, false, true, false), atFollower(Kind.FLAPPING));
    }

    public static @Nullable String zabGuarantees(long seed) {
        return episodes(
                seed,
                new Timers(2_000, 0, true, false, false),
                episode -> episode.kinds().contains(episode.atLeader() ? Kind.CUT : Kind.SLOW_DISK));
    }

    public static @Nullable String pausingMaster(long seed) {
        // In an ensemble, a long pause would end the leadership.
        return GuaranteeWorkload.run(
                        seed,
                        1,
                        null,
                        new Timers(2_000, 0, false, false, true),
                        episode -> episode.kinds().equals(Set.of(Kind.PAUSES)))
                .failure();
    }

    /** Stands for a simulation whose checker notices nothing. */
    public static @Nullable String blind(long seed) {
        return null;
    }

    /** Simulates two clusters and an operator who makes mistakes. */
    public static @Nullable String identity(long seed) {
        return OperatorErrors.run(seed, 0, null).failure();
    }

    public static @Nullable String fileCrashes(long seed) {
        return FileCrashesTest.failureOf(seed);
    }

    // Scripts that mutants name with inScript.

    public static @Nullable String electionBesideACutOffLeader(long seed) {
        return ClientScripts.electionBesideACutOffLeader(seed);
    }

    public static @Nullable String sameElectionAfterARestore(long seed) {
        return RollbackScripts.sameElectionAfterARestore(seed);
    }

    public static @Nullable String restartInAReusedEpoch(long seed) {
        return RollbackScripts.restartInAReusedEpoch(seed);
    }

    public static @Nullable String leaderWakesAfterARestore(long seed) {
        return RollbackScripts.leaderWakesAfterARestore(seed);
    }

    public static @Nullable String delayedSnapshot(long seed) {
        return DelayedSnapshotScript.run(seed);
    }

    public static @Nullable String snapshotUnderMultis(long seed) {
        return PaceScripts.snapshotUnderMultis(seed);
    }

    public static @Nullable String expiryBehindNewContainers(long seed) {
        return PaceScripts.expiryBehindNewContainers(seed);
    }

    public static @Nullable String expiryOfManyContainers(long seed) {
        return PaceScripts.expiryOfManyContainers(seed);
    }

    public static @Nullable String deposedLeaderReturns(long seed) {
        return LogScripts.deposedLeaderReturns(seed);
    }

    public static @Nullable String replacedVoterCampaigns(long seed) {
        return LogScripts.replacedVoterCampaigns(seed);
    }

    public static @Nullable String votersGrowDuringRecovery(long seed) {
        return LogScripts.votersGrowDuringRecovery(seed);
    }

    public static @Nullable String lateMembership(long seed) {
        return LogScripts.lateMembership(seed);
    }

    public static @Nullable String newVoterMissesTheBallot(long seed) {
        return LogScripts.newVoterMissesTheBallot(seed);
    }

    public static @Nullable String demotedFollowerIsNeeded(long seed) {
        return ZabScripts.demotedFollowerIsNeeded(seed);
    }

    public static @Nullable String followerRejoinsWithOpenProposal(long seed) {
        return ZabScripts.followerRejoinsWithOpenProposal(seed);
    }

    public static @Nullable String writeAfterARelease(long seed) {
        return LockScripts.writeAfterARelease(seed);
    }

    public static @Nullable String takeoverOfManyBranches(long seed) {
        return XaScripts.takeoverOfManyBranches(seed);
    }

    public static @Nullable String lateSettlement(long seed) {
        return XaScripts.lateSettlement(seed);
    }

    public static @Nullable String takeoverAfterLostAnswer(long seed) {
        return XaScripts.takeoverAfterLostAnswer(seed);
    }

    public static @Nullable String snapshotWithoutSpace(long seed) {
        return DiskScripts.snapshotWithoutSpace(seed);
    }

    public static @Nullable String lostVotesBeforeElection(long seed) {
        return DiskScripts.lostVotesBeforeElection(seed);
    }

    public static @Nullable String onlySnapshotIsDamaged(long seed) {
        return DiskScripts.onlySnapshotIsDamaged(seed);
    }

    public static @Nullable String emptyDiskMeetsLaggingServer(long seed) {
        return SwitchScripts.emptyDiskMeetsLaggingServer(seed);
    }

    public static @Nullable String switchWithoutQuorum(long seed) {
        return SwitchScripts.switchWithoutQuorum(seed);
    }

    public static @Nullable String writeFromBeforeTwoSwitches(long seed) {
        return MirrorScripts.writeFromBeforeTwoSwitches(seed);
    }

    public static @Nullable String localWriteFromBeforeTwoSwitches(long seed) {
        return MirrorScripts.localWriteFromBeforeTwoSwitches(seed);
    }

    public static @Nullable String lateBatch(long seed) {
        return MirrorScripts.lateBatch(seed);
    }

    public static @Nullable String recordWithoutSpace(long seed) {
        return DiskScripts.recordWithoutSpace(seed);
    }

    public static @Nullable String importedDiskMeetsLaggingServer(long seed) {
        return SwitchScripts.importedDiskMeetsLaggingServer(seed);
    }

    public static @Nullable String stallsBesideADistantFollower(long seed) {
        return CountingScripts.stallsBesideADistantFollower(seed);
    }

    public static @Nullable String deposedLeaderKeepsAFollower(long seed) {
        return CountingScripts.deposedLeaderKeepsAFollower(seed);
    }

    public static @Nullable String tornVote(long seed) {
        return DiskScripts.tornVote(seed);
    }

    public static @Nullable String changeRightAfterChange(long seed) {
        return LogScripts.changeRightAfterChange(seed);
    }

    public static @Nullable String burstAboveRequestMemory(long seed) {
        return ClientScripts.burstAboveRequestMemory(seed);
    }

    public static @Nullable String congestedLink(long seed) {
        return CongestionScript.run(seed);
    }

    public static @Nullable String congestedLinkBreaks(long seed) {
        return CongestionScript.runWithReset(seed);
    }

    public static @Nullable String expiryChosenAfterElection(long seed) {
        return ClientScripts.expiryChosenAfterElection(seed);
    }
}
