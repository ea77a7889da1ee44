package synod.service.zookeeper.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.tree.storage.AclTable;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Acl;
import synod.tree.Hash64;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * A znode after a change, or before its deletion. Mirrors receive rows instead of requests, so they need neither the rules nor
 * the rest of the tree of their source.
 *
 * <pre>
 * row = kind:1 path:sized czxid:8 mzxid:8 pzxid:8 ctime:8 mtime:8 lifetime:8
 *       version:4 aversion:4 creates:4 children:4 acl data
 * acl = count:4 (perms:4 scheme:sized id:sized)*; the count is 0 for the open list
 * data = length:4 bytes; the length is -1 for null
 * </pre>
 *
 * @param data null if the znode has none, or if the kind leaves it out
 * @param lifetime the owner or the time to live, in the format of {@link Lifetime}
 * @param creates the number of children that were ever created
 * @param children the number of children in the tree that the row comes from
 */
public record ZnodeRow(
        Kind kind,
        Bytes path,
        long czxid,
        long mzxid,
        long pzxid,
        long ctime,
        long mtime,
        long lifetime,
        int version,
        int aversion,
        int creates,
        int children,
        List<Acl> acl,
        @Nullable Bytes data) {
    /** The length of a row without its path, access list and data. */
    public static final int FIXED_BYTES = 77;

    /** The reason for a row. The order is part of the format. */
    public enum Kind {
        /** The znode is new. */
        CREATE,
        /** A client has set the data. */
        DATA,
        /** The znode has these values, whatever it had before. */
        PUT,
        /** A client has set the access list. */
        ACL,
        /** A child was created or deleted. */
        CHILDREN,
        /** The znode was deleted. */
        DELETE,
        /** The subtree has changes that are not listed. Its readers need a new copy. */
        RESET;

        private static final List<Kind> ALL = List.of(values());

        /** Returns true if rows of this kind contain the data. */
        public boolean hasData() {
            return compareTo(PUT) <= 0;
        }
    }

    /** Returns a row with only a path. All numbers are 0. */
    public static ZnodeRow of(Kind kind, Bytes path) {
        return new ZnodeRow(kind, path, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, Acl.OPEN, null);
    }

    static ZnodeRow of(Kind kind, Bytes path, byte[] record, int children, List<Acl> acl) {
        return new ZnodeRow(
                kind,
                path,
                ZnodeRecord.czxid(record),
                ZnodeRecord.mzxid(record),
                ZnodeRecord.pzxid(record),
                ZnodeRecord.ctime(record),
                ZnodeRecord.mtime(record),
                ZnodeRecord.owner(record),
                ZnodeRecord.version(record),
                ZnodeRecord.aversion(record),
                ZnodeRecord.creates(record),
                children,
                acl,
                kind.hasData() ? ZnodeRecord.data(record) : null);
    }

    /** Returns this row with another kind, path and data. */
    public ZnodeRow with(Kind newKind, Bytes newPath, @Nullable Bytes newData) {
        return new ZnodeRow(
                newKind, newPath, czxid, mzxid, pzxid, ctime, mtime, lifetime, version, aversion, creates, children,
                acl, newData);
    }

    /** Returns this row with other zxids. */
    public ZnodeRow withZxids(long created, long modified, long ofChildren) {
        return new ZnodeRow(
                kind,
                path,
                created,
                modified,
                ofChildren,
                ctime,
                mtime,
                lifetime,
                version,
                aversion,
                creates,
                children,
                acl,
                data);
    }

    /** Returns this row with another version, counter of created children and lifetime. */
    public ZnodeRow withCounters(int newVersion, int newCreates, long newLifetime) {
        return new ZnodeRow(
                kind,
                path,
                czxid,
                mzxid,
                pzxid,
                ctime,
                mtime,
                newLifetime,
                newVersion,
                aversion,
                newCreates,
                children,
                acl,
                data);
    }

    /** Returns true if a session owns the znode. */
    public boolean isEphemeral() {
        return Lifetime.isSession(lifetime);
    }

    /** Returns the highest of the three zxids. */
    public long newestZxid() {
        return Math.max(czxid, Math.max(mzxid, pzxid));
    }

    /** Returns the length of the encoded row, or slightly more. */
    public int bytes() {
        int bytes = FIXED_BYTES + path.length() + orEmpty(data).length();
        for (Acl entry : acl) {
            bytes += 3 * Integer.BYTES
                    + orEmpty(entry.scheme()).length()
                    + orEmpty(entry.id()).length();
        }
        return bytes;
    }

    /** Returns 64 bits that depend on everything except the kind and the number of children, and optionally the zxids. */
    public long hash(boolean withZxids) {
        long hash = Hash64.fold(AclTable.digest(0, acl), path.array(), path.offset(), path.length());
        hash = data == null ? hash : Hash64.fold(hash, data.array(), data.offset(), data.length());
        hash = fold(fold(hash, ctime, mtime, lifetime), version, aversion, creates);
        return withZxids ? fold(hash, czxid, mzxid, pzxid) : hash;
    }

    private static long fold(long hash, long one, long two, long three) {
        return Hash64.fold(Hash64.fold(Hash64.fold(hash, one), two), three);
    }

    private static Bytes orEmpty(@Nullable Bytes bytes) {
        return bytes == null ? Bytes.EMPTY : bytes;
    }

    /** Appends the bytes of this row. */
    public void write(ByteWriter out) {
        out.writeConstant(kind);
        out.writeSized(path);
        out.writeLong(czxid);
        out.writeLong(mzxid);
        out.writeLong(pzxid);
        out.writeLong(ctime);
        out.writeLong(mtime);
        out.writeLong(lifetime);
        out.writeInt(version);
        out.writeInt(aversion);
        out.writeInt(creates);
        out.writeInt(children);
        write(acl, out);
        out.writeInt(data == null ? -1 : data.length());
        out.write(orEmpty(data));
    }

    /** Appends the bytes of a row without creating it. A source does this for each write. */
    static void write(Kind kind, Bytes path, byte[] record, int children, List<Acl> acl, ByteWriter out) {
        out.writeConstant(kind);
        out.writeSized(path);
        out.writeLong(ZnodeRecord.czxid(record));
        out.writeLong(ZnodeRecord.mzxid(record));
        out.writeLong(ZnodeRecord.pzxid(record));
        out.writeLong(ZnodeRecord.ctime(record));
        out.writeLong(ZnodeRecord.mtime(record));
        out.writeLong(ZnodeRecord.owner(record));
        out.writeInt(ZnodeRecord.version(record));
        out.writeInt(ZnodeRecord.aversion(record));
        out.writeInt(ZnodeRecord.creates(record));
        out.writeInt(children);
        write(acl, out);
        if (kind.hasData() && ZnodeRecord.hasData(record)) {
            int length = ZnodeRecord.dataLength(record);
            out.writeInt(length);
            out.write(record, record.length - length, length);
        } else {
            out.writeInt(-1);
        }
    }

    private static void write(List<Acl> acl, ByteWriter out) {
        if (AclTable.isOpen(acl)) {
            out.writeInt(0);
        } else {
            out.writeList(acl, (entry, to) -> {
                to.writeInt(entry.perms());
                to.writeSized(orEmpty(entry.scheme()));
                to.writeSized(orEmpty(entry.id()));
            });
        }
    }

    /** Reads a row. Its path and data are slices of the input. */
    public static ZnodeRow read(ByteReader in) throws MalformedBytesException {
        return new ZnodeRow(
                in.readConstant(Kind.ALL),
                Paths.read(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                readAcl(in),
                readData(in));
    }

    private static List<Acl> readAcl(ByteReader in) throws MalformedBytesException {
        List<Acl> list = in.readList(from -> new Acl(
                from.readInt(), from.readSized().compact(), from.readSized().compact()));
        return list.isEmpty() ? Acl.OPEN : list;
    }

    private static @Nullable Bytes readData(ByteReader in) throws MalformedBytesException {
        int length = in.readInt();
        return length == -1 ? null : in.readBytes(length);
    }
}
