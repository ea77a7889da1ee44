package synod.replica.zab;

import java.util.List;
import synod.kernel.MalformedBytesException;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.quorum.ZabTransactions;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeImport;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Txn;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;
import synod.zab.Zab;

/** Completes a snapshot of Apache ZooKeeper, which contains parts of the transactions after it. */
public final class FuzzySnapshot {
    private FuzzySnapshot() {}

    /** Corrects the quota usage in a state from a leader. Only Synod sends a lineage, and its state is exact. */
    static void onReceived(Tree tree, EpochLineage lineage) {
        if (lineage.isEmpty()) {
            TreeImport.recountQuotas(tree);
        }
    }

    /**
     * Takes the missing ACLs from the log without applying it, because its end may not be committed.
     *
     * @throws MalformedBytesException if the log lacks one
     */
    public static void resolveAcls(Tree tree, List<Transaction> log) throws MalformedBytesException {
        for (Transaction transaction : log) {
            if (UnresolvedAcls.areIn(tree) && ZabTransactions.switchIn(transaction) == null) {
                Txn change = TransactionCodec.decode(transaction.data()).change();
                if (change != null) {
                    UnresolvedAcls.resolve(tree, change);
                }
            }
        }
        UnresolvedAcls.refuse(tree);
    }

    /**
     * Makes sure that a tree has all its ACLs before a client or a learner sees it. A learner can tell only at UPTODATE: Apache's
     * {@code LearnerHandler} queues NEWLEADER after the snapshot since 3.6 (ZOOKEEPER-3104), but before it in 3.5.
     *
     * @throws UnusableStateException if one is missing. Then the leader lacks it too, and a second transfer would not help
     */
    static void requireAcls(Tree tree, Zab core) {
        try {
            if (UnresolvedAcls.areIn(tree)) {
                resolveAcls(tree, core.undelivered());
            }
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("the data from Apache ZooKeeper is incomplete: " + e.getMessage()
                    + ". If getAcl fails for it on ZooKeeper's leader too (ZOOKEEPER-4846), let a server lead on which it works, or delete"
                    + " the znode. Then start this server with an empty data directory while all other servers run");
        }
    }

    /**
     * Applies the log up to the newest zxid in the snapshot, which is committed. ZooKeeper's own replay of these transactions can leave
     * wrong ACLs and child versions.
     *
     * @return the rest of the log
     * @throws MalformedBytesException if the log lacks an ACL
     */
    static List<Transaction> settle(ZooKeeperCommands snapshot, List<Transaction> log) throws MalformedBytesException {
        Tree tree = snapshot.state().tree();
        OrderedTransactions replay = new OrderedTransactions(snapshot);
        int applied = 0;
        while (applied < log.size() && log.get(applied).zxid() <= tree.newestZxid()) {
            replay.apply(TransactionCodec.decode(log.get(applied++).data()));
        }
        List<Transaction> rest = log.subList(applied, log.size());
        resolveAcls(tree, rest);
        return rest;
    }
}
