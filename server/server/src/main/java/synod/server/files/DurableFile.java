package synod.server.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Small file that is replaced as a whole. After a crash it has the old or the new content, and after {@link #replace} the new
 * one. An existing file keeps its owner, group and mode, so a command that root runs does not lock the server out.
 */
public final class DurableFile {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final String OWNER_ONLY = "rw-------";

    private final Path path;

    /** The mode of a new file, before the umask. */
    private final String mode;

    /** A new file gets the owner and the group of this folder, or the owner, group and mode of this file. */
    private final @Nullable Path model;

    private DurableFile(Path path, String mode, @Nullable Path model) {
        this.path = path.toAbsolutePath();
        this.mode = mode;
        this.model = model;
    }

    /** Returns a file without secrets. If it is new, it belongs to the owner of its folder. */
    public static DurableFile of(Path path) {
        return new DurableFile(path, "rw-rw-rw-", path.toAbsolutePath().getParent());
    }

    /** Returns a file with secrets. If it is new, only the caller can read it. */
    public static DurableFile secret(Path path) {
        return new DurableFile(path, OWNER_ONLY, null);
    }

    /** Returns this file with another mode for the case that it is new, for example {@code rw-r-----}. */
    public DurableFile orNewWith(String newMode) {
        return new DurableFile(path, newMode, model);
    }

    /** Returns this file with a model for the case that it is new. It gets the owner of a folder, or the owner and mode of a file. */
    public DurableFile orNewLike(Path other) {
        return new DurableFile(path, mode, other);
    }

    /** Replaces the content with a text in UTF-8. */
    public void replace(String text) throws IOException {
        replace(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Replaces the content, and syncs the file and its folder.
     *
     * @throws IOException also if the caller cannot keep the owner, and the owner could no longer read the file
     */
    public void replace(byte[] content) throws IOException {
        Path target = target();
        // Not .tmp: Apache ZooKeeper takes the epoch from a file with that name.
        Path fresh = target.resolveSibling(target.getFileName() + ".new");
        boolean isPosix = Portable.isPosix(target);
        boolean exists = Files.exists(target);
        if (exists && !Files.isRegularFile(target)) {
            throw new FileSystemException(path.toString(), null, "not a regular file");
        }
        Path source = exists ? target : model;
        PosixFileAttributes wanted =
                isPosix && source != null ? Files.readAttributes(source, PosixFileAttributes.class) : null;
        FileAttribute<?>[] first = isPosix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(wanted == null || wanted.isDirectory() ? mode : OWNER_ONLY))
                }
                : new FileAttribute<?>[0];
        deleteLeftover(fresh);
        try {
            // CREATE_NEW follows no link, so the owner of the folder cannot make root write elsewhere.
            try (FileChannel out =
                    FileChannel.open(fresh, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), first)) {
                if (wanted != null) {
                    copyAccess(wanted, fresh, exists);
                }
                ByteBuffer bytes = ByteBuffer.wrap(content);
                while (bytes.hasRemaining()) {
                    out.write(bytes);
                }
                out.force(true);
            }
            Portable.rename(fresh, target);
        } finally {
            deleteLeftover(fresh);
        }
        sync(target.resolveSibling("."));
    }

    /** Makes a file durable, or the names in a folder. On Windows, Java cannot open a folder, so its names are left to the system. */
    public static void sync(Path fileOrFolder) throws IOException {
        boolean isPosix = Portable.isPosix(fileOrFolder);
        if (!isPosix && Files.isDirectory(fileOrFolder)) {
            return;
        }
        // Windows flushes only a file that is open for writing, and Java hides the refusal.
        try (FileChannel channel =
                FileChannel.open(fileOrFolder, isPosix ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /**
     * Returns the file to which a symbolic link leads, because other links can share it. The link itself is replaced if that file
     * is on a read-only volume, or if the owner of the link could use it to make the caller overwrite a file of another user.
     */
    private Path target() throws IOException {
        if (!Files.isSymbolicLink(path) || !Files.exists(path)) {
            return path;
        }
        Path real = path.toRealPath();
        UserPrincipal author = Files.getOwner(path, LinkOption.NOFOLLOW_LINKS);
        boolean isTrusted =
                author.equals(Files.getOwner(real)) || author.getName().equals("root");
        return isTrusted && Files.isRegularFile(real) && Files.isWritable(real.resolveSibling(".")) ? real : path;
    }

    private static void deleteLeftover(Path fresh) throws IOException {
        if (!Files.isDirectory(fresh, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(fresh);
        }
    }

    /** Changes only the attributes that differ, because some file systems refuse every change. */
    private void copyAccess(PosixFileAttributes wanted, Path fresh, boolean exists) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(fresh, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        PosixFileAttributes created = view.readAttributes();
        boolean isSameOwner = created.owner().equals(wanted.owner());
        if (isSameOwner && wanted.isDirectory()) {
            return;
        }
        boolean hasGroup = created.group().equals(wanted.group()) || isAllowed(() -> view.setGroup(wanted.group()));
        Set<PosixFilePermission> permissions = new HashSet<>((wanted.isDirectory() ? created : wanted).permissions());
        if (!hasGroup && !wanted.isDirectory()) {
            // The rights of one group must not pass to another.
            permissions.remove(PosixFilePermission.GROUP_WRITE);
            if (!permissions.contains(PosixFilePermission.OTHERS_READ)) {
                permissions.remove(PosixFilePermission.GROUP_READ);
            }
        }
        if (!permissions.equals(created.permissions())) {
            view.setPermissions(permissions);
        }
        if (isSameOwner || isAllowed(() -> view.setOwner(wanted.owner()))) {
            return;
        }
        String owner = wanted.owner().getName();
        boolean staysReadable = owner.equals("root")
                || permissions.contains(PosixFilePermission.OTHERS_READ)
                || (hasGroup && permissions.contains(PosixFilePermission.GROUP_READ));
        if (!staysReadable && exists) {
            throw new FileSystemException(
                    path.toString(), null, "its owner " + owner + " could no longer read it: run this as " + owner);
        }
        if (!staysReadable) {
            log.warn(
                    "the user {} cannot read the new file {}: change its owner if a server runs as this user",
                    owner,
                    path);
        }
    }

    private interface Change {
        void run() throws IOException;
    }

    /** Returns false if the system refuses a change. Only root may give a file to another user. */
    private static boolean isAllowed(Change change) throws IOException {
        try {
            change.run();
            return true;
        } catch (FileSystemException e) {
            return false;
        }
    }
}
