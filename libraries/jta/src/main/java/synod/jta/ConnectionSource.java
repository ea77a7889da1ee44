package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAResource;

/** Lends the connections of one database to an {@link EnlistingDataSource}. */
interface ConnectionSource {
    /** A connection of the driver. Drivers differ in the effects of a second {@code getConnection}, so there is only one. */
    record Physical(AutoCloseable closer, XAResource xa, Connection sql) {}

    /** The state in which a connection comes back. */
    enum Wear {
        NONE,
        /** A setter was called, or a call outside a transaction has failed. */
        CHANGED,
        /** No other user may get the connection. */
        SPENT
    }

    /** Returns a connection. It may wait for one, so the caller must hold no lock. */
    Physical take() throws SQLException;

    /** Takes back a result of {@link #take}, exactly once. */
    void giveBack(Physical connection, Wear wear);

    /** Closes the idle connections, and the others when they come back. */
    void close();
}
