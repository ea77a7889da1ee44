package synod.service.zookeeper.restore;

import java.util.List;
import synod.tree.Acl;

/** The client that sends the writes of a restore. */
public interface Restorer {
    /** Returns true if the list gives the client this permission. */
    boolean may(int permission, List<Acl> acl);

    /** Returns false if the list has hashes of passwords that the client must not learn. */
    default boolean seesHashes(List<Acl> acl) {
        return true;
    }

    /** Returns an entry that gives all permissions to the client, and to as few others as possible. */
    Acl grant();
}
