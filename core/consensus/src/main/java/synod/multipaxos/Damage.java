package synod.multipaxos;

/** Loss of data that was found on the disk when a replica was restored. */
public enum Damage {
    /** Nothing is lost. */
    NONE,
    /** Some accepted values are lost. Their slots and ballots are known, and they appear as {@link Value.Damaged}. */
    VALUES,
    /**
     * Records are lost, and a promise may be among them. The caller reports this at every start, until a {@link
     * Record.Identified} that does not vote is durable behind the gap. From then on the records show the progress of
     * the recovery.
     */
    RECORDS
}
