package synod.commit.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.NodeId;

/**
 * List of the participants of open transactions, which join one by one (Gray and Lamport, section 5). Only the origin of a
 * transaction keeps its list, and closes it once. A later incarnation cannot close it differently, because the transaction
 * id contains the incarnation. The list is not durable: if the registrar crashes earlier, the participants have not voted
 * and abort. After the end of the list every message contains it.
 *
 * <p>The paper lets a Paxos instance choose the list. That would save the work of a crashed registrar, but the application in the same
 * process has crashed too.
 */
final class Registrar {
    private final TreeMap<TransactionId, TreeSet<NodeId>> open = new TreeMap<>();

    /** Lets participants join. This has no effect on an open transaction. */
    void open(TransactionId id) {
        open.computeIfAbsent(id, absent -> new TreeSet<>());
    }

    /** Adds a participant, and returns false if the transaction is not open. */
    boolean join(TransactionId id, NodeId participant) {
        TreeSet<NodeId> members = open.get(id);
        if (members == null) {
            return false;
        }
        members.add(participant);
        return true;
    }

    /** Closes the list and returns it in ascending order, or returns null if the transaction is not open. */
    @Nullable
    List<NodeId> close(TransactionId id) {
        TreeSet<NodeId> members = open.remove(id);
        return members == null ? null : new ArrayList<>(members);
    }

    /** Returns the oldest open transaction, or null. */
    @Nullable
    TransactionId oldest() {
        return open.isEmpty() ? null : open.firstKey();
    }

    /** Returns a line for each transaction. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        open.forEach((id, members) -> lines.add(id + " registrar: open, " + members));
        return lines;
    }
}
