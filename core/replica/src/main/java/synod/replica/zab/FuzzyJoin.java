package synod.replica.zab;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.quorum.ElectionMessage;
import synod.service.zookeeper.tree.QuotaRecount;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.wire.zookeeper.OrderedTransaction;
import synod.zab.Zab;

/** Completes the stored state from a leader of Apache ZooKeeper: its quota usage, and after a restart its ACLs. */
final class FuzzyJoin {
    private final Zab core;
    private final ZabStorage storage;

    /** The members whose last vote came from Synod, which sends exact snapshots. */
    private final Set<NodeId> exact = new TreeSet<>();

    private @Nullable QuotaRecount recount;

    FuzzyJoin(Zab core, ZabStorage storage) {
        this.core = core;
        this.storage = storage;
    }

    /** Takes missing ACLs from the log. {@link PendingSync} lets no snapshot be stored without the transactions that have them. */
    void onLoaded(Tree tree) {
        if (UnresolvedAcls.areIn(tree)) {
            try {
                FuzzySnapshot.resolveAcls(tree, core.undelivered());
            } catch (MalformedBytesException e) {
                throw new UnusableStateException("the data from Apache ZooKeeper is incomplete: " + e.getMessage()
                        + ". Start this server with an empty data directory while all other servers run");
            }
            storage.want();
        }
    }

    void onVote(NodeId from, ElectionMessage.Vote vote) {
        if (vote.tag() != null && core.newestMembers().membership().contains(from)) {
            exact.add(from);
        } else {
            exact.remove(from);
        }
    }

    /** The state of the leader has replaced that of this server. */
    void onReplaced(Tree tree) {
        NodeId leader = core.leader();
        recount = leader != null && exact.contains(leader) ? null : new QuotaRecount(tree);
        if (recount != null && !recount.isComplete()) {
            // The disk has the leader's bytes, which lack the corrected usage.
            storage.want();
            recount.newer();
        }
    }

    void beforeApplying(OrderedTransaction transaction) {
        if (recount != null) {
            recount.before(transaction.change());
        }
    }

    /** The fuzzy range has ended at the latest with the transactions that UPTODATE delivers. */
    void afterStep() {
        if (core.isServing()) {
            recount = null;
        }
    }
}
