package synod.feature.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.UnusableFormatException;
import synod.kernel.Bytes;
import synod.server.disk.FileDisk;
import synod.server.files.DurableFile;
import synod.server.files.TransferException;
import synod.snapshot.DamagedSnapshotException;
import synod.snapshot.SnapshotFile;

/**
 * Writer for one backup. The file has another name until it is complete, durable, and was read back without an error. So a
 * file with the final name is always good.
 */
public final class BackupWriter implements AutoCloseable {
    static final String UNFINISHED = ".unfinished";

    private final Path target;
    private final Path unfinished;
    private final FileChannel out;
    private long length;

    private BackupWriter(Path target, Path unfinished, FileChannel out) {
        this.target = target;
        this.unfinished = unfinished;
        this.out = out;
    }

    /** Begins a backup. The file must not exist. */
    public static BackupWriter open(Path target) throws TransferException {
        Path unfinished = target.resolveSibling(target.getFileName() + UNFINISHED);
        if (Files.exists(target)) {
            throw new TransferException(target + " exists already: choose another name");
        }
        try {
            // A backup contains the private keys for sequencers, and all data whatever its access lists say.
            FileAttribute<?>[] onlyOwner =
                    unfinished.getFileSystem().supportedFileAttributeViews().contains("posix")
                            ? new FileAttribute<?>[] {
                                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                            }
                            : new FileAttribute<?>[0];
            FileChannel out = FileChannel.open(
                    unfinished,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                    onlyOwner);
            return new BackupWriter(target, unfinished, out);
        } catch (IOException e) {
            throw new TransferException(
                    "cannot write " + unfinished + " (" + e + "): create the directory, or choose" + " another one");
        }
    }

    /** Adds bytes. */
    public void write(Bytes bytes) throws TransferException {
        try {
            ByteBuffer from = ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
            while (from.hasRemaining()) {
                out.write(from);
            }
            length += bytes.length();
        } catch (IOException e) {
            throw new TransferException("cannot write " + unfinished + " (" + e.getMessage() + "): free disk space, or"
                    + " choose another directory");
        }
    }

    /**
     * Completes the backup.
     *
     * @param expected the length that the server has announced
     */
    public void commit(long expected) throws TransferException {
        if (length != expected) {
            throw new TransferException(
                    "the transfer ended after " + length + " of " + expected + " bytes: take the backup again");
        }
        try {
            out.force(true);
            verify(unfinished);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(Objects.requireNonNull(target.toAbsolutePath().getParent()));
        } catch (IOException e) {
            throw new TransferException("cannot write " + target + " (" + e.getMessage() + "): free disk space, or"
                    + " choose another directory");
        }
    }

    /** Checks all checksums of a backup with little memory. */
    public static void verify(Path backup) throws TransferException {
        try (DiskFile file = FileDisk.readOnly(backup)) {
            SnapshotFile.read(file, backup.toString(), block -> {});
        } catch (DamagedSnapshotException | UnusableFormatException | DiskFailureException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        }
    }

    /** Deletes the unfinished file, if there is one. */
    @Override
    public void close() {
        try {
            out.close();
            Files.deleteIfExists(unfinished);
        } catch (IOException e) {
            org.slf4j.LoggerFactory.getLogger("backup").warn("cannot delete {}: {}", unfinished, e.toString());
        }
    }
}
