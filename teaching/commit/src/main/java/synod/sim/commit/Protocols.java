package synod.sim.commit;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import synod.commit.CommitAction;
import synod.commit.CommitProcess;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.PaxosCommit;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.pruning.Message.Inner;
import synod.commit.pruning.Message.Prune;
import synod.commit.pruning.Message.PrunePromise;
import synod.commit.pruning.Message.PruneRequest;
import synod.commit.pruning.OutcomePruning;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhase;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Message;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.Record;
import synod.commit.twophase.TwoPhase;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.Core;
import synod.kernel.NodeId;

/** All commit protocols with the timeouts of the simulation. */
public final class Protocols {
    /** Time until a process gives up waiting for a message. */
    static final long PHASE_TIMEOUT_NANOS = 1_000_000_000L;

    /** Time until a process sends a message again. */
    static final long RESEND_NANOS = 200_000_000L;

    private Protocols() {}

    /** Restores a process from its journal. */
    @FunctionalInterface
    private interface Restore<M, R> {
        CommitProcess<M, R> of(NodeId self, long incarnation, List<R> journal, long now);
    }

    /** A protocol whose simulated processes are its real ones. */
    private record Plain<M, R>(Restore<M, R> restore, Function<M, TransactionId> about) implements Protocol<M, R> {
        @Override
        public SimulatedProcess<M, R> restore(NodeId self, long incarnation, List<R> journal, long now) {
            return new Acting<>(restore.of(self, incarnation, journal, now));
        }

        @Override
        public TransactionId transaction(M message) {
            return about.apply(message);
        }
    }

    private record Acting<M, R>(CommitProcess<M, R> process) implements Protocol.SimulatedProcess<M, R> {
        @Override
        public Core<Event<M>, M, R, CommitAction> core() {
            return process;
        }

        @Override
        public List<TransactionId> inDoubt() {
            return process.inDoubt();
        }

        @Override
        public Map<TransactionId, Outcome> concluded() {
            return process.concluded();
        }

        @Override
        public List<String> view() {
            return process.view();
        }
    }

    /** Returns two-phase commit. */
    public static Protocol<Message, Record> twoPhase(Presumption presumption) {
        return plainTwoPhase(presumption);
    }

    private static Plain<Message, Record> plainTwoPhase(Presumption presumption) {
        TwoPhaseSettings settings = new TwoPhaseSettings(presumption, PHASE_TIMEOUT_NANOS, RESEND_NANOS);
        return new Plain<>(
                (self, incarnation, journal, now) -> TwoPhase.restore(self, incarnation, settings, journal, now),
                Message::transaction);
    }

    /** Returns Paxos Commit. Without failures it uses only the first F + 1 acceptors. */
    public static Protocol<synod.commit.paxos.Message, synod.commit.paxos.Record> paxosCommit(
            List<NodeId> acceptors, boolean notifiesMembers) {
        return plainPaxosCommit(acceptors, notifiesMembers);
    }

    private static Plain<synod.commit.paxos.Message, synod.commit.paxos.Record> plainPaxosCommit(
            List<NodeId> acceptors, boolean notifiesMembers) {
        PaxosCommitSettings settings =
                new PaxosCommitSettings(acceptors, notifiesMembers, PHASE_TIMEOUT_NANOS, RESEND_NANOS);
        return new Plain<>(
                (self, incarnation, journal, now) -> PaxosCommit.restore(self, incarnation, settings, journal, now),
                synod.commit.paxos.Message::transaction);
    }

    /** Returns three-phase commit. */
    public static Protocol<synod.commit.threephase.Message, synod.commit.threephase.Record> threePhase(
            ThreePhaseVariant variant) {
        return plainThreePhase(variant);
    }

    private static Plain<synod.commit.threephase.Message, synod.commit.threephase.Record> plainThreePhase(
            ThreePhaseVariant variant) {
        ThreePhaseSettings settings = new ThreePhaseSettings(variant, PHASE_TIMEOUT_NANOS);
        return new Plain<>(
                (self, incarnation, journal, now) -> ThreePhase.restore(self, incarnation, settings, journal, now),
                synod.commit.threephase.Message::transaction);
    }

    /** Returns two-phase commit with outcome pruning. */
    public static Protocol<?, ?> pruningTwoPhase(Presumption presumption, PruningSettings settings) {
        return pruning(plainTwoPhase(presumption), settings);
    }

    /** Returns Paxos Commit with outcome pruning. */
    public static Protocol<?, ?> pruningPaxosCommit(
            List<NodeId> acceptors, boolean notifiesMembers, PruningSettings settings) {
        return pruning(plainPaxosCommit(acceptors, notifiesMembers), settings);
    }

    /** Returns three-phase commit with outcome pruning. */
    public static Protocol<?, ?> pruningThreePhase(ThreePhaseVariant variant, PruningSettings settings) {
        return pruning(plainThreePhase(variant), settings);
    }

    private static <M, R> Plain<synod.commit.pruning.Message<M>, synod.commit.pruning.Record<R>> pruning(
            Plain<M, R> protocol, PruningSettings settings) {
        return new Plain<>(
                (self, incarnation, journal, now) -> OutcomePruning.restore(
                        self,
                        incarnation,
                        settings,
                        journal,
                        protocol.about,
                        records -> protocol.restore.of(self, incarnation, records, now)),
                message -> about(protocol, message));
    }

    private static <M> TransactionId about(Protocol<M, ?> protocol, synod.commit.pruning.Message<M> message) {
        return switch (message) {
            case Inner<M> inner -> protocol.transaction(inner.message());
            case PruneRequest<M> pruneRequest -> pruneRequest.below();
            case PrunePromise<M> prunePromise -> prunePromise.below();
            case Prune<M> prune -> prune.below();
        };
    }
}
