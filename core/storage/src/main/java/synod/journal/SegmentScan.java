package synod.journal;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads the records of one segment when the journal is opened. Decides for each bad record whether it is a torn tail or
 * damage.
 *
 * <p>A position is <i>proven</i> if the watermark, a later record or a later segment shows that it was durable. A bad
 * record at a proven position is damage. A bad record at an unproven position is the end of the journal.
 */
final class SegmentScan {
    /** The state of the evidence for the end of the newest segment. */
    enum Doubt {
        /** The evidence is complete. A record without proof was not durable. */
        NONE,
        /** The latest evidence is lost. A torn tail is reported as lost records. */
        OF_A_TORN_END,
        /** The end of the segment may be lost. One more position is always reported as lost. */
        OF_ANY_END
    }

    /** The limit of the newest segment. */
    static final long NO_LIMIT = Long.MAX_VALUE;

    private static final long UNKNOWN = -1;
    private static final int ZERO_RUN = 64 * 1024;

    private final Segment segment;
    private final SegmentReader reader;
    private final RecordFormat format;
    private final long identity;
    private final long limit;
    private final Doubt doubt;
    private final Replay replay;
    private final List<Finding> findings;
    private final long claimed;

    private long proven;
    private long position;
    private long offset = Segment.DATA_BEGINS;
    private long cutFrom = UNKNOWN;
    private boolean isSurveyed;
    private boolean isDamaged;
    private boolean isWritten;

    /** True if the previous record is damaged. The same fault can have erased the records after it. */
    private boolean followsDamage;

    /**
     * @param limit the first position of the next segment; {@link #NO_LIMIT} if there is none
     * @param claimed the last position that was durable according to the watermark
     * @param doubt the state of the evidence for the end of the newest segment
     */
    SegmentScan(
            Segment segment,
            long identity,
            long limit,
            long claimed,
            Doubt doubt,
            Replay replay,
            List<Finding> findings) {
        this.segment = segment;
        this.reader = new SegmentReader(segment.file());
        this.format = new RecordFormat(identity, segment.first());
        this.identity = identity;
        this.limit = limit;
        this.claimed = claimed;
        this.proven = limit == NO_LIMIT ? claimed : limit - 1;
        this.doubt = doubt;
        this.replay = replay;
        this.findings = findings;
        this.position = segment.first();
    }

    /** Reads the records, reports findings, removes a torn tail, and makes the rest durable. */
    void run() {
        while (position < limit && offset != UNKNOWN && step()) {
            // Each step takes one record, or reports some as lost.
        }
        if (limit == NO_LIMIT) {
            cut();
        } else if (!isSecondHistory() && !segment.isReused() && offset != UNKNOWN && zeroFrom(offset)) {
            findings.add(new Finding.Mended(segment.name(), "there was unexpected data after its last record"));
        }
        if (isWritten) {
            segment.file().fsync();
        }
    }

    /** Returns the position after the last record, lost ones included. */
    long nextPosition() {
        return position;
    }

    /** Returns the offset of the next record in bytes. */
    long offset() {
        return offset;
    }

    /** Returns true if records were lost. */
    boolean isDamaged() {
        return isDamaged;
    }

    /**
     * Returns true if the next record can follow the last one, because the end is known and there is no doubt about it.
     */
    boolean canGoOn() {
        return offset != UNKNOWN && doubt != Doubt.OF_ANY_END && !reader.isUnreadableFrom(offset);
    }

    private boolean step() {
        int at = reader.seek(offset, RecordFormat.HEADER_BYTES);
        if (at < 0 || !isHeaderOf(position, at)) {
            return isProven(position) && skipLost();
        }
        long size = RecordFormat.size(RecordFormat.bodyLength(reader.window(), at));
        int whole = reader.seek(offset, size);
        if (whole >= 0 && format.isBodyGood(reader.window(), whole)) {
            take(whole, (int) size);
            followsDamage = false;
        } else if (isProven(position)) {
            findings.add(RecordFormat.damage(reader.window(), reader.seek(offset, RecordFormat.HEADER_BYTES)));
            isDamaged = true;
            followsDamage = true;
        } else {
            return false;
        }
        offset += size;
        position++;
        return true;
    }

