package synod.replica.zab;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.MalformedBytesException;
import synod.kernel.Note;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Txn;
import synod.zab.Message;

/**
 * Holds NEWLEADER back until committed transactions have brought every ACL that a fuzzy snapshot lacks. NEWLEADER replaces the history of
 * this server, which must keep its old one, and with it its vote, if the leader fails first or lacks the ACL itself.
 *
 * <p>Apache's {@code LearnerHandler} sends those transactions before NEWLEADER since 3.5.5 (ZOOKEEPER-3104). Earlier releases send them
 * after it, without waiting for the answer. If they never come, {@code initLimit} ends the connection.
 */
final class PendingSync {
    private final Tree tree;
    private final DecodedTransactions decoded;
    private final Consumer<Note> notes;
    private @Nullable Message held;

    /** @param tree the received state, which this class completes */
    PendingSync(Tree tree, DecodedTransactions decoded, Consumer<Note> notes) {
        this.tree = tree;
        this.decoded = decoded;
        this.notes = notes;
    }

    /**
     * Takes a message after the snapshot, and returns those that the core may have now.
     *
     * @param isFull true if the transactions since the snapshot have reached their memory limit
     * @throws MalformedBytesException if the synchronization must start again
     */
    List<Message> take(Message message, boolean isFull) throws MalformedBytesException {
        if (message instanceof Message.NewLeader && !isComplete()) {
            held = message;
            notes.accept(new ZabReplicaNote.IncompleteState(UnresolvedAcls.firstIn(tree)));
            return List.of();
        }
        if (message instanceof Message.Commit commit) {
            onCommitted(commit.zxid());
        } else if (message instanceof Message.Inform inform) {
            onCommitted(inform.transaction().zxid());
        }
        Message newLeader = held;
        if (newLeader == null) {
            return List.of(message);
        }
        if (isFull || changesMembers(message)) {
            // NEWLEADER names the members, so it cannot move behind a change of them.
            throw new MalformedBytesException("the leader's snapshot still lacks an ACL, and "
                    + (isFull
                            ? "the transactions after it exceed the limit that follows from -Xmx"
                            : "the members change"));
        }
        return isComplete() ? List.of(message, newLeader) : List.of(message);
    }

    /** Returns true once the tree has all ACLs. Later messages then go directly to the core. */
    boolean isComplete() {
        return !UnresolvedAcls.areIn(tree);
    }

    private void onCommitted(long zxid) {
        Txn change = decoded.change(zxid);
        // The core stores only transactions after the snapshot, and a restart needs this one again.
        if (change != null && zxid > tree.lastZxid()) {
            UnresolvedAcls.resolve(tree, change);
        }
    }

    private static boolean changesMembers(Message message) {
        return (message instanceof Message.Proposal proposal
                        && proposal.transaction().members() != null)
                || (message instanceof Message.Inform inform
                        && inform.transaction().members() != null);
    }
}
