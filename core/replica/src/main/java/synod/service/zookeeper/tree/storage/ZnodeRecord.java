package synod.service.zookeeper.tree.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Lifetime;
import synod.tree.Stat;

/**
 * A znode as one array of bytes, without its children. Fields that still have their initial value are left out. A znode
 * that was never changed needs 19 bytes in addition to its name and data.
 *
 * <pre>
 *  flags 1 | czxid 8 | ctime 8 | [mzxid 8 | mtime 8 | version 4] | [pzxid 8 | creates 4] | [owner 8] | [aversion 4]
 *          | acl 1 or 4 | name length 1 or 4 | name | data
 * </pre>
 *
 * All numbers are big-endian. The flags show which of the optional parts exist. This depends only on the values, so
 * equal znodes have equal bytes. {@code creates} counts all children that were ever created. Snapshots contain the same
 * bytes.
 *
 * <p>The name and the data in an array never change, because readers hold slices of it. The counters of a parent are
 * updated in place.
 */
public final class ZnodeRecord {
    /** The data was set after the create: mzxid, mtime and version exist. */
    static final int WRITTEN = 1;
    /** A child was created or deleted: pzxid and creates exist. */
    public static final int PARENT = 2;
    /** The znode is ephemeral, a container or has a time to live: owner exists. */
    static final int OWNED = 4;
    /** The access list was changed: aversion exists. */
    static final int RELISTED = 8;
    /** The number of the access list needs four bytes. */
    static final int WIDE_ACL = 16;
    /** The length of the name needs four bytes. */
    static final int LONG_NAME = 32;
    /** The data is null and not empty. */
    static final int NO_DATA = 64;
    /** Only while a snapshot is read: the name is known, the rest has not arrived yet. */
    public static final int PLACEHOLDER = 128;

    private static final int WRITTEN_AT = 17;
    private static final int WRITTEN_SIZE = 20;
    private static final int PARENT_SIZE = 12;
    private static final int BYTE_MAX = 255;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private ZnodeRecord() {}

    public static byte[] pack(Figures figures, byte[] name, int nameOffset, int nameLength, @Nullable Bytes data) {
        int dataLength = data == null ? 0 : data.length();
        int flags = flags(figures, nameLength, data == null);
        int acl = aclAt(flags);
        int nameLengthAt = acl + ((flags & WIDE_ACL) != 0 ? Integer.BYTES : 1);
        int nameAt = nameLengthAt + ((flags & LONG_NAME) != 0 ? Integer.BYTES : 1);
        byte[] packed = new byte[nameAt + nameLength + dataLength];
        packed[0] = (byte) flags;
        LONGS.set(packed, 1, figures.czxid);
        LONGS.set(packed, 9, figures.ctime);
        if ((flags & WRITTEN) != 0) {
            LONGS.set(packed, WRITTEN_AT, figures.mzxid);
            LONGS.set(packed, WRITTEN_AT + 8, figures.mtime);
            INTS.set(packed, WRITTEN_AT + 16, figures.version);
        }
        if ((flags & PARENT) != 0) {
            LONGS.set(packed, parentAt(flags), figures.pzxid);
            INTS.set(packed, parentAt(flags) + 8, figures.creates);
        }
        if ((flags & OWNED) != 0) {
            LONGS.set(packed, ownerAt(flags), figures.owner);
        }
        if ((flags & RELISTED) != 0) {
            INTS.set(packed, aversionAt(flags), figures.aversion);
        }
        putSmall(packed, acl, figures.acl, (flags & WIDE_ACL) != 0);
        putSmall(packed, nameLengthAt, nameLength, (flags & LONG_NAME) != 0);
        System.arraycopy(name, nameOffset, packed, nameAt, nameLength);
        if (data != null) {
            System.arraycopy(data.array(), data.offset(), packed, nameAt + nameLength, dataLength);
        }
        return packed;
    }

    private static int flags(Figures figures, int nameLength, boolean noData) {
        int flags = 0;
        if (figures.mzxid != figures.czxid || figures.mtime != figures.ctime || figures.version != 0) {
            flags |= WRITTEN;
        }
        if (figures.pzxid != figures.czxid || figures.creates != 0) {
            flags |= PARENT;
        }
        if (figures.owner != 0) {
            flags |= OWNED;
        }
        if (figures.aversion != 0) {
            flags |= RELISTED;
        }
        if (figures.acl > BYTE_MAX) {
            flags |= WIDE_ACL;
        }
        if (nameLength > BYTE_MAX) {
            flags |= LONG_NAME;
        }
        return noData ? flags | NO_DATA : flags;
    }

