package synod.server.files;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.locks.LockSupport;

/** The operations on files that differ on Windows, where applications run embedded servers in their tests. */
public final class Portable {
    private static final int RENAME_ATTEMPTS = 200;
    private static final long PAUSE_NANOS = 10_000_000;

    private Portable() {}

    /** Returns false on Windows. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Renames a file atomically, and replaces the target. Windows refuses that while another thread reads the target, or while a virus
     * scanner reads either file. So this method tries for two seconds there.
     */
    public static void rename(Path from, Path to) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (NoSuchFileException | AtomicMoveNotSupportedException e) {
                throw e;
            } catch (FileSystemException e) {
                if (isPosix(from) || attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
