package synod.journal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A small file that records the extent of the journal. It reveals a lost end, a missing segment or an old file that was
 * put back. It has two copies on two pages. The journal writes both after each fsync, without an fsync for
 * this file, so the cost is small. It calls fsync for this file when the set of segments changes. An old copy is still
 * true, so the higher numbers of the two copies count.
 *
 * <p>Each copy fills a sector, big-endian:
 *
 * <pre>
 *   0  long  magic
 *   8  int   format version
 *  12  int   nothing
 *  16  long  the journal's identity
 *  24  long  everything up to this position is durable
 *  32  long  first position of the newest segment that was made; 0 for none
 *  40  long  first position of the oldest segment that is kept; what is below may be deleted
 *  48  nothing
 * 508  int   CRC32C of the bytes before
 * </pre>
 */
final class Watermark {
    static final String NAME = "journal-watermark";

    /** The temporary name, so that the file never exists half written. */
    static final String UNFINISHED = "journal-watermark.new";

    /** The offset of the second copy. It is on another page, because many disks write whole pages. */
    static final long COPY_DISTANCE = 4096;

    private static final long MAGIC = 0x53796e6f64576d6bL;

    /** The content of the file. */
    record Claim(long identity, long forced, long newest, long oldest) {
        /** The content for a new journal. */
        static Claim blank(long identity) {
            return new Claim(identity, 0, 0, 1);
        }
    }

    private final DiskFile file;
    private final ByteBuffer bytes = ByteBuffer.allocate(Segment.SECTOR_BYTES);
    private Claim claim;

    private Watermark(DiskFile file, Claim claim) {
        this.file = file;
        this.claim = claim;
    }

    /** The content that was found on the disk. */
    record Found(@Nullable Claim claim, boolean isWhole) {}

    /**
     * Reads the file without changing anything.
     *
     * @return no claim if the file is missing or both copies are bad
     * @throws UnusableFormatException if the format is newer, or the copies belong to two journals
     */
    static Found read(Disk disk) {
        if (!disk.exists(NAME)) {
            return new Found(null, false);
        }
        try (DiskFile file = disk.open(NAME)) {
            Claim one = readCopy(file, 0);
            Claim two = readCopy(file, COPY_DISTANCE);
            if (one == null || two == null) {
                return new Found(one == null ? two : one, false);
            }
            if (one.identity() != two.identity()) {
                throw new UnusableFormatException(NAME + " contains data of two different journals (" + one.identity()
                        + " and "
                        + two.identity() + "). Restore the directory, or delete its content so that this server"
                        + " copies the state from its peers.");
            }
            Claim both = new Claim(
                    one.identity(),
                    Math.max(one.forced(), two.forced()),
                    Math.max(one.newest(), two.newest()),
                    Math.max(one.oldest(), two.oldest()));
            return new Found(both, true);
        }
    }

    /** Creates the file, durable under its name. */
    static Watermark create(Disk disk, Claim claim) {
        DiskFile file = disk.open(UNFINISHED);
        Watermark watermark = new Watermark(file, claim);
        watermark.commit(claim);
        disk.rename(UNFINISHED, NAME);
        disk.fsyncDirectory();
        return watermark;
    }

    /** Opens the existing file and writes {@code claim}. Calls fsync if the content was different. */
    static Watermark open(Disk disk, Found found, Claim claim) {
        Watermark watermark = new Watermark(disk.open(NAME), claim);
        if (!found.isWhole() || !claim.equals(found.claim())) {
            watermark.commit(claim);
        }
        return watermark;
    }

    Claim claim() {
        return claim;
    }

    /** Records that everything up to {@code position} is durable. This entry itself is not durable. */
    void note(long position) {
        claim = new Claim(claim.identity(), position, claim.newest(), claim.oldest());
        writeCopies();
    }

    /** Changes the content, durably. */
    void commit(Claim newClaim) {
        claim = newClaim;
        writeCopies();
        file.fsync();
    }

    void close() {
        file.close();
    }

    /** Each copy has its own write, so that a lost or misdirected write spares the other one. */
    private void writeCopies() {
        bytes.clear();
        bytes.putLong(MAGIC).putInt(Segment.FORMAT_VERSION).putInt(0);
        bytes.putLong(claim.identity())
                .putLong(claim.forced())
                .putLong(claim.newest())
                .putLong(claim.oldest());
        Segment.seal(bytes);
        file.write(0, bytes.clear());
        file.write(COPY_DISTANCE, bytes.clear());
    }

    private static @Nullable Claim readCopy(DiskFile file, long offset) {
        ByteBuffer bytes = Segment.readSealed(file, offset);
        if (bytes == null || bytes.getLong(0) != MAGIC) {
            return null;
        }
        UnusableFormatException.refuseNewer(NAME, bytes.getInt(8), Segment.FORMAT_VERSION);
        return claimAt(bytes, 0);
    }

    /** Returns true if the magic number of a copy is at index {@code at}. */
    static boolean isMagic(ByteBuffer from, int at) {
        return from.getLong(at) == MAGIC;
    }

    /**
     * Returns the content of a sector at a wrong place; null if there is none. A disk may write a copy over the end of
     * the journal. That sector is then the only evidence of the records that it destroyed.
     */
    static @Nullable Claim strayClaim(ByteBuffer from, int at) {
        return isMagic(from, at) && from.getInt(at + 8) == Segment.FORMAT_VERSION && Segment.isSealed(from, at)
                ? claimAt(from, at)
                : null;
    }

    private static Claim claimAt(ByteBuffer from, int at) {
        return new Claim(from.getLong(at + 16), from.getLong(at + 24), from.getLong(at + 32), from.getLong(at + 40));
    }
}
