package synod.replica.zab;

import java.util.List;
import java.util.function.Predicate;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.ZabTransactions;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.QuotaRecount;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Txn;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;

/** Completes a snapshot of Apache ZooKeeper, which contains parts of the transactions after it. */
public final class FuzzySnapshot {
    private FuzzySnapshot() {}

    /**
     * Completes a snapshot file for a voter that continues its history.
     *
     * <p>The log may remove an ACL that ZooKeeper has lost (ZOOKEEPER-4846) instead of bringing it. Only then is the log applied, up to that
     * transaction. If it was not committed, the leader replaces the state, as it does for such a snapshot of ZooKeeper's own.
     *
     * @return the rest of the log
     * @throws MalformedBytesException if a znode keeps an unknown ACL
     */
    public static List<Transaction> complete(ZooKeeperState snapshot, List<Transaction> log)
            throws MalformedBytesException {
        Tree tree = snapshot.tree();
        recountQuotas(tree, log);
        takeAcls(tree, log);
        List<Transaction> rest = applyWhile(new ZooKeeperCommands(snapshot), log, next -> UnresolvedAcls.areIn(tree));
        UnresolvedAcls.refuse(tree);
        return rest;
    }

    /** Corrects the quota usage that may have changed while ZooKeeper wrote a snapshot file. */
    private static void recountQuotas(Tree tree, List<Transaction> log) throws MalformedBytesException {
        QuotaRecount recount = new QuotaRecount(tree);
        recount.newer();
        for (int i = 0; i < log.size() && !recount.isComplete(); i++) {
            recount.before(TransactionCodec.decode(log.get(i).data()).change());
        }
    }

    /**
     * Takes the missing ACLs from the log without applying it, because its end may not be committed.
     *
     * @throws MalformedBytesException if the log lacks one
     */
    static void resolveAcls(Tree tree, List<Transaction> log) throws MalformedBytesException {
        takeAcls(tree, log);
        UnresolvedAcls.refuse(tree);
    }

    private static void takeAcls(Tree tree, List<Transaction> log) throws MalformedBytesException {
        for (Transaction transaction : log) {
            if (UnresolvedAcls.areIn(tree) && ZabTransactions.switchIn(transaction) == null) {
                Txn change = TransactionCodec.decode(transaction.data()).change();
                if (change != null) {
                    UnresolvedAcls.resolve(tree, change);
                }
            }
        }
    }

    /** Asserts that a tree has all its ACLs before a client or a learner sees it. {@link PendingSync} ensures that. */
    static void requireAcls(Tree tree) {
        if (UnresolvedAcls.areIn(tree)) {
            throw new InvariantViolationException("a tree with an unknown ACL is about to be served");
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
        List<Transaction> rest = applyWhile(snapshot, log, next -> next.zxid() <= tree.newestZxid());
        resolveAcls(tree, rest);
        return rest;
    }

    private static List<Transaction> applyWhile(
            ZooKeeperCommands snapshot, List<Transaction> log, Predicate<Transaction> isDue)
            throws MalformedBytesException {
        OrderedTransactions replay = new OrderedTransactions(snapshot);
        int applied = 0;
        while (applied < log.size() && isDue.test(log.get(applied))) {
            replay.apply(TransactionCodec.decode(log.get(applied++).data()));
        }
        return log.subList(applied, log.size());
    }
}
