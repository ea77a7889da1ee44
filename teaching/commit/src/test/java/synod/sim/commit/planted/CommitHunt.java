package synod.sim.commit.planted;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.kernel.NodeId;
import synod.sim.commit.ClusterListener;
import synod.sim.commit.CommitScripts;
import synod.sim.commit.CommitWorld;
import synod.sim.commit.Protocol;
import synod.sim.commit.Protocols;
import synod.sim.transactions.BankWorld;
import synod.testkit.planted.BugSearch;

/** Simulations that run with a planted bug. Tests call them by reflection. */
public final class CommitHunt {
    static final BugSearch SEARCH = new BugSearch(CommitHunt.class);

    private CommitHunt() {}

    /** Runs two-phase commit with each presumption. Returns the first error, or null. */
    public static @Nullable String twoPhases(long seed) {
        String found = null;
        for (Presumption presumption : Presumption.values()) {
            if (found == null) {
                found = CommitWorld.run(
                        CommitWorld.Settings.usual(), Protocols.twoPhase(presumption), seed, ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs three-phase commit in the variant E3PC. Returns the first error, or null. */
    public static @Nullable String threePhases(long seed) {
        return CommitWorld.run(
                CommitWorld.Settings.usual(), Protocols.threePhase(ThreePhaseVariant.E3PC), seed, ClusterListener.NONE);
    }

    /** Runs Paxos Commit, with and without answers from acceptors to participants. Returns the first error, or null. */
    public static @Nullable String paxosCommit(long seed) {
        List<NodeId> acceptors = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        String found = null;
        for (boolean notifiesMembers : new boolean[] {false, true}) {
            if (found == null) {
                found = CommitWorld.run(
                        CommitWorld.Settings.usual(),
                        Protocols.paxosCommit(acceptors, notifiesMembers),
                        seed,
                        ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs the protocols with outcome pruning after every transaction. Returns the first error, or null. */
    public static @Nullable String pruning(long seed) {
        PruningSettings settings =
                new PruningSettings(List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3), NodeId.of(4)), 0, 1);
        List<Protocol<?, ?>> protocols = List.of(
                Protocols.pruningTwoPhase(Presumption.ABORT, settings),
                Protocols.pruningTwoPhase(Presumption.COMMIT, settings),
                Protocols.pruningThreePhase(ThreePhaseVariant.E3PC, settings),
                Protocols.pruningPaxosCommit(settings.processes().subList(0, 3), false, settings));
        String found = null;
        for (Protocol<?, ?> protocol : protocols) {
            if (found == null) {
                found = CommitWorld.run(CommitWorld.Settings.lasting(), protocol, seed, ClusterListener.NONE);
            }
        }
        return found;
    }

    /** Runs transfers between stores with each protocol. Returns the first error, or null. */
    public static @Nullable String bank(long seed) {
        return BankWorld.run(seed);
    }

    // Scripts that mutants name with inScript.

    public static @Nullable String restartAfterMark(long seed) {
        return CommitScripts.restartAfterMark();
    }

    public static @Nullable String restartAfterPromise(long seed) {
        return CommitScripts.restartAfterPromise();
    }

    public static @Nullable String restartAfterElection(long seed) {
        return CommitScripts.restartAfterElection();
    }

    public static @Nullable String requestAfterRestart(long seed) {
        return CommitScripts.requestAfterRestart();
    }
}
