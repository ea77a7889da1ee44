package synod.journal;

import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** Opens a file for reading; null if there is none. Another thread may be writing, renaming or deleting it. */
    default @Nullable DiskFile openExisting(String name) {
        return exists(name) ? open(name) : null;
    }

    /** Returns true if a file with this name exists. */
    boolean exists(String name);

    /** Renames a file. Replaces an existing file with the new name in one atomic step. */
    void rename(String from, String to);

    /** Deletes a file, if it exists. */
    void delete(String name);

    /**
     * Gives up a segment or a snapshot that the server no longer needs.
     *
     * @param reusable the new name of the file, if the caller wants to overwrite it; null to delete it
     * @return true if the file has that name now
     */
    default boolean retire(String name, @Nullable String reusable) {
        if (reusable == null) {
            delete(name);
        } else {
            rename(name, reusable);
        }
        return reusable != null;
    }

    /** Makes every earlier creation, renaming and deletion durable. */
    void fsyncDirectory();

    /** Returns the free space in bytes. */
    long freeBytes();
}
