package synod.jta;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import synod.registry.GlobalId;
import synod.transactions.xa.CommitMarkers;

/** The commit markers of one realm in a database without XA. The primary key makes a second insert wait for the first one. */
final class MarkerTable implements CommitMarkers {
    /** Provides a connection outside any transaction. */
    interface Lender {
        Connection lend() throws SQLException;
    }

    /** A coordinator that is paused before its commit blocks the key for longer. */
    private static final int WAIT_SECONDS = 5;

    /** Each new connection updates it, because no scan visits this database. */
    final ResourceFingerprint fingerprint = new ResourceFingerprint();

    private final DataSource database;
    private final String realm;
    private volatile Lender lender;

    MarkerTable(DataSource database, String realm) {
        this.database = database;
        this.realm = realm;
        this.lender = database::getConnection;
    }

    DataSource database() {
        return database;
    }

    /** Deletes markers with the connections of a pool, because the other branches keep their locks meanwhile. */
    void deleteWith(Lender pool) {
        lender = pool;
    }

    private void execute(Connection connection, String sql, GlobalId id) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setQueryTimeout(WAIT_SECONDS);
            statement.setString(1, realm + "/" + id);
            statement.execute();
        }
    }

    void insert(Connection connection, GlobalId id) throws SQLException {
        execute(connection, "INSERT INTO synod_commit_markers (id) VALUES (?)", id);
    }

    void delete(Connection connection, GlobalId id) throws SQLException {
        execute(connection, "DELETE FROM synod_commit_markers WHERE id = ?", id);
    }

    /** Runs a statement that changes nothing. It fails in a transaction that PostgreSQL would roll back silently. */
    void touch(Connection connection, GlobalId id) throws SQLException {
        execute(connection, "SELECT id FROM synod_commit_markers WHERE id = ?", id);
    }

    /** A query would not see the row of an open transaction, which can still commit. An insert waits for its end. */
    @Override
    public boolean isCommitted(GlobalId id) throws XAException {
        try (var _ = new Uninterrupted();
                Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try {
                insert(connection, id);
                return false;
            } catch (SQLException e) {
                if (!SqlStates.isViolation(e)) {
                    throw e;
                }
                return true;
            } finally {
                LocalConnection.rollBack(connection);
            }
        } catch (SQLException e) {
            throw RecoverableResource.unavailable(e);
        }
    }

    @Override
    public void delete(GlobalId id) throws XAException {
        try (var _ = new Uninterrupted();
                Connection connection = lender.lend()) {
            if (!connection.getAutoCommit()) {
                connection.setAutoCommit(true);
            }
            delete(connection, id);
        } catch (SQLException e) {
            throw RecoverableResource.unavailable(e);
        }
    }
}
