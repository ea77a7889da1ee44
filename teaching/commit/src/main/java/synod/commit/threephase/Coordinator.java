package synod.commit.threephase;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.DecisionMade;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitRule;
import synod.commit.CountedEffects;
import synod.commit.Event.Begin;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Ask;
import synod.commit.threephase.Message.Decided;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Prepare;
import synod.commit.threephase.Message.Voted;
import synod.commit.threephase.Record.AllYes;
import synod.commit.threephase.Record.Asked;
import synod.commit.threephase.Record.Decision;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Coordinator of three-phase commit. If it fails, the participants finish the transaction without it. */
final class Coordinator {
    private enum State {
        WAITING,
        PRE_COMMITTING,
        /** The participants may have decided without it. It asks them. */
        UNSURE,
        DECIDED
    }

    private static final class Transaction {
        final TransactionId id;
        final List<NodeId> members;
        final TreeMap<NodeId, Vote> votes = new TreeMap<>();
        final TreeSet<NodeId> preCommitted = new TreeSet<>();
        State state;

        @Nullable
        Outcome outcome;

        boolean reportsToApplication;
        long deadline;

        Transaction(TransactionId id, List<NodeId> members, State state, long deadline) {
            this.id = id;
            this.members = members;
            this.state = state;
            this.deadline = deadline;
        }
    }

    private final long incarnation;
    private final ThreePhaseSettings settings;
    private final TreeMap<TransactionId, Transaction> transactions = new TreeMap<>();
    private final TreeSet<NodeId> suspected = new TreeSet<>();

    Coordinator(long incarnation, ThreePhaseSettings settings) {
        this.incarnation = incarnation;
        this.settings = settings;
    }

    /** Returns the number of the coordinator's own attempt, which is below all elections. */
    static Ballot first(TransactionId id) {
        return new Ballot(0, id.origin().value());
    }

    /** Restores a transaction that no participant can have committed. The first tick aborts it. */
    void restore(Asked asked, long now) {
        TransactionId id = asked.transaction();
        transactions.put(id, new Transaction(id, asked.members(), State.WAITING, now));
    }

    /** Restores a transaction that the participants may have committed or aborted. The first tick asks them. */
    void restore(AllYes allYes, long now) {
        TransactionId id = allYes.transaction();
        transactions.put(id, new Transaction(id, allYes.members(), State.UNSURE, now));
    }

    void restore(Decision decision) {
        Transaction transaction = transactions.computeIfAbsent(
                decision.transaction(), missing -> new Transaction(missing, List.of(), State.DECIDED, Long.MAX_VALUE));
        transaction.state = State.DECIDED;
        transaction.outcome = decision.outcome();
        transaction.deadline = Long.MAX_VALUE;
    }

    long deadline() {
        long earliest = Long.MAX_VALUE;
        for (Transaction transaction : transactions.values()) {
            earliest = Math.min(earliest, transaction.deadline);
        }
        return earliest;
    }

