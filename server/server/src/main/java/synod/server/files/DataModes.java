package synod.server.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The modes of files and directories with users' data. They give no rights to "others", because a reader of the files bypasses all ACLs. The
 * umask decides about the group, which Kubernetes' {@code fsGroup} and OpenShift need.
 */
public final class DataModes {
    private static final String MODE = "unix:mode";
    private static final String FILE_MODE = "rw-rw----";
    private static final int OTHERS = 0b111;

    /** The permissions with setuid, setgid and the sticky bit, without the file type. */
    private static final int CHANGEABLE = (1 << 12) - 1;

    private DataModes() {}

    /** Opens a file. If the options create it, it has its mode from the start, so that nobody else can have it open. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), initial(file, FILE_MODE));
    }

    /** Opens a file as {@link #open} does. Unlike a channel, the stream survives an interrupt. */
    public static OutputStream output(Path file, OpenOption... options) throws IOException {
        if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(file, initial(file, FILE_MODE));
        }
        return Files.newOutputStream(file, options);
    }

    /** Creates a directory unless it exists, and returns it. Missing parents get the usual mode, because they may hold other things too. */
    public static Path createDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return directory;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        Files.createDirectories(directory, initial(directory, "rwxrwx---"));
        return directory;
    }

    private static FileAttribute<?>[] initial(Path path, String mode) {
        return Portable.isPosix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /**
     * Takes the rights of "others" from a file, or from a directory and its content, if it exists. It follows no link below that path. A
     * failure only warns, because some volumes refuse every change.
     */
    public static void restrict(Path path) {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix") || !Files.exists(path)) {
            return;
        }
        try {
            Path real = path.toRealPath();
            restrictOne(real);
            Files.walkFileTree(real, new Content());
        } catch (IOException e) {
            log().warn(
                            "other users of this machine may be able to read {} ({}). Run chmod -R o= on it",
                            path,
                            e.toString());
        }
    }

    /** {@link Files#setPosixFilePermissions} would clear the setgid bit, by which new files get the group of their volume. */
    private static void restrictOne(Path path) throws IOException {
        int mode = (Integer) Files.getAttribute(path, MODE, LinkOption.NOFOLLOW_LINKS) & CHANGEABLE;
        if ((mode & OTHERS) != 0) {
            Files.setAttribute(path, MODE, mode & ~OTHERS);
        }
    }

    private static Logger log() {
        return LoggerFactory.getLogger("disk");
    }

    /** The closed directory already protects its content. So a file of another owner, as after a change of the user id, is no problem. */
    private static final class Content extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return visitFile(directory, attributes);
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            try {
                if (!attributes.isSymbolicLink()) {
                    restrictOne(file);
                }
                return FileVisitResult.CONTINUE;
            } catch (IOException e) {
                return visitFileFailed(file, e);
            }
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            log().debug("cannot change the mode of {}: {}", file, e.toString());
            return FileVisitResult.CONTINUE;
        }
    }
}
