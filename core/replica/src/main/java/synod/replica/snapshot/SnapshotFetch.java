package synod.replica.snapshot;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.LogNote;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * Fetches a snapshot from a peer, piece by piece. Pieces that have arrived are on the disk and are not fetched again after a
 * restart: the first piece shows which snapshot the peer has, and the disk answers where to continue.
 */
public final class SnapshotFetch {
    private static final int CHUNK_BYTES = 256 << 10;
    private static final int MAX_RETRIES = 3;

    /** A slow peer or disk gets at most this many {@link SnapshotSettings#retransmitNanos} before the first repetition. */
    private static final int MAX_INTERVALS = 16;

    private final long retransmitNanos;
    private final PeerPort peers;
    private final SnapshotPort disk;
    private final Consumer<Note> notes;
    private @Nullable NodeId from;

    /** The peer of the last piece that was given to the disk. */
    private @Nullable NodeId lastSource;

    private long slot;
    private long length;
    private long offset;
    private long askedAtNanos;
    private long pieceBeganNanos;

    /** The time until the first repetition. It follows the time that the last piece took. */
    private long timeoutNanos;

    private int retries;
    private int drops;
    private long lowestSlot;

    public SnapshotFetch(SnapshotSettings settings, PeerPort peers, SnapshotPort disk, Consumer<Note> notes) {
        this.retransmitNanos = settings.retransmitNanos();
        this.peers = peers;
        this.disk = disk;
        this.notes = notes;
    }

    /** Takes no snapshot of an earlier slot, because the journal has led from there to a wrong state. */
    public void refuseBefore(long wrongSlot) {
        lowestSlot = wrongSlot;
    }

    /** Returns when {@link #onTick} is due. */
    public long deadline() {
        return from == null ? Long.MAX_VALUE : askedAtNanos + (timeoutNanos << retries);
    }

    /** Begins to fetch the snapshot of a peer, unless a fetch is under way. A source that has fallen silent gives way to another one. */
    public void begin(NodeId peer, long now) {
        boolean isSilent = retries > 0 && now - pieceBeganNanos >= MAX_INTERVALS * retransmitNanos;
        if (from != null && (peer.equals(from) || !isSilent)) {
            return;
        }
        notes.accept(new SnapshotNote.SnapshotFetchBegun(peer));
        from = peer;
        slot = 0;
        offset = 0;
        retries = 0;
        drops = 0;
        timeoutNanos = retransmitNanos;
        pieceBeganNanos = now;
        ask(now);
    }

    /** Ends a fetch from this peer. The next need for a snapshot chooses a peer again. */
    public void onLinkDown(NodeId peer) {
        if (peer.equals(from)) {
            from = null;
        }
    }

    /** A peer has sent a piece. */
    public void onChunk(NodeId peer, PeerMessage.SnapshotChunk chunk) {
        if (!peer.equals(from) || (slot != 0 && chunk.slot() != slot)) {
            notes.accept(new LogNote.PeerIgnored(peer, "a piece of a snapshot that is not being fetched"));
            return;
        }
        if (chunk.slot() < lowestSlot) {
            // A peer takes a new snapshot when it is asked for the beginning of a certain slot.
            peers.send(peer, new PeerMessage.SnapshotRequest(chunk.slot() == 0 ? lowestSlot : chunk.slot(), 0, 1));
            from = null;
            return;
        }
        if (chunk.bytes().length() == 0) {
            // The peer has replaced that snapshot by a newer one. The next need for a snapshot starts over.
            from = null;
            return;
        }
        slot = chunk.slot();
        length = chunk.total();
        lastSource = peer;
        disk.storeSnapshotChunk(chunk.slot(), chunk.offset(), chunk.total(), chunk.bytes());
    }

    /**
     * The disk has stored a piece.
     *
     * @param nextOffset the offset of the next piece
     * @param complete true if the snapshot is complete, checked, and the newest on this disk
     */
    public void onStored(long storedSlot, long nextOffset, boolean complete, long now) {
        if (complete && lastSource != null) {
            // The check of a large file can take longer than all retries. The snapshot is the newest one all the same.
            notes.accept(new SnapshotNote.SnapshotFetched(lastSource, storedSlot, length));
            disk.reopen(false);
            return;
        }
        if (from == null || storedSlot != slot) {
            return;
        }
        if (nextOffset < offset) {
            // The disk dropped its pieces, because they were damaged or of another file of the same slot. The first
            // time,
            // these can be pieces of another peer. The second time, this peer's own snapshot is damaged.
            if (++drops > 1) {
                from = null;
                return;
            }
        } else if (nextOffset == offset) {
            // The piece arrived twice, and the next one is asked for already.
            return;
        }
        retries = 0;
        timeoutNanos =
                Math.min(Math.max(retransmitNanos, 2 * (now - pieceBeganNanos)), MAX_INTERVALS * retransmitNanos);
        pieceBeganNanos = now;
        offset = nextOffset;
        ask(now);
    }

    public void onTick(long now) {
        if (now < deadline()) {
            return;
        }
        if (++retries > MAX_RETRIES) {
            from = null;
            return;
        }
        ask(now);
    }

    private void ask(long now) {
        askedAtNanos = now;
        if (from != null) {
            peers.send(from, new PeerMessage.SnapshotRequest(slot, offset, CHUNK_BYTES));
        }
    }
}
