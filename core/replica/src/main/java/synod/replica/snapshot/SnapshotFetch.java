package synod.replica.snapshot;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.LogNote;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * Fetches a snapshot from a peer, several pieces at a time. Pieces that have arrived are on the disk and are not fetched again after a
 * restart: the first piece shows which snapshot the peer has, and the disk answers where to continue.
 */
public final class SnapshotFetch {
    private static final int MAX_RETRIES = 3;

    /** A silent peer or a slow disk gets this many {@link SnapshotSettings#retransmitNanos}. */
    private static final int MAX_INTERVALS = 16;

    private final SnapshotSettings settings;
    private final PeerPort peers;
    private final SnapshotPort disk;
    private final Consumer<Note> notes;
    private @Nullable NodeId from;

    /** The peer of the last piece that was given to the disk. */
    private @Nullable NodeId lastSource;

    private SnapshotPieces pieces;
    private long slot;
    private long length;

    /** The disk has the file up to this offset. */
    private long offset;

    /** True once the disk has said where it continues. Until then only one piece is on its way. */
    private boolean isPlaced;

    private long progressAt;
    private long waitingSince;
    private int retries;
    private int drops;
    private long lowestSlot;
    private long arrivedBytes;

    public SnapshotFetch(SnapshotSettings settings, PeerPort peers, SnapshotPort disk, Consumer<Note> notes) {
        this.settings = settings;
        this.peers = peers;
        this.disk = disk;
        this.notes = notes;
        this.pieces = new SnapshotPieces(settings, this::send);
    }

    private void send(PeerMessage.SnapshotRequest request) {
        if (from != null) {
            peers.send(from, request);
        }
    }

    /** Takes no snapshot of an earlier slot, because the journal has led from there to a wrong state. */
    public void refuseBefore(long wrongSlot) {
        lowestSlot = wrongSlot;
    }

    /** Returns the length of all pieces that have arrived. */
    public long arrivedBytes() {
        return arrivedBytes;
    }

    /** Returns the length of the part of the last snapshot that the disk still lacks; 0 before its first piece. */
    public long missingBytes() {
        return length - offset;
    }

    /** Returns true if pieces wait for the disk. */
    public boolean waitsForDisk() {
        return from != null && !pieces.isAsking();
    }

    /** Returns when {@link #onTick} is due. */
    public long deadline() {
        if (from == null) {
            return Long.MAX_VALUE;
        }
        return waitingSince + (pieces.isAsking() ? pieces.timeoutNanos() : MAX_INTERVALS / 4 * pieces.timeoutNanos());
    }

    /** Begins to fetch the snapshot of a peer, unless a fetch is under way. A source that has fallen silent gives way to another one. */
    public void begin(NodeId peer, long now) {
        boolean isSilent = retries > 0 && now - progressAt >= MAX_INTERVALS * settings.retransmitNanos();
        if (from != null && (peer.equals(from) || !isSilent)) {
            return;
        }
        notes.accept(new SnapshotNote.SnapshotFetchBegun(peer));
        from = peer;
        // The last source keeps its snapshot for some time, also if it has newer ones.
        if (!peer.equals(lastSource) || offset == 0) {
            slot = 0;
            offset = 0;
        }
        pieces = new SnapshotPieces(settings, this::send);
        pieces.moveTo(offset);
        isPlaced = false;
        retries = 0;
        drops = 0;
        progressAt = now;
        waitingSince = now;
        ask(now);
    }

    /** Ends a fetch from this peer. The next need for a snapshot chooses a peer again. */
    public void onLinkDown(NodeId peer) {
        if (peer.equals(from)) {
            from = null;
        }
    }

    /** Ends a fetch whose snapshot is of no use. The next one begins with the newest snapshot of its source. */
    private void abandon() {
        from = null;
        offset = 0;
    }

    /** A peer has sent a piece. */
    public void onChunk(NodeId peer, PeerMessage.SnapshotChunk chunk, long now) {
        if (!peer.equals(from) || (slot != 0 && chunk.slot() != slot)) {
            notes.accept(new LogNote.PeerIgnored(peer, "a piece of a snapshot that is not being fetched"));
            return;
        }
        if (chunk.slot() < lowestSlot) {
            // A peer takes a new snapshot when it is asked for the beginning of a certain slot.
            peers.send(peer, new PeerMessage.SnapshotRequest(chunk.slot() == 0 ? lowestSlot : chunk.slot(), 0, 1));
            abandon();
            return;
        }
        if (chunk.bytes().length() == 0) {
            // The peer has replaced that snapshot by a newer one.
            abandon();
            return;
        }
        if (pieces.onArrived(now, chunk, this::store)) {
            arrivedBytes += chunk.bytes().length();
            progressAt = now;
            waitingSince = now;
            if (isPlaced) {
                ask(now);
            }
        }
    }

    private void store(PeerMessage.SnapshotChunk chunk) {
        slot = chunk.slot();
        length = chunk.total();
        lastSource = from;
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
        // With the same offset, the piece was out of place. A timeout repairs that, unless the next one is on its way.
        if (from == null || storedSlot != slot || nextOffset == offset) {
            return;
        }
        // The disk dropped its pieces, because they were damaged or of another file of the same slot. The first
        // time, these can be pieces of another peer. The second time, this peer's own snapshot is damaged.
        if (nextOffset < offset && ++drops > 1) {
            abandon();
            return;
        }
        if (nextOffset < offset || nextOffset > pieces.arrivedUpTo()) {
            pieces.moveTo(nextOffset);
        }
        offset = nextOffset;
        isPlaced = true;
        retries = 0;
        progressAt = now;
        waitingSince = now;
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
        pieces.repeatFrom(offset);
        waitingSince = now;
        ask(now);
    }

    private void ask(long now) {
        if (isPlaced) {
            pieces.fill(now, slot, length, offset);
        } else {
            pieces.askForOne(now, slot);
        }
    }
}
