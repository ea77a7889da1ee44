package synod.commit.twophase;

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
import synod.commit.CommitNote.UnexplainedCommit;
import synod.commit.CommitRule;
import synod.commit.CountedEffects;
import synod.commit.Event.Begin;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.TransactionIdSet;
import synod.commit.Vote;
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.CommitOnePhase;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Request;
import synod.commit.twophase.Message.Voted;
import synod.commit.twophase.Record.Decision;
import synod.commit.twophase.Record.Members;
import synod.kernel.NodeId;

/** Coordinator of two-phase commit: collects the votes, decides, and sends the outcome until all have acknowledged it. */
final class Coordinator {
    private enum State {
        /** It has asked for votes and counts them. */
        PREPARING,
        /** It has asked the only participant to decide. */
        ONE_PHASE,
        /** It crashed after the members were durable and before the outcome was. It must write and send an abort. */
        INTERRUPTED,
        /** The outcome is durable, and some participants have not acknowledged it. */
        DECIDED
    }

    private static final class Transaction {
        final TransactionId id;
        final List<NodeId> members;
        final TreeMap<NodeId, Vote> votes = new TreeMap<>();
        final TreeSet<NodeId> unacknowledged = new TreeSet<>();
        State state;

        @Nullable
        Outcome outcome;

        boolean reportsToApplication;
        long deadline;
        int tries;

        Transaction(TransactionId id, List<NodeId> members, State state, long deadline) {
            this.id = id;
            this.members = members;
            this.state = state;
            this.deadline = deadline;
        }
    }

    private final long incarnation;
    private final TwoPhaseSettings settings;
    private final Presumption presumption;
    private final TreeMap<TransactionId, Transaction> open = new TreeMap<>();

    /**
     * Transactions of this incarnation that must not begin any more: they have ended, or a participant has received their
     * presumed outcome. Later incarnations refuse all transactions of earlier ones, so this set is not durable.
     */
    private final TransactionIdSet closed = new TransactionIdSet();

    Coordinator(long incarnation, TwoPhaseSettings settings) {
        this.incarnation = incarnation;
        this.settings = settings;
        this.presumption = settings.presumption();
    }

    /** Restores a transaction without an outcome. The first tick aborts it. */
    void restore(Members written, long now) {
        TransactionId id = written.transaction();
        open.put(id, new Transaction(id, written.members(), State.INTERRUPTED, now));
    }

    /** Restores a decision. The first tick sends it again. */
    void restore(Decision decision, long now) {
        TransactionId id = decision.transaction();
        open.remove(id);
        if (presumption.acknowledges(decision.outcome())) {
            Transaction transaction = new Transaction(id, decision.tell(), State.DECIDED, now);
            transaction.outcome = decision.outcome();
            transaction.unacknowledged.addAll(decision.tell());
            open.put(id, transaction);
        }
    }

    void restore(Record.Ended ended) {
        open.remove(ended.transaction());
    }

    /** Returns records that restore the current state, for a checkpoint. */
    List<Record> retained() {
        List<Record> records = new ArrayList<>();
        for (Transaction transaction : open.values()) {
            if (transaction.outcome != null) {
                records.add(new Decision(transaction.id, transaction.outcome, List.copyOf(transaction.unacknowledged)));
            } else if (presumption == Presumption.COMMIT && transaction.state != State.ONE_PHASE) {
                records.add(new Members(transaction.id, transaction.members));
            }
        }
        return records;
    }

    long deadline() {
        long earliest = Long.MAX_VALUE;
        for (Transaction transaction : open.values()) {
            earliest = Math.min(earliest, transaction.deadline);
        }
        return earliest;
    }

