package synod.service.zookeeper.commands;

import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.session.PasswordHash;

/**
 * Writes the commands of the ZooKeeper service. A command contains every value that could differ between servers.
 *
 * <pre>
 * operation      = 1:1  xid:4  type:4  session:8  attachment:8  identities:sized  body:sized
 * create session = 2:1  timeoutMillis:4
 * attach session = 3:1  session:8  timeoutMillis:4  password:sized
 * close session  = 4:1  xid:4  session:8  attachment:8
 * expire session = 5:1  term:8  session:8  attachment:8
 * remove lapsed  = 6:1  path:sized  mzxid:8  pzxid:8
 * bounded        = 7:1  as operation
 * upgrade        = 8:1  session:8  timeoutMillis:4
 * finish         = 9:1 key:sized
 * shipping       = 10:1 coin:8 kind:1 fields, see ShippingCommand
 * create, hash   = 11:1 timeoutMillis:4  range:4  hash:16
 * attach, hash   = 12:1 session:8  timeoutMillis:4  hash:16
 * upgrade, hash  = 13:1 session:8  timeoutMillis:4  hash:16
 * set returning  = 14:1 isReturning:1
 * move session   = 15:1 15:1 session:8  timeoutMillis:4  hash:16  known attachment:8
 * of local       = 15:1 16:1 tag:8  known refusals:8, and an operation or an upgrade
 * revoke session = 15:1 17:1 session:8
 * purge history  = 15:1 18:1
 * mark silent    = 15:1 19:1 session:8  attachment:8
 * sized          = length:4  bytes:length
 * </pre>
 *
 * <p>The session of an operation is 0 if the session is local, except with ZAB.
 */
public final class RequestWriter {
    private RequestWriter() {}

    /**
     * @param isBounded true if hard limits of quotas apply
     * @param body the bytes of the client after the header of its frame
     */
    public static void operation(
            ByteWriter out,
            boolean isBounded,
            int xid,
            int type,
            long session,
            long attachment,
            Bytes identities,
            Bytes body) {
        (isBounded ? RequestKind.BOUNDED_OPERATION : RequestKind.OPERATION).write(out);
        out.writeInt(xid);
        out.writeInt(type);
        out.writeLong(session);
        out.writeLong(attachment);
        out.writeSized(identities);
        out.writeSized(body);
    }

    public static void createSession(ByteWriter out, int timeoutMillis) {
        RequestKind.CREATE_SESSION.write(out);
        out.writeInt(timeoutMillis);
    }

    public static void createSession(ByteWriter out, int timeoutMillis, int range, PasswordHash hash) {
        RequestKind.CREATE_WITH_HASH.write(out);
        out.writeInt(timeoutMillis);
        out.writeInt(range);
        hash.write(out);
    }

    public static void attachSession(ByteWriter out, long session, int timeoutMillis, Bytes password) {
        RequestKind.ATTACH_SESSION.write(out);
        out.writeLong(session);
        out.writeInt(timeoutMillis);
        out.writeSized(password);
    }

    public static void moveSession(
            ByteWriter out, long session, int timeoutMillis, PasswordHash hash, long knownAttachment) {
        RequestKind.MOVE_SESSION.write(out);
        out.writeLong(session);
        out.writeInt(timeoutMillis);
        hash.write(out);
        out.writeLong(knownAttachment);
    }

    /** Writes the start of a command. {@link #operation} or {@link #upgradeSession} must follow. */
    public static void ofLocalSession(ByteWriter out, long tag, long knownRefusals) {
        RequestKind.OF_LOCAL_SESSION.write(out);
        out.writeLong(tag);
        out.writeLong(knownRefusals);
    }

    public static void revokeSession(ByteWriter out, long session) {
        RequestKind.REVOKE_SESSION.write(out);
        out.writeLong(session);
    }

    public static void purgeHistory(ByteWriter out) {
        RequestKind.PURGE_HISTORY.write(out);
    }

    public static void closeSession(ByteWriter out, int xid, long session, long attachment) {
        RequestKind.CLOSE_SESSION.write(out);
        out.writeInt(xid);
        out.writeLong(session);
        out.writeLong(attachment);
    }

    /** @param mzxid and {@code pzxid}: the znode stays if it has other values by then */
    static void removeLapsed(ByteWriter out, Bytes path, long mzxid, long pzxid) {
        RequestKind.REMOVE_LAPSED.write(out);
        out.writeSized(path);
        out.writeLong(mzxid);
        out.writeLong(pzxid);
    }

    public static void upgradeSession(ByteWriter out, long session, int timeoutMillis, PasswordHash hash) {
        (hash.isNone() ? RequestKind.UPGRADE_SESSION : RequestKind.UPGRADE_WITH_HASH).write(out);
        out.writeLong(session);
        out.writeInt(timeoutMillis);
        if (!hash.isNone()) {
            hash.write(out);
        }
    }

    static void markSilent(ByteWriter out, long session, long attachment) {
        RequestKind.MARK_SILENT.write(out);
        out.writeLong(session);
        out.writeLong(attachment);
    }

    /** @param term the present {@link SessionClosing#termOf term}; the command has no effect in any other */
    static void expireSession(ByteWriter out, long term, long session, long attachment) {
        RequestKind.EXPIRE_SESSION.write(out);
        out.writeLong(term);
        out.writeLong(session);
        out.writeLong(attachment);
    }
}
