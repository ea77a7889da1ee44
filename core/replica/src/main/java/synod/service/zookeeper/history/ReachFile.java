package synod.service.zookeeper.history;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/**
 * The file that says where a history begins, and to which journal it belongs. Later blocks can expire without a change of it.
 * A second file of the same format keeps the last purge.
 *
 * <pre>
 * file = format:1 journal:8 zxid:8 millis:8 limit:1 checksum:4
 * </pre>
 */
@SuppressWarnings("EnumOrdinal") // The order of the limits is part of the format.
final class ReachFile {
    static final String NAME = "reach";

    static final String PURGE = "purge";

    private static final String UNFINISHED = "reach-new";
    private static final byte FORMAT = 2;
    private static final int CHECKED_BYTES = 26;

    private ReachFile() {}

    /** Replaces the file durably. All earlier deletions in its folder become durable too. */
    static void write(Disk disk, String name, long journal, Reach reach) {
        ByteBuffer out = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES)
                .put(FORMAT)
                .putLong(journal)
                .putLong(reach.zxid())
                .putLong(reach.millis())
                .put((byte) reach.limit().ordinal());
        out.putInt(BlockHeader.checksum(Bytes.wrap(out.array(), 0, CHECKED_BYTES)));
        try (DiskFile file = disk.open(UNFINISHED)) {
            file.write(0, out.flip());
            file.fsync();
        }
        disk.rename(UNFINISHED, name);
        disk.fsyncDirectory();
    }

    /** Returns null if the file is missing or damaged, or belongs to another journal or format. */
    static @Nullable Reach read(Disk disk, String name, long journal) {
        if (!disk.exists(name)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.allocate(CHECKED_BYTES + Integer.BYTES);
        try (DiskFile file = disk.open(name)) {
            file.read(0, in);
        }
        in.clear();
        if (in.getInt(CHECKED_BYTES) != BlockHeader.checksum(Bytes.wrap(in.array(), 0, CHECKED_BYTES))
                || in.get() != FORMAT
                || in.getLong() != journal) {
            return null;
        }
        return new Reach(in.getLong(), in.getLong(), Reach.Limit.values()[in.get()]);
    }
}
