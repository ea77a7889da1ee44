package synod.replica.catchup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.PaxosSettings;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * Sends chosen values to the peers that lack more than a page of them, from the memory or from the journal. Several pages are on their way
 * at once. A peer of any release asks for the next slot after each page, so its request also acknowledges the earlier ones.
 */
public final class ChosenPages {
    /** Files are kept this long for a silent peer. After a snapshot, it is silent until it has loaded the snapshot. */
    private static final long KEPT_AFTER_SNAPSHOT_NANOS = 600_000_000_000L;

    private static final long KEPT_AFTER_PAGE_NANOS = 60_000_000_000L;

    /** A snapshot disconnects the clients of its receiver. So it must replace at least this many tails, and twice its own length. */
    private static final int TAILS_FOR_SNAPSHOT = 8;

    /** An array of half a MiB gets a region of the collector G1 for itself, and can start a marking of the whole heap. */
    private static final long MAX_PAGE_BYTES = 480 << 10;

    /** One read of the journal supplies this many pages. Each read opens files and waits for two threads, which limits the speed. */
    private static final int PAGES_PER_READ = 4;

    /** @param isFirst true if no other page was on its way when this one left */
    private record Page(long lastSlot, long bytes, long sentAt, boolean isRepeated, boolean isFirst) {}

    /** The transfer to one peer. */
    private static final class Stream {
        final TransferWindow window;
        final ArrayDeque<Page> sent = new ArrayDeque<>();

        /** The rest of the last read of the journal, from {@link #nextSlot} on. It is shorter than the window. */
        final ArrayDeque<Entry> unsent = new ArrayDeque<>();

        long sentBytes;
        long nextSlot;
        long lastSlot;
        long repeatedUpTo;
        long progressAt;
        boolean isReading;

        /** True if the first record of the running read may not be durable. */
        boolean isEarly;

        /** The journal lacks this slot. The peer is told so when it has all slots before it. */
        long missingSlot;

        Stream(TransferWindow window) {
            this.window = window;
        }
    }

    private final MultiPaxos core;
    private final PaxosSettings settings;
    private final JournalIndex index;
    private final LongSupplier durable;
    private final PeerPort peers;
    private final CatchUpPort disk;
    private final Consumer<Note> notes;

    /** The slot of the snapshot from which this server has started. Up to there, the journal may have values that were not chosen. */
    private final long startSlot;

    private final TreeMap<NodeId, Stream> streams = new TreeMap<>();

    /** The time until which the disk keeps files for a peer. */
    private final TreeMap<NodeId, Long> keptUntil = new TreeMap<>();

    private long snapshotBytes;

    /** @param durable supplies the position up to which the journal is durable */
    public ChosenPages(
            MultiPaxos core,
            PaxosSettings settings,
            JournalIndex index,
            LongSupplier durable,
            PeerPort peers,
            CatchUpPort disk,
            Consumer<Note> notes) {
        this.core = core;
        this.settings = settings;
        this.index = index;
        this.durable = durable;
        this.peers = peers;
        this.disk = disk;
        this.notes = notes;
        this.startSlot = core.memory().lastSnapshot();
    }

    /** Handles a request. Returns false if the log can answer it with one page. */
    public boolean onRequest(long now, NodeId peer, Message.LearnRequest request) {
        // A peer with the same heap has room for two tails that wait for its disk, and asks at once only below a
        // quarter of one.
        Stream stream = streams.computeIfAbsent(
                peer,
                key -> new Stream(TransferWindow.forCatchUp(
                        settings.retainedBytes() / 4 * 7,
                        Math.min(settings.messageBytes(), MAX_PAGE_BYTES),
                        settings.retransmitNanos())));
        long first = request.firstSlot();
        boolean isNew = stream.sent.isEmpty() && !stream.isReading;
        acknowledge(now, stream, first);
        stream.lastSlot = request.lastSlot();
        if (stream.sent.isEmpty()) {
            if (stream.nextSlot != first) {
                stream.unsent.clear();
            }
            stream.nextSlot = first;
            stream.missingSlot = 0;
            if (first >= core.memory().firstSlot() && fitsOnePage(stream)) {
                release(peer);
                return false;
            }
            if (isNew && isSnapshotBetter(first)) {
                offerSnapshot(peer, first);
                return true;
            }
        }
        fill(now, peer, stream);
        return true;
    }

    private boolean fitsOnePage(Stream stream) {
        long last = Math.min(stream.lastSlot, core.chosenUpTo());
        return core.memory()
                                .page(stream.nextSlot, last, stream.window.pieceBytes())
                                .size()
                        > last - stream.nextSlot
                && index.bytes(stream.nextSlot, last) <= settings.messageBytes();
    }

    /** Forgets the pages before a slot. Forgets all pages if the peer has waited too long for the oldest one. */
    private static void acknowledge(long now, Stream stream, long slot) {
        while (!stream.sent.isEmpty() && stream.sent.getFirst().lastSlot < slot) {
            Page page = stream.sent.removeFirst();
            stream.sentBytes -= page.bytes;
            stream.progressAt = now;
            if (page.lastSlot == slot - 1 && !page.isRepeated) {
                if (page.isFirst) {
                    stream.window.onUnqueued(now - page.sentAt);
                }
                stream.window.onArrived(page.bytes, now - page.sentAt);
            }
        }
        Page oldest = stream.sent.peekFirst();
        if (oldest != null
                && now - Math.max(oldest.sentAt, stream.progressAt) >= stream.window.timeoutNanos(oldest.bytes)) {
            stream.window.onLost();
            stream.repeatedUpTo = stream.nextSlot - 1;
            stream.sent.clear();
            stream.sentBytes = 0;
        }
    }

