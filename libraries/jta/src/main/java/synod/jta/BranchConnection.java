package synod.jta;

import java.sql.SQLException;
import javax.transaction.xa.XAException;

/** The connection that does the work of a branch, as far as the manager controls it. */
interface BranchConnection {
    /** Returns the resource's own id of the work, or an empty text. Throws if the work cannot commit. */
    String mark() throws SQLException, XAException;

    /** Ends the application's use of the connection. After the end of the branch its statements would commit one by one. */
    void revoke(boolean isRollback);

    /** Cuts the connection, so that a blocked call ends. The branch must not be prepared. */
    void abort();

    /** Returns the connection to its pool if it is clean, and closes it otherwise. */
    void release(boolean isClean);
}
