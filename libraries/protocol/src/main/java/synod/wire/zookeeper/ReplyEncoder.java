package synod.wire.zookeeper;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.EventType;
import synod.tree.Identity;
import synod.tree.ReadableZnode;
import synod.tree.Reply;
import synod.tree.Stat;

/**
 * Encodes replies and events. Each method appends a complete frame, including its length. The {@code zxid} of a reply
 * is the last one that the server has applied when it creates the reply.
 */
public final class ReplyEncoder {
    /** The number of bytes of a session password. Clients in C read exactly this number. */
    public static final int PASSWORD_LENGTH = 16;

    /** The connection state in every event: connected. */
    private static final int SYNC_CONNECTED = 3;

    private static final Bytes NO_PASSWORD = Bytes.wrap(new byte[PASSWORD_LENGTH]);

    private ReplyEncoder() {}

    /**
     * Writes the reply to a connect request that was accepted.
     *
     * @param request the request; the reply has a readOnly byte only if the request has one
     * @param timeoutMillis the session timeout that the server granted
     * @param password {@link #PASSWORD_LENGTH} bytes
     * @param readOnly true if this server cannot write at present
     */
    public static void connected(
            ByteWriter out,
            ConnectRequest request,
            int timeoutMillis,
            long sessionId,
            Bytes password,
            boolean readOnly) {
        int start = out.reserveInt();
        out.writeInt(0);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeSized(password);
        if (request.saidReadOnly()) {
            out.writeBoolean(readOnly);
        }
        end(out, start);
    }

    /**
     * Writes the reply to a connect request with an unknown session or a wrong password. The server must close the
     * connection afterwards.
     */
    public static void refusedSession(ByteWriter out, ConnectRequest request) {
        connected(out, request, 0, 0, NO_PASSWORD, false);
    }

    /** Writes a reply that contains only success, for ping, auth, closeSession, setWatches and removeWatches. */
    public static void done(ByteWriter out, int xid, long zxid) {
        failed(out, xid, zxid, ErrorCode.OK);
    }

    /** Writes a reply with an error code and no record. */
    public static void failed(ByteWriter out, int xid, long zxid, ErrorCode code) {
        out.writeInt(16);
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(code.code());
    }

    /**
     * Refuses a request because the server is busy. Only for clients that accept refusals: the reply has a record with the time
     * after which the client may repeat the request, and the overload step of the server.
     */
    public static void refused(ByteWriter out, int xid, long zxid, int retryAfterMillis, int overloadStep) {
        out.writeInt(24);
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(ErrorCode.THROTTLED_OP.code());
        out.writeInt(retryAfterMillis);
        out.writeInt(overloadStep);
    }

    /** Writes the reply to a write. */
    public static void written(ByteWriter out, int xid, long zxid, Reply reply) {
        if (reply instanceof Reply.Failed failed) {
            failed(out, xid, zxid, failed.code());
            return;
        }
        int start = begin(out, xid, zxid);
        if (reply instanceof Reply.Multi multi) {
            for (Reply result : multi.results()) {
                part(out, result);
            }
            multiHeader(out, OpCode.ERROR, true, OpCode.ERROR);
        } else {
            body(out, reply);
        }
        end(out, start);
    }

    /** Writes the reply to exists, for an existing znode. */
    public static void exists(ByteWriter out, int xid, long zxid, ReadableZnode node) {
        int start = begin(out, xid, zxid);
        stat(out, node);
        end(out, start);
    }

    /** Writes the reply to getData. */
    public static void data(ByteWriter out, int xid, long zxid, ReadableZnode node) {
        int start = begin(out, xid, zxid);
        node.writeData(out);
        stat(out, node);
        end(out, start);
    }

    /** Writes the reply to getData for a value that is not in the tree. Its Stat has only the length. */
    public static void data(ByteWriter out, int xid, long zxid, Bytes data) {
        int start = begin(out, xid, zxid);
        out.writeSized(data);
        stat(out, new Stat(0, 0, 0, 0, 0, 0, 0, 0, data.length(), 0, 0));
        end(out, start);
    }

    /**
     * Writes the reply to getACL.
     *
     * @param shown the access list as this caller may see it
     */
    public static void acl(ByteWriter out, int xid, long zxid, List<Acl> shown, ReadableZnode node) {
        int start = begin(out, xid, zxid);
        aclRecord(out, shown, node);
        end(out, start);
    }

    /**
     * Writes the reply to getACL for Synod's own client. The {@link synod.tree.Lifetime} follows ZooKeeper's record, because a Stat hides
     * containers and times to live.
     */
    public static void aclAndLifetime(
            ByteWriter out, int xid, long zxid, List<Acl> shown, ReadableZnode node, long lifetime) {
        int start = begin(out, xid, zxid);
        aclRecord(out, shown, node);
        out.writeLong(lifetime);
        end(out, start);
    }

