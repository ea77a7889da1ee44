package synod.wire.zookeeper;

import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.RearmedWatches;
import synod.tree.Request;

/**
 * Writes the requests of a client, the inverse of {@link RequestDecoder}. Each method appends one whole frame, its length
 * first, to a {@link ByteWriter}.
 */
public final class RequestEncoder {
    /** The version that matches every version of a znode. */
    public static final int ANY_VERSION = -1;

    private RequestEncoder() {}

    /** Writes the first frame of a connection. */
    public static void connect(ByteWriter out, ConnectRequest request) {
        int start = out.reserveInt();
        out.writeInt(request.protocolVersion());
        out.writeLong(request.lastZxidSeen());
        out.writeInt(request.timeoutMillis());
        out.writeLong(request.sessionId());
        ReplyEncoder.buffer(out, request.password());
        if (request.saidReadOnly()) {
            out.writeBoolean(request.readOnly());
        }
        if (request.acceptsRefusals()) {
            out.writeInt(ConnectRequest.EXTENSIONS | ConnectRequest.ACCEPTS_REFUSALS);
        }
        ReplyEncoder.end(out, start);
    }

    /**
     * Writes any request.
     *
     * @throws IllegalArgumentException if the request is one that only the decoder creates, for bytes that no client
     *     should send
     */
    public static void encode(ByteWriter out, int xid, ClientRequest request) {
        int start = out.reserveInt();
        out.writeInt(xid);
        typeAndBody(out, request);
        ReplyEncoder.end(out, start);
    }

    /** Writes a setData for any version. Creates no object, for load generators. */
    public static void writeSetData(ByteWriter out, int xid, Bytes path, Bytes data) {
        int start = begin(out, xid, OpCode.SET_DATA);
        out.writeSized(path);
        out.writeSized(data);
        out.writeInt(ANY_VERSION);
        ReplyEncoder.end(out, start);
    }

    /** Writes a getData. Creates no object, for load generators. */
    public static void writeGetData(ByteWriter out, int xid, Bytes path, boolean watch) {
        int start = begin(out, xid, OpCode.GET_DATA);
        out.writeSized(path);
        out.writeBoolean(watch);
        ReplyEncoder.end(out, start);
    }

    private static int begin(ByteWriter out, int xid, int type) {
        int start = out.reserveInt();
        out.writeInt(xid);
        out.writeInt(type);
        return start;
    }

    private static void typeAndBody(ByteWriter out, ClientRequest request) {
        switch (request) {
            case ClientRequest.Write write -> typeAndBody(out, write.request());
            case ClientRequest.Check check -> typeAndBody(out, check.check());
            case ClientRequest.Read read -> {
                out.writeInt(typeOf(read));
                readBody(out, read);
            }
            case ClientRequest.ListPage listPage -> page(out, listPage);
            case ClientRequest.GetAcl getAcl -> {
                out.writeInt(OpCode.GET_ACL);
                out.writeSized(getAcl.path());
            }
            case ClientRequest.GetAllChildrenNumber getAllChildrenNumber -> {
                out.writeInt(OpCode.GET_ALL_CHILDREN_NUMBER);
                out.writeSized(getAllChildrenNumber.path());
            }
            case ClientRequest.GetEphemerals getEphemerals -> {
                out.writeInt(OpCode.GET_EPHEMERALS);
                ReplyEncoder.buffer(out, getEphemerals.prefix());
            }
            case ClientRequest.MultiRead multiRead -> {
                out.writeInt(OpCode.MULTI_READ);
                multiRead(out, multiRead.reads());
            }
            case ClientRequest.Sync sync -> {
                out.writeInt(OpCode.SYNC);
                ReplyEncoder.buffer(out, sync.path());
            }
            case ClientRequest.Ping _ -> out.writeInt(OpCode.PING);
            case ClientRequest.CloseSession _ -> out.writeInt(OpCode.CLOSE_SESSION);
            case ClientRequest.WhoAmI _ -> out.writeInt(OpCode.WHO_AM_I);
            case ClientRequest.Auth auth -> auth(out, auth);
            case ClientRequest.Sasl sasl -> {
                out.writeInt(OpCode.SASL);
                out.writeSized(sasl.token());
            }
            case ClientRequest.SetWatches setWatches -> setWatches(out, setWatches);
            case ClientRequest.AddWatch addWatch -> addWatch(out, addWatch);
            case ClientRequest.CheckWatches checkWatches -> checkWatches(out, checkWatches);
            case ClientRequest.RemoveWatches removeWatches -> removeWatches(out, removeWatches);
            case ClientRequest.Reconfig reconfig -> reconfig(out, reconfig);
            case ClientRequest.ServiceCall serviceCall -> {
                out.writeInt(OpCode.SERVICE_CALL);
                out.writeInt(serviceCall.service());
                out.writeSized(serviceCall.body());
            }
            case ClientRequest.Refused _, ClientRequest.Unknown _ -> throw neverSent(request);
        }
    }