    void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        TransactionId id = begin.transaction();
        if (id.incarnation() != incarnation || transactions.containsKey(id)) {
            out.note(new Ignored(id, begin, id.incarnation() == incarnation ? Reason.KNOWN : Reason.OLD_INCARNATION));
            return;
        }
        List<NodeId> members = List.copyOf(begin.participants());
        Transaction transaction = new Transaction(id, members, State.WAITING, now + settings.phaseTimeoutNanos());
        transaction.reportsToApplication = true;
        transactions.put(id, transaction);
        out.persist(new Asked(id, members));
        for (NodeId member : members) {
            out.send(member, new Prepare(id, members));
        }
    }

    void onVoted(long now, NodeId from, Voted voted, CountedEffects<Message, Record> out) {
        Transaction transaction = transactions.get(voted.transaction());
        if (transaction == null || transaction.state != State.WAITING || !transaction.members.contains(from)) {
            out.note(new Ignored(voted.transaction(), voted, Reason.TOO_LATE));
            return;
        }
        transaction.votes.put(from, voted.vote());
        if (voted.vote() == Vote.NO) {
            decide(transaction, Outcome.ABORTED, "a participant voted no", out);
        } else if (transaction.votes.size() == transaction.members.size()) {
            preCommit(now, transaction, out);
        }
    }

    private void preCommit(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        if (!transaction.votes.keySet().containsAll(transaction.members) || transaction.votes.containsValue(Vote.NO)) {
            throw CommitRule.AC3.broken(transaction.id + " is pre-committed after " + transaction.votes);
        }
        transaction.state = State.PRE_COMMITTING;
        transaction.deadline = now + settings.phaseTimeoutNanos();
        out.persist(new AllYes(transaction.id, transaction.members));
        for (NodeId member : transaction.members) {
            out.send(member, new PreCommit(transaction.id, first(transaction.id)));
        }
    }

    void onAcknowledged(NodeId from, Acknowledged acknowledged, CountedEffects<Message, Record> out) {
        Transaction transaction = transactions.get(acknowledged.transaction());
        if (transaction == null
                || transaction.state != State.PRE_COMMITTING
                || !acknowledged.election().equals(first(transaction.id))
                || acknowledged.phase() != Phase.PRE_COMMITTED) {
            out.note(new Ignored(acknowledged.transaction(), acknowledged, Reason.TOO_LATE));
            return;
        }
        transaction.preCommitted.add(from);
        commitWhenAcknowledged(transaction, out);
    }

    private void commitWhenAcknowledged(Transaction transaction, CountedEffects<Message, Record> out) {
        boolean isEnough = switch (settings.variant()) {
            case TEXTBOOK -> transaction.preCommitted.size() == transaction.members.size();
            case SKEEN -> {
                TreeSet<NodeId> missing = new TreeSet<>(transaction.members);
                missing.removeAll(transaction.preCommitted);
                missing.removeAll(suspected);
                yield missing.isEmpty() && !transaction.preCommitted.isEmpty();
            }
            case QUORUM, E3PC ->
                transaction.preCommitted.size() >= ThreePhaseSettings.quorum(transaction.members.size());
        };
        if (isEnough) {
            decide(transaction, Outcome.COMMITTED, "pre-committed: " + transaction.preCommitted, out);
        }
    }

    private void decide(Transaction transaction, Outcome outcome, String why, CountedEffects<Message, Record> out) {
        out.note(new DecisionMade(transaction.id, outcome, why));
        learnt(transaction, outcome, out);
        for (NodeId member : transaction.members) {
            out.send(member, new Decided(transaction.id, outcome));
        }
    }

    private static void learnt(Transaction transaction, Outcome outcome, CountedEffects<Message, Record> out) {
        transaction.state = State.DECIDED;
        transaction.outcome = outcome;
        transaction.deadline = Long.MAX_VALUE;
        out.persist(new Decision(transaction.id, outcome));
        if (transaction.reportsToApplication) {
            out.deliver(new Report(transaction.id, outcome == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED));
        }
    }

    /** Handles an outcome that the participants have decided without the coordinator. */
    void onDecided(NodeId from, Decided decided, CountedEffects<Message, Record> out) {
        Transaction transaction = transactions.get(decided.transaction());
        if (transaction == null) {
            out.note(new Ignored(decided.transaction(), decided, Reason.UNKNOWN));
        } else if (transaction.outcome == null) {
            learnt(transaction, decided.outcome(), out);
        } else if (transaction.outcome != decided.outcome()
                && settings.variant().needsQuorum()) {
            throw CommitRule.T8.broken(
                    transaction.id + " is " + transaction.outcome + " here, but " + decided.outcome() + " at " + from);
        }
    }

    void onAsk(NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        Transaction transaction = transactions.get(ask.transaction());
        if (transaction != null && transaction.outcome != null) {
            out.send(from, new Decided(transaction.id, transaction.outcome));
        } else {
            out.note(new Ignored(ask.transaction(), ask, transaction == null ? Reason.UNKNOWN : Reason.UNDECIDED));
        }
    }

    void onSuspected(NodeId process, CountedEffects<Message, Record> out) {
        suspected.add(process);
        if (settings.variant() != ThreePhaseVariant.SKEEN) {
            return;
        }
        for (Transaction transaction : List.copyOf(transactions.values())) {
            if (!transaction.members.contains(process)) {
                continue;
            }
            if (transaction.state == State.WAITING) {
                decide(transaction, Outcome.ABORTED, process + " crashed", out);
            } else if (transaction.state == State.PRE_COMMITTING) {
                commitWhenAcknowledged(transaction, out);
            }
        }
    }

    void onTrusted(NodeId process) {
        suspected.remove(process);
    }

    void onTick(long now, CountedEffects<Message, Record> out) {
        for (Transaction transaction : List.copyOf(transactions.values())) {
            if (now < transaction.deadline) {
                continue;
            }
            switch (transaction.state) {
                case WAITING -> decide(transaction, Outcome.ABORTED, "votes are missing", out);
                case PRE_COMMITTING -> onMissingAcknowledgements(now, transaction, out);
                case UNSURE -> askMembers(now, transaction, out);
                case DECIDED -> transaction.deadline = Long.MAX_VALUE;
            }
        }
    }

    private void onMissingAcknowledgements(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        switch (settings.variant()) {
            case TEXTBOOK -> decide(transaction, Outcome.ABORTED, "acknowledgements are missing", out);
            // This variant assumes that a silent process has crashed.
            case SKEEN -> {
                transaction.deadline = now + settings.phaseTimeoutNanos();
                if (!transaction.preCommitted.isEmpty()) {
                    decide(transaction, Outcome.COMMITTED, "the others do not answer", out);
                }
            }
            case QUORUM, E3PC -> {
                transaction.state = State.UNSURE;
                askMembers(now, transaction, out);
            }
        }
    }

    private void askMembers(long now, Transaction transaction, CountedEffects<Message, Record> out) {
        transaction.deadline = now + settings.phaseTimeoutNanos();
        for (NodeId member : transaction.members) {
            // Safe before the disk: a question promises nothing.
            out.sendAhead(member, new Ask(transaction.id));
        }
    }

    boolean knows(TransactionId id) {
        return transactions.containsKey(id);
    }

    /** Returns the oldest transaction without an outcome, or null. */
    @Nullable
    TransactionId oldestOpen() {
        for (Transaction transaction : transactions.values()) {
            if (transaction.outcome == null) {
                return transaction.id;
            }
        }
        return null;
    }

    /** Forgets transactions that have ended everywhere. An earlier incarnation may have lost its own record of the end. */
    void forgetBelow(TransactionId mark) {
        transactions.subMap(TransactionId.first(mark.origin()), mark).clear();
    }

    List<Record> retained() {
        List<Record> records = new ArrayList<>();
        for (Transaction transaction : transactions.values()) {
            switch (transaction.state) {
                case WAITING -> records.add(new Asked(transaction.id, transaction.members));
                case PRE_COMMITTING, UNSURE -> records.add(new AllYes(transaction.id, transaction.members));
                case DECIDED -> {
                    if (transaction.outcome != null) {
                        records.add(new Decision(transaction.id, transaction.outcome));
                    }
                }
            }
        }
        return records;
    }

    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Transaction transaction : transactions.values()) {
            String state = transaction.outcome != null
                    ? transaction.outcome.name().toLowerCase(Locale.ROOT)
                    : transaction.state.name().toLowerCase(Locale.ROOT).replace('_', '-');
            lines.add(transaction.id + " coordinator: " + state);
        }
        return lines;
    }
}
