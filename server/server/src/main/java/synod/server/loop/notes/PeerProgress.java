package synod.server.loop.notes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.replica.wire.peer.PeerMessage;

/** Progress of the connected servers, taken from the messages of Multi-Paxos. For the event loop only. */
public final class PeerProgress {
    private static final long SAMPLE_NANOS = 250_000_000L;

    /** The samples cover at least 17 minutes. A server that is further behind shows the age of the oldest one. */
    private static final int MAX_SAMPLES = 4_096;

    /**
     * Distance of another server from this one, as of its last report.
     *
     * @param isVoting false for an observer, and for a voter that recovers
     * @param slots the number of slots that this server has applied, and the other one has not
     * @param nanos the age of the oldest of these slots; 0 without one
     */
    public record Lag(NodeId peer, boolean isVoting, long slots, long nanos) {}

    private final SortedMap<NodeId, PeerMessage.Progress> reports = new TreeMap<>();
    private final Set<NodeId> sentEntries = new HashSet<>();

    /** The times at which this server had applied some slots. */
    private final TreeMap<Long, Long> samples = new TreeMap<>();

    private long applied;
    private long entrySyncs;
    private long snapshotSyncs;
    private LongSupplier bufferRefusals = () -> 0;

    public PeerProgress() {}

    /** Sets the source of {@link synod.server.peers.PeerBuffers#refusals}. */
    public void countRefusalsWith(LongSupplier refusals) {
        bufferRefusals = refusals;
    }

    /** Takes the report of another server, which arrives several times in a second. */
    public void onReport(long now, NodeId from, PeerMessage.Progress report, long ownSlot) {
        reports.put(from, report);
        applied = ownSlot;
        Map.Entry<Long, Long> last = samples.lastEntry();
        if (last == null || (ownSlot > last.getKey() && now - last.getValue() >= SAMPLE_NANOS)) {
            samples.put(ownSlot, now);
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.pollFirstEntry();
        }
    }

    /** Counts the messages with which another server catches up. */
    public void onSent(NodeId to, PeerMessage message) {
        if (message instanceof PeerMessage.Paxos paxos) {
            if (paxos.message() instanceof Message.Learned learned
                    && !learned.entries().isEmpty()
                    && sentEntries.add(to)) {
                entrySyncs++;
            }
        } else if (message instanceof PeerMessage.SnapshotChunk chunk
                && chunk.bytes().length() > 0
                && chunk.offset() + chunk.bytes().length() == chunk.total()) {
            snapshotSyncs++;
        }
    }

    /** Forgets a server when its connection begins or ends, because it may have restarted with less data. */
    public void forget(NodeId peer) {
        reports.remove(peer);
        sentEntries.remove(peer);
    }

    /** Returns the servers that have sent a report on their present connection. */
    public List<Lag> lags(long now) {
        List<Lag> lags = new ArrayList<>();
        reports.forEach((peer, report) -> {
            Map.Entry<Long, Long> missing = samples.higherEntry(report.appliedSlot());
            long slots = Math.max(0, applied - report.appliedSlot());
            lags.add(new Lag(peer, report.isVoting(), slots, missing == null ? 0 : now - missing.getValue()));
        });
        return lags;
    }

    /** Adds the figures of {@code mntr}. */
    public void putInto(Map<String, Number> metrics) {
        metrics.put("diff_count", entrySyncs);
        metrics.put("snap_count", snapshotSyncs);
        metrics.put("synod_memory_peers_refusals_total", bufferRefusals.getAsLong());
    }
}
