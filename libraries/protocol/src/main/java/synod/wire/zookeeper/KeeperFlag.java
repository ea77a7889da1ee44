package synod.wire.zookeeper;

import java.util.EnumSet;
import java.util.Set;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/** The feature flags of ClickHouse Keeper, in the order of their numbers. A server announces its flags as the data of {@link #PATH}. */
public enum KeeperFlag {
    FILTERED_LIST(false),
    MULTI_READ(false),
    CHECK_NOT_EXISTS(true),
    CREATE_IF_NOT_EXISTS(true),
    REMOVE_RECURSIVE(true),
    MULTI_WATCHES(false),
    CHECK_STAT(true),
    PERSISTENT_WATCHES(false),
    CREATE_WITH_STATS(true),
    TRY_REMOVE(true),
    LIST_WITH_STAT_AND_DATA(false),
    GET_CHILDREN_RECURSIVE(false),
    CREATE_TTL(true),
    CREATE_CONTAINER(true);

    /** The znode with the flags. It is not below the chroot of a client. */
    public static final String PATH = "/keeper/feature_flags";

    /** The version for clients from before the flags. It stands for the first two. */
    public static final String API_VERSION = "2";

    /** The znode with the version. */
    public static final String API_VERSION_PATH = "/keeper/api_version";

    private static final Bytes READ_FLAGS = read(PATH);
    private static final Bytes READ_VERSION = read(API_VERSION_PATH);

    private final boolean entersLog;

    KeeperFlag(boolean entersLog) {
        this.entersLog = entersLog;
    }

    /**
     * Returns the flags of a server.
     *
     * @param hasKeeperWrites false while the ensemble can contain servers of an older release, or of ZooKeeper
     * @param hasTtl true if clients may create znodes with a time to live
     */
    public static Set<KeeperFlag> offered(boolean hasKeeperWrites, boolean hasTtl) {
        Set<KeeperFlag> flags = EnumSet.allOf(KeeperFlag.class);
        flags.removeIf(flag -> (flag.entersLog && !hasKeeperWrites) || (flag == CREATE_TTL && !hasTtl));
        return flags;
    }

    /** Returns the type and the path of a getData. */
    private static Bytes read(String path) {
        ByteWriter out = new ByteWriter(32);
        out.writeInt(OpCode.GET_DATA);
        out.writeText(path);
        return out.toBytes();
    }

    /** Returns true if a frame reads the flags or the version. Its client then expects the behaviour of Keeper. */
    public static boolean isDiscovery(Bytes frame) {
        // Nearly all requests differ in their length. The xid comes first, and the flag for the watch last.
        int length = frame.length() - Integer.BYTES - 1;
        return (length == READ_FLAGS.length()
                        && frame.slice(Integer.BYTES, length).equals(READ_FLAGS))
                || (length == READ_VERSION.length()
                        && frame.slice(Integer.BYTES, length).equals(READ_VERSION));
    }

    /** Returns a bit set that begins with the highest bit of its first byte. */
    public static Bytes encode(Set<KeeperFlag> flags) {
        KeeperFlag[] all = values();
        byte[] bits = new byte[(all.length + 7) / 8];
        for (int i = 0; i < all.length; i++) {
            if (flags.contains(all[i])) {
                bits[i / 8] |= (byte) (0x80 >> (i % 8));
            }
        }
        return Bytes.wrap(bits);
    }

    /** Reads a bit set of any length. Missing flags are off, and unknown ones are ignored. */
    public static Set<KeeperFlag> decode(Bytes bits) {
        KeeperFlag[] all = values();
        Set<KeeperFlag> flags = EnumSet.noneOf(KeeperFlag.class);
        for (int i = 0; i < all.length && i / 8 < bits.length(); i++) {
            if ((bits.at(i / 8) & (0x80 >> (i % 8))) != 0) {
                flags.add(all[i]);
            }
        }
        return flags;
    }
}
