package synod.commit.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.DecisionMade;
import synod.commit.CommitNote.Ended;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitRule;
import synod.commit.CountedEffects;
import synod.commit.Event.Begin;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Decided;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Held;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.Message.Refused;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Leader of Paxos Commit. In ballot 0 the participants propose for themselves, and the leader only counts. If a vote is
 * missing, the leader finishes all instances in a ballot of its own. Several processes may lead at the same time, because
 * ballots keep this safe. A leader has no durable data.
 */
final class Leader {
    private enum State {
        /** The participants propose in ballot 0, and the acceptors report to the leader. */
        LISTENING,
        /** Phase 1 in a ballot of its own. */
        PREPARING,
        /** Phase 2 in a ballot of its own. */
        ACCEPTING,
        /** The outcome is known; some participants have not acknowledged it. */
        DECIDED
    }

    private static final class Transaction {
        final TransactionId id;
        final List<NodeId> members;
        final Tally tally;
        final TreeMap<NodeId, Promise> promises = new TreeMap<>();
        final TreeSet<NodeId> unacknowledged = new TreeSet<>();
        State state = State.LISTENING;
        Ballot ballot = Ballot.ZERO;
        long seenRound;

        @Nullable
        Outcome outcome;

        boolean reportsToApplication;
        long deadline;
        int tries;

        Transaction(TransactionId id, List<NodeId> members, int quorum) {
            this.id = id;
            this.members = members;
            this.tally = new Tally(members, quorum);
        }
    }

    /** The lowest bits of a round are the leader's incarnation. So no ballot is used again after a restart. */
    private static final int INCARNATION_BITS = 24;

    private final NodeId self;
    private final PaxosCommitSettings settings;
    private final long incarnation;
    private final TreeMap<TransactionId, Transaction> open = new TreeMap<>();

    Leader(NodeId self, long incarnation, PaxosCommitSettings settings) {
        this.self = self;
        this.settings = settings;
        if (incarnation < 1 || incarnation >= 1L << INCARNATION_BITS) {
            throw new IllegalArgumentException(
                    "an incarnation must be 1 to 2^" + INCARNATION_BITS + " - 1, not " + incarnation);
        }
        this.incarnation = incarnation;
    }

    long deadline() {
        long earliest = Long.MAX_VALUE;
        for (Transaction transaction : open.values()) {
            earliest = Math.min(earliest, transaction.deadline);
        }
        return earliest;
    }

