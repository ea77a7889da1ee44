package synod.jta;

import java.sql.SQLException;

/** The party from which a {@link LentConnection} comes. */
interface ConnectionOwner {
    /** Returns the branch for new work of a transaction, and starts it if necessary. */
    LentConnection.Branch branchOf(SynodTransaction transaction) throws SQLException;

    /** Takes the connection back when its use has ended, exactly once. */
    void giveBack(ConnectionSource.Physical connection, ConnectionSource.Wear wear);
}