    private static void aclRecord(ByteWriter out, List<Acl> shown, ReadableZnode node) {
        out.writeInt(shown.size());
        for (Acl entry : shown) {
            out.writeInt(entry.perms());
            buffer(out, entry.scheme());
            buffer(out, entry.id());
        }
        stat(out, node);
    }

    /**
     * Writes the reply to getChildren or getChildren2.
     *
     * @param withStat true for getChildren2, which ends with the Stat
     */
    public static void children(ByteWriter out, int xid, long zxid, ReadableZnode node, boolean withStat) {
        int start = begin(out, xid, zxid);
        names(out, node);
        if (withStat) {
            stat(out, node);
        }
        end(out, start);
    }

    /** Writes the reply to getAllChildrenNumber. */
    public static void allChildrenNumber(ByteWriter out, int xid, long zxid, int descendants) {
        int start = begin(out, xid, zxid);
        out.writeInt(descendants);
        end(out, start);
    }

    /** Writes the reply to getEphemerals. */
    public static void ephemerals(ByteWriter out, int xid, long zxid, List<Bytes> paths) {
        int start = begin(out, xid, zxid);
        out.writeInt(paths.size());
        for (Bytes path : paths) {
            out.writeSized(path);
        }
        end(out, start);
    }

    /** Writes the reply to sync, which contains the path of the request. */
    public static void synced(ByteWriter out, int xid, long zxid, @Nullable Bytes path) {
        int start = begin(out, xid, zxid);
        buffer(out, path);
        end(out, start);
    }

    /** Writes the reply to addWatch. Clients expect its four bytes. */
    public static void watchAdded(ByteWriter out, int xid, long zxid) {
        int start = begin(out, xid, zxid);
        out.writeInt(ErrorCode.OK.code());
        end(out, start);
    }

    /**
     * Writes the reply to whoAmI: each identity with the name of its user.
     *
     * @param identities the identities of the connection
     */
    public static void whoAmI(ByteWriter out, int xid, long zxid, List<Identity> identities) {
        int start = begin(out, xid, zxid);
        out.writeInt(identities.size());
        for (Identity identity : identities) {
            out.writeSized(identity.scheme());
            out.writeSized(DigestScheme.userOf(identity));
        }
        end(out, start);
    }

    /** Writes the reply to one step of a SASL login. Without a token, the client continues without authentication. */
    public static void sasl(ByteWriter out, int xid, long zxid, @Nullable Bytes token) {
        int start = begin(out, xid, zxid);
        buffer(out, token);
        end(out, start);
    }

    /** Writes the refusal of a SASL login. Clients expect a token here too. */
    public static void saslFailed(ByteWriter out, int xid, ErrorCode code) {
        int start = out.reserveInt();
        out.writeInt(xid);
        out.writeLong(0);
        out.writeInt(code.code());
        buffer(out, null);
        end(out, start);
    }

    /** Writes the event of a watch. */
    public static void event(ByteWriter out, EventType type, Bytes path, long zxid) {
        int start = begin(out, Xid.NOTIFICATION, zxid);
        out.writeInt(type.code());
        out.writeInt(SYNC_CONNECTED);
        out.writeSized(path);
        end(out, start);
    }

    /**
     * Begins the reply to a multiRead. Write the results in order with {@link #multiReadData}, {@link
     * #multiReadChildren} or {@link #multiReadFailed}, and then call {@link #endMultiRead}.
     *
     * @return the argument for {@link #endMultiRead}
     */
    public static int beginMultiRead(ByteWriter out, int xid, long zxid) {
        return begin(out, xid, zxid);
    }

    /** Writes one result of a multiRead: data and Stat. */
    public static void multiReadData(ByteWriter out, ReadableZnode node) {
        multiHeader(out, OpCode.GET_DATA, false, 0);
        node.writeData(out);
        stat(out, node);
    }

    /** Writes one result of a multiRead: the names of the children. */
    public static void multiReadChildren(ByteWriter out, ReadableZnode node, boolean withStat) {
        multiHeader(out, withStat ? OpCode.GET_CHILDREN2 : OpCode.GET_CHILDREN, false, 0);
        names(out, node);
        if (withStat) {
            stat(out, node);
        }
    }

    /** Begins one successful result of a multiRead whose record the caller writes. */
    public static void multiReadResult(ByteWriter out, int type) {
        multiHeader(out, type, false, 0);
    }

    /** Writes one result of a multiRead: an error code. It does not affect the other results. */
    public static void multiReadFailed(ByteWriter out, ErrorCode code) {
        failedPart(out, code);
    }

    /**
     * Writes a failed result of a multiRead as ClickHouse Keeper does: with the type of its read, and without a record. ClickHouse can
     * decode ZooKeeper's form, but its query then fails, because it expects a result of that type.
     */
    public static void multiReadFailed(ByteWriter out, int type, ErrorCode code) {
        multiHeader(out, type, false, code.code());
    }