    private static void putSmall(byte[] packed, int at, int value, boolean isWide) {
        if (isWide) {
            INTS.set(packed, at, value);
        } else {
            packed[at] = (byte) value;
        }
    }

    /** Returns the same znode with other values. Name and data do not change. */
    public static byte[] repack(byte[] packed, Figures figures) {
        return pack(figures, packed, nameAt(packed), nameLength(packed), data(packed));
    }

    /**
     * Updates a parent after a child was created or deleted. Changes the array in place if it has the necessary fields,
     * which is the case from the second time on.
     */
    public static byte[] withChild(byte[] packed, long pzxid, int creates, Figures scratch) {
        int flags = packed[0];
        if ((flags & PARENT) != 0 && (pzxid != czxid(packed) || creates != 0)) {
            LONGS.set(packed, parentAt(flags), pzxid);
            INTS.set(packed, parentAt(flags) + 8, creates);
            return packed;
        }
        scratch.read(packed);
        scratch.pzxid = pzxid;
        scratch.creates = creates;
        return repack(packed, scratch);
    }

    public static long czxid(byte[] packed) {
        return (long) LONGS.get(packed, 1);
    }

    public static long ctime(byte[] packed) {
        return (long) LONGS.get(packed, 9);
    }

    public static long mzxid(byte[] packed) {
        return (packed[0] & WRITTEN) != 0 ? (long) LONGS.get(packed, WRITTEN_AT) : czxid(packed);
    }

    public static long mtime(byte[] packed) {
        return (packed[0] & WRITTEN) != 0 ? (long) LONGS.get(packed, WRITTEN_AT + 8) : ctime(packed);
    }

    public static int version(byte[] packed) {
        return (packed[0] & WRITTEN) != 0 ? (int) INTS.get(packed, WRITTEN_AT + 16) : 0;
    }

    public static long pzxid(byte[] packed) {
        int flags = packed[0];
        return (flags & PARENT) != 0 ? (long) LONGS.get(packed, parentAt(flags)) : czxid(packed);
    }

    public static int creates(byte[] packed) {
        int flags = packed[0];
        return (flags & PARENT) != 0 ? (int) INTS.get(packed, parentAt(flags) + 8) : 0;
    }

    public static long owner(byte[] packed) {
        int flags = packed[0];
        return (flags & OWNED) != 0 ? (long) LONGS.get(packed, ownerAt(flags)) : 0;
    }

    public static int aversion(byte[] packed) {
        int flags = packed[0];
        return (flags & RELISTED) != 0 ? (int) INTS.get(packed, aversionAt(flags)) : 0;
    }

    public static int acl(byte[] packed) {
        int flags = packed[0];
        int at = aclAt(flags);
        return (flags & WIDE_ACL) != 0 ? (int) INTS.get(packed, at) : packed[at] & BYTE_MAX;
    }

    public static int nameAt(byte[] packed) {
        int flags = packed[0];
        return nameLengthAt(flags) + ((flags & LONG_NAME) != 0 ? Integer.BYTES : 1);
    }

    public static int nameLength(byte[] packed) {
        int flags = packed[0];
        int at = nameLengthAt(flags);
        return (flags & LONG_NAME) != 0 ? (int) INTS.get(packed, at) : packed[at] & BYTE_MAX;
    }

    public static boolean hasData(byte[] packed) {
        return (packed[0] & NO_DATA) == 0;
    }

    public static int dataLength(byte[] packed) {
        return packed.length - nameAt(packed) - nameLength(packed);
    }

    /** Returns the data as a slice of the array; null if there is none. */
    public static @Nullable Bytes data(byte[] packed) {
        if (!hasData(packed)) {
            return null;
        }
        int at = nameAt(packed) + nameLength(packed);
        return Bytes.wrap(packed, at, packed.length - at);
    }

    public static boolean isPlaceholder(byte[] packed) {
        return (packed[0] & PLACEHOLDER) != 0;
    }

