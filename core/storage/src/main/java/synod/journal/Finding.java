package synod.journal;

/** Something that the journal found and handled when it was opened. */
public sealed interface Finding permits Finding.TornTail, Finding.Mended, LostRecords {
    /**
     * The end of the journal was written without an fsync, and a crash left only a part of it. The journal removed that
     * part. No other server was told about these records.
     *
     * @param file the segment
     * @param offset the offset of the cut in the segment, in bytes
     * @param position the first position that was removed
     */
    record TornTail(String file, long offset, long position) implements Finding {}

    /**
     * The journal repaired a defect that did not affect any record.
     *
     * @param file the file
     * @param what a description of the defect
     */
    record Mended(String file, String what) implements Finding {}
}