    private boolean isHeaderOf(long expected, int at) {
        return format.isHeader(reader.window(), at, offset) && RecordFormat.position(reader.window(), at) == expected;
    }

    private void take(int at, int size) {
        ByteBuffer window = reader.window();
        if (limit == NO_LIMIT) {
            proven = Math.max(proven, RecordFormat.syncedUpTo(window, at));
            if (position > claimed) {
                // Only the record itself shows that it was written. After a failed fsync, the page cache may show data
                // that the disk does not have, and treat it as clean. Write the data again, so that the next fsync
                // writes it to the disk.
                segment.file().write(offset, window.duplicate().limit(at + size).position(at));
                isWritten = true;
            }
        }
        replay.onRecord(position, RecordFormat.record(window, at));
    }

    /** Reports the records up to the next good header as lost, and continues there. */
    private boolean skipLost() {
        long bad = offset;
        long found = findHeader(bad + RecordFormat.ALIGNMENT, bad);
        long next = found == UNKNOWN ? NO_LIMIT : positionAt(found);
        long lost = Math.min(next - 1, proven);
        findings.add(
                new LostRecords.Unknown(position, lost, "no good record at byte " + bad + " of " + segment.name()));
        isDamaged = true;
        position = lost + 1;
        offset = next == position ? found : UNKNOWN;
        if (next != position && found != UNKNOWN) {
            cutFrom = found;
        }
        return offset != UNKNOWN;
    }

    /** Returns the offset of the next header, at or after {@code from}, that can follow a loss at {@code bad}. */
    private long findHeader(long from, long bad) {
        for (long at = nextCandidate(from); at != UNKNOWN; at = nextCandidate(at + RecordFormat.ALIGNMENT)) {
            int index = reader.seek(at, RecordFormat.HEADER_BYTES);
            if (format.isHeader(reader.window(), index, at)) {
                long next = RecordFormat.position(reader.window(), index);
                long atMost = position + (at - bad) / RecordFormat.HEADER_BYTES;
                if (next > position && next <= atMost && next < limit) {
                    return at;
                }
            }
        }
        return UNKNOWN;
    }

    private long positionAt(long at) {
        return RecordFormat.position(reader.window(), reader.seek(at, RecordFormat.HEADER_BYTES));
    }

    /**
     * Returns the next offset at or after {@code from} with the magic number of a record or of a misplaced watermark.
     */
    private long nextCandidate(long from) {
        // Neither magic number is zero, and the end of a new segment has millions of zeros. Skip them.
        long other = reader.skipZeros(from) - RecordFormat.HEADER_BYTES;
        long at = Math.max(from, other - other % RecordFormat.ALIGNMENT);
        while (at + RecordFormat.HEADER_BYTES <= reader.size()) {
            int index = reader.seek(at, RecordFormat.HEADER_BYTES);
            ByteBuffer window = reader.window();
            int last = reader.loaded() - RecordFormat.HEADER_BYTES;
            for (int i = index; i <= last; i += RecordFormat.ALIGNMENT, at += RecordFormat.ALIGNMENT) {
                if (RecordFormat.isMagic(window, i)
                        || (at % Segment.SECTOR_BYTES == 0 && Watermark.isMagic(window, i))) {
                    return at;
                }
            }
        }
        return UNKNOWN;
    }

    private boolean isProven(long wanted) {
        if (wanted > proven && limit == NO_LIMIT) {
            if (!isSurveyed) {
                isSurveyed = true;
                survey();
            }
            // The doubt holds at each position, because peers can repair a damaged body without a recovery.
            if (isEndDoubtful()) {
                proven = Math.max(proven, wanted);
            }
        }
        return wanted <= proven;
    }

    private boolean isEndDoubtful() {
        return doubt == Doubt.OF_ANY_END
                || reader.isUnreadableFrom(offset)
                || (doubt == Doubt.OF_A_TORN_END && (followsDamage || reader.skipZeros(offset) < reader.size()));
    }

