package synod.server.loop.notes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.wire.peer.PeerMessage;

final class PeerProgressTest {
    private static final long SECOND = 1_000_000_000L;
    private static final NodeId PEER = NodeId.of(2);

    private final PeerProgress progress = new PeerProgress();

    private void report(int second, long slot, long ownSlot) {
        progress.onReport(
                second * SECOND, PEER, new PeerMessage.Progress(slot, 0, true, false, 0, false, Bytes.EMPTY), ownSlot);
    }

    @Test
    void lagIsTheAgeOfTheOldestMissingSlot() {
        report(0, 10, 10);
        assertThat(progress.lags(50 * SECOND)).containsExactly(new PeerProgress.Lag(PEER, true, 0, 0));
        report(60, 10, 20);
        report(70, 15, 30);
        assertThat(progress.lags(70 * SECOND)).containsExactly(new PeerProgress.Lag(PEER, true, 15, 10 * SECOND));
        report(71, 25, 30);
        assertThat(progress.lags(71 * SECOND)).containsExactly(new PeerProgress.Lag(PEER, true, 5, SECOND));
        progress.forget(PEER);
        assertThat(progress.lags(72 * SECOND)).isEmpty();
    }

    @Test
    void catchingUpCountsOnceAndNotForEachMessage() {
        Entry entry = new Entry(1, new Ballot(1, 1), new Value.Command(Bytes.wrap(new byte[1])));
        PeerMessage learned = new PeerMessage.Paxos(new Message.Learned(1, List.of(entry), 1, 1));
        progress.onSent(PEER, learned);
        progress.onSent(PEER, learned);
        progress.forget(PEER);
        progress.onSent(PEER, learned);
        progress.onSent(PEER, new PeerMessage.SnapshotChunk(1, 0, 8, Bytes.wrap(new byte[4])));
        progress.onSent(PEER, new PeerMessage.SnapshotChunk(1, 4, 8, Bytes.wrap(new byte[4])));
        Map<String, Number> metrics = new TreeMap<>();
        progress.putInto(metrics);
        assertThat(metrics).containsEntry("diff_count", 2L).containsEntry("snap_count", 1L);
    }
}
