package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.journal.JournalScan;
import synod.journal.MemoryDisk;
import synod.multipaxos.ConsensusNote;
import synod.replica.wire.peer.RecordCodec;

/** A start ignores the damage from which its voter has recovered already, and no other. */
class RecoveredJournalTest {
    private static final int MAGIC = 0x53796e52;
    private static final int MAGIC_AT = 48;
    private static final int KIND_AT = 4;

    private record Header(String segment, int offset, int kind) {}

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);
    private final Ensemble.Node node = ensemble.node(3);

    @BeforeEach
    void recoverFromALostDisk() {
        ensemble.runUntilServing();
        node.crash();
        node.disk = new MemoryDisk();
        ensemble.keepsJournals = true;
        assertThat(recoversAtItsStart()).isTrue();
    }

    private boolean recoversAtItsStart() {
        node.notes.clear();
        node.start();
        ensemble.runUntilServing();
        ensemble.run(2_000);
        node.crash();
        return node.notes.stream().anyMatch(ConsensusNote.Recovered.class::isInstance);
    }

    private List<Header> headers() {
        List<Header> found = new ArrayList<>();
        for (String name : node.disk.list().stream()
                .filter(JournalScan::isSegment)
                .sorted()
                .toList()) {
            ByteBuffer bytes = ByteBuffer.wrap(node.disk.bytes(name));
            for (int at = 0; at + MAGIC_AT + Integer.BYTES <= bytes.limit(); at += Long.BYTES) {
                if (bytes.getInt(at + MAGIC_AT) == MAGIC) {
                    found.add(new Header(name, at, bytes.getInt(at + KIND_AT)));
                }
            }
        }
        return found;
    }

    private void damage(Header header) {
        byte[] bytes = node.disk.bytes(header.segment).clone();
        bytes[header.offset + MAGIC_AT] ^= 1;
        node.disk.put(header.segment, bytes);
    }

    private void assertRecoversOnce() {
        assertThat(recoversAtItsStart()).as("recovers after the damage").isTrue();
        assertThat(recoversAtItsStart()).as("recovers again").isFalse();
    }

    @Test
    void lossOfTheFirstRecordOfAGenerationNeedsANewOne() {
        List<Header> identities = headers().stream()
                .filter(header -> header.kind == RecordCodec.IDENTIFIED)
                .toList();
        // The last one ends the recovery.
        damage(identities.get(identities.size() - 2));

        assertRecoversOnce();
    }

    @Test
    void damageCountsAfterTheBeginningOfTheGenerationWasTrimmed() {
        String first = headers().get(0).segment;
        ensemble.keepsJournals = false;
        node.start();
        ensemble.runUntilServing();
        TestClient writer = TestClient.connect(ensemble, ensemble.leader(), 4_000);
        for (int i = 0; i < 200; i++) {
            assertThat(writer.create("/n" + i, "", 0).error()).isZero();
        }
        node.crash();
        assertThat(node.disk.exists(first)).isFalse();
        List<Header> headers = headers();
        assertThat(headers.get(0).kind).isNotEqualTo(RecordCodec.IDENTIFIED);
        damage(headers.get(0));

        assertRecoversOnce();
    }
}
