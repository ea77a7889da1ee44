package synod.service.zookeeper.watch;

import java.util.List;
import synod.tree.Acl;

/**
 * Decides whether a connection may receive an event. It is called at delivery, with the current identities of the
 * connection.
 */
@FunctionalInterface
public interface WatchFilter {
    /** A filter that accepts every event. */
    WatchFilter NONE = (connection, acl) -> true;

    /** @param acl the access list that must grant {@link Acl#READ} */
    boolean mayRead(long connection, List<Acl> acl);
}
