package synod.journal;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads durable records by their positions, while another thread appends to the journal and trims it. It leaves out the records that
 * are damaged or trimmed. The checksum of a record includes its segment, so a reused file cannot supply a wrong one. Not thread-safe.
 */
public final class JournalReader {
    /** The reader remembers the offset of a record after this many bytes, so that it scans a segment only once. */
    private static final long MARK_BYTES = 256 << 10;

    private static final int MAX_MARKS = 1 << 12;

    /** Selects and takes the records of one call. */
    public interface Receiver {
        /** Returns true if the body of the record with this identity is needed. */
        boolean wants(int kind, long slot, long round, int node);

        /** Takes a wanted record that is good. Returns false to end the call. */
        boolean take(JournalRecord record);
    }

    private final Disk disk;
    private final long identity;

    /** The offsets of some records in their segments, by position. */
    private final TreeMap<Long, Long> marks = new TreeMap<>();

    /** @param identity see {@link Journal#identity} */
    public JournalReader(Disk disk, long identity) {
        this.disk = disk;
        this.identity = identity;
    }

    /**
     * Begins to read the records that are durable now.
     *
     * @throws DiskFailureException if the disk fails
     */
    public Cursor open() {
        return new Cursor(firsts());
    }

    /** Returns the length of the segments that a trim below {@code to} would free, and one below {@code from} would not. */
    public long bytesBetween(long from, long to) {
        List<Long> firsts = firsts();
        long bytes = 0;
        for (int i = 0; i + 1 < firsts.size() && firsts.get(i + 1) <= to; i++) {
            if (firsts.get(i + 1) > from) {
                try (DiskFile file = disk.openExisting(Segment.nameOf(firsts.get(i)))) {
                    bytes += file == null ? 0 : file.size();
                }
            }
        }
        return bytes;
    }

    /** Returns the free space on the disk of the journal, in bytes. */
    public long freeBytes() {
        return disk.freeBytes();
    }

    private List<Long> firsts() {
        return disk.list().stream()
                .map(Segment::firstOf)
                .filter(first -> first > 0)
                .toList();
    }

    /** Keeps its file and its place between calls, so that consecutive ranges are read from the disk only once. */
    public final class Cursor implements AutoCloseable {
        private final List<Long> firsts;
        private @Nullable OpenSegment segment;

        private Cursor(List<Long> firsts) {
            this.firsts = firsts;
        }

        /**
         * Offers the records from one position up to another one, in order.
         *
         * @throws DiskFailureException if the disk fails
         */
        public void read(long from, long to, Receiver receiver) {
            for (int i = 0; i < firsts.size() && firsts.get(i) <= to; i++) {
                long last = i + 1 < firsts.size() ? firsts.get(i + 1) - 1 : to;
                OpenSegment next = last < from ? null : segmentAt(firsts.get(i));
                if (next != null && !next.read(from, Math.min(last, to), receiver)) {
                    return;
                }
            }
        }

        /** Returns null if the segment is trimmed. */
        private @Nullable OpenSegment segmentAt(long first) {
            if (segment == null || segment.first != first) {
                close();
                DiskFile file = disk.openExisting(Segment.nameOf(first));
                segment = file == null ? null : new OpenSegment(first, file);
            }
            return segment;
        }

        @Override
        public void close() {
            OpenSegment open = segment;
            segment = null;
            if (open != null) {
                open.file.close();
            }
        }
    }

    private final class OpenSegment {
        final long first;
        final DiskFile file;
        private final RecordFormat format;
        private @Nullable SegmentReader window;

        // The last record that was found.
        private long seenPosition;
        private long seenOffset;

        OpenSegment(long first, DiskFile file) {
            this.first = first;
            this.file = file;
            this.format = new RecordFormat(identity, first);
        }

        /** Returns false if the receiver has ended the call. */
        boolean read(long from, long to, Receiver receiver) {
            SegmentReader reader = window == null ? new SegmentReader(file) : window;
            window = reader;
            Map.Entry<Long, Long> mark = marks.floorEntry(from);
            long marked = mark == null || mark.getKey() < first ? Segment.DATA_BEGINS : mark.getValue();
            long offset = seenPosition <= from ? Math.max(marked, seenOffset) : marked;
            long position = 0;
            while (position < to) {
                int at = reader.seek(offset, RecordFormat.HEADER_BYTES);
                if (at < 0) {
                    break;
                }
                if (!format.isHeader(reader.window(), at, offset)) {
                    // Good records may follow a damaged header.
                    offset += RecordFormat.ALIGNMENT;
                    continue;
                }
                position = RecordFormat.position(reader.window(), at);
                seenPosition = position;
                seenOffset = offset;
                if (offset - marked >= MARK_BYTES) {
                    mark(position, offset);
                    marked = offset;
                }
                long size = RecordFormat.size(RecordFormat.bodyLength(reader.window(), at));
                boolean isWanted =
                        position >= from && position <= to && RecordFormat.isWanted(reader.window(), at, receiver);
                if (isWanted && !offer(reader, format, offset, size, receiver)) {
                    return false;
                }
                offset += size;
            }
            return true;
        }
    }

    private static boolean offer(SegmentReader reader, RecordFormat format, long offset, long size, Receiver receiver) {
        int at = reader.seek(offset, size);
        // The window may have been read again, so the header needs another check.
        boolean isGood =
                at >= 0 && format.isHeader(reader.window(), at, offset) && format.isBodyGood(reader.window(), at);
        return !isGood || receiver.take(RecordFormat.record(reader.window(), at));
    }

    private void mark(long position, long offset) {
        if (marks.size() >= MAX_MARKS) {
            marks.clear();
        }
        marks.put(position, offset);
    }
}
