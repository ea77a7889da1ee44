package synod.transactions.xa;

import java.util.Map;
import java.util.TreeMap;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.Fingerprint;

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

    /**
     * Returns the branch for the registry, with the fingerprint of its resource (rule J4).
     *
     * @param decider the resource whose fingerprint is also needed, because it has the commit marker; else the branch's own
     */
    BranchRecord stamped(XaSource decider) {
        Map<String, Fingerprint> fingerprints = new TreeMap<>();
        fingerprints.put(source.name(), source.fingerprint());
        fingerprints.put(decider.name(), decider.fingerprint());
        return BranchDetail.stamp(record, fingerprints);
    }

    BranchRecord stamped() {
        return stamped(source);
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
