package synod.journal;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A segment file and its header. The header fills one sector. The first two sectors each have a copy, so one bad sector
 * does not destroy it. All format versions have this layout, big-endian:
 *
 * <pre>
 *   0  long  magic
 *   8  int   format version
 *  12  int   1 when the file is a used one, whose old content lies where nothing was written yet; else 0
 *  16  long  the journal's identity
 *  24  long  position of the first record
 *  32  long  length of the file
 *  40  nothing
 * 508  int   CRC32C of the bytes before
 * </pre>
 */
final class Segment {
    /** The version that is written, and the highest version that can be read. */
    static final int FORMAT_VERSION = 1;

    /** The smallest unit that a disk writes. */
    static final int SECTOR_BYTES = 512;

    /** The offset of the first record. */
    static final int DATA_BEGINS = 2 * SECTOR_BYTES;

    /** The name of the next segment while it is prepared. */
    static final String SPARE = "journal-spare";

    /** The first part of the names of trimmed segments that can be used again. */
    static final String RETIRED = "journal-retired-";

    private static final String PREFIX = "journal-";
    private static final int HEX_DIGITS = 16;
    private static final long MAGIC = 0x53796e6f644a726eL;
    private static final int CHECKSUM_AT = SECTOR_BYTES - Integer.BYTES;

    private final String name;
    private final long first;
    private final long length;
    private final boolean isReused;
    private final DiskFile file;
    private long filled;

    /** @param filled the length of the part that certainly has its space on the disk; the rest contains no records */
    Segment(String name, long first, long length, long filled, boolean isReused, DiskFile file) {
        this.name = name;
        this.first = first;
        this.length = length;
        this.filled = filled;
        this.isReused = isReused;
        this.file = file;
    }

    String name() {
        return name;
    }

    /** Returns the position of the first record. */
    long first() {
        return first;
    }

    /** Returns the planned length of the file in bytes. */
    long length() {
        return length;
    }

    /**
     * Returns true if old content instead of zeros follows the last record. It cannot be mistaken for records of this
     * segment, because the checksum of a record depends on the segment.
     */
    boolean isReused() {
        return isReused;
    }

    DiskFile file() {
        return file;
    }

    /** Returns true if a write up to this offset cannot find the disk full. */
    boolean isFilled(long end) {
        return end <= filled;
    }

    /**
     * Writes zeros up to an offset, where the file may have a hole.
     *
     * @throws DiskFullException if there is no space; the caller may try again later
     */
    void fill(long end) {
        long to = Math.min(end, length);
        if (filled < to) {
            file.fill(filled, to);
            filled = to;
        }
    }

    /** Returns this segment for records from an offset on. Nothing tells whether a hole follows there, for example in a copied file. */
    Segment continuedAt(long offset) {
        return new Segment(name, first, length, isReused ? length : Journal.wholePages(offset), isReused, file);
    }

    /** Returns the name of the segment whose first record has this position. */
    static String nameOf(long first) {
        return PREFIX + HexFormat.of().toHexDigits(first);
    }

    /** Returns the position in the name of a segment; 0 if it is not the name of a segment. */
    static long firstOf(String name) {
        if (!name.startsWith(PREFIX) || name.length() != PREFIX.length() + HEX_DIGITS) {
            return 0;
        }
        for (int i = PREFIX.length(); i < name.length(); i++) {
            char digit = name.charAt(i);
            if ("0123456789abcdef".indexOf(digit) < 0) {
                return 0;
            }
        }
        return Math.max(0, HexFormat.fromHexDigitsToLong(name, PREFIX.length(), name.length()));
    }

    /** The content of a header. */
    record Header(int version, boolean isReused, long identity, long first, long length) {
        /** Writes both copies. */
        void write(DiskFile file) {
            writeCopy(file, 0);
            writeCopy(file, SECTOR_BYTES);
        }

        /** Writes the copy at {@code offset}. */
        void writeCopy(DiskFile file, long offset) {
            ByteBuffer bytes = ByteBuffer.allocate(SECTOR_BYTES);
            bytes.putLong(MAGIC).putInt(version).putInt(isReused ? 1 : 0);
            bytes.putLong(identity).putLong(first).putLong(length);
            seal(bytes);
            file.write(offset, bytes.clear());
        }

        /** Reads the copy at {@code offset}; null if it is bad or unreadable. */
        static @Nullable Header readCopy(DiskFile file, long offset) {
            ByteBuffer bytes = readSealed(file, offset);
            return bytes == null || bytes.getLong(0) != MAGIC
                    ? null
                    : new Header(
                            bytes.getInt(8),
                            bytes.getInt(12) != 0,
                            bytes.getLong(16),
                            bytes.getLong(24),
                            bytes.getLong(32));
        }
    }

    /** Writes the checksum of a sector into its last four bytes. */
    static void seal(ByteBuffer sector) {
        sector.putInt(CHECKSUM_AT, checksum(sector, 0));
    }

    /** Reads a sector that has a checksum; null if it is bad. */
    static @Nullable ByteBuffer readSealed(DiskFile file, long offset) {
        ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
        try {
            if (file.read(offset, sector) < SECTOR_BYTES) {
                return null;
            }
        } catch (DiskFailureException unreadable) {
            // An unreadable sector counts as bad. There is always a second copy. If both are bad, the journal is never
            // considered complete.
            return null;
        }
        return isSealed(sector, 0) ? sector : null;
    }

    /** Returns true if the sector at index {@code at} has a good checksum. */
    static boolean isSealed(ByteBuffer from, int at) {
        return from.getInt(at + CHECKSUM_AT) == checksum(from, at);
    }

    private static int checksum(ByteBuffer from, int at) {
        CRC32C checksum = new CRC32C();
        checksum.update(from.array(), from.arrayOffset() + at, CHECKSUM_AT);
        return (int) checksum.getValue();
    }
}
