package synod.jta;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import synod.transactions.xa.XaLink;

/** The known behaviour of a driver. The answers of drivers about themselves are not reliable enough. */
public enum ResourceKind {
    /**
     * Remembers the results of old transactions, so recovery can check a missing branch.
     *
     * <p>After a failed statement the whole transaction rolls back, also if the application catches the exception. The check costs one
     * query for each branch, and notices a {@code ROLLBACK PREPARED} by an administrator.
     */
    POSTGRESQL("org.postgresql."),
    /**
     * Lets other connections finish a branch only after the preparing one is closed.
     *
     * <p>So the branch of a paused process stays until that process continues or loses its connection.
     */
    MARIADB("org.mariadb."),
    /** Joins, suspends and votes read-only. */
    DERBY("org.apache.derby."),
    /** Loses a prepared branch when its connection is closed. */
    H2("org.h2."),
    /** Any other resource. The manager uses only the calls that every driver has. */
    OTHER("");

    private final String prefix;

    ResourceKind(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the kind of a data source by the package of its class. */
    public static ResourceKind of(XADataSource source) {
        return Stream.of(values())
                .filter(kind -> source.getClass().getName().startsWith(kind.prefix))
                .findFirst()
                .orElse(OTHER);
    }

    /** Returns true for this kind, and for a connection that was registered as another one. */
    boolean isPostgres(XAResource connection) {
        return this == POSTGRESQL || isOfPostgresDriver(connection);
    }

    static boolean isOfPostgresDriver(Object object) {
        return object.getClass().getName().startsWith(POSTGRESQL.prefix);
    }

    static boolean isPostgres(Connection connection) throws SQLException {
        return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
    }

    /** Runs a query on a connection of PostgreSQL of which the manager has only the XA interface. */
    static void query(XAResource connection) throws XAException {
        connection.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
    }

    /** Fails if a scan would omit branches, which would then count as finished. H2 lists them only for an administrator. */
    void checkSeesBranches(XAConnection connection) throws SQLException {
        if (this == H2 || connection.getClass().getName().startsWith(H2.prefix)) {
            try (Connection sql = connection.getConnection();
                    PreparedStatement call = sql.prepareStatement("CALL CANCEL_SESSION(?)")) {
                // No session has this id, so the call only checks the admin rights.
                call.setInt(1, -1);
                call.execute();
            }
        }
    }

    boolean joinsAndSuspends() {
        return this == DERBY;
    }

    boolean mayVoteReadOnly() {
        return this == DERBY || this == OTHER;
    }

    boolean losesBranchOnClose() {
        return this == H2;
    }

    /** Finishes the start of a branch. Newer drivers of PostgreSQL begin it without the read-only mode of its connection. */
    void onStarted(Connection connection) throws SQLException {
        if (this == POSTGRESQL && connection.isReadOnly() && enforcesReadOnly(connection)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TRANSACTION READ ONLY");
            }
        }
    }

    /** Returns false if the driver has the option {@code readOnlyMode=ignore}. */
    private static boolean enforcesReadOnly(Connection connection) throws SQLException {
        try {
            Class<?> base = Class.forName("org.postgresql.core.BaseConnection");
            return (Boolean) base.getMethod("hintReadOnly").invoke(connection.unwrap(base));
        } catch (ReflectiveOperationException e) {
            TransactionRuntime.LOG.log(System.Logger.Level.DEBUG, "cannot ask the driver for its readOnlyMode", e);
            return true;
        }
    }

    /** Returns the database's own id of the running transaction, or an empty text. */
    String mark(Connection connection) throws SQLException {
        if (this != POSTGRESQL) {
            return "";
        }
        try (PreparedStatement query = connection.prepareStatement("SELECT txid_current_if_assigned()");
                ResultSet row = query.executeQuery()) {
            return row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
        }
    }

    /** Looks up the result of {@link #mark}. */
    XaLink.Fate probe(Connection connection, String mark) throws SQLException {
        if (this != POSTGRESQL) {
            return XaLink.Fate.NOT_KNOWN;
        }
        try (PreparedStatement query = connection.prepareStatement("SELECT txid_status(?)")) {
            query.setLong(1, Long.parseLong(mark));
            try (ResultSet row = query.executeQuery()) {
                String status = row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
                return switch (status) {
                    case "committed" -> XaLink.Fate.COMMITTED;
                    case "aborted" -> XaLink.Fate.ROLLED_BACK;
                    case "" -> XaLink.Fate.NOT_KNOWN;
                    default ->
                        throw new SQLException("transaction " + mark + " is " + status
                                + ", but not listed. Do all managers use this name for the same database?");
                };
            }
        }
    }
}