    void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        if (open.containsKey(begin.transaction())) {
            out.note(new Ignored(begin.transaction(), begin, Reason.KNOWN));
            return;
        }
        Transaction transaction = listen(now, begin.transaction(), begin.participants());
        transaction.reportsToApplication = true;
        ask(transaction, null, out);
    }

    /** The first participant has proposed, and the leader asks the others. */
    void onRequest(long now, NodeId from, TransactionId id, List<NodeId> members, CountedEffects<Message, Record> out) {
        if (!open.containsKey(id)) {
            ask(listen(now, id, members), from, out);
        }
    }

    private Transaction listen(long now, TransactionId id, List<NodeId> members) {
        Transaction transaction = new Transaction(id, List.copyOf(members), settings.quorum());
        transaction.deadline = now + settings.phaseTimeoutNanos();
        open.put(id, transaction);
        return transaction;
    }

    private static void ask(Transaction transaction, @Nullable NodeId except, CountedEffects<Message, Record> out) {
        for (NodeId member : transaction.members) {
            if (!member.equals(except)) {
                // Safe before the disk: a question promises nothing.
                out.sendAhead(member, new Prepare(transaction.id, transaction.members));
            }
        }
    }

    /** P2: a participant will propose nothing. The leader finishes its instance. */
    void onDeclined(long now, NodeId from, TransactionId id, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(id);
        if (transaction == null || transaction.state != State.LISTENING) {
            out.note(new Ignored(id, "declined by " + from, Reason.TOO_LATE));
        } else {
            prepare(now, 0, transaction, out);
        }
    }

    /** Answers a participant in doubt, or starts to lead its transaction. */
    void onAsk(long now, NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(ask.transaction());
        if (transaction == null) {
            lead(now, ask.transaction(), ask.members(), out);
        } else if (transaction.outcome != null) {
            // Safe before the disk: a quorum has chosen the outcome.
            out.sendAhead(from, new Decided(transaction.id, transaction.outcome));
        } else {
            out.note(new Ignored(transaction.id, ask, Reason.UNDECIDED));
        }
    }

    /** Leads a transaction, unless this process already does. Every process may lead. */
    void lead(long now, TransactionId id, List<NodeId> members, CountedEffects<Message, Record> out) {
        if (!open.containsKey(id)) {
            prepare(now, 0, listen(now, id, members), out);
        }
    }

    /** Starts phase 1 for all instances. */
    private void prepare(long now, long coin, Transaction transaction, CountedEffects<Message, Record> out) {
        long beyond = Math.max(transaction.seenRound, transaction.ballot.round()) >>> INCARNATION_BITS;
        transaction.ballot = new Ballot((beyond + 1) << INCARNATION_BITS | incarnation, self.value());
        transaction.state = State.PREPARING;
        transaction.promises.clear();
        transaction.deadline = now + settings.phaseTimeoutNanos() + settings.pauseNanos(transaction.tries, coin);
        transaction.tries++;
        for (NodeId acceptor : settings.acceptors()) {
            // Safe before the disk: no other incarnation uses this ballot.
            out.sendAhead(acceptor, new Lead(transaction.id, transaction.members, transaction.ballot));
        }
    }

    void onPromise(NodeId acceptor, Promise promise, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(promise.transaction());
        if (transaction == null
                || transaction.state != State.PREPARING
                || !promise.ballot().equals(transaction.ballot)) {
            out.note(new Ignored(promise.transaction(), promise, Reason.TOO_LATE));
            return;
        }
        transaction.promises.put(acceptor, promise);
        if (transaction.promises.size() >= settings.quorum()) {
            propose(transaction, out);
        }
    }

    /** Starts phase 2 for all instances (P3). */
    private void propose(Transaction transaction, CountedEffects<Message, Record> out) {
        List<Held> proposals = new ArrayList<>();
        for (NodeId member : transaction.members) {
            Held highest = highest(transaction, member);
            boolean isPrepared = highest != null && highest.isPrepared();
            proposals.add(new Held(member, transaction.ballot, isPrepared));
        }
        requireReported(transaction, proposals);
        transaction.state = State.ACCEPTING;
        for (NodeId acceptor : settings.acceptors()) {
            // Safe before the disk: the proposals follow from the acceptors' promises.
            out.sendAhead(acceptor, new Accept(transaction.id, transaction.members, proposals));
        }
    }

    private static @Nullable Held highest(Transaction transaction, NodeId member) {
        Held highest = null;
        for (Promise promise : transaction.promises.values()) {
            for (Held held : promise.accepted()) {
                if (held.member().equals(member)
                        && (highest == null || held.ballot().isAbove(highest.ballot()))) {
                    highest = held;
                }
            }
        }
        return highest;
    }

    /** P3: checks that an acceptor has reported each value <i>prepared</i>. */
    private static void requireReported(Transaction transaction, List<Held> proposals) {
        for (Held proposal : proposals) {
            boolean isReported = transaction.promises.values().stream()
                    .flatMap(promise -> promise.accepted().stream())
                    .anyMatch(held -> held.member().equals(proposal.member()) && held.isPrepared());
            if (proposal.isPrepared() && !isReported) {
                throw CommitRule.P3.broken(proposal + " after " + transaction.promises);
            }
        }
    }

    void onRefused(long now, Refused refused, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(refused.transaction());
        if (transaction == null || !refused.ballot().equals(transaction.ballot)) {
            out.note(new Ignored(refused.transaction(), refused, Reason.TOO_LATE));
        } else {
            // Wait for the deadline before the next ballot. Otherwise two leaders could interrupt each other forever.
            transaction.seenRound =
                    Math.max(transaction.seenRound, refused.promised().round());
        }
    }

    void onAccepted(long now, NodeId acceptor, Accepted accepted, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(accepted.transaction());
        if (transaction == null || transaction.outcome != null) {
            out.note(new Ignored(accepted.transaction(), accepted, Reason.TOO_LATE));
            return;
        }
        transaction.tally.count(acceptor, accepted.accepted());
        Outcome outcome = transaction.tally.outcome();
        if (outcome != null) {
            decided(now, transaction, outcome, out);
        }
    }

    private void decided(long now, Transaction transaction, Outcome outcome, CountedEffects<Message, Record> out) {
        // If the acceptors notify the participants, these learn the outcome as early as this process.
        boolean isKnown = settings.notifiesMembers() && transaction.state == State.LISTENING;
        transaction.state = State.DECIDED;
        transaction.outcome = outcome;
        transaction.unacknowledged.addAll(transaction.members);
        transaction.tries = 0;
        out.note(new DecisionMade(transaction.id, outcome, transaction.tally.toString()));
        if (isKnown) {
            transaction.deadline = now + settings.pauseNanos(0, 0);
        } else {
            tell(now, 0, transaction, outcome, out);
        }
        if (transaction.reportsToApplication) {
            out.deliver(new Report(transaction.id, outcome == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED));
        }
    }

    private void tell(
            long now, long coin, Transaction transaction, Outcome outcome, CountedEffects<Message, Record> out) {
        for (NodeId member : transaction.unacknowledged) {
            // Safe before the disk: a quorum has chosen the outcome.
            out.sendAhead(member, new Decided(transaction.id, outcome));
        }
        transaction.deadline = now + settings.pauseNanos(transaction.tries, coin);
        transaction.tries++;
    }

    /** P7: counts acknowledgements. This process can learn the outcome from the first one. */
    void onAcknowledged(long now, NodeId from, Acknowledged acknowledged, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(acknowledged.transaction());
        if (transaction == null) {
            out.note(new Ignored(acknowledged.transaction(), acknowledged, Reason.TOO_LATE));
            return;
        }
        if (transaction.outcome == null) {
            transaction.state = State.DECIDED;
            transaction.outcome = acknowledged.outcome();
            transaction.unacknowledged.addAll(transaction.members);
            transaction.tries = 0;
            transaction.deadline = now + settings.pauseNanos(0, 0);
            if (transaction.reportsToApplication) {
                out.deliver(new Report(
                        transaction.id,
                        acknowledged.outcome() == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED));
            }
        }
        transaction.unacknowledged.remove(from);
        if (transaction.unacknowledged.isEmpty()) {
            end(transaction, out);
        }
    }

    private void end(Transaction transaction, CountedEffects<Message, Record> out) {
        open.remove(transaction.id);
        out.note(new Ended(transaction.id));
        for (NodeId acceptor : settings.acceptors()) {
            // Safe before the disk: the acknowledgements remain valid.
            out.sendAhead(acceptor, new Forget(transaction.id));
        }
    }

    /** Forgets a transaction that has already ended according to an acceptor. */
    void onForget(TransactionId id) {
        open.remove(id);
    }

    void onTick(long now, long coin, CountedEffects<Message, Record> out) {
        for (Transaction transaction : List.copyOf(open.values())) {
            if (now < transaction.deadline) {
                continue;
            }
            if (transaction.outcome != null) {
                tell(now, coin, transaction, transaction.outcome, out);
            } else {
                prepare(now, coin, transaction, out);
            }
        }
    }

    /** Returns true if this process leads {@code id}. */
    boolean isLeading(TransactionId id) {
        return open.containsKey(id);
    }

    /** Returns true if this process leads {@code id} and {@code node} is a participant of it. */
    boolean hasMember(TransactionId id, NodeId node) {
        Transaction transaction = open.get(id);
        return transaction != null && transaction.members.contains(node);
    }

    /** Returns the oldest transaction of {@code origin} without a known outcome, or null. */
    @Nullable
    TransactionId oldestUndecided(NodeId origin) {
        for (Transaction transaction : open.values()) {
            if (transaction.outcome == null && transaction.id.origin().equals(origin)) {
                return transaction.id;
            }
        }
        return null;
    }

    /** Forgets transactions that have ended everywhere: no participant needs their outcome. */
    void forgetBelow(TransactionId mark) {
        open.subMap(TransactionId.first(mark.origin()), mark).clear();
    }

    /** Returns a line for each transaction. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Transaction transaction : open.values()) {
            String state = switch (transaction.state) {
                case LISTENING -> "waits for ballot 0, " + transaction.tally;
                case PREPARING -> "prepares " + transaction.ballot + ", promised by " + transaction.promises.keySet();
                case ACCEPTING -> "proposes under " + transaction.ballot + ", " + transaction.tally;
                case DECIDED -> transaction.outcome + ", not acknowledged by " + transaction.unacknowledged;
            };
            lines.add(transaction.id + " leader: " + state);
        }
        return lines;
    }
}
