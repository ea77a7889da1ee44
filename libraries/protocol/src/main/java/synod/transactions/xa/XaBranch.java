package synod.transactions.xa;

import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchRecord;
import synod.registry.BranchState;

/** One branch of a transaction that this manager coordinates. One thread at a time uses it. */
public final class XaBranch {
    final BranchXid xid;
    final XaSource source;
    final XAResource xa;

    /** Null until the branch was asked to prepare. */
    @Nullable
    XaAnswer vote;

    BranchRecord record;

    /** @param xa the connection that does the work */
    public XaBranch(BranchXid xid, XaSource source, XAResource xa) {
        this.xid = xid;
        this.source = source;
        this.xa = xa;
        this.record = new BranchRecord(xid.number(), source.name(), BranchState.PENDING, "");
    }

    /** Returns the XA id. */
    public BranchXid xid() {
        return xid;
    }

    /** Sets the resource's own id of the work, for {@link XaLink#probe}. */
    public void mark(String ownId) {
        record = record.with(BranchState.PENDING, ownId);
    }

    /** Returns true if the resource has confirmed the end of the branch. Only then the connection can be reused (rule J2). */
    public boolean isClean() {
        return record.state() == BranchState.FINISHED;
    }

    /** Returns true if the branch may still be prepared. */
    public boolean mayBePrepared() {
        return vote != null && !record.state().isFinished();
    }

    boolean votedYes() {
        return vote != null && vote.isOk();
    }

    boolean votedReadOnly() {
        return vote != null && vote.code() == XAResource.XA_RDONLY;
    }

    void prepare() {
        vote = XaAnswer.ofVote(() -> xa.prepare(xid));
        if (votedReadOnly()) {
            record = record.with(BranchState.FINISHED, "");
        }
    }
}
