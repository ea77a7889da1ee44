package synod.replica.identity.data;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The file systems of {@code dataDir} and {@code dataLogDir}. A change of a directory is durable only after its {@link #sync}. */
public interface DataVolumes {
    /**
     * The use of one file system.
     *
     * @param neededBytes the room for a second copy of the data
     * @param snapshotBytes the part of that room which one snapshot takes
     * @param quarantinedBytes the size of the quarantined copies on it
     */
    record Space(
            Place directory,
            long totalBytes,
            long freeBytes,
            long neededBytes,
            long snapshotBytes,
            long quarantinedBytes) {}

    /** Returns the absolute path, for messages. */
    String nameOf(Place place);

    /** Returns the absolute path, quoted for a shell. */
    String shellWordOf(Place place);

    boolean exists(Place place);

    /** Returns true if nothing is there. A place that cannot be examined neither {@link #exists} nor is missing. */
    boolean isMissing(Place place);

    /** Returns the names in a directory; none if it cannot be listed. */
    List<String> namesIn(Place directory);

    /** Returns true if two existing places are one. */
    boolean areSame(Place one, Place other) throws IOException;

    /** Returns true for a symbolic link or a mount point. */
    boolean leadsElsewhere(Place place) throws IOException;

    /** Returns one entry for each file system that reports its size. */
    List<Space> space() throws IOException;

    /** Returns true if {@code dataDir} has data that Apache ZooKeeper could still start on. */
    boolean hasZooKeeperData() throws IOException;

    /** Returns true if the data has the mark of a live migration. */
    boolean isMigrating();

    /** Sets that mark durably. */
    void markMigration() throws IOException;

    String read(Place file) throws IOException;

    /** Replaces a file atomically and durably. */
    void write(Place file, String text) throws IOException;

    void createDirectories(Place directory) throws IOException;

    /** Renames atomically. */
    void rename(Place from, Place to) throws IOException;

    /** Deletes a file or a whole directory, if it exists. */
    void delete(Place place) throws IOException;

    void sync(Place directory) throws IOException;

    /** Locks directories against other processes. It throws an unchecked exception if one is in use. */
    Closeable lock(List<Place> directories) throws IOException;
}
