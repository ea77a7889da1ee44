package synod.sim.commit;

import static synod.sim.commit.CommitScenario.A;
import static synod.sim.commit.CommitScenario.B;
import static synod.sim.commit.CommitScenario.COORDINATOR;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Promise;
import synod.commit.pruning.Message.Prune;
import synod.commit.pruning.Message.PrunePromise;
import synod.commit.pruning.Message.PruneRequest;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Inquire;
import synod.commit.threephase.Message.PreAbort;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Prepare;
import synod.commit.threephase.Message.Standing;
import synod.commit.threephase.Message.Voted;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Presumption;
import synod.kernel.NodeId;

/** Restarts at rare moments of a transaction that must abort. Each script returns the first error, or null. */
public final class CommitScripts {
    private CommitScripts() {}

    /** Two-phase commit: the request of a participant arrives after its presumed abort, and after a restart of the coordinator. */
    public static @Nullable String requestAfterRestart() {
        return run(new CommitScenario<>(Protocols.twoPhase(Presumption.ABORT), 2), scenario -> {
            scenario.joined().cluster.begin(A, scenario.id, scenario.members);
            scenario.cluster.tick(A, 0);
            scenario.deliverTo(COORDINATOR, Ask.class).deliver(Presumed.class).lose(Ask.class);
            restart(scenario, COORDINATOR);
        });
    }

    /** E3PC: a participant joins an election and restarts. Then the earlier attempt of the coordinator reaches it. */
    public static @Nullable String restartAfterElection() {
        return run(new CommitScenario<>(Protocols.threePhase(ThreePhaseVariant.E3PC), 3), scenario -> {
            scenario.begun().deliver(Prepare.class, Voted.class);
            scenario.cluster.tick(A, 0);
            scenario.deliverTo(B, Inquire.class).deliver(Standing.class);
            restart(scenario, B);
            scenario.deliver(PreCommit.class, Acknowledged.class);
            // A stops waiting for the third participant, and has heard of no attempt to commit.
            scenario.cluster.tick(A, 0);
            scenario.deliver(PreAbort.class, Acknowledged.class);
        });
    }

    /** Paxos Commit: an acceptor promises the ballot of a second leader and restarts. Then the vote of ballot 0 reaches it. */
    public static @Nullable String restartAfterPromise() {
        NodeId acceptor = NodeId.of(4);
        NodeId secondLeader = NodeId.of(5);
        List<NodeId> acceptors = List.of(NodeId.of(3), acceptor, secondLeader);
        return run(new CommitScenario<>(Protocols.paxosCommit(acceptors, false), 1, 5), scenario -> {
            scenario.begun().cluster.deliverAll(envelope -> envelope.to().equals(A));
            scenario.cluster.event(
                    secondLeader,
                    new Event.Received<>(A, new synod.commit.paxos.Message.Ask(scenario.id, scenario.members)));
            scenario.deliverTo(acceptor, Lead.class).deliver(Promise.class);
            restart(scenario, acceptor);
            scenario.deliver(Accept.class, Accepted.class);
            scenario.cluster.lose(envelope -> envelope.from().equals(COORDINATOR));
        });
    }

    /** Pruning: the origin restarts right after it has sent a mark. Nothing else has forced its record of the abort below that mark. */
    public static @Nullable String restartAfterMark() {
        List<NodeId> both = List.of(COORDINATOR, A);
        Protocol<?, ?> protocol = Protocols.pruningTwoPhase(Presumption.ABORT, new PruningSettings(both, 0, 1));
        return run(new CommitScenario<>(protocol, 1), scenario -> {
            scenario.cluster.join(COORDINATOR, scenario.id);
            scenario.cluster.begin(COORDINATOR, scenario.id, both);
            // The messages to A are late, so A will answer them with the mark.
            for (int ticks = 0; ticks < 10 && scenario.isInDoubt(COORDINATOR); ticks++) {
                scenario.cluster.tick(COORDINATOR, 0);
            }
            scenario.cluster.join(COORDINATOR, new TransactionId(COORDINATOR, 1, 2));
            scenario.deliver(PruneRequest.class, PrunePromise.class, Prune.class);
            restart(scenario, COORDINATOR);
        });
    }

    private static void restart(CommitScenario<?, ?> scenario, NodeId node) {
        scenario.crash(node);
        scenario.cluster.restart(node);
    }

    private static <M, R> @Nullable String run(CommitScenario<M, R> scenario, Consumer<CommitScenario<M, R>> script) {
        try {
            script.accept(scenario);
            scenario.assertEndsWith(Outcome.ABORTED);
            return null;
        } catch (AssertionError | RuntimeException failure) {
            return failure.toString();
        }
    }
}
