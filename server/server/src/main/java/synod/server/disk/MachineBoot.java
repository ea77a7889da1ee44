package synod.server.disk;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.replica.log.Durability;
import synod.server.files.DurableFile;

/**
 * Proves that the journal still has all records that an earlier process handed to the kernel.
 *
 * <p>The proof has two parts. The {@link MountIdentity} is the same, and the journal reaches the position in the <i>witness</i> file. The
 * second part is needed because Linux may drop a page after a failed writeback, and a process that is killed in its fsync cannot report
 * that. The position is the file's modification time: unlike content, metadata does not go back while a file system stays writable.
 */
public final class MachineBoot {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** The modification time of position 0, in the year 2000. Archivers complain about 1970. */
    private static final long BASE_MILLIS = 946_684_800_000L;

    private final MountIdentity mount;
    private final Path journal;
    private final Path failure;
    private final Path witness;
    private final File witnessFile;
    private boolean isWitnessGone;

    public MachineBoot(Path journalFolder) {
        this(new MountIdentity(Path.of("/")), journalFolder);
    }

    MachineBoot(MountIdentity mount, Path journalFolder) {
        this.mount = mount;
        this.journal = journalFolder;
        this.failure = journalFolder.toAbsolutePath().resolveSibling("disk-failure");
        this.witness = failure.resolveSibling("written");
        this.witnessFile = witness.toFile();
    }

    /**
     * Returns a number that equals that of the last start only if no record was lost; 0 if this system offers no proof. Call it when the
     * journal is open, and before it grows.
     *
     * @throws DiskFailureException if an outdated witness cannot be deleted
     */
    public long number(Durability.Mode mode, long lastPosition) {
        try {
            if (Files.exists(witness) && witnessed() > lastPosition) {
                Files.delete(witness);
            }
            if (mode == Durability.Mode.DISK && Files.notExists(witness)) {
                return 0;
            }
            // The journal can be a volume of its own.
            String mounts = mount.of(journal) + " " + mount.of(witness.resolveSibling("."));
            String text = mounts + " " + prepareWitness() + (Files.exists(failure) ? read(failure) : "");
            return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
        } catch (IOException e) {
            log.warn(
                    "each crash of this server counts as a power loss (synod.durability=replicas), because nothing proves that"
                            + " the page cache survives it: {}. Keep {} on ext4, XFS or Btrfs under Linux, with /sys mounted",
                    e.getMessage(),
                    journal);
            deleteWitness();
            return 0;
        }
    }

    /** Returns the random content of the witness. A new one keeps the loss known after the journal has grown again. */
    private String prepareWitness() throws IOException {
        // An opened journal is durable, so any low position will do. Only the owner of a file may set its time.
        if (!witnessFile.setLastModified(BASE_MILLIS - 1)) {
            Files.deleteIfExists(witness);
            DurableFile.of(witness).replace(UUID.randomUUID() + "\n");
        }
        if (!witnessFile.setLastModified(BASE_MILLIS - 1) || witnessed() != -1) {
            throw new IOException("cannot set the time of " + witness + " to a millisecond");
        }
        return read(witness);
    }

    private long witnessed() throws IOException {
        return Files.getLastModifiedTime(witness).toMillis() - BASE_MILLIS;
    }

    private void deleteWitness() {
        try {
            Files.deleteIfExists(witness);
        } catch (IOException e) {
            throw new DiskFailureException("cannot delete " + witness + ": " + e.getMessage(), e);
        }
    }

    /** Notes that the kernel has the journal up to a position. Returns false if the next start might not notice the loss of it. */
    boolean onWritten(long position) {
        if (isWitnessGone || witnessFile.setLastModified(BASE_MILLIS + position)) {
            return true;
        }
        isWitnessGone = Files.notExists(witness);
        return isWitnessGone;
    }

    /** Changes the number. The proof does not depend on this, but it also covers ext4 without a journal, whose metadata can go back. */
    void onDiskFailure() {
        try {
            Files.writeString(failure, UUID.randomUUID() + "\n");
        } catch (IOException e) {
            log.debug("cannot note the failure of the disk in {}", failure, e);
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
