package synod.journal;

/** Receives the records of a journal while it is opened. */
@FunctionalInterface
public interface Replay {
    /**
     * Called for each good record. Positions ascend. {@link OpenedJournal#damage()} reports missing positions
     * afterwards.
     *
     * @param position the position of the record, counted from 1
     * @param record the record, with its own copy of the body
     */
    void onRecord(long position, JournalRecord record);
}
