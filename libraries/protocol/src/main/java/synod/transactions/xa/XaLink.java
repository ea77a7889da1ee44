package synod.transactions.xa;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** A connection to a resource, for recovery. */
public interface XaLink extends AutoCloseable {
    /** The result of work, as the resource remembers it. */
    enum Fate {
        COMMITTED,
        ROLLED_BACK,
        NOT_KNOWN
    }

    /** Returns the XA interface of the connection. */
    XAResource xa();

    /**
     * Looks up the result of a branch that the resource no longer lists (rule J3).
     *
     * @param mark the resource's own id of the work; not empty
     */
    default Fate probe(String mark) throws XAException {
        return Fate.NOT_KNOWN;
    }

    @Override
    void close();
}