    private static void typeAndBody(ByteWriter out, Request request) {
        out.writeInt(typeOf(request));
        writeBody(out, request);
    }

    private static void readBody(ByteWriter out, ClientRequest.Read read) {
        if (read instanceof ClientRequest.ListDescendants list) {
            pathAndNumber(out, list.path(), list.limit());
            return;
        }
        pathAndFlag(out, read.path(), read.watch());
        if (read instanceof ClientRequest.ListChildren list) {
            out.writeConstant(list.filter());
            if (list.hasDetails()) {
                out.writeBoolean(list.withStats());
                out.writeBoolean(list.withData());
            }
        }
    }

    private static void page(ByteWriter out, ClientRequest.ListPage page) {
        out.writeInt(OpCode.LIST_PAGE);
        pathAndFlag(out, page.path(), page.watch());
        pathAndNumber(out, page.after(), page.limit());
        out.writeBoolean(page.withStats());
    }

    private static void addWatch(ByteWriter out, ClientRequest.AddWatch add) {
        out.writeInt(OpCode.ADD_WATCH);
        pathAndNumber(out, add.path(), add.recursive() ? 1 : 0);
    }

    private static void checkWatches(ByteWriter out, ClientRequest.CheckWatches check) {
        out.writeInt(OpCode.CHECK_WATCHES);
        pathAndNumber(out, check.path(), check.watchKind().code());
    }

    private static void removeWatches(ByteWriter out, ClientRequest.RemoveWatches remove) {
        out.writeInt(OpCode.REMOVE_WATCHES);
        pathAndNumber(out, remove.path(), remove.watchKind().code());
    }

    private static void setWatches(ByteWriter out, ClientRequest.SetWatches set) {
        if (set.endsInNull()) {
            throw neverSent(set);
        }
        out.writeInt(OpCode.SET_WATCHES2);
        out.writeLong(set.relativeZxid());
        watchLists(out, set.lists());
    }

    private static IllegalArgumentException neverSent(ClientRequest request) {
        return new IllegalArgumentException("no client sends " + request);
    }

    private static void auth(ByteWriter out, ClientRequest.Auth auth) {
        out.writeInt(OpCode.AUTH);
        out.writeInt(0);
        out.writeSized(auth.scheme());
        ReplyEncoder.buffer(out, auth.credentials());
    }

    private static void reconfig(ByteWriter out, ClientRequest.Reconfig reconfig) {
        out.writeInt(OpCode.RECONFIG);
        ReplyEncoder.buffer(out, reconfig.joiningServers());
        ReplyEncoder.buffer(out, reconfig.leavingServers());
        ReplyEncoder.buffer(out, reconfig.newMembers());
        out.writeLong(reconfig.currentConfiguration());
    }

    /** Returns the {@link OpCode} of a read. */
    public static int typeOf(ClientRequest.Read read) {
        return switch (read) {
            case ClientRequest.GetData _ -> OpCode.GET_DATA;
            case ClientRequest.Exists _ -> OpCode.EXISTS;
            case ClientRequest.GetChildren children -> children.withStat() ? OpCode.GET_CHILDREN2 : OpCode.GET_CHILDREN;
            case ClientRequest.ListChildren list ->
                list.hasDetails() ? OpCode.LIST_WITH_STAT_AND_DATA : OpCode.FILTERED_LIST;
            case ClientRequest.ListDescendants _ -> OpCode.LIST_RECURSIVE;
        };
    }

