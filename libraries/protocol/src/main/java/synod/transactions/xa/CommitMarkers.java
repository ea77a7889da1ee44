package synod.transactions.xa;

import javax.transaction.xa.XAException;
import synod.registry.GlobalId;

/**
 * The table of a database without XA that has a row for each transaction whose local work it has committed. The branch at such a
 * database inserts the row as its {@code prepare}, and the commit of this branch decides the whole transaction.
 */
public interface CommitMarkers {
    /**
     * Returns true if the row of a transaction is committed, and false if it can never be.
     *
     * @throws XAException if the database does not answer, or if the local transaction with the row is still open
     */
    boolean isCommitted(GlobalId id) throws XAException;

    /** Deletes the row of a transaction, if there is one. */
    void delete(GlobalId id) throws XAException;
}
