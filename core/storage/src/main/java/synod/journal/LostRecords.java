package synod.journal;

/**
 * Records that were durable and are lost. They keep their positions and are reported each time the journal is opened,
 * until they are trimmed. A host that has recovered from the loss appends a record about it and compares positions.
 */
public sealed interface LostRecords extends Finding permits LostRecords.Body, LostRecords.Unknown {
    /** Returns the position of the first lost record. */
    long position();

    /** Returns the position of the last lost record. */
    long lastPosition();

    /** A record with a good header and a damaged body. The fields are those of {@link JournalRecord}. */
    record Body(long position, int kind, long slot, long round, int node) implements LostRecords {
        @Override
        public long lastPosition() {
            return position;
        }
    }

    /**
     * A range of records that existed, or may have existed, and of which nothing else is known.
     *
     * @param position the first position
     * @param lastPosition the last position; at least {@code position}
     * @param reason a description of the damage
     */
    record Unknown(long position, long lastPosition, String reason) implements LostRecords {}
}