    /** Returns the {@link OpCode} of a write or a check. */
    public static int typeOf(Request request) {
        return switch (request) {
            case Request.Create create -> {
                if (create.mode() == CreateMode.CONTAINER) {
                    yield OpCode.CREATE_CONTAINER;
                }
                if (create.mode().hasTtl()) {
                    yield OpCode.CREATE_TTL;
                }
                yield create.withStat() ? OpCode.CREATE2 : OpCode.CREATE;
            }
            case Request.Delete _ -> OpCode.DELETE;
            case Request.SetData _ -> OpCode.SET_DATA;
            case Request.SetAcl _ -> OpCode.SET_ACL;
            case Request.Check _ -> OpCode.CHECK;
            case Request.Multi _ -> OpCode.MULTI;
            case Request.CreateIfMissing _ -> OpCode.CREATE_IF_NOT_EXISTS;
            case Request.TryDelete _ -> OpCode.TRY_REMOVE;
            case Request.DeleteRecursive _ -> OpCode.REMOVE_RECURSIVE;
            case Request.CheckMissing _ -> OpCode.CHECK_NOT_EXISTS;
            case Request.CheckStat _ -> OpCode.CHECK_STAT;
        };
    }

    private static void writeBody(ByteWriter out, Request request) {
        switch (request) {
            case Request.Create create -> {
                out.writeSized(create.path());
                ReplyEncoder.buffer(out, create.data());
                accessList(out, create.acl());
                out.writeInt(create.mode().flag());
                if (create.mode().hasTtl()) {
                    out.writeLong(create.ttlMillis());
                }
            }
            case Request.Delete delete -> pathAndNumber(out, delete.path(), delete.version());
            case Request.SetData set -> {
                out.writeSized(set.path());
                ReplyEncoder.buffer(out, set.data());
                out.writeInt(set.version());
            }
            case Request.SetAcl set -> {
                out.writeSized(set.path());
                accessList(out, set.acl());
                out.writeInt(set.version());
            }
            case Request.Check check -> pathAndNumber(out, check.path(), check.version());
            case Request.CreateIfMissing createIfMissing -> writeBody(out, createIfMissing.create());
            case Request.TryDelete tryDelete -> pathAndNumber(out, request.path(), tryDelete.version());
            case Request.DeleteRecursive deleteRecursive -> pathAndNumber(out, request.path(), deleteRecursive.limit());
            case Request.CheckMissing checkMissing -> pathAndNumber(out, request.path(), checkMissing.version());
            case Request.CheckStat check -> {
                pathAndNumber(out, check.path(), check.version());
                ReplyEncoder.stat(out, check.expected());
            }
            case Request.Multi multi -> {
                for (Request part : multi.parts()) {
                    ReplyEncoder.multiHeader(out, typeOf(part), false, -1);
                    writeBody(out, part);
                }
                ReplyEncoder.multiHeader(out, OpCode.ERROR, true, -1);
            }
        }
    }

    private static void multiRead(ByteWriter out, List<ClientRequest.Read> reads) {
        for (ClientRequest.Read read : reads) {
            ReplyEncoder.multiHeader(out, typeOf(read), false, -1);
            readBody(out, read);
        }
        ReplyEncoder.multiHeader(out, OpCode.ERROR, true, -1);
    }

    private static void watchLists(ByteWriter out, RearmedWatches lists) {
        for (List<Bytes> paths : List.of(
                lists.data(), lists.exists(), lists.children(), lists.persistent(), lists.persistentRecursive())) {
            out.writeInt(paths.size());
            paths.forEach(out::writeSized);
        }
    }

    private static void accessList(ByteWriter out, List<Acl> list) {
        out.writeInt(list.size());
        for (Acl entry : list) {
            out.writeInt(entry.perms());
            ReplyEncoder.buffer(out, entry.scheme());
            ReplyEncoder.buffer(out, entry.id());
        }
    }

    private static void pathAndFlag(ByteWriter out, Bytes path, boolean flag) {
        out.writeSized(path);
        out.writeBoolean(flag);
    }

    private static void pathAndNumber(ByteWriter out, Bytes path, int number) {
        out.writeSized(path);
        out.writeInt(number);
    }
}