    private boolean isSnapshotBetter(long slot) {
        long snapshot = core.memory().lastSnapshot();
        if (slot >= core.memory().firstSlot() || slot > snapshot) {
            return false;
        }
        // After bin/synod detach, the journal begins with the slots of another ensemble. They give other results in
        // this one.
        return slot == 1
                || index.bytes(slot, snapshot)
                        > Math.max(TAILS_FOR_SNAPSHOT * settings.retainedBytes(), 2 * snapshotBytes);
    }

    /** Sends or orders pages while the window has room. */
    private void fill(long now, NodeId peer, Stream stream) {
        long last = Math.min(stream.lastSlot, core.chosenUpTo());
        while (stream.nextSlot <= last
                && stream.sentBytes < stream.window.bytes()
                && stream.nextSlot != stream.missingSlot) {
            if (!stream.unsent.isEmpty()) {
                send(now, peer, stream, takePage(stream));
            } else if (stream.nextSlot >= core.memory().firstSlot()) {
                send(now, peer, stream, core.memory().page(stream.nextSlot, last, stream.window.pieceBytes()));
            } else {
                read(peer, stream, last);
                return;
            }
        }
    }

    private void read(NodeId peer, Stream stream, long last) {
        if (stream.isReading) {
            return;
        }
        long first = stream.nextSlot;
        long certain = first > startSlot ? last : Math.min(last, index.recordedUpTo(first));
        long position = durable.getAsLong();
        JournalRead read = index.read(first, certain, (long) PAGES_PER_READ * stream.window.pieceBytes(), position);
        if (read == null) {
            onMissing(peer, stream);
            return;
        }
        stream.isReading = true;
        stream.isEarly = !index.isDurable(first, position);
        disk.readJournal(peer, read);
    }

    /** Takes the answer of the disk. */
    public void onRead(long now, NodeId peer, long firstSlot, List<Entry> entries) {
        if (!entries.isEmpty() && keptUntil.put(peer, now + KEPT_AFTER_PAGE_NANOS) == null) {
            notes.accept(new CatchUpNote.ServedFromJournal(peer, firstSlot));
        }
        Stream stream = streams.get(peer);
        if (stream == null || !stream.isReading) {
            return;
        }
        stream.isReading = false;
        if (firstSlot == stream.nextSlot) {
            if (!entries.isEmpty()) {
                stream.unsent.addAll(entries);
            } else if (stream.isEarly) {
                // The peer asks again, and the record is durable by then.
                return;
            } else {
                onMissing(peer, stream);
            }
        }
        fill(now, peer, stream);
    }

    private void onMissing(NodeId peer, Stream stream) {
        stream.missingSlot = stream.nextSlot;
        if (stream.sent.isEmpty()) {
            offerSnapshot(peer, stream.nextSlot);
        }
    }

    private void offerSnapshot(NodeId peer, long slot) {
        long snapshot = core.memory().lastSnapshot();
        if (snapshot < slot) {
            notes.accept(new CatchUpNote.SnapshotWanted(peer, slot));
        }
        // If the snapshot is too old, the peer asks another server meanwhile.
        answer(peer, slot, List.of(), Math.max(slot, snapshot + 1));
    }

    /** Takes a page from the values that were read ahead. One value always fits. */
    private static List<Entry> takePage(Stream stream) {
        List<Entry> page = new ArrayList<>();
        long room = stream.window.pieceBytes();
        do {
            Entry entry = stream.unsent.removeFirst();
            page.add(entry);
            room -= entry.weight();
        } while (!stream.unsent.isEmpty() && stream.unsent.getFirst().weight() <= room);
        return page;
    }

    private void send(long now, NodeId peer, Stream stream, List<Entry> entries) {
        long first = stream.nextSlot;
        long bytes = entries.stream().mapToLong(Entry::weight).sum();
        stream.nextSlot += entries.size();
        stream.sent.addLast(
                new Page(stream.nextSlot - 1, bytes, now, first <= stream.repeatedUpTo, stream.sent.isEmpty()));
        stream.sentBytes += bytes;
        answer(peer, first, entries, first);
    }

    private void answer(NodeId peer, long firstSlot, List<Entry> entries, long firstKeptSlot) {
        // Safe before the disk: chosen slots stay chosen.
        peers.send(
                peer, new PeerMessage.Paxos(new Message.Learned(firstSlot, entries, firstKeptSlot, core.chosenUpTo())));
    }

    /** Notes the length of the newest snapshot. */
    public void onSnapshot(long bytes) {
        snapshotBytes = bytes;
    }

    /** Notes that a peer reads a snapshot, for which the disk keeps files. */
    public void onSnapshotRead(long now, NodeId peer) {
        keptUntil.put(peer, now + KEPT_AFTER_SNAPSHOT_NANOS);
    }

    /** Frees the files of a peer that has caught up. It may have done so without a request to this server. */
    public void onProgress(NodeId peer, long chosenUpTo) {
        if (chosenUpTo >= Math.max(core.memory().firstSlot() - 1, core.memory().lastSnapshot())) {
            release(peer);
        }
    }

    /** Forgets the pages that were on a link. */
    public void onLink(NodeId peer) {
        streams.remove(peer);
    }

    /** Frees the files of silent peers. Only the next snapshot deletes them, so a call before each snapshot is enough. */
    public void releaseUnused(long now) {
        for (NodeId peer : List.copyOf(keptUntil.keySet())) {
            if (now >= keptUntil.getOrDefault(peer, now)) {
                release(peer);
            }
        }
    }

    private void release(NodeId peer) {
        Stream stream = streams.get(peer);
        if (stream != null) {
            stream.unsent.clear();
        }
        if (keptUntil.remove(peer) != null) {
            disk.releaseFiles(peer);
        }
    }
}
