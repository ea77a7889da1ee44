package synod.journal;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Trimmed segments that the journal can use again. Their blocks are already allocated, so the journal writes each byte
 * once. A new file is filled with zeros first and therefore written twice.
 *
 * <p>Only segments of full length are kept, and at most as many as one snapshot usually makes unnecessary.
 */
final class ReusableSegments {
    private static final int MOST = 5;

    /** With less free space than this many segments, a snapshot may need the space. */
    private static final int MIN_FREE = 8;

    private final Disk disk;
    private final long length;
    private final ArrayDeque<String> names = new ArrayDeque<>();

    /** @param length the length of the segments to keep, in bytes */
    ReusableSegments(Disk disk, long length) {
        this.disk = disk;
        this.length = length;
    }

    /** Takes over the files of an earlier run, or deletes them. */
    void inherit(boolean isToKeep) {
        for (String name : disk.list()) {
            if (!name.startsWith(Segment.RETIRED)) {
                continue;
            }
            if (isToKeep && isWanted(name)) {
                names.addLast(name);
            } else {
                disk.delete(name);
            }
        }
    }

    /** Keeps a trimmed segment, or deletes it. Durable after the next {@link Disk#fsyncDirectory}. */
    void add(String segment) {
        String reusable = Segment.RETIRED + segment;
        if (disk.retire(segment, isWanted(segment) ? reusable : null)) {
            names.addLast(reusable);
        }
    }

    /** Takes a file for the next segment; null if there is none. */
    @Nullable
    NextSegment poll() {
        String name = names.pollFirst();
        return name == null ? null : NextSegment.reused(disk, name, length);
    }

    private boolean isWanted(String name) {
        return names.size() < MOST && sizeOf(name) == length && disk.freeBytes() / MIN_FREE >= length;
    }

    private long sizeOf(String name) {
        try (DiskFile file = disk.open(name)) {
            return file.size();
        }
    }
}
