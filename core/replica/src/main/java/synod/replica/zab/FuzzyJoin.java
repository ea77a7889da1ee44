package synod.replica.zab;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.wire.quorum.ElectionMessage;
import synod.service.zookeeper.tree.QuotaRecount;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.wire.zookeeper.OrderedTransaction;
import synod.zab.ServerState;
import synod.zab.Zab;

/**
 * Completes the state from a leader of Apache ZooKeeper with the transactions until UPTODATE. A learner cannot tell the end of the fuzzy
 * range earlier: Apache's {@code LearnerHandler} queues NEWLEADER after the snapshot since 3.6 (ZOOKEEPER-3104), but before it in 3.5.
 */
final class FuzzyJoin {
    private final Zab core;
    private final ZabStorage storage;
    private final long retryNanos;
    private final Consumer<Note> notes;

    /** The members whose last vote came from Synod, which sends exact snapshots. */
    private final Set<NodeId> exact = new TreeSet<>();

    private boolean isChecked;
    private @Nullable QuotaRecount recount;
    private @Nullable NodeId avoided;
    private long avoidedUntil;

    /** @param retryNanos the time before a leader with an incomplete tree has to send it again */
    FuzzyJoin(Zab core, ZabStorage storage, long retryNanos, Consumer<Note> notes) {
        this.core = core;
        this.storage = storage;
        this.retryNanos = retryNanos;
        this.notes = notes;
    }

    /** Takes a vote. Returns false if it would lead back to the sender of an incomplete tree too early. */
    boolean admitsVote(NodeId from, ElectionMessage.Vote vote, long now) {
        if (vote.tag() != null && core.newestMembers().membership().contains(from)) {
            exact.add(from);
        } else {
            exact.remove(from);
        }
        return !from.equals(avoided)
                || now >= avoidedUntil
                || vote.notification().state() != ServerState.LEADING;
    }

    /** The state of the leader has replaced that of this server. */
    void onReplaced(Tree tree) {
        isChecked = false;
        NodeId leader = core.leader();
        recount = leader != null && exact.contains(leader) ? null : new QuotaRecount(tree);
        // The disk has the leader's bytes. They lack the corrected usage, and older releases refuse their unknown ACLs.
        if (UnresolvedAcls.areIn(tree) || (recount != null && !recount.isComplete())) {
            storage.want();
        }
        if (recount != null) {
            recount.newer();
        }
    }

    void beforeApplying(OrderedTransaction transaction) {
        if (recount != null) {
            recount.before(transaction.change());
        }
    }

    /** Completes the tree unless a synchronization is running. Returns false if the history is useless, because it lacks an ACL. */
    boolean complete(Tree tree, long now) {
        if (core.isServing()) {
            recount = null;
        } else if (core.state() == ServerState.FOLLOWING || core.state() == ServerState.OBSERVING) {
            return true;
        }
        if (isChecked) {
            return true;
        }
        isChecked = true;
        if (!UnresolvedAcls.areIn(tree)) {
            return true;
        }
        try {
            FuzzySnapshot.resolveAcls(tree, core.undelivered());
            storage.want();
            return true;
        } catch (MalformedBytesException e) {
            notes.accept(new ZabReplicaNote.IncompleteState(String.valueOf(e.getMessage())));
            avoided = core.leader();
            avoidedUntil = now + retryNanos;
            return false;
        }
    }
}
