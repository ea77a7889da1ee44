package synod.sim.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Content of one file as a process sees it, with the earlier versions of each sector that is not durable. The array of a
 * sector never changes, so that copies of a file can share it. A null sector contains zeros.
 */
final class SimFile {
    static final int SECTOR_BYTES = 512;

    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    private byte[] @Nullable [] sectors = new byte[4][];
    private long size;

    /** The file has no space on the disk from here on. The simulation knows no hole in the middle of a file. */
    private long holeFrom = Long.MAX_VALUE;

    private final Map<Integer, UnsyncedVersions<byte[]>> unsynced = new LinkedHashMap<>();
    private @Nullable UnsyncedVersions<Long> sizes;
    private final TreeSet<Integer> unreadable = new TreeSet<>();

    SimFile copy() {
        SimFile copy = new SimFile();
        copy.sectors = sectors.clone();
        copy.size = size;
        copy.holeFrom = holeFrom;
        unsynced.forEach((sector, history) -> copy.unsynced.put(sector, history.copy()));
        copy.sizes = sizes == null ? null : sizes.copy();
        copy.unreadable.addAll(unreadable);
        return copy;
    }

    long size() {
        return size;
    }

    /** Returns the space that the file takes on the disk. */
    long usedBytes() {
        return Math.min(size, holeFrom);
    }

    /** Returns the number of sectors. The last one may be incomplete. */
    int sectorCount() {
        return Math.toIntExact((size + SECTOR_BYTES - 1) / SECTOR_BYTES);
    }

    /** Returns the number of sectors that are not durable. */
    int unsyncedSectors() {
        return unsynced.size();
    }

    int read(long position, ByteBuffer into) {
        int count = (int) Math.max(0, Math.min(into.remaining(), size - position));
        int done = 0;
        while (done < count) {
            int sector = sectorOf(position + done);
            int from = (int) ((position + done) % SECTOR_BYTES);
            int length = Math.min(SECTOR_BYTES - from, count - done);
            byte[] bytes = sector(sector);
            into.put(bytes == null ? ZEROS : bytes, from, length);
            done += length;
        }
        return count;
    }

    /** Returns the first unreadable sector of a range, or -1. */
    int unreadableIn(long position, int length) {
        if (unreadable.isEmpty() || length == 0) {
            return -1;
        }
        Integer first = unreadable.ceiling(sectorOf(position));
        return first != null && first <= sectorOf(position + length - 1) ? first : -1;
    }

    void makeUnreadable(int sector) {
        unreadable.add(sector);
    }

    void write(long operation, long position, ByteBuffer from) {
        grow(operation, position + from.remaining());
        holeFrom = Math.max(holeFrom, position + from.remaining());
        long at = position;
        while (from.hasRemaining()) {
            int sector = sectorOf(at);
            int begin = (int) (at % SECTOR_BYTES);
            int length = Math.min(SECTOR_BYTES - begin, from.remaining());
            byte[] old = sector(sector);
            byte[] changed = old == null ? new byte[SECTOR_BYTES] : old.clone();
            from.get(changed, begin, length);
            change(operation, sector, changed);
            unreadable.remove(sector);
            at += length;
        }
    }

    void grow(long operation, long newSize) {
        if (newSize > size) {
            resize(operation, newSize);
            holeFrom = Long.MAX_VALUE;
        }
    }

    void addHole(long operation, long newSize) {
        holeFrom = usedBytes();
        resize(operation, newSize);
    }

    void truncate(long operation, long newSize) {
        if (newSize >= size) {
            return;
        }
        int cut = sectorOf(newSize);
        int rest = (int) (newSize % SECTOR_BYTES);
        for (int sector = cut; sector < Math.min(sectors.length, sectorCount()); sector++) {
            byte[] old = sectors[sector];
            if (old != null) {
                change(operation, sector, sector == cut && rest > 0 ? head(old, rest) : null);
            }
        }
        resize(operation, newSize);
    }

    /** Makes all changes durable, except those that the page cache wrongly believes to be clean. Returns the number of sectors. */
    int fsync() {
        int before = unsynced.size();
        unsynced.values().removeIf(history -> !history.isBelievedClean());
        if (sizes != null && !sizes.isBelievedClean()) {
            sizes = null;
        }
        return before - unsynced.size();
    }

    /** Simulates a failed fsync: afterwards the page cache believes that all changes are durable. */
    void failFsync() {
        unsynced.values().forEach(UnsyncedVersions::believeClean);
        if (sizes != null) {
            sizes.believeClean();
        }
    }

    /** Simulates a power loss: only durable content remains. */
    void lose(Survival survival) {
        unsynced.forEach((sector, history) -> place(sector, survival.choose(history)));
        unsynced.clear();
        if (sizes != null) {
            size = Objects.requireNonNull(survival.choose(sizes));
            sizes = null;
            for (int sector = sectorCount(); sector < sectors.length; sector++) {
                sectors[sector] = null;
            }
        }
    }

    /** Adds the numbers of the operations that are not durable. */
    void openOperations(Set<Long> into) {
        unsynced.values().forEach(history -> addOperations(history, into));
        if (sizes != null) {
            addOperations(sizes, into);
        }
    }

    private static <T> void addOperations(UnsyncedVersions<T> history, Set<Long> into) {
        for (int version = 1; version < history.size(); version++) {
            into.add(history.operation(version));
        }
    }

    /** Returns the content of a sector; null for zeros. The caller must not change the array. */
    byte @Nullable [] sector(int sector) {
        return sector < sectors.length ? sectors[sector] : null;
    }

    /** Damages a sector by replacing its content. This is durable if the sector was. */
    void damage(int sector, byte @Nullable [] bytes) {
        place(sector, bytes);
        UnsyncedVersions<byte[]> history = unsynced.get(sector);
        if (history != null) {
            history.replaceNewest(bytes);
        }
    }

    /** Returns the sectors without an fsync, in the order of their first writes; null if there are none. */
    int @Nullable [] freshSectors() {
        if (unsynced.isEmpty()) {
            return null;
        }
        return unsynced.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    private void change(long operation, int sector, byte @Nullable [] bytes) {
        UnsyncedVersions<byte[]> history = unsynced.get(sector);
        if (history == null) {
            history = new UnsyncedVersions<>(sector(sector));
            unsynced.put(sector, history);
        }
        history.add(operation, bytes);
        place(sector, bytes);
    }

    private void place(int sector, byte @Nullable [] bytes) {
        if (sector >= sectors.length) {
            if (bytes == null) {
                return;
            }
            sectors = Arrays.copyOf(sectors, Math.max(sector + 1, 2 * sectors.length));
        }
        sectors[sector] = bytes;
    }

    private void resize(long operation, long newSize) {
        if (sizes == null) {
            sizes = new UnsyncedVersions<>(size);
        }
        sizes.add(operation, newSize);
        size = newSize;
    }

    private static byte[] head(byte[] bytes, int length) {
        byte[] head = new byte[SECTOR_BYTES];
        System.arraycopy(bytes, 0, head, 0, length);
        return head;
    }

    private static int sectorOf(long position) {
        return Math.toIntExact(position / SECTOR_BYTES);
    }
}
