package synod.sim.world;

import java.util.HashMap;
import java.util.Map;
import synod.journal.JournalRecord;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.Record;
import synod.paxos.Ballot;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.host.ViolationException;

/**
 * Durable promises and accepted values of one voter. The ledger keeps them after restarts, disk damage and the loss of the disk,
 * and checks that the voter does not contradict them. It clears them when the voter has recovered with a new generation, because
 * the other voters have then ruled out its old promises.
 */
final class PromiseLedger {
    private final NodeId voter;
    private long generation;
    private Ballot promised = Ballot.ZERO;
    private final Map<Long, Ballot> accepted = new HashMap<>();

    /** Highest promise when the process started. Later ones are not binding for messages that were prepared before them. */
    private Ballot promisedBefore = Ballot.ZERO;

    private final Map<Long, Ballot> acceptedBefore = new HashMap<>();

    PromiseLedger(NodeId voter) {
        this.voter = voter;
    }

    /** Returns the newest generation in which the voter has voted. */
    long generation() {
        return generation;
    }

    /** Adds a record that has become durable. */
    void onDurable(JournalRecord entry) {
        if (entry.kind() == RecordCodec.PROMISED) {
            raise(ballotOf(entry));
        } else if (entry.kind() == RecordCodec.ACCEPTED) {
            Ballot ballot = ballotOf(entry);
            raise(ballot);
            accepted.merge(entry.slot(), ballot, (one, other) -> other.isAbove(one) ? other : one);
        } else if (entry.kind() == RecordCodec.IDENTIFIED) {
            onIdentified(entry);
        }
    }

    private void onIdentified(JournalRecord entry) {
        try {
            Record decoded = RecordCodec.decode(entry.kind(), 0, 0, 0, entry.body());
            if (decoded instanceof Record.Identified identified
                    && identified.identity().isVoting()) {
                long own = identified.identity().generations().of(voter);
                if (own > generation) {
                    generation = own;
                    promised = Ballot.ZERO;
                    promisedBefore = Ballot.ZERO;
                    accepted.clear();
                    acceptedBefore.clear();
                }
            }
        } catch (MalformedBytesException e) {
            throw new ViolationException(voter + " wrote an identity that cannot be decoded: " + e.getMessage());
        }
    }

    private void raise(Ballot ballot) {
        promised = ballot.isAbove(promised) ? ballot : promised;
    }

    private static Ballot ballotOf(JournalRecord entry) {
        return new Ballot(entry.round(), entry.node());
    }

    /** Removes the slots that are in a durable snapshot, and therefore chosen. */
    void onSnapshotSaved(long slot) {
        accepted.keySet().removeIf(each -> each <= slot);
    }

    /** Makes all entries up to now binding for the process that starts. */
    void onStarted() {
        promisedBefore = promised;
        acceptedBefore.clear();
        acceptedBefore.putAll(accepted);
    }

    /** Checks a message that the voter sends. */
    void onSend(Message message) {
        if (message instanceof Message.Promise promise) {
            requireNotBelow(promise.ballot(), "sends a promise for");
            requireReported(promise);
        } else if (message instanceof Message.Accepted vote) {
            requireNotBelow(vote.ballot(), "accepts a value under");
        } else if (message instanceof Message.Prepare prepare) {
            requireNotBelow(prepare.ballot(), "starts");
        }
    }

    private void requireNotBelow(Ballot ballot, String what) {
        if (ballot.isBelow(promisedBefore)) {
            throw new ViolationException(voter + " " + what + " ballot " + ballot + ", but promised " + promisedBefore
                    + " before its restart");
        }
    }

    private void requireReported(Message.Promise promise) {
        if (acceptedBefore.isEmpty()) {
            return;
        }
        Map<Long, Ballot> reported = new HashMap<>();
        for (Entry entry : promise.entries()) {
            reported.put(entry.slot(), entry.ballot());
        }
        acceptedBefore.forEach((slot, ballot) -> {
            boolean isOfThisPage =
                    slot >= promise.firstSlot() && (promise.nextSlot() == 0 || slot < promise.nextSlot());
            Ballot now = reported.get(slot);
            if (isOfThisPage && slot > promise.chosenUpTo() && (now == null || now.isBelow(ballot))) {
                throw new ViolationException(voter + " promises " + promise.ballot() + " and reports ballot " + now
                        + " for slot " + slot + ", but accepted " + ballot + " there before its restart");
            }
        });
    }
}
