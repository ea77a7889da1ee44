package synod.snapshot;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/**
 * The snapshots of one server. Its methods block. Not thread-safe.
 *
 * <p>The next snapshot overwrites the file of an old one. Allocating and freeing the space of a whole snapshot would
 * keep the disk busy for a large part of a second, and the journal would wait.
 */
public final class SnapshotStore {
    private static final int KEPT = 2;

    private final Disk disk;
    private final List<SnapshotInfo> kept = new ArrayList<>();

    /** The slots of held snapshots, one entry for each holder. */
    private final List<SnapshotInfo> held = new ArrayList<>();

    private final List<SnapshotInfo> unread = new ArrayList<>();
    private final List<String> damaged = new ArrayList<>();

    private long wrongSlot;

    private SnapshotStore(Disk disk) {
        this.disk = disk;
    }

    /**
     * Opens the snapshots of a disk and checks each file completely, so that only good ones are offered. Deletes
     * unfinished files. Keeps partial downloads.
     *
     * @throws synod.journal.UnusableFormatException if a snapshot has a newer format
     * @throws DiskFailureException if the disk fails
     */
    public static SnapshotStore open(Disk disk) {
        SnapshotStore store = openUnread(disk);
        store.readRest();
        return store;
    }

    /**
     * Opens the snapshots of a disk and reads only the first block of each file. {@link #readRest} checks those that
     * {@link #read} has not read by then.
     */
    public static SnapshotStore openUnread(Disk disk) {
        SnapshotStore store = new SnapshotStore(disk);
        List<String> names = disk.list();
        for (int i = names.size() - 1; i >= 0; i--) {
            SnapshotFormat.Name name = SnapshotFormat.Name.parse(names.get(i));
            if (name != null) {
                store.find(name);
            }
        }
        store.unread.addAll(store.kept);
        store.wrongSlot = WrongStateMark.slotIn(names);
        disk.delete(SnapshotFormat.WRITING);
        return store;
    }

    private void find(SnapshotFormat.Name name) {
        try {
            kept.add(SnapshotReader.find(disk, name));
        } catch (DamagedSnapshotException found) {
            damaged.add(String.valueOf(found.getMessage()));
        }
    }

    /**
     * Checks every snapshot that was not read completely since the start.
     *
     * @return a description of each damaged snapshot, for the operator
     */
    public List<String> readRest() {
        int before = damaged.size();
        for (SnapshotInfo info : List.copyOf(unread)) {
            readOrGiveUp(info, null);
        }
        return List.copyOf(damaged.subList(before, damaged.size()));
    }

    private @Nullable DamagedSnapshotException readOrGiveUp(SnapshotInfo info, @Nullable BlockSink sink) {
        try {
            SnapshotReader.read(disk, nameOf(info), sink);
            return null;
        } catch (DamagedSnapshotException found) {
            kept.remove(info);
            damaged.add(String.valueOf(found.getMessage()));
            return found;
        } finally {
            unread.remove(info);
        }
    }

    /** Returns the slot of the {@link WrongStateMark}; 0 without one. */
    public long wrongSlot() {
        return wrongSlot;
    }

    /** Sets the {@link WrongStateMark} durably. The slot 0 removes it. */
    public void markWrongState(long slot) {
        WrongStateMark.set(disk, slot);
        wrongSlot = slot;
    }

    /** Returns the newest snapshot that is not known to be damaged. */
    public Optional<SnapshotInfo> newest() {
        return kept.isEmpty() ? Optional.empty() : Optional.of(kept.get(0));
    }

    /** Returns all snapshots that are not known to be damaged, newest first. */
    public List<SnapshotInfo> kept() {
        return List.copyOf(kept);
    }

    /** Returns descriptions of the damaged files, for the operator. A file is deleted when a good one reaches its slot. */
    public List<String> damaged() {
        return List.copyOf(damaged);
    }

    /**
     * Returns the journal position below which the snapshots need no records. This is the position that the older of
     * two good snapshots needs; 1 if there are fewer than two.
     */
    public long trimmableBelow() {
        if (kept.size() < KEPT) {
            return 1;
        }
        return Math.min(kept.get(0).journalPosition(), kept.get(1).journalPosition());
    }

    /**
     * Starts a snapshot. The length in {@code info} is ignored. There can be only one at a time. This call deletes an
     * earlier one that was neither committed nor aborted.
     *
     * @throws IllegalArgumentException if the header is too long
     */
    public Writer begin(SnapshotInfo info) {
        if (info.header().length() > SnapshotFormat.MAX_HEADER_BYTES) {
            throw new IllegalArgumentException("a snapshot's header of "
                    + info.header().length() + " bytes is longer" + " than " + SnapshotFormat.MAX_HEADER_BYTES);
        }
        return new SnapshotWriter(disk, info, this::installed, () -> heldTwin(info));
    }

