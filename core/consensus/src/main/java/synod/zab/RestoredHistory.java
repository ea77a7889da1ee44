package synod.zab;

import java.util.List;

/**
 * State from which a server is restored.
 *
 * @param members the members of the configuration file
 * @param snapshotZxid last transaction in the snapshot of the state machine; 0 for a new ensemble, or {@link
 *     Zxid#UNKNOWN} if the disk has lost its data
 * @param records the records of the journal, in the order in which they were written
 * @param coin 64 random bits, drawn for this start
 */
public record RestoredHistory(ZabMembers members, long snapshotZxid, List<Record> records, long coin) {
    /** Copies the list. */
    public RestoredHistory {
        records = List.copyOf(records);
    }
}