    void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        if (mayBegin(begin.transaction(), begin, out)) {
            if (begin.participants().size() == 1) {
                commitInOnePhase(now, begin.transaction(), begin.participants(), out);
                return;
            }
            Transaction transaction = begin(now, begin.transaction(), begin.participants(), out);
            transaction.reportsToApplication = true;
            ask(transaction, null, out);
        }
    }

    void onRequest(long now, NodeId from, Request request, CountedEffects<Message, Record> out) {
        if (!request.members().contains(from)) {
            out.note(new Ignored(request.transaction(), request, Reason.NOT_A_MEMBER));
        } else if (mayBegin(request.transaction(), request, out)) {
            Transaction transaction = begin(now, request.transaction(), request.members(), out);
            if (request.hasVoted()) {
                transaction.votes.put(from, Vote.YES);
                ask(transaction, from, out);
                decideWhenComplete(now, transaction, out);
            } else {
                ask(transaction, null, out);
            }
        }
    }

    /**
     * T6: a transaction must not begin if it has ended, if a participant has received its presumed outcome, or if its name
     * is from an earlier incarnation. Otherwise the late request of a participant that has aborted could count as a yes.
     */
    private boolean mayBegin(TransactionId id, Object request, CountedEffects<Message, Record> out) {
        Reason refusal = null;
        if (id.incarnation() != incarnation) {
            refusal = Reason.OLD_INCARNATION;
        } else if (open.containsKey(id)) {
            refusal = Reason.KNOWN;
        } else if (closed.contains(id)) {
            refusal = Reason.TOO_LATE;
        }
        if (refusal != null) {
            out.note(new Ignored(id, request, refusal));
        }
        return refusal == null;
    }

    private Transaction begin(long now, TransactionId id, List<NodeId> members, CountedEffects<Message, Record> out) {
        Transaction transaction =
                new Transaction(id, List.copyOf(members), State.PREPARING, now + settings.phaseTimeoutNanos());
        open.put(id, transaction);
        if (presumption == Presumption.COMMIT) {
            out.persist(new Members(id, transaction.members));
        }
        return transaction;
    }

    /** Lets the only participant decide. The coordinator writes no record, so it cannot contradict the participant. */
    private void commitInOnePhase(
            long now, TransactionId id, List<NodeId> members, CountedEffects<Message, Record> out) {
        Transaction transaction =
                new Transaction(id, List.copyOf(members), State.ONE_PHASE, now + settings.phaseTimeoutNanos());
        transaction.reportsToApplication = true;
        open.put(id, transaction);
        // Safe before the disk: this process promises nothing.
        out.sendAhead(members.get(0), new CommitOnePhase(id));
    }

    private void ask(Transaction transaction, @Nullable NodeId except, CountedEffects<Message, Record> out) {
        Prepare prepare = new Prepare(transaction.id, transaction.members);
        for (NodeId member : transaction.members) {
            if (member.equals(except)) {
                continue;
            }
            if (presumption == Presumption.COMMIT) {
                out.send(member, prepare);
            } else {
                // Safe before the disk: after a crash the transaction is aborted.
                out.sendAhead(member, prepare);
            }
        }
    }

    void onVoted(long now, NodeId from, Voted voted, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(voted.transaction());
        if (transaction == null) {
            Reason reason = voted.transaction().incarnation() == incarnation ? Reason.TOO_LATE : Reason.OLD_INCARNATION;
            out.note(new Ignored(voted.transaction(), voted, reason));
        } else if (!transaction.members.contains(from)) {
            out.note(new Ignored(voted.transaction(), voted, Reason.NOT_A_MEMBER));
        } else if (transaction.state != State.PREPARING) {
            out.note(new Ignored(voted.transaction(), voted, Reason.TOO_LATE));
        } else if (transaction.votes.putIfAbsent(from, voted.vote()) != null) {
            out.note(new Ignored(voted.transaction(), voted, Reason.DUPLICATE));
        } else {
            decideWhenComplete(now, transaction, out);
        }
    }

    private void decideWhenComplete(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        if (transaction.votes.containsValue(Vote.NO)) {
            abort(now, transaction, "a participant voted no", out);
        } else if (transaction.votes.size() == transaction.members.size()) {
            commit(now, transaction, out);
        }
    }

    private void commit(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        List<NodeId> changed = new ArrayList<>();
        for (NodeId member : transaction.members) {
            Vote vote = transaction.votes.get(member);
            if (vote == null || vote == Vote.NO) {
                throw CommitRule.T3.broken(transaction.id + " without a yes of " + member);
            }
            if (vote == Vote.YES) {
                changed.add(member);
            }
        }
        out.note(new DecisionMade(transaction.id, Outcome.COMMITTED, "all participants voted yes"));
        if (changed.isEmpty()) {
            end(transaction, presumption == Presumption.COMMIT, out);
            report(transaction, Result.COMMITTED, out);
            return;
        }
        conclude(now, transaction, Outcome.COMMITTED, changed, out);
    }

    private void abort(long now, Transaction transaction, String why, CountedEffects<Message, Record> out) {
        List<NodeId> mayBePrepared = new ArrayList<>(transaction.members);
        mayBePrepared.removeIf(member -> {
            Vote vote = transaction.votes.get(member);
            return vote == Vote.NO || vote == Vote.READ_ONLY;
        });
        out.note(new DecisionMade(transaction.id, Outcome.ABORTED, why));
        if (mayBePrepared.isEmpty()) {
            if (presumption == Presumption.COMMIT) {
                out.persist(new Decision(transaction.id, Outcome.ABORTED, List.of()));
            }
            end(transaction, presumption == Presumption.COMMIT, out);
            report(transaction, Result.ABORTED, out);
            return;
        }
        conclude(now, transaction, Outcome.ABORTED, mayBePrepared, out);
    }

    /** Writes the outcome, unless it is presumed, and then sends it. */
    private void conclude(
            long now,
            Transaction transaction,
            Outcome outcome,
            List<NodeId> tell,
            CountedEffects<Message, Record> out) {
        boolean isPresumed = !presumption.acknowledges(outcome);
        // With presumed commit there is a record of the members, and a commit must replace it.
        boolean isRecorded = !isPresumed || presumption == Presumption.COMMIT;
        if (isRecorded) {
            out.persist(new Decision(transaction.id, outcome, tell));
        }
        for (NodeId member : tell) {
            if (isRecorded) {
                out.send(member, new Decided(transaction.id, outcome));
            } else {
                // Safe before the disk: after a crash this outcome is presumed.
                out.sendAhead(member, new Decided(transaction.id, outcome));
            }
        }
        report(transaction, outcome == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED, out);
        if (isPresumed) {
            end(transaction, false, out);
            return;
        }
        transaction.state = State.DECIDED;
        transaction.outcome = outcome;
        transaction.unacknowledged.addAll(tell);
        transaction.tries = 0;
        transaction.deadline = now + settings.pauseNanos(0);
    }

    private void report(Transaction transaction, Result result, CountedEffects<Message, Record> out) {
        if (transaction.reportsToApplication) {
            out.deliver(new Report(transaction.id, result));
        }
    }

    private void end(Transaction transaction, boolean hasRecords, CountedEffects<Message, Record> out) {
        if (hasRecords) {
            out.persist(new Record.Ended(transaction.id));
        }
        open.remove(transaction.id);
        close(transaction.id);
        out.note(new Ended(transaction.id));
    }

    void onAcknowledged(NodeId from, Acknowledged acknowledged, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(acknowledged.transaction());
        if (transaction == null || transaction.state != State.DECIDED || !transaction.unacknowledged.remove(from)) {
            out.note(new Ignored(acknowledged.transaction(), acknowledged, Reason.DUPLICATE));
        } else if (transaction.unacknowledged.isEmpty()) {
            end(transaction, true, out);
        }
    }

    /** Returns true if the only participant of {@code id} was asked to decide and has not answered. */
    boolean isOnePhase(TransactionId id) {
        Transaction transaction = open.get(id);
        return transaction != null && transaction.state == State.ONE_PHASE;
    }

    /** Handles the decision of the only participant. */
    void onDecided(NodeId from, Decided decided, CountedEffects<Message, Record> out) {
        Transaction transaction = open.get(decided.transaction());
        if (transaction == null || transaction.state != State.ONE_PHASE || !transaction.members.contains(from)) {
            out.note(new Ignored(decided.transaction(), decided, Reason.TOO_LATE));
            return;
        }
        end(transaction, false, out);
        report(transaction, decided.outcome() == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED, out);
    }

    void onAsk(NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        TransactionId id = ask.transaction();
        Transaction transaction = open.get(id);
        if (transaction == null) {
            if (id.incarnation() > incarnation) {
                out.note(new UnexplainedCommit(id, from));
                return;
            }
            close(id);
            // Safe before the disk: the transaction cannot begin any more, so no record will contradict the answer.
            out.sendAhead(from, new Presumed(id, presumption.unknown()));
        } else if (transaction.outcome == null) {
            out.note(new Ignored(id, ask, Reason.UNDECIDED));
        } else {
            out.send(from, new Decided(id, transaction.outcome));
        }
    }

    void onTick(long now, CountedEffects<Message, Record> out) {
        for (Transaction transaction : List.copyOf(open.values())) {
            if (now < transaction.deadline) {
                continue;
            }
            switch (transaction.state) {
                case PREPARING -> abort(now, transaction, "votes are missing", out);
                case INTERRUPTED -> abort(now, transaction, "the coordinator crashed before its decision", out);
                case ONE_PHASE -> {
                    end(transaction, false, out);
                    report(transaction, Result.UNKNOWN, out);
                }
                case DECIDED -> resend(now, transaction, out);
            }
        }
    }

    private void resend(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        Outcome outcome = transaction.outcome;
        if (outcome == null) {
            throw CommitRule.T5.broken(transaction.id + " is decided without an outcome");
        }
        for (NodeId member : transaction.unacknowledged) {
            out.send(member, new Decided(transaction.id, outcome));
        }
        transaction.tries++;
        transaction.deadline = now + settings.pauseNanos(transaction.tries);
    }

    private void close(TransactionId id) {
        if (id.incarnation() == incarnation) {
            closed.add(id);
        }
    }

    /** Returns the oldest open transaction, or null. */
    @Nullable
    TransactionId oldestOpen() {
        return open.isEmpty() ? null : open.firstKey();
    }

    /** Forgets transactions that have ended everywhere. An earlier incarnation may have lost its own record of the end. */
    void forgetBelow(TransactionId mark) {
        open.subMap(TransactionId.first(mark.origin()), mark).clear();
        closed.dropBelow(mark);
    }

    /** Returns a line for each open transaction. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Transaction transaction : open.values()) {
            String state = switch (transaction.state) {
                case PREPARING -> "preparing, votes " + transaction.votes;
                case ONE_PHASE -> "waits for the decision of " + transaction.members;
                case INTERRUPTED -> "interrupted before its decision";
                case DECIDED -> transaction.outcome + ", not acknowledged by " + transaction.unacknowledged;
            };
            lines.add(transaction.id + " coordinator: " + state);
        }
        return lines;
    }
}
