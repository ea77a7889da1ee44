package synod.journal;

import java.util.List;

/**
 * A port to one folder of files, used by the journal and by snapshots. Names have no directories. The server implements
 * it with real files. The simulator implements it with torn writes, lost files, damaged sectors and a full disk.
 *
 * <p>Every method throws {@link DiskFailureException} on failure. Several threads may share an instance if they use
 * different files.
 */
public interface Disk {
    /** Returns the names of all files, in ascending order. */
    List<String> list();

    /** Opens a file for reading and writing. Creates an empty file if there is none. */
    DiskFile open(String name);

    /** Returns true if a file with this name exists. */
    boolean exists(String name);

    /** Renames a file. Replaces an existing file with the new name in one atomic step. */
    void rename(String from, String to);

    /** Deletes a file, if it exists. */
    void delete(String name);

    /** Makes every earlier creation, renaming and deletion durable. */
    void fsyncDirectory();

    /** Returns the free space in bytes. */
    long freeBytes();
}
