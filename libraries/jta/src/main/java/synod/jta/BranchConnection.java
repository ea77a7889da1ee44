package synod.jta;

import java.sql.SQLException;

/** The connection that does the work of a branch, as far as the manager controls it. */
interface BranchConnection {
    /** A connection that the application opens and closes itself. */
    BranchConnection FOREIGN = new BranchConnection() {
        @Override
        public String mark() {
            return "";
        }

        @Override
        public void revoke() {}

        @Override
        public void release(boolean isClean) {}
    };

    /** Returns the resource's own id of the work, or an empty text. */
    String mark() throws SQLException;

    /** Ends the application's use of the connection. After a rollback its statements would commit one by one. */
    void revoke();

    /** Returns the connection to its pool if it is clean, and closes it otherwise. */
    void release(boolean isClean);
}
