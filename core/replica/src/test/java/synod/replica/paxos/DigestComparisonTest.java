package synod.replica.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.LogNote;
import synod.replica.log.LogSettings;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

class DigestComparisonTest {
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final Membership FIVE = Membership.ofVoters(1, 2, 3, 4, 5);
    private static final long SLOT = LogSettings.TINY.digestSlots();
    private static final long RIGHT = 7;
    private static final long WRONG = 8;

    private final List<Note> notes = new ArrayList<>();
    private final DigestComparison digests =
            new DigestComparison(NodeId.of(1), LogSettings.TINY, new NoPeers(), notes::add);

    @Test
    void serverOfTheMajoritySaysThatItIsRight() {
        digests.onApplied(SLOT, RIGHT, THREE);
        assertThat(digests.onReported(NodeId.of(2), SLOT, WRONG, THREE)).isTrue();
        assertThat(notes)
                .singleElement()
                .extracting(note -> note.logLine().text())
                .asString()
                .contains("no majority shows");

        notes.clear();
        assertThat(digests.onReported(NodeId.of(3), SLOT, RIGHT, THREE)).isTrue();
        assertThat(notes)
                .singleElement()
                .extracting(note -> note.logLine().text())
                .asString()
                .contains("server 2", "this server is right");
    }

    @Test
    void serverThatIsBehindDoesNotTakeTheDigestOfAPeerForItsOwn() {
        reportThreeRightAndOneWrong();
        assertThat(notes).isEmpty();
        assertThat(digests.onApplied(SLOT, RIGHT, FIVE)).isTrue();
        assertThat(notes).containsExactly(new LogNote.DigestsDiffer(NodeId.of(5), SLOT, RIGHT, WRONG, true));
    }

    @Test
    void serverThatIsBehindFindsItsWrongStateWhenItAppliesTheSlot() {
        reportThreeRightAndOneWrong();
        assertThat(digests.onApplied(SLOT, WRONG, FIVE)).isFalse();
        assertThat(notes).containsExactly(new LogNote.Diverged(SLOT, WRONG, RIGHT, NodeId.of(2)));
    }

    private void reportThreeRightAndOneWrong() {
        for (int peer = 2; peer <= 5; peer++) {
            assertThat(digests.onReported(NodeId.of(peer), SLOT, peer == 5 ? WRONG : RIGHT, FIVE))
                    .as("report of server %d", peer)
                    .isTrue();
        }
    }

    private static final class NoPeers implements PeerPort {
        @Override
        public void send(NodeId to, PeerMessage message) {}

        @Override
        public void relink(NodeId peer) {}
    }
}
