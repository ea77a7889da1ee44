package synod.sim.commit;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Result;
import synod.commit.CommitRule;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.kernel.NodeId;

/**
 * Independent checker of the rules AC1 to AC4. It records the votes, outcomes and reports of all transactions, also across
 * restarts, and checks the rules after each of them.
 */
public final class OutcomeChecker {
    private static final class Transaction {
        List<NodeId> members = List.of();
        final TreeMap<NodeId, Vote> votes = new TreeMap<>();
        final TreeMap<NodeId, Outcome> outcomes = new TreeMap<>();

        @Nullable
        Result reported;

        boolean hasBegun;

        /** True while participants can still join. */
        boolean isOpen;

        final TreeSet<NodeId> enlisted = new TreeSet<>();

        /** Returns true if {@code node} has worked for this transaction, but is not a participant. */
        boolean isOutsider(NodeId node) {
            return isJoined && !isOpen && !members.contains(node);
        }

        /** True if the participants joined one by one. */
        boolean isJoined;
    }

    private final TreeMap<TransactionId, Transaction> transactions = new TreeMap<>();

    void began(TransactionId transaction, List<NodeId> members) {
        Transaction state = of(transaction);
        state.hasBegun = true;
        state.members = members;
    }

    void opened(TransactionId transaction) {
        Transaction state = of(transaction);
        state.isOpen = true;
        state.isJoined = true;
    }

    /** Records that the registrar has added {@code member}. */
    void enlisted(TransactionId transaction, NodeId member) {
        Transaction state = of(transaction);
        state.enlisted.add(member);
        checkEnlisted(transaction, state);
    }

    /** Records the final list of participants of an opened transaction. */
    void closed(TransactionId transaction, List<NodeId> members) {
        Transaction state = of(transaction);
        state.isOpen = false;
        began(transaction, members);
        checkEnlisted(transaction, state);
        for (NodeId node : List.copyOf(state.outcomes.keySet())) {
            if (state.isOutsider(node)) {
                requireUndone(transaction, node, state.outcomes.remove(node));
            }
        }
    }

    private static void checkEnlisted(TransactionId transaction, Transaction state) {
        if (!state.isOpen && !state.members.containsAll(state.enlisted)) {
            throw CommitRule.AC3.broken(
                    transaction + ": " + state.enlisted + " were enlisted, but the participants are " + state.members);
        }
    }

    private static void requireUndone(TransactionId transaction, NodeId node, @Nullable Outcome outcome) {
        if (outcome == Outcome.COMMITTED) {
            throw CommitRule.AC3.broken(transaction + " is committed at " + node + ", which is not a participant");
        }
    }

    void voted(TransactionId transaction, NodeId member, Vote vote) {
        of(transaction).votes.put(member, vote);
    }

    /** Records the outcome at a participant. */
    void concluded(TransactionId transaction, NodeId member, Outcome outcome) {
        Transaction state = of(transaction);
        if (state.isOutsider(member)) {
            requireUndone(transaction, member, outcome);
            return;
        }
        Outcome former = state.outcomes.put(member, outcome);
        if (former != null && former != outcome) {
            throw CommitRule.AC2.broken(transaction + " at " + member + ": " + former + ", then " + outcome);
        }
        state.outcomes.forEach((other, theirs) -> {
            if (theirs != outcome) {
                throw CommitRule.AC1.broken(transaction + ": " + member + " " + outcome + ", " + other + " " + theirs);
            }
        });
        if (outcome == Outcome.COMMITTED) {
            checkVotes(transaction, state);
        }
        checkReport(transaction, state);
    }

    /** Records the result for the application. */
    void reported(TransactionId transaction, Result result) {
        Transaction state = of(transaction);
        state.reported = result;
        if (result == Result.COMMITTED) {
            checkVotes(transaction, state);
        }
        checkReport(transaction, state);
    }

    private static void checkVotes(TransactionId transaction, Transaction state) {
        if (!state.hasBegun) {
            throw CommitRule.AC3.broken(transaction + " is committed without a request");
        }
        for (NodeId member : state.members) {
            Vote vote = state.votes.get(member);
            if (vote == null || vote == Vote.NO) {
                throw CommitRule.AC3.broken(transaction + " is committed, but the vote of " + member + " is " + vote);
            }
        }
    }

    private static void checkReport(TransactionId transaction, Transaction state) {
        Result told = state.reported;
        if (told == null || told == Result.UNKNOWN) {
            return;
        }
        Outcome meant = told == Result.COMMITTED ? Outcome.COMMITTED : Outcome.ABORTED;
        state.outcomes.forEach((member, outcome) -> {
            if (outcome != meant) {
                throw CommitRule.AC1.broken(transaction + ": " + member + " " + outcome + ", reported " + told);
            }
        });
    }

    /** Returns the outcome at {@code member}, or null if there is none yet. */
    public @Nullable Outcome outcome(TransactionId transaction, NodeId member) {
        return of(transaction).outcomes.get(member);
    }

    /** Returns the latest result for the application, or null. */
    public @Nullable Result report(TransactionId transaction) {
        return of(transaction).reported;
    }

    /** Returns the vote of {@code member}, or null. */
    public @Nullable Vote vote(TransactionId transaction, NodeId member) {
        return of(transaction).votes.get(member);
    }

    /** Returns the outcomes at all participants. */
    public Set<Outcome> outcomes(TransactionId transaction) {
        return new TreeSet<>(of(transaction).outcomes.values());
    }

    private Transaction of(TransactionId transaction) {
        return transactions.computeIfAbsent(transaction, id -> new Transaction());
    }
}
