package synod.wire.zookeeper;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Txn;

/**
 * Converts transactions to the format of ZooKeeper's servers and log files, and back.
 *
 * <pre>
 * long session | int cxid | long zxid | long time | int type | record | [int version, long digest]
 * </pre>
 *
 * <p>The record depends on the type. A digest of the tree may follow. This class does not write one, and ignores it.
 */
public final class TransactionCodec {
    /** Type of a transaction that starts a session. */
    public static final int CREATE_SESSION = -10;

    private static final int DIGEST_BYTES = 12;
    private static final int HEADER_BYTES = 32;

    /** Half of the default of {@code jute.maxbuffer}, which limits the packets that a follower of Apache ZooKeeper reads. */
    private static final int MAX_EPHEMERALS_BYTES = 512 * 1024;

    private TransactionCodec() {}

    /**
     * Reads a transaction.
     *
     * @throws MalformedBytesException if the bytes are no transaction that this release knows
     */
    public static OrderedTransaction decode(Bytes bytes) throws MalformedBytesException {
        JuteReader in = new JuteReader(bytes);
        long session = in.readLong("clientId");
        int cxid = in.readInt("cxid");
        long zxid = in.readLong("zxid");
        long time = in.readLong("time");
        int type = in.readInt("type");
        if (type == CREATE_SESSION) {
            return new OrderedTransaction(session, cxid, zxid, time, type, in.readInt("timeOut"), null);
        }
        Txn change = switch (type) {
            case OpCode.CLOSE_SESSION -> new Txn.CloseSession(zxid, time, session, ephemerals(in));
            case OpCode.MULTI -> multi(in, session, zxid, time);
            default -> single(type, in, session, zxid, time);
        };
        return new OrderedTransaction(session, cxid, zxid, time, type, 0, change);
    }

    /** Reads the ephemerals of an ended session. Older releases do not list them. */
    private static List<Bytes> ephemerals(JuteReader in) throws MalformedBytesException {
        List<Bytes> paths = new ArrayList<>();
        boolean mayBeDigest = in.remaining() == DIGEST_BYTES;
        if (in.remaining() >= Integer.BYTES) {
            int count = in.readInt("paths2Delete");
            if (mayBeDigest && count != 1) {
                // The digest begins with its version, which is 2. A list of 12 bytes has one path.
                return paths;
            }
            if ((long) count * Integer.BYTES > in.remaining()) {
                throw new MalformedBytesException("a session has " + count + " ephemerals");
            }
            for (int i = 0; i < count; i++) {
                paths.add(in.readText("path"));
            }
        }
        return paths;
    }