    /** Returns true if a later record or a misplaced watermark shows that this record was durable. */
    private void survey() {
        proven = Math.max(proven, strayClaim(offset - offset % Segment.SECTOR_BYTES));
        long at = nextCandidate(offset);
        while (at != UNKNOWN) {
            int index = reader.seek(at, RecordFormat.HEADER_BYTES);
            long step = RecordFormat.ALIGNMENT;
            if (format.isHeader(reader.window(), index, at)) {
                proven = Math.max(proven, RecordFormat.syncedUpTo(reader.window(), index));
                step = stepOver(at, RecordFormat.size(RecordFormat.bodyLength(reader.window(), index)));
            } else if (at % Segment.SECTOR_BYTES == 0) {
                proven = Math.max(proven, strayClaim(at));
            }
            at = nextCandidate(at + step);
        }
    }

    /**
     * Skip the content of a good record: a writer could put a header there on purpose. Search the content of a bad
     * record, because it may contain other records.
     */
    private long stepOver(long at, long size) {
        int whole = reader.seek(at, size);
        return whole >= 0 && format.isBodyGood(reader.window(), whole) ? size : RecordFormat.ALIGNMENT;
    }

    private long strayClaim(long at) {
        int index = reader.seek(at, Segment.SECTOR_BYTES);
        Watermark.Claim claim = index < 0 ? null : Watermark.strayClaim(reader.window(), index);
        return claim != null && claim.identity() == identity ? claim.forced() : 0;
    }

    /** Makes sure that nothing after the end can be read as a record. */
    private void cut() {
        long from = offset != UNKNOWN ? offset : cutFrom;
        if (from == UNKNOWN) {
            return;
        }
        if (segment.isReused() ? unmakeFrom(from) : zeroFrom(from)) {
            findings.add(new Finding.TornTail(segment.name(), from, position));
        }
    }

    /**
     * Overwrites the headers of later records of this segment with zeros. Returns true if there were any. The rest is
     * old content.
     */
    private boolean unmakeFrom(long from) {
        boolean isChanged = false;
        for (long at = nextCandidate(from); at != UNKNOWN; at = nextCandidate(at + RecordFormat.ALIGNMENT)) {
            int index = reader.seek(at, RecordFormat.HEADER_BYTES);
            if (format.isHeader(reader.window(), index, at)) {
                segment.file().write(at, ByteBuffer.allocate(RecordFormat.HEADER_BYTES));
                isChanged = true;
            }
        }
        isWritten |= isChanged;
        return isChanged;
    }

    /** Overwrites the rest of the file with zeros. Returns true if it had other content. */
    private boolean zeroFrom(long from) {
        boolean isChanged = false;
        for (long at = reader.skipZeros(from); at < reader.size(); at = reader.skipZeros(at + ZERO_RUN)) {
            int length = (int) Math.min(ZERO_RUN, reader.size() - at);
            segment.file().write(at, ByteBuffer.allocate(length));
            isChanged = true;
        }
        isWritten |= isChanged;
        return isChanged;
    }

    /**
     * Reports a record whose position also exists in a later segment. The files come from two different histories, so
     * the shared positions count as lost.
     */
    private boolean isSecondHistory() {
        long from = offset != UNKNOWN ? offset : Segment.DATA_BEGINS;
        for (long at = nextCandidate(from); at != UNKNOWN; at = nextCandidate(at + RecordFormat.ALIGNMENT)) {
            int index = reader.seek(at, RecordFormat.HEADER_BYTES);
            if (format.isHeader(reader.window(), index, at) && RecordFormat.position(reader.window(), index) >= limit) {
                long last = RecordFormat.position(reader.window(), index);
                findings.add(new LostRecords.Unknown(
                        limit,
                        last,
                        segment.name() + " has position " + last + " at byte " + at
                                + ", which also exists in a later segment"));
                isDamaged = true;
                return true;
            }
        }
        return false;
    }
}
