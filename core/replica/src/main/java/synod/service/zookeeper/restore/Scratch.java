package synod.service.zookeeper.restore;

import synod.journal.Disk;

/** The place for the files of one restore, so that its heap does not grow with its znodes. Not thread-safe. */
public final class Scratch {
    /** The memory of one sort. */
    public static final int SORT_BYTES = 1 << 20;

    private static final String PREFIX = "scratch-";

    final Disk disk;
    final int sortBytes;
    private int files;

    /** @param disk only one restore at a time may use it */
    public Scratch(Disk disk, int sortBytes) {
        this.disk = disk;
        this.sortBytes = sortBytes;
    }

    /** Deletes the files that a crash has left. */
    public static void clear(Disk disk) {
        disk.list().stream().filter(name -> name.startsWith(PREFIX)).forEach(disk::delete);
    }

    String newName() {
        return PREFIX + files++;
    }
}
