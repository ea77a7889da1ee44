package synod.replica.paxos;

import synod.journal.JournalRecord;
import synod.multipaxos.Record;
import synod.paxos.Ballot;
import synod.replica.wire.peer.RecordCodec;

/** Converts records of the protocol into records of the journal. */
public final class JournalEntries {
    private JournalEntries() {}

    /** Converts one record. */
    public static JournalRecord of(Record entry) {
        Ballot ballot = RecordCodec.ballot(entry);
        return new JournalRecord(
                RecordCodec.kind(entry),
                RecordCodec.slot(entry),
                ballot.round(),
                ballot.node(),
                RecordCodec.body(entry));
    }
}