    private static Txn single(int type, JuteReader in, long session, long zxid, long time)
            throws MalformedBytesException {
        return switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL ->
                create(type, in, session, zxid, time);
            case OpCode.DELETE, OpCode.DELETE_CONTAINER -> new Txn.Delete(zxid, time, in.readText("path"));
            case OpCode.SET_DATA ->
                new Txn.SetData(zxid, time, in.readText("path"), in.readBuffer("data"), in.readInt("version"));
            case OpCode.RECONFIG -> {
                in.readText("path");
                Bytes members = in.readTextOrEmpty("data");
                in.readInt("version");
                yield new Txn.Configure(zxid, time, members);
            }
            case OpCode.SET_ACL ->
                new Txn.SetAcl(zxid, time, in.readText("path"), accessList(in), in.readInt("version"));
            case OpCode.CHECK -> {
                Bytes path = in.readText("path");
                in.readInt("version");
                yield new Txn.Check(zxid, time, path);
            }
            case OpCode.ERROR -> new Txn.Failed(zxid, time, errorCode(in.readInt("err")));
            default -> throw new MalformedBytesException("a transaction has the unknown type " + type);
        };
    }

    private static ErrorCode errorCode(int number) {
        ErrorCode code = ErrorCode.of(number);
        return code == null ? ErrorCode.RUNTIME_INCONSISTENCY : code;
    }

    private static Txn create(int type, JuteReader in, long session, long zxid, long time)
            throws MalformedBytesException {
        Bytes path = in.readText("path");
        Bytes data = in.readBuffer("data");
        List<Acl> acl = accessList(in);
        CreateMode mode = CreateMode.PERSISTENT;
        int parentCreates;
        long ttl = 0;
        if (type == OpCode.CREATE_TTL) {
            mode = CreateMode.PERSISTENT_WITH_TTL;
            parentCreates = in.readInt("parentCVersion");
            ttl = in.readLong("ttl");
        } else if (type == OpCode.CREATE_CONTAINER) {
            mode = CreateMode.CONTAINER;
            parentCreates = in.readInt("parentCVersion");
        } else {
            mode = in.readBoolean("ephemeral") ? CreateMode.EPHEMERAL : mode;
            // Releases before 3.4 leave out the counter.
            parentCreates = in.remaining() >= Integer.BYTES ? in.readInt("parentCVersion") : -1;
        }
        boolean withStat = type != OpCode.CREATE;
        return new Txn.Create(zxid, time, path, data, acl, Lifetime.of(mode, session, ttl), parentCreates, withStat);
    }

    /** Reads a multi. If one part failed, it has no effect. The results of the other parts then depend on their place. */
    private static Txn multi(JuteReader in, long session, long zxid, long time) throws MalformedBytesException {
        int count = in.readCount("txns", 2 * Integer.BYTES);
        List<Txn> parts = new ArrayList<>(Math.max(0, count));
        Txn failed = null;
        for (int i = 0; i < count; i++) {
            int type = in.readInt("type");
            JuteReader part = new JuteReader(in.readText("data"));
            Txn change = single(type, part, session, zxid, time);
            if (failed == null && change instanceof Txn.Failed failure && failure.code() != ErrorCode.OK) {
                failed = new Txn.MultiFailed(zxid, time, i, count, failure.code());
            }
            parts.add(change);
        }
        return failed != null ? failed : new Txn.Multi(zxid, time, List.copyOf(parts));
    }

    private static List<Acl> accessList(JuteReader in) throws MalformedBytesException {
        int count = in.readCount("acl", 3 * Integer.BYTES);
        if (count < 0) {
            return Acl.OPEN;
        }
        List<Acl> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(new Acl(in.readInt("perms"), in.readTextOrEmpty("scheme"), in.readTextOrEmpty("id")));
        }
        return List.copyOf(entries);
    }

    /** Returns the bytes of a transaction. */
    public static Bytes encode(OrderedTransaction transaction) {
        ByteWriter out = new ByteWriter(HEADER_BYTES + 64);
        out.writeLong(transaction.session());
        out.writeInt(transaction.cxid());
        out.writeLong(transaction.zxid());
        out.writeLong(transaction.timeMillis());
        Txn change = transaction.change();
        if (change == null) {
            out.writeInt(CREATE_SESSION);
            out.writeInt(transaction.timeoutMillis());
        } else {
            out.writeInt(change instanceof Txn.Failed ? OpCode.ERROR : transaction.type());
            write(out, change);
        }
        return out.toBytes();
    }

    private static void write(ByteWriter out, Txn txn) {
        switch (txn) {
            case Txn.Create create -> writeCreate(out, create);
            case Txn.Delete delete -> out.writeSized(delete.path());
            case Txn.SetData set -> {
                out.writeSized(set.path());
                ReplyEncoder.buffer(out, set.data());
                out.writeInt(set.version());
            }
            case Txn.SetAcl set -> {
                out.writeSized(set.path());
                writeAccessList(out, set.acl());
                out.writeInt(set.aversion());
            }
            case Txn.Check check -> {
                out.writeSized(check.path());
                out.writeInt(0);
            }
            case Txn.Multi multi -> {
                List<Txn> parts = multi.parts();
                out.writeInt(parts.size());
                parts.forEach(part -> writePart(out, typeOf(part), part));
            }
            case Txn.CloseSession closeSession -> writeEphemerals(out, closeSession.paths());
            case Txn.Configure configure -> {
                out.writeSized(synod.tree.Paths.CONFIG);
                out.writeSized(configure.data());
                out.writeInt(-1);
            }
            case Txn.Failed failed -> out.writeInt(failed.code().code());
            case Txn.DeleteSubtree _, Txn.Unchanged _ ->
                throw new IllegalArgumentException(
                        "ZAB has no transaction " + txn.getClass().getSimpleName());
            case Txn.MultiFailed failed -> {
                out.writeInt(failed.count());
                for (int i = 0; i < failed.count(); i++) {
                    ErrorCode other = i < failed.index() ? ErrorCode.OK : ErrorCode.RUNTIME_INCONSISTENCY;
                    ErrorCode code = i == failed.index() ? failed.code() : other;
                    writePart(out, OpCode.ERROR, new Txn.Failed(failed.zxid(), failed.timeMillis(), code));
                }
            }
        }
    }

    /** Leaves out a list that is too long for a packet. Each server also deletes the ephemerals that are not listed. */
    private static void writeEphemerals(ByteWriter out, List<Bytes> paths) {
        long bytes = 0;
        for (Bytes path : paths) {
            bytes += Integer.BYTES + path.length();
        }
        List<Bytes> listed = bytes > MAX_EPHEMERALS_BYTES ? List.of() : paths;
        out.writeInt(listed.size());
        listed.forEach(out::writeSized);
    }

    private static void writePart(ByteWriter out, int type, Txn part) {
        out.writeInt(type);
        int start = out.reserveInt();
        write(out, part);
        out.setInt(start, out.length() - start - Integer.BYTES);
    }

    private static int typeOf(Txn part) {
        return switch (part) {
            case Txn.Create create -> createType(create);
            case Txn.Delete _ -> OpCode.DELETE;
            case Txn.SetData _ -> OpCode.SET_DATA;
            case Txn.SetAcl _ -> OpCode.SET_ACL;
            case Txn.Check _ -> OpCode.CHECK;
            case Txn.Failed _ -> OpCode.ERROR;
            case Txn.Multi _,
                    Txn.CloseSession _,
                    Txn.Configure _,
                    Txn.MultiFailed _,
                    Txn.DeleteSubtree _,
                    Txn.Unchanged _ ->
                throw new IllegalArgumentException(
                        "a multi cannot contain " + part.getClass().getSimpleName());
        };
    }

    /**
     * Returns the type of a create in a multi. It is never create2: Apache ZooKeeper before 3.7.2 and 3.8.2 silently drops such a
     * part and all later ones (ZOOKEEPER-4026), and a leader cannot learn the release of a follower.
     */
    private static int createType(Txn.Create create) {
        if (Lifetime.isContainer(create.lifetime())) {
            return OpCode.CREATE_CONTAINER;
        }
        if (Lifetime.hasTtl(create.lifetime())) {
            return OpCode.CREATE_TTL;
        }
        return OpCode.CREATE;
    }

    private static void writeCreate(ByteWriter out, Txn.Create create) {
        out.writeSized(create.path());
        ReplyEncoder.buffer(out, create.data());
        writeAccessList(out, create.acl());
        boolean hasTtl = Lifetime.hasTtl(create.lifetime());
        if (!hasTtl && !Lifetime.isContainer(create.lifetime())) {
            out.writeBoolean(Lifetime.isSession(create.lifetime()));
        }
        out.writeInt(create.parentCreates());
        if (hasTtl) {
            out.writeLong(Lifetime.ttlMillis(create.lifetime()));
        }
    }

    /** Writes an access list. */
    static void writeAccessList(ByteWriter out, List<Acl> list) {
        out.writeInt(list.size());
        for (Acl entry : list) {
            out.writeInt(entry.perms());
            ReplyEncoder.buffer(out, entry.scheme());
            ReplyEncoder.buffer(out, entry.id());
        }
    }
}
