package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Reply;
import synod.tree.Txn;

/**
 * Applies the transactions of a ZooKeeper leader. ZooKeeper writes a snapshot while the tree changes, so the snapshot can
 * contain later transactions already. Applying all transactions after its position again gives the right tree: a change
 * that does not fit has no effect, except on the counters of the parent.
 */
public final class TransactionReplay {
    private final Tree tree;
    private final PathCursor walk;
    private final ZnodeRecord.Figures scratch = new ZnodeRecord.Figures();
    private final Znode node = new Znode();
    private long misfits;

    /** Creates a replay for a tree without a running snapshot. */
    public TransactionReplay(Tree tree) {
        this.tree = tree;
        this.walk = new PathCursor(tree.root);
    }

    /**
     * Returns the number of changes that did not fit. It must not grow any more after the last transaction that the
     * snapshot can contain.
     */
    public long misfits() {
        return misfits;
    }

    /** Applies a transaction with a higher zxid than the one before. */
    public Reply apply(Txn txn, Changes changes) {
        tree.begin(txn.zxid(), txn.timeMillis());
        return applyPart(txn, changes);
    }

    private Reply applyPart(Txn txn, Changes changes) {
        return switch (txn) {
            case Txn.Create create -> create(create, changes);
            case Txn.Delete delete -> delete(delete, changes);
            case Txn.SetData setData -> walk.to(setData.path()) ? tree.applyPart(txn, changes) : misfit();
            case Txn.SetAcl setAcl -> setAcl(setAcl, changes);
            case Txn.Multi multi -> {
                List<Reply> results = new ArrayList<>();
                for (Txn part : multi.parts()) {
                    results.add(applyPart(part, changes));
                }
                yield new Reply.Multi(results);
            }
            case Txn.CloseSession closeSession -> closeSession(closeSession, changes);
            case Txn.Check _, Txn.Configure _, Txn.Failed _, Txn.MultiFailed _, Txn.DeleteSubtree _, Txn.Unchanged _ ->
                tree.applyPart(txn, changes);
        };
    }

    private Reply setAcl(Txn.SetAcl set, Changes changes) {
        return walk.to(set.path()) && !UnresolvedAcls.isOutdated(tree, set) ? tree.applyPart(set, changes) : misfit();
    }

    private Reply create(Txn.Create create, Changes changes) {
        if (!walk.toParent(create.path())) {
            return misfit();
        }
        int known = ZnodeRecord.creates(walk.record());
        int creates = create.parentCreates() < 0 ? known + 1 : Math.max(known, create.parentCreates());
        if (walk.toChild(create.path())) {
            touchParent(create.zxid(), creates);
            correctOwner(create);
            UnresolvedAcls.resolve(tree, create);
            return misfit();
        }
        Txn.Create fitting = new Txn.Create(
                create.zxid(),
                create.timeMillis(),
                create.path(),
                create.data(),
                create.acl(),
                create.lifetime(),
                creates,
                create.withStat());
        return changeChild(fitting, create.path(), changes);
    }

    /** Keeps a later pzxid of the parent. The replay may not set it again, because ZooKeeper 3.5 logs no paths when a session ends. */
    private Reply changeChild(Txn txn, Bytes path, Changes changes) {
        long pzxid = tree.newestZxid() > txn.zxid() && walk.toParent(path) ? ZnodeRecord.pzxid(walk.record()) : 0;
        Reply reply = tree.applyPart(txn, changes);
        if (pzxid > txn.zxid() && walk.toParent(path)) {
            touchParent(pzxid, ZnodeRecord.creates(walk.record()));
        }
        return reply;
    }

    /** A snapshot can contain an ephemeral without its session. If the owner looks like a time to live, only the create tells. */
    private void correctOwner(Txn.Create create) {
        long stored = Lifetime.inZooKeeper(create.lifetime());
        ZnodeRow row = stored == create.lifetime() ? null : tree.rows().find(create.path());
        if (row != null && row.lifetime() == stored && row.czxid() == create.zxid()) {
            tree.rows().put(row.withCounters(row.version(), row.creates(), create.lifetime()), new Changes());
        }
    }

    private Reply delete(Txn.Delete delete, Changes changes) {
        if (!walk.toParent(delete.path())) {
            return misfit();
        }
        if (!walk.toChild(delete.path())) {
            touchParent(delete.zxid(), ZnodeRecord.creates(walk.record()));
            return misfit();
        }
        if (tree.find(delete.path(), node) && node.numChildren() > 0) {
            // The snapshot contains a later znode with this path. Its children will be created again, too.
            misfits++;
            deleteChildren(delete, changes);
        }
        return changeChild(delete, delete.path(), changes);
    }

    private void deleteChildren(Txn.Delete parent, Changes changes) {
        List<Bytes> children = new ArrayList<>();
        tree.find(parent.path(), node);
        node.children((array, offset, length) -> children.add(child(parent.path(), array, offset, length)));
        for (Bytes child : children) {
            delete(new Txn.Delete(parent.zxid(), parent.timeMillis(), child), changes);
        }
    }

    private static Bytes child(Bytes parent, byte[] name, int offset, int length) {
        ByteWriter path = new ByteWriter(parent.length() + 1 + length);
        path.write(parent);
        path.writeByte('/');
        path.write(name, offset, length);
        return path.toBytes();
    }

    /** Deletes the listed ephemerals, then all others of the session, as ZooKeeper does. */
    private Reply closeSession(Txn.CloseSession close, Changes changes) {
        for (Bytes path : close.paths()) {
            delete(new Txn.Delete(close.zxid(), close.timeMillis(), path), changes);
        }
        for (Bytes path : tree.ephemerals(close.session(), Bytes.EMPTY)) {
            delete(new Txn.Delete(close.zxid(), close.timeMillis(), path), changes);
        }
        return new Reply.SessionClosed(close.paths().size());
    }

    /** Updates the parent at which {@code walk} stands, as if the change had fitted. */
    private void touchParent(long zxid, int creates) {
        byte[] record = walk.record();
        long pzxid = Math.max(ZnodeRecord.pzxid(record), zxid);
        walk.replaceRecord(ZnodeRecord.withChild(record, pzxid, creates, scratch));
    }

    private Reply misfit() {
        misfits++;
        return Reply.Failed.of(ErrorCode.RUNTIME_INCONSISTENCY);
    }
}
