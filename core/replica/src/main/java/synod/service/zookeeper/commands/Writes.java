package synod.service.zookeeper.commands;

import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.access.IdentityList;
import synod.tree.Identity;

/**
 * The commands of the ZooKeeper service, for a protocol that does not order them as they are. {@link RequestWriter} has
 * their layout.
 */
public interface Writes {
    /** A client changes znodes. */
    void operation(int xid, int type, long session, java.util.List<Identity> identities, Bytes body);

    /** A client wants a session. */
    void createSession(int timeoutMillis);

    /** A client brings its session. */
    void attachSession(long session, int timeoutMillis, Bytes password);

    /** A client closes its session. */
    void closeSession(int xid, long session);

    /** The leader ends a silent session. */
    void expireSession(long session);

    /** The leader removes an empty container, or a znode whose time to live has passed. */
    void removeExpired(Bytes path);

    /** A local session becomes one of the ensemble. */
    void upgradeSession(long session, int timeoutMillis);

    /** Reads commands and passes them on. */
    final class Reader {
        private final IdentityList identities = new IdentityList();

        /**
         * Reads one command.
         *
         * @throws MalformedBytesException if the bytes are no command
         */
        public void read(ByteReader in, Writes writes) throws MalformedBytesException {
            switch (RequestKind.read(in)) {
                case OPERATION, BOUNDED_OPERATION -> {
                    int xid = in.readInt();
                    int type = in.readInt();
                    long session = in.readLong();
                    in.readLong();
                    Bytes claims = in.readSized();
                    writes.operation(xid, type, session, identities.decode(claims), in.readSized());
                }
                case CREATE_SESSION -> writes.createSession(in.readInt());
                case ATTACH_SESSION -> writes.attachSession(in.readLong(), in.readInt(), in.readSized());
                case CLOSE_SESSION -> {
                    int xid = in.readInt();
                    writes.closeSession(xid, in.readLong());
                }
                case EXPIRE_SESSION -> {
                    in.readLong();
                    writes.expireSession(in.readLong());
                }
                case FINISH_MIGRATION,
                        SET_RETURNING,
                        SHIPPING,
                        CREATE_WITH_HASH,
                        ATTACH_WITH_HASH,
                        UPGRADE_WITH_HASH,
                        MOVE_SESSION,
                        REVOKE_SESSION,
                        MARK_SILENT,
                        PURGE_HISTORY,
                        OF_LOCAL_SESSION -> throw new MalformedBytesException("only Multi-Paxos has this command");
                case REMOVE_LAPSED -> writes.removeExpired(in.readSized());
                case UPGRADE_SESSION -> writes.upgradeSession(in.readLong(), in.readInt());
            }
        }
    }
}
