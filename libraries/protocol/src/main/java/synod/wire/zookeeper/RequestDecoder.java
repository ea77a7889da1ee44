package synod.wire.zookeeper;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.RearmedWatches;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Stat;
import synod.tree.WatchKind;

/**
 * Decodes the requests of clients. Bytes after a complete record are ignored. A record that ends too early, a negative
 * length other than -1, or a count that the frame cannot contain causes a {@link MalformedBytesException}.
 *
 * <p>The server of the client calls {@link #decode}. Every replica calls {@link #write} when it applies a write from
 * the log. {@link #write} does not depend on settings, so all replicas decode the same bytes in the same way.
 */
public final class RequestDecoder {
    /** The maximum number of parts of a multi read. A decoded part can need four times the memory of its bytes. */
    public static final int MAX_READS = 250_000;

    /** The maximum time to live of a znode, in milliseconds: 40 bits. */
    public static final long MAX_TTL_MILLIS = (1L << 40) - 1;

    /** The size of a multi's header: type, done, error. */
    private static final int MULTI_HEADER_LENGTH = 9;

    private static final List<ClientRequest.ChildFilter> FILTERS = List.of(ClientRequest.ChildFilter.values());

    private final boolean extendedTypes;

    /** @param extendedTypes true if clients may create znodes with a time to live */
    public RequestDecoder(boolean extendedTypes) {
        this.extendedTypes = extendedTypes;
    }

    /** Decodes the body of a request for an ensemble without the writes of ClickHouse Keeper, as ZooKeeper's clients mean it. */
    public ClientRequest decode(int type, Bytes body) throws MalformedBytesException {
        return decode(type, body, false, false);
    }

