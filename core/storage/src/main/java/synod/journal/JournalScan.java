package synod.journal;

/** Reads segments without changing them, while a server may still write to them or reuse them. */
public final class JournalScan {
    private JournalScan() {}

    /** Returns true if a file with this name is a segment. The order of the names is that of the records. */
    public static boolean isSegment(String name) {
        return Segment.firstOf(name) > 0;
    }

    /** Returns the position of the first record of a segment; 0 if the file is no segment. */
    public static long positionOf(String name) {
        return Segment.firstOf(name);
    }

    /**
     * Passes on the records of a segment, up to the first one that is missing or bad.
     *
     * @throws DiskFailureException if the disk fails
     */
    public static void read(DiskFile file, Replay replay) {
        Segment.Header header = Segment.Header.readCopy(file, 0);
        if (header == null || header.version() > Segment.FORMAT_VERSION) {
            return;
        }
        SegmentReader reader = new SegmentReader(file);
        RecordFormat format = new RecordFormat(header.identity(), header.first());
        long offset = Segment.DATA_BEGINS;
        int at = reader.seek(offset, RecordFormat.HEADER_BYTES);
        while (at >= 0 && format.isHeader(reader.window(), at, offset)) {
            long size = RecordFormat.size(RecordFormat.bodyLength(reader.window(), at));
            int whole = reader.seek(offset, size);
            // The window may have been read again, so the header needs another check.
            if (whole < 0
                    || !format.isHeader(reader.window(), whole, offset)
                    || !format.isBodyGood(reader.window(), whole)) {
                return;
            }
            replay.onRecord(RecordFormat.position(reader.window(), whole), RecordFormat.record(reader.window(), whole));
            offset += size;
            at = reader.seek(offset, RecordFormat.HEADER_BYTES);
        }
    }
}