    /** Returns a good snapshot with the same name that somebody is reading, or null. Checks it, because its reader may have met damage. */
    private @Nullable SnapshotInfo heldTwin(SnapshotInfo info) {
        return held.stream()
                .filter(other -> nameOf(other).equals(nameOf(info)) && kept.contains(other))
                .findFirst()
                .filter(twin -> readOrGiveUp(twin, null) == null)
                .orElse(null);
    }

    /**
     * Reads the state of a snapshot.
     *
     * @throws DamagedSnapshotException if the snapshot does not exist or is damaged. The state passed to the sink is
     *     then incomplete, and {@link #newest()} returns the previous snapshot
     */
    public void read(SnapshotInfo info, BlockSink sink) {
        SnapshotFormat.Name name = nameOf(info);
        if (!disk.exists(name.toString())) {
            throw new DamagedSnapshotException(name + " does not exist");
        }
        DamagedSnapshotException found = readOrGiveUp(info, sink);
        if (found != null) {
            throw found;
        }
    }

    /**
     * Reads a part of a snapshot file, for a peer. The peer checks the bytes.
     *
     * @return up to {@code max} bytes, none at the end of the file; empty if the snapshot does not exist any more
     */
    public Optional<Bytes> readChunk(long slot, long offset, int max) {
        return find(slot).map(info -> {
            int count = (int) Math.min(max, Math.max(0, info.length() - offset));
            ByteBuffer chunk = ByteBuffer.allocate(count);
            try (DiskFile file = disk.open(nameOf(info).toString())) {
                int read = file.read(offset, chunk);
                return Bytes.wrap(chunk.array(), 0, read);
            }
        });
    }

    /** Returns the snapshot of this slot; empty if it does not exist any more. */
    public Optional<SnapshotInfo> find(long slot) {
        return Stream.concat(held.stream(), kept.stream())
                .filter(info -> info.slot() == slot)
                .findFirst();
    }

    /**
     * Keeps the file of a snapshot until {@link #release} was called as often as this method. Newer snapshots do not
     * replace it. A restart releases all files.
     *
     * @return the snapshot; empty if it does not exist any more
     */
    public Optional<SnapshotInfo> hold(long slot) {
        Optional<SnapshotInfo> found = find(slot);
        found.ifPresent(held::add);
        return found;
    }

    /** Ends one {@link #hold}. If the file is not needed any more, the next installation deletes it. */
    public void release(long slot) {
        find(slot).ifPresent(held::remove);
    }

    /**
     * Receives the snapshot of this slot from a peer and continues an earlier transfer. Deletes partial downloads of
     * other slots.
     */
    public Receiver receive(long slot) {
        String mine = SnapshotFormat.receivingName(slot);
        for (String name : disk.list()) {
            if (SnapshotFormat.isReceiving(name) && !name.equals(mine)) {
                disk.delete(name);
            }
        }
        return new SnapshotReceiver(disk, slot, this::installed);
    }

    /**
     * Adds a new durable snapshot. Keeps the newest two of different slots, those that are held, and two damaged ones of later
     * slots. Deletes the others.
     */
    private SnapshotInfo installed(SnapshotInfo info) {
        kept.removeIf(other -> other.slot() == info.slot());
        kept.add(info);
        List<SnapshotInfo> replaced = held.stream()
                .distinct()
                .filter(other -> takesOverReaders(info, other))
                .toList();
        held.replaceAll(other -> replaced.contains(other) ? info : other);
        kept.sort(Comparator.comparingLong(SnapshotInfo::slot).reversed());
        while (kept.size() > KEPT) {
            kept.remove(kept.size() - 1);
        }
        List<String> names = new ArrayList<>();
        for (SnapshotInfo good : kept) {
            names.add(nameOf(good).toString());
        }
        for (SnapshotInfo inUse : held) {
            names.add(nameOf(inUse).toString());
        }
        // A later file is damaged or unreadable, and may have the only copy of its last slots.
        disk.list().stream()
                .filter(name -> SnapshotFile.slotOf(name) > kept.get(0).slot())
                .sorted(Comparator.comparingLong(SnapshotFile::slotOf).reversed())
                .limit(KEPT)
                .forEach(names::add);
        for (String name : disk.list()) {
            if (SnapshotFormat.Name.parse(name) != null && !names.contains(name)) {
                disk.retire(name, disk.exists(SnapshotFormat.RETIRED) ? null : SnapshotFormat.RETIRED);
            }
        }
        // The new name must be durable before anything is written into the file.
        disk.fsyncDirectory();
        damaged.clear();
        unread.retainAll(kept);
        return info;
    }

    /** Readers name only a slot, and a held file comes first. So a damaged one would hide the new file for as long as they retry. */
    private boolean takesOverReaders(SnapshotInfo info, SnapshotInfo inUse) {
        return inUse.slot() == info.slot() && (nameOf(inUse).equals(nameOf(info)) || readOrGiveUp(inUse, null) != null);
    }

    private static SnapshotFormat.Name nameOf(SnapshotInfo info) {
        return new SnapshotFormat.Name(info.slot(), info.journalPosition());
    }
}