    /**
     * Decodes the body of a request.
     *
     * @param type the type in the header of the frame
     * @param body the frame without its header
     * @param hasKeeperWrites true if the ensemble can apply the writes of ClickHouse Keeper, and its checks in a multi
     * @param isKeeperClient true to accept what only Keeper allows of ZooKeeper's operations: a check alone, and exists and
     *     getChildren2 in a multiRead
     */
    public ClientRequest decode(int type, Bytes body, boolean hasKeeperWrites, boolean isKeeperClient)
            throws MalformedBytesException {
        JuteReader in = new JuteReader(body);
        return switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> create(type, in);
            case OpCode.DELETE, OpCode.SET_DATA, OpCode.SET_ACL -> new ClientRequest.Write(single(type, in, false));
            case OpCode.MULTI -> multiWrite(in, hasKeeperWrites);
            case OpCode.EXISTS -> new ClientRequest.Exists(in.readText("path"), in.readBoolean("watch"));
            case OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN2 -> read(type, in);
            case OpCode.GET_ACL -> new ClientRequest.GetAcl(in.readText("path"));
            case OpCode.GET_ALL_CHILDREN_NUMBER -> new ClientRequest.GetAllChildrenNumber(in.readText("path"));
            case OpCode.GET_EPHEMERALS -> new ClientRequest.GetEphemerals(in.readBuffer("prefixPath"));
            case OpCode.MULTI_READ -> multiRead(in, isKeeperClient);
            case OpCode.SYNC -> new ClientRequest.Sync(in.readBuffer("path"));
            case OpCode.PING -> ClientRequest.Ping.INSTANCE;
            case OpCode.CLOSE_SESSION -> ClientRequest.CloseSession.INSTANCE;
            case OpCode.AUTH -> auth(in);
            case OpCode.SASL -> new ClientRequest.Sasl(in.readText("token"));
            case OpCode.SET_WATCHES -> setWatches(in, false);
            case OpCode.SET_WATCHES2 -> setWatches(in, true);
            case OpCode.ADD_WATCH -> addWatch(in);
            case OpCode.CHECK_WATCHES -> new ClientRequest.CheckWatches(in.readTextOrEmpty("path"), watchKind(in));
            case OpCode.REMOVE_WATCHES -> new ClientRequest.RemoveWatches(in.readTextOrEmpty("path"), watchKind(in));
            case OpCode.WHO_AM_I -> ClientRequest.WhoAmI.INSTANCE;
            case OpCode.RECONFIG -> reconfig(in);
            case OpCode.SERVICE_CALL -> new ClientRequest.ServiceCall(in.readInt("service"), in.readText("body"));
            case OpCode.LIST_PAGE -> page(in);
            default -> ofKeeper(type, in, hasKeeperWrites, isKeeperClient);
        };
    }

    private ClientRequest ofKeeper(int type, JuteReader in, boolean hasKeeperWrites, boolean isKeeperClient)
            throws MalformedBytesException {
        return switch (type) {
            case OpCode.FILTERED_LIST, OpCode.LIST_WITH_STAT_AND_DATA, OpCode.LIST_RECURSIVE -> list(type, in);
            case OpCode.CHECK_NOT_EXISTS, OpCode.CHECK_STAT -> new ClientRequest.Check(single(type, in, false));
            case OpCode.CHECK ->
                isKeeperClient ? new ClientRequest.Check(single(type, in, false)) : new ClientRequest.Unknown(type);
            case OpCode.CREATE_IF_NOT_EXISTS -> hasKeeperWrites ? createIfMissing(in) : new ClientRequest.Unknown(type);
            case OpCode.REMOVE_RECURSIVE, OpCode.TRY_REMOVE ->
                hasKeeperWrites ? new ClientRequest.Write(single(type, in, false)) : new ClientRequest.Unknown(type);
            default -> new ClientRequest.Unknown(type);
        };
    }

    private ClientRequest createIfMissing(JuteReader in) throws MalformedBytesException {
        ClientRequest plain = create(OpCode.CREATE, in);
        return plain instanceof ClientRequest.Write(Request.Create create)
                ? new ClientRequest.Write(new Request.CreateIfMissing(create))
                : plain;
    }

    /**
     * Decodes a write that {@link #decode} has accepted on another server.
     *
     * @param type the type in the header of the frame; a write according to {@link OpCode#isWrite}
     * @param body the frame without its header
     * @throws MalformedBytesException if the bytes are not a write, which {@link #decode} prevents
     */
    public static Request write(int type, Bytes body) throws MalformedBytesException {
        JuteReader in = new JuteReader(body);
        if (type == OpCode.MULTI) {
            return new Request.Multi(multiParts(in, true));
        }
        Request request = single(type, in, false);
        if (type == OpCode.CHECK || type == OpCode.CHECK_NOT_EXISTS || type == OpCode.CHECK_STAT) {
            throw new MalformedBytesException("a check stands alone");
        }
        return request;
    }

    private ClientRequest create(int type, JuteReader in) throws MalformedBytesException {
        RawCreate raw = RawCreate.read(type, in, false);
        CreateMode asked = CreateMode.of(raw.flags());
        if (asked == null) {
            return refused(ErrorCode.BAD_ARGUMENTS);
        }
        if (asked.hasTtl() && !extendedTypes) {
            return refused(ErrorCode.UNIMPLEMENTED);
        }
        Request.Create request = raw.request();
        return request == null ? refused(ErrorCode.BAD_ARGUMENTS) : new ClientRequest.Write(request);
    }

    private static ClientRequest refused(ErrorCode code) {
        return new ClientRequest.Refused(Reply.Failed.of(code));
    }

    private ClientRequest multiWrite(JuteReader in, boolean hasKeeperWrites) throws MalformedBytesException {
        List<Request> parts = multiParts(in, hasKeeperWrites);
        if (!extendedTypes) {
            for (int i = 0; i < parts.size(); i++) {
                if (parts.get(i) instanceof Request.Create create
                        && create.mode().hasTtl()) {
                    return new ClientRequest.Refused(refusedMulti(parts.size(), i, ErrorCode.UNIMPLEMENTED));
                }
            }
        }
        return new ClientRequest.Write(new Request.Multi(parts));
    }

    private static Reply refusedMulti(int size, int failed, ErrorCode code) {
        List<Reply> results = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            ErrorCode result = i < failed ? ErrorCode.OK : ErrorCode.RUNTIME_INCONSISTENCY;
            results.add(Reply.Failed.of(i == failed ? code : result));
        }
        return new Reply.Multi(results);
    }

    private static List<Request> multiParts(JuteReader in, boolean hasKeeperWrites) throws MalformedBytesException {
        List<Request> parts = new ArrayList<>();
        for (int type = nextPart(in); type != OpCode.ERROR; type = nextPart(in)) {
            switch (type) {
                case OpCode.CREATE,
                        OpCode.CREATE2,
                        OpCode.CREATE_CONTAINER,
                        OpCode.CREATE_TTL,
                        OpCode.DELETE,
                        OpCode.SET_DATA,
                        OpCode.CHECK -> parts.add(single(type, in, true));
                default -> {
                    if (!hasKeeperWrites || type < OpCode.CHECK_NOT_EXISTS || type > OpCode.TRY_REMOVE) {
                        throw new MalformedBytesException("a multi holds an operation of type " + type);
                    }
                    parts.add(singleOfKeeper(type, in, true));
                }
            }
        }
        return parts;
    }

    /** Reads the type of the next part of a multi, or {@link OpCode#ERROR} after the last part. */
    private static int nextPart(JuteReader in) throws MalformedBytesException {
        if (in.remaining() < MULTI_HEADER_LENGTH) {
            throw new MalformedBytesException("a multi ends without its closing header");
        }
        int type = in.readInt("type");
        boolean done = in.readBoolean("done");
        in.readInt("err");
        if (done) {
            return OpCode.ERROR;
        }
        if (type == OpCode.ERROR) {
            throw new MalformedBytesException("a multi holds a part of type -1 that does not close it");
        }
        return type;
    }

    /**
     * Decodes one write.
     *
     * @param isPart true for a part of a multi, where ZooKeeper cannot read a null path or a null list. Outside a
     *     multi, setData and setACL read a null path as an empty one, which is invalid, and a null list as an empty
     *     one.
     */
    private static Request single(int type, JuteReader in, boolean isPart) throws MalformedBytesException {
        switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> {
                return validCreate(type, in, isPart);
            }
            case OpCode.DELETE -> {
                return new Request.Delete(in.readText("path"), in.readInt("version"));
            }
            case OpCode.SET_DATA -> {
                Bytes path = isPart ? in.readText("path") : in.readTextOrEmpty("path");
                return new Request.SetData(path, in.readBuffer("data"), in.readInt("version"));
            }
            case OpCode.SET_ACL -> {
                return new Request.SetAcl(in.readTextOrEmpty("path"), accessList(in, false), in.readInt("version"));
            }
            case OpCode.CHECK -> {
                return new Request.Check(in.readText("path"), in.readInt("version"));
            }
            default -> {
                return singleOfKeeper(type, in, isPart);
            }
        }
    }

    private static Request.Create validCreate(int type, JuteReader in, boolean isPart) throws MalformedBytesException {
        RawCreate raw = RawCreate.read(type, in, isPart);
        Request.Create request = raw.request();
        if (request == null) {
            throw new MalformedBytesException("a create of type " + type + " has the flag " + raw.flags()
                    + " and the time to live " + raw.ttlMillis());
        }
        return request;
    }

    private static Request singleOfKeeper(int type, JuteReader in, boolean isPart) throws MalformedBytesException {
        return switch (type) {
            case OpCode.CREATE_IF_NOT_EXISTS -> new Request.CreateIfMissing(validCreate(OpCode.CREATE, in, isPart));
            case OpCode.TRY_REMOVE -> new Request.TryDelete(in.readText("path"), in.readInt("version"));
            case OpCode.REMOVE_RECURSIVE -> new Request.DeleteRecursive(in.readText("path"), in.readInt("limit"));
            case OpCode.CHECK_NOT_EXISTS -> new Request.CheckMissing(in.readText("path"), in.readInt("version"));
            case OpCode.CHECK_STAT -> new Request.CheckStat(in.readText("path"), in.readInt("version"), stat(in));
            default -> throw new MalformedBytesException("type " + type + " is no write");
        };
    }

    private static Stat stat(JuteReader in) throws MalformedBytesException {
        return new Stat(
                in.readLong("czxid"),
                in.readLong("mzxid"),
                in.readLong("ctime"),
                in.readLong("mtime"),
                in.readInt("version"),
                in.readInt("cversion"),
                in.readInt("aversion"),
                in.readLong("ephemeralOwner"),
                in.readInt("dataLength"),
                in.readInt("numChildren"),
                in.readLong("pzxid"));
    }

    /** The fields of a create before its flag and its time to live are checked. */
    private record RawCreate(int type, Bytes path, @Nullable Bytes data, List<Acl> acl, int flags, long ttlMillis) {

        static RawCreate read(int type, JuteReader in, boolean isPart) throws MalformedBytesException {
            Bytes path = in.readText("path");
            Bytes data = in.readBuffer("data");
            List<Acl> acl = accessList(in, isPart);
            int flags = in.readInt("flags");
            long ttlMillis = type == OpCode.CREATE_TTL ? in.readLong("ttl") : -1;
            return new RawCreate(type, path, data, acl, flags, ttlMillis);
        }

        /** Returns the request, or null if the type, the flag and the time to live contradict each other. */
        Request.@Nullable Create request() {
            CreateMode asked = CreateMode.of(flags);
            boolean timed = type == OpCode.CREATE_TTL;
            if (asked == null || asked.hasTtl() != timed) {
                return null;
            }
            if (timed && (ttlMillis < 1 || ttlMillis > MAX_TTL_MILLIS)) {
                return null;
            }
            return new Request.Create(path, data, acl, mode(asked), ttlMillis, type != OpCode.CREATE);
        }

        /** Returns the mode. The type alone decides if the znode is a container; the flag does not. */
        private CreateMode mode(CreateMode asked) {
            if (type == OpCode.CREATE_CONTAINER) {
                return CreateMode.CONTAINER;
            }
            return asked == CreateMode.CONTAINER ? CreateMode.PERSISTENT : asked;
        }
    }

    /** Reads an access list. A null list counts as empty, which no operation accepts. In a multi it is an error. */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read the result.
    private static List<Acl> accessList(JuteReader in, boolean isPart) throws MalformedBytesException {
        int count = in.readCount("acl", 12);
        if (count < 0 && isPart) {
            throw new MalformedBytesException("acl is null");
        }
        if (count <= 0) {
            return List.of();
        }
        List<Acl> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Acl entry = new Acl(in.readInt("perms"), in.readBuffer("scheme"), in.readBuffer("id"));
            if (entry.lacksId()) {
                throw new MalformedBytesException("id is null");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static ClientRequest.Read read(int type, JuteReader in) throws MalformedBytesException {
        Bytes path = in.readText("path");
        boolean watch = in.readBoolean("watch");
        return type == OpCode.GET_DATA
                ? new ClientRequest.GetData(path, watch)
                : new ClientRequest.GetChildren(path, watch, type == OpCode.GET_CHILDREN2);
    }

    private static ClientRequest.Read list(int type, JuteReader in) throws MalformedBytesException {
        Bytes path = in.readText("path");
        if (type == OpCode.LIST_RECURSIVE) {
            return new ClientRequest.ListDescendants(path, in.readInt("limit"));
        }
        boolean watch = in.readBoolean("watch");
        int filter = in.readByte("filter");
        if (filter >= FILTERS.size()) {
            throw new MalformedBytesException("a list has the filter " + filter);
        }
        boolean hasDetails = type == OpCode.LIST_WITH_STAT_AND_DATA;
        boolean withStats = hasDetails && in.readBoolean("withStat");
        boolean withData = hasDetails && in.readBoolean("withData");
        return new ClientRequest.ListChildren(path, watch, FILTERS.get(filter), hasDetails, withStats, withData);
    }

    private static ClientRequest page(JuteReader in) throws MalformedBytesException {
        ClientRequest.ListPage page = new ClientRequest.ListPage(
                in.readText("path"),
                in.readBoolean("watch"),
                in.readTextOrEmpty("after"),
                in.readInt("limit"),
                in.readBoolean("withStats"));
        return page.limit() < 1 ? refused(ErrorCode.BAD_ARGUMENTS) : page;
    }

    private static ClientRequest multiRead(JuteReader in, boolean isKeeperClient) throws MalformedBytesException {
        List<ClientRequest.Read> reads = new ArrayList<>();
        for (int type = nextPart(in); type != OpCode.ERROR; type = nextPart(in)) {
            if (reads.size() == MAX_READS) {
                return refused(ErrorCode.BAD_ARGUMENTS);
            }
            if (type == OpCode.GET_DATA
                    || type == OpCode.GET_CHILDREN
                    || (type == OpCode.GET_CHILDREN2 && isKeeperClient)) {
                reads.add(read(type, in));
            } else if (type == OpCode.EXISTS && isKeeperClient) {
                reads.add(new ClientRequest.Exists(in.readText("path"), in.readBoolean("watch")));
            } else if (type == OpCode.FILTERED_LIST
                    || type == OpCode.LIST_WITH_STAT_AND_DATA
                    || type == OpCode.LIST_RECURSIVE) {
                reads.add(list(type, in));
            } else {
                throw new MalformedBytesException("a multiRead holds an operation of type " + type);
            }
        }
        return new ClientRequest.MultiRead(reads);
    }

    private static ClientRequest auth(JuteReader in) throws MalformedBytesException {
        in.readInt("type");
        return new ClientRequest.Auth(in.readTextOrEmpty("scheme"), in.readBuffer("auth"));
    }

    private static ClientRequest setWatches(JuteReader in, boolean persistent) throws MalformedBytesException {
        long relativeZxid = in.readLong("relativeZxid");
        WatchLists lists = new WatchLists(in);
        RearmedWatches rearm = new RearmedWatches(
                lists.next("dataWatches", false),
                lists.next("existWatches", false),
                lists.next("childWatches", false),
                persistent ? lists.next("persistentWatches", true) : List.of(),
                persistent ? lists.next("persistentRecursiveWatches", true) : List.of());
        return new ClientRequest.SetWatches(relativeZxid, rearm, lists.endsInNull);
    }

    /**
     * The lists of setWatches. ZooKeeper adds watches until it reads a null. The elements after the first null are
     * therefore read and ignored.
     */
    private static final class WatchLists {
        private final JuteReader in;
        private boolean endsInNull;

        WatchLists(JuteReader in) {
            this.in = in;
        }

        /** @param isPersistent true for persistent watches, where null paths are skipped */
        List<Bytes> next(String field, boolean isPersistent) throws MalformedBytesException {
            int count = in.readCount(field, Integer.BYTES);
            endsInNull |= count < 0;
            List<Bytes> paths = new ArrayList<>(Math.max(count, 0));
            for (int i = 0; i < count; i++) {
                Bytes path = in.readBuffer(field);
                endsInNull |= path == null && !isPersistent;
                if (path != null && !endsInNull) {
                    paths.add(path);
                }
            }
            return paths;
        }
    }

    private static ClientRequest addWatch(JuteReader in) throws MalformedBytesException {
        Bytes path = in.readTextOrEmpty("path");
        int mode = in.readInt("mode");
        if (mode != 0 && mode != 1) {
            throw new MalformedBytesException("a watch has the mode " + mode);
        }
        return new ClientRequest.AddWatch(path, mode == 1);
    }

    private static WatchKind watchKind(JuteReader in) throws MalformedBytesException {
        int number = in.readInt("type");
        WatchKind kind = WatchKind.of(number);
        if (kind == null) {
            throw new MalformedBytesException("watches have no type " + number);
        }
        return kind;
    }

    private static ClientRequest reconfig(JuteReader in) throws MalformedBytesException {
        return new ClientRequest.Reconfig(
                in.readBuffer("joiningServers"),
                in.readBuffer("leavingServers"),
                in.readBuffer("newMembers"),
                in.readLong("curConfigId"));
    }
}
