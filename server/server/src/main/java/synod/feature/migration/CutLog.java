package synod.feature.migration;

import java.nio.file.Path;

/**
 * A transaction log of ZooKeeper whose file ends inside a record, or the newest one if it lacks even its first record.
 *
 * @param length the length of the file
 * @param zxid the last transaction before that record
 * @param isNewest false if a later log exists
 * @param mayBeCrash true if the record or its batch may have outgrown the preallocated space, so that a crash can have left this end too
 * @param isEmpty true if the file has no record, and does not end inside one
 */
record CutLog(Path file, long length, long zxid, boolean isNewest, boolean mayBeCrash, boolean isEmpty) {
    CutLog(Path file, long length, long zxid, boolean isNewest, boolean mayBeCrash) {
        this(file, length, zxid, isNewest, mayBeCrash, false);
    }

    /** ZooKeeper creates a log before it writes the first record, so a crash can leave it empty. */
    static CutLog empty(Path file, long length, long zxid) {
        return new CutLog(file, length, zxid, true, true, true);
    }

    /** Returns the finding, for the operator. */
    String text() {
        return file + (isEmpty ? " has no complete record" : " ends at byte " + length + ", inside a record")
                + ", so the data "
                + (isNewest ? "" : "before the next log ") + "ends at zxid 0x" + Long.toHexString(zxid)
                + (mayBeCrash
                        ? ". That is normal after a crash, but if this is a copy, compare its length with the original"
                        : ". ZooKeeper preallocates its logs, so this suggests an interrupted copy");
    }
}
