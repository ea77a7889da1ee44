package synod.transactions.xa;

import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import synod.registry.Fingerprint;

/** A database or a message broker that recovery can connect to. */
public interface XaSource {
    /** Returns the name, which all managers of a realm use for this resource. */
    String name();

    /** Returns the fingerprint of the resource that the last connection has reached. The first call may have to connect. */
    Fingerprint fingerprint();

    /** Opens a new connection. */
    XaLink open() throws XAException;

    /** Returns false if the resource never votes read-only, so that its vote is not worth a separate round. */
    boolean mayVoteReadOnly();

    /** Returns the commit markers of a database without XA, and null for all other resources. */
    default @Nullable CommitMarkers markers() {
        return null;
    }

    /** Returns true if {@code XA_RBROLLBACK} after a yes vote only means that the branch had no changes. */
    default boolean dropsEmptyBranches() {
        return false;
    }
}
