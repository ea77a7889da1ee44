package synod.jta;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * A connection that the application opens and enlists itself. The manager sees none of its statements.
 *
 * @param closer closes the connection after a timeout; null if only the application can
 */
record ForeignConnection(
        ResourceKind kind, XAResource xa, @Nullable AutoCloseable closer) implements BranchConnection {
    /** After a failed statement, PostgreSQL answers a prepare or a commit with a silent rollback. It refuses a query. */
    @Override
    public String mark() throws XAException {
        if (kind.isPostgres(xa)) {
            ResourceKind.query(xa);
        }
        return "";
    }

    @Override
    public void revoke(boolean isRollback) {}

    @Override
    public void abort() {
        if (closer != null) {
            RecoverableResource.close(closer);
        }
    }

    @Override
    public void release(boolean isClean) {}
}