    /** Compares a name with the name in {@code packed}, by unsigned bytes. */
    static int compareName(byte[] array, int offset, int length, byte[] packed) {
        int at = nameAt(packed);
        return Arrays.compareUnsigned(array, offset, offset + length, packed, at, at + nameLength(packed));
    }

    /**
     * Returns true if the array is exactly what {@link #pack} creates for its values: the length is correct, and no
     * unnecessary part exists.
     */
    public static boolean isCanonical(byte[] packed) {
        if (packed.length < WRITTEN_AT + 2 || (packed[0] & PLACEHOLDER) != 0) {
            return false;
        }
        int flags = packed[0];
        int nameLengthAt = nameLengthAt(flags);
        int nameAt = nameLengthAt + ((flags & LONG_NAME) != 0 ? Integer.BYTES : 1);
        if (nameAt > packed.length) {
            return false;
        }
        int nameLength = nameLength(packed);
        int acl = acl(packed);
        if (acl < 0 || nameLength < 0 || nameLength > packed.length - nameAt) {
            return false;
        }
        return ((flags & WRITTEN) == 0
                        || mzxid(packed) != czxid(packed)
                        || mtime(packed) != ctime(packed)
                        || version(packed) != 0)
                && ((flags & PARENT) == 0 || pzxid(packed) != czxid(packed) || creates(packed) != 0)
                && ((flags & OWNED) == 0 || owner(packed) != 0)
                && ((flags & RELISTED) == 0 || aversion(packed) != 0)
                && ((flags & WIDE_ACL) == 0 || acl > BYTE_MAX)
                && ((flags & LONG_NAME) == 0 || nameLength > BYTE_MAX)
                && ((flags & NO_DATA) == 0 || nameAt + nameLength == packed.length);
    }

    /** Returns true if the znode has a zxid above this one. */
    public static boolean isNewerThan(byte[] packed, long zxid) {
        int flags = packed[0];
        return czxid(packed) > zxid
                || ((flags & WRITTEN) != 0 && mzxid(packed) > zxid)
                || ((flags & PARENT) != 0 && pzxid(packed) > zxid);
    }

    private static int parentAt(int flags) {
        return WRITTEN_AT + (flags & WRITTEN) * WRITTEN_SIZE;
    }

    private static int ownerAt(int flags) {
        return parentAt(flags) + ((flags & PARENT) >> 1) * PARENT_SIZE;
    }

    private static int aversionAt(int flags) {
        return ownerAt(flags) + ((flags & OWNED) >> 2) * Long.BYTES;
    }

    private static int aclAt(int flags) {
        return aversionAt(flags) + ((flags & RELISTED) >> 3) * Integer.BYTES;
    }

    private static int nameLengthAt(int flags) {
        return aclAt(flags) + ((flags & WIDE_ACL) != 0 ? Integer.BYTES : 1);
    }

    /** The unpacked fields of one znode. The object is reused. */
    public static final class Figures {
        public long czxid;
        public long ctime;
        public long mzxid;
        public long mtime;
        public int version;
        public long pzxid;
        public int creates;
        public long owner;
        public int aversion;
        public int acl;

        /** Sets the fields of a new znode. */
        public void begin(long zxid, long time, long owner, int acl) {
            czxid = zxid;
            ctime = time;
            mzxid = zxid;
            mtime = time;
            version = 0;
            pzxid = zxid;
            creates = 0;
            this.owner = owner;
            aversion = 0;
            this.acl = acl;
        }

        public void read(byte[] packed) {
            czxid = ZnodeRecord.czxid(packed);
            ctime = ZnodeRecord.ctime(packed);
            mzxid = ZnodeRecord.mzxid(packed);
            mtime = ZnodeRecord.mtime(packed);
            version = ZnodeRecord.version(packed);
            pzxid = ZnodeRecord.pzxid(packed);
            creates = ZnodeRecord.creates(packed);
            owner = ZnodeRecord.owner(packed);
            aversion = ZnodeRecord.aversion(packed);
            acl = ZnodeRecord.acl(packed);
        }
    }

    /** Returns the Stat of a znode with this number of children. */
    public static Stat stat(byte[] record, int childCount) {
        return new Stat(
                czxid(record),
                mzxid(record),
                ctime(record),
                mtime(record),
                version(record),
                2 * creates(record) - childCount,
                aversion(record),
                Lifetime.owner(owner(record)),
                dataLength(record),
                childCount,
                pzxid(record));
    }
}