    /** Ends the reply that {@link #beginMultiRead} began. */
    public static void endMultiRead(ByteWriter out, int start) {
        endOfParts(out);
        end(out, start);
    }

    /** Ends the reply to a multiRead whose length the caller has set. */
    public static void endOfParts(ByteWriter out) {
        multiHeader(out, OpCode.ERROR, true, OpCode.ERROR);
    }

    /** Appends the result of a call of another service. */
    public static void called(ByteWriter out, int xid, long zxid, Bytes result) {
        int start = begin(out, xid, zxid);
        out.writeSized(result);
        end(out, start);
    }

    /** Begins a successful reply whose record the caller writes. Returns the argument for {@link #end}. */
    public static int begin(ByteWriter out, int xid, long zxid) {
        int start = out.reserveInt();
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(ErrorCode.OK.code());
        return start;
    }

    /** Sets the length of the frame that begins at {@code start}. */
    public static void end(ByteWriter out, int start) {
        out.setInt(start, out.length() - start - Integer.BYTES);
    }

    /** Writes one result of a multi: the type of the operation and its record. */
    private static void part(ByteWriter out, Reply result) {
        if (result instanceof Reply.Failed failed) {
            failedPart(out, failed.code());
            return;
        }
        multiHeader(out, typeOf(result), false, 0);
        body(out, result);
    }

    /**
     * Returns the type of a result in a multi. The type for containers and znodes with a time to live is create2,
     * because clients know no other type with a Stat.
     */
    private static int typeOf(Reply result) {
        return switch (result) {
            case Reply.Created created -> created.stat() == null ? OpCode.CREATE : OpCode.CREATE2;
            case Reply.DataSet _ -> OpCode.SET_DATA;
            case Reply.Deleted _ -> OpCode.DELETE;
            case Reply.Checked _ -> OpCode.CHECK;
            case Reply.Unchanged unchanged -> typeOf(unchanged.shown());
            case Reply.AclSet _, Reply.SessionClosed _, Reply.Configured _, Reply.Failed _, Reply.Multi _ ->
                throw new IllegalArgumentException(result + " is no result of a multi");
        };
    }

    private static void failedPart(ByteWriter out, ErrorCode code) {
        multiHeader(out, OpCode.ERROR, false, code.code());
        out.writeInt(code.code());
    }

    /** Writes the header of one part of a multi, or of its end. */
    static void multiHeader(ByteWriter out, int type, boolean done, int error) {
        out.writeInt(type);
        out.writeBoolean(done);
        out.writeInt(error);
    }

    /** Writes the record after the header of a successful write. Some replies have none. */
    private static void body(ByteWriter out, Reply reply) {
        switch (reply) {
            case Reply.Created created -> {
                out.writeSized(created.path());
                if (created.stat() != null) {
                    stat(out, created.stat());
                }
            }
            case Reply.Unchanged unchanged -> body(out, unchanged.shown());
            case Reply.DataSet dataSet -> stat(out, dataSet.stat());
            case Reply.AclSet aclSet -> stat(out, aclSet.stat());
            case Reply.Deleted _, Reply.Checked _, Reply.SessionClosed _, Reply.Configured _ -> {
                // These replies have no record.
            }
            case Reply.Failed _, Reply.Multi _ ->
                throw new IllegalArgumentException(reply + " has a layout of its own");
        }
    }

    /** Writes a buffer or a string; null and empty differ. */
    static void buffer(ByteWriter out, @Nullable Bytes bytes) {
        if (bytes == null) {
            out.writeInt(-1);
        } else {
            out.writeSized(bytes);
        }
    }

    private static void names(ByteWriter out, ReadableZnode node) {
        out.writeInt(node.numChildren());
        node.children((array, offset, length) -> {
            out.writeInt(length);
            out.write(array, offset, length);
        });
    }

    static void stat(ByteWriter out, Stat stat) {
        out.writeLong(stat.czxid());
        out.writeLong(stat.mzxid());
        out.writeLong(stat.ctime());
        out.writeLong(stat.mtime());
        out.writeInt(stat.version());
        out.writeInt(stat.cversion());
        out.writeInt(stat.aversion());
        out.writeLong(stat.ephemeralOwner());
        out.writeInt(stat.dataLength());
        out.writeInt(stat.numChildren());
        out.writeLong(stat.pzxid());
    }

    /** Writes the Stat of a znode. */
    public static void stat(ByteWriter out, ReadableZnode node) {
        out.writeLong(node.czxid());
        out.writeLong(node.mzxid());
        out.writeLong(node.ctime());
        out.writeLong(node.mtime());
        out.writeInt(node.version());
        out.writeInt(node.cversion());
        out.writeInt(node.aversion());
        out.writeLong(node.ephemeralOwner());
        out.writeInt(node.dataLength());
        out.writeInt(node.numChildren());
        out.writeLong(node.pzxid());
    }
}
