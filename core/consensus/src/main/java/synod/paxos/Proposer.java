package synod.paxos;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Durable.ProposerState;
import synod.paxos.Message.Accept;
import synod.paxos.Message.Prepare;
import synod.paxos.Message.Promise;
import synod.paxos.Message.Refused;
import synod.paxos.PaxosNote.Adopted;
import synod.paxos.PaxosNote.Declined;
import synod.paxos.PaxosNote.Ignored;
import synod.paxos.PaxosNote.Preempted;
import synod.paxos.PaxosNote.Reason;
import synod.paxos.PaxosNote.RoundStarted;

/**
 * Proposer of single-decree Paxos (<i>Paxos Made Simple</i>, section 2.2). It asks a majority of acceptors for promises,
 * and then proposes a value. If an acceptor of this majority reports an accepted value, that value may already be chosen,
 * and the proposer must propose it instead of its own.
 *
 * <p>Invariants: each ballot is used for one proposal (BALLOT), and the proposed value satisfies P2c. Two proposers may
 * preempt each other repeatedly. This is safe, and a random pause between rounds ends it sooner or later.
 */
final class Proposer {
    private enum Phase {
        IDLE,
        PREPARING,
        ACCEPTING
    }

    private final NodeId self;
    private final List<NodeId> acceptors;
    private final long retryNanos;

    private ProposerState durable;
    private Phase phase = Phase.IDLE;

    /** The value of this process's client, or null before there is one. */
    private @Nullable Bytes ownValue;

    private long deadline = Long.MAX_VALUE;

    /** The highest known round of all proposers. The next round of this proposer is higher. */
    private long seenRound;

    private Ballot ballot = Ballot.ZERO;

    /** The promises for the current ballot, by acceptor. */
    private final TreeMap<NodeId, Promise> promises = new TreeMap<>();

    /** @param restored the newest durable state; its round and all lower rounds are not used again */
    Proposer(NodeId self, List<NodeId> acceptors, long retryNanos, ProposerState restored) {
        this.self = self;
        this.acceptors = acceptors;
        this.retryNanos = retryNanos;
        this.durable = restored;
        this.seenRound = restored.round();
    }

    long deadline() {
        return deadline;
    }

    /** Starts a round for {@code value}. Declines it if the proposer already has a value: only one can be chosen. */
    void onPropose(long now, Bytes value, Effects<Message, Durable, Bytes> out) {
        if (ownValue != null) {
            out.note(new Declined(value, Reason.ALREADY_PROPOSING));
            return;
        }
        ownValue = value;
        startRound(now, 0, out);
    }

    /** Starts a higher round if the current one has not finished in time. */
    void onTick(long now, long coin, Effects<Message, Durable, Bytes> out) {
        if (now >= deadline) {
            startRound(now, Long.remainderUnsigned(coin, retryNanos), out);
        }
    }

    /** Phase 1a. The round is durable before a prepare request is sent, because {@code send} waits for the disk. */
    private void startRound(long now, long pauseNanos, Effects<Message, Durable, Bytes> out) {
        long round = seenRound + 1;
        if (round <= durable.round()) {
            throw PaxosRule.BALLOT.broken("would use round " + round + " after round " + durable.round());
        }
        durable = new ProposerState(round);
        seenRound = round;
        ballot = new Ballot(round, self.value());
        phase = Phase.PREPARING;
        promises.clear();
        deadline = now + retryNanos + pauseNanos;
        out.persist(durable);
        out.note(new RoundStarted(ballot));
        for (NodeId acceptor : acceptors) {
            out.send(acceptor, new Prepare(ballot));
        }
    }

    /** Counts a promise for the current ballot. Phase 2 starts with a majority. */
    void onPromise(NodeId acceptor, Promise promise, Effects<Message, Durable, Bytes> out) {
        if (!promise.ballot().equals(ballot)) {
            out.note(new Ignored(promise, Reason.OLD_BALLOT));
            return;
        }
        if (phase != Phase.PREPARING) {
            out.note(new Ignored(promise, Reason.MAJORITY_REACHED));
            return;
        }
        if (promises.putIfAbsent(acceptor, promise) != null) {
            out.note(new Ignored(promise, Reason.DUPLICATE));
            return;
        }
        Proposal reported = promise.accepted();
        if (reported != null && reported.ballot().compareTo(ballot) >= 0) {
            throw PaxosRule.BALLOT.broken(reported + " was accepted before " + ballot + " was proposed");
        }
        if (promises.size() >= PaxosRoles.majority(acceptors)) {
            propose(out);
        }
    }

    /** Phase 2a: proposes the reported value with the highest ballot, or the own value if none is reported. */
    private void propose(Effects<Message, Durable, Bytes> out) {
        Proposal highest = highestReported();
        if (highest != null) {
            out.note(new Adopted(ballot, highest));
        }
        Bytes value = highest == null ? ownValue : highest.value();
        if (value == null) {
            throw PaxosRule.S1.broken("there is no value to propose under " + ballot);
        }
        checkP2c(value);
        phase = Phase.ACCEPTING;
        for (NodeId acceptor : acceptors) {
            out.send(acceptor, new Accept(ballot, value));
        }
    }

    private @Nullable Proposal highestReported() {
        Proposal highest = null;
        for (Promise promise : promises.values()) {
            Proposal reported = promise.accepted();
            if (reported != null && (highest == null || reported.ballot().compareTo(highest.ballot()) > 0)) {
                highest = reported;
            }
        }
        return highest;
    }

    /** Checks P2c independently: it shares no code with {@link #highestReported}. */
    private void checkP2c(Bytes value) {
        boolean nothingAccepted = promises.values().stream().allMatch(promise -> promise.accepted() == null);
        boolean isValueOfHighest = promises.values().stream()
                .flatMap(promise -> Stream.ofNullable(promise.accepted()))
                .max(Comparator.comparing(Proposal::ballot))
                .filter(proposal -> proposal.value().equals(value))
                .isPresent();
        if (promises.size() < PaxosRoles.majority(acceptors) || !(nothingAccepted || isValueOfHighest)) {
            throw PaxosRule.P2C.broken(value + " under " + ballot + " after " + promises);
        }
    }

    /** Remembers the higher round. The next round still waits for the deadline, because an immediate retry would prolong the duel. */
    void onRefused(Refused refused, Effects<Message, Durable, Bytes> out) {
        seenRound = Math.max(seenRound, refused.promised().round());
        if (refused.ballot().equals(ballot)) {
            out.note(new Preempted(ballot, refused.promised()));
        } else {
            out.note(new Ignored(refused, Reason.OLD_BALLOT));
        }
    }

    /** Stops proposing, because a value is chosen. */
    void onChosen() {
        phase = Phase.IDLE;
        deadline = Long.MAX_VALUE;
    }
}
