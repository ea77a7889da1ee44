package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The settings that a transaction gives to its connections.
 *
 * @param isolation a level of {@link Connection}, or {@code TRANSACTION_NONE} for the level that a connection has
 * @param isReadOnly false leaves a connection as it is
 */
record ConnectionMode(int isolation, boolean isReadOnly) {
    static final ConnectionMode UNCHANGED = new ConnectionMode(Connection.TRANSACTION_NONE, false);

    /** Sets a connection that has no open transaction, and returns the changes that {@link #undo} takes back. */
    ConnectionMode applyTo(Connection connection) throws SQLException {
        int former = isolation == Connection.TRANSACTION_NONE ? isolation : connection.getTransactionIsolation();
        if (former != isolation) {
            connection.setTransactionIsolation(isolation);
        }
        boolean becomesReadOnly = isReadOnly && !connection.isReadOnly();
        if (becomesReadOnly) {
            connection.setReadOnly(true);
        }
        return new ConnectionMode(former == isolation ? Connection.TRANSACTION_NONE : former, becomesReadOnly);
    }

    /** Takes back the changes, if this is a result of {@link #applyTo}. */
    void undo(Connection connection) throws SQLException {
        if (isReadOnly) {
            connection.setReadOnly(false);
        }
        if (isolation != Connection.TRANSACTION_NONE) {
            connection.setTransactionIsolation(isolation);
        }
    }
}
