package synod.replica.formatone;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.LostRecords;
import synod.journal.MemoryDisk;
import synod.kernel.ByteWriter;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.wire.peer.RecordCodec;

class FormatOneJournalTest {
    /** Returns the identity of voter 1 in a generation. */
    private static JournalRecord identity(long generation) {
        ByteWriter out = new ByteWriter(64);
        out.writeLong(7);
        out.writeInt(0);
        out.writeByte(0);
        out.writeByte(1);
        out.writeByte(1);
        out.writeLong(generation);
        out.writeByte(1);
        return new JournalRecord(RecordCodec.IDENTIFIED, 0, 0, 0, out.toBytes());
    }

    @ParameterizedTest
    @CsvSource({"1, 5, false", "1, 15, true", "2, 5, true"})
    void onlyDamageBeforeAnIdentityOfAnEarlierGenerationIsRepaired(long firstGeneration, long lost, boolean recovers) {
        try (Journal to = Journal.open(new MemoryDisk(), JournalSettings.tiny(), (position, entry) -> {})
                .journal()) {
            FormatOneJournal converter = new FormatOneJournal(to, NodeId.of(1), Membership.ofVoters(1, 2, 3), 0, false);
            converter.onRecord(10, identity(firstGeneration));
            converter.onRecord(20, identity(2));

            converter.finish(List.of(new LostRecords.Unknown(lost, lost, "damaged")));

            assertThat(to.lastPosition()).as("identities").isEqualTo(recovers ? 3 : 2);
        }
    }
}
