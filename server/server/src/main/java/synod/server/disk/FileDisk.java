package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.DiskFullException;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;
import synod.server.files.Portable;

/**
 * Folder of the real file system that only this process uses: while it is open, the file {@code LOCK} in it is locked.
 *
 * <p>Never interrupt a thread that works on these files. Java closes a file when its thread is interrupted, and the
 * journal would treat that as a disk failure.
 */
public final class FileDisk implements Disk, AutoCloseable {
    /** The file that ties a folder to the other parts of the data. Like the lock, it is no part of the content. */
    public static final String BINDING = "binding";

    private static final String LOCK = "LOCK";

    /** With less free space, a disk that refuses a write counts as full. */
    private static final int MIN_FREE_BYTES = 256 << 10;

    private final Path folder;
    private final FileChannel lockFile;
    private final FileLock lock;
    private volatile @Nullable FileStore store;
    private final Runnable afterFsync;

    private FileDisk(Path folder, FileChannel lockFile, FileLock lock, Runnable afterFsync) {
        this.afterFsync = afterFsync;
        this.folder = folder;
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /**
     * Locks a folder for this process. Creates the folder if it does not exist.
     *
     * @throws FolderInUseException if another process or another part of this process uses it
     * @throws DiskFailureException if it cannot be created or written
     */
    public static FileDisk open(Path folder) {
        return open(folder, false);
    }

    /**
     * Locks a folder of a running node.
     *
     * @param failsOnceRemoved true if each fsync must fail after the folder was deleted, moved or hidden by a mount. The system reports
     *     success for an open file that no later start can find
     */
    public static FileDisk open(Path folder, boolean failsOnceRemoved) {
        FileChannel lockFile = null;
        try {
            if (!Files.isDirectory(folder)) {
                Path parent = Objects.requireNonNull(folder.toAbsolutePath().getParent());
                DataModes.createDirectory(parent);
                DataModes.createDirectory(folder);
                DurableFile.sync(parent);
            }
            lockFile = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock lock = lockFile.tryLock();
            if (lock != null) {
                Runnable afterFsync = failsOnceRemoved ? checkOf(folder.resolve(LOCK)) : () -> {};
                return new FileDisk(folder, lockFile, lock, afterFsync);
            }
        } catch (OverlappingFileLockException heldHere) {
            closeQuietly(lockFile, heldHere);
            throw inUse(folder, heldHere);
        } catch (IOException e) {
            closeQuietly(lockFile, e);
            throw failure("open the directory", folder, e);
        } catch (DiskFailureException e) {
            closeQuietly(lockFile, e);
            throw e;
        }
        FolderInUseException inUse = inUse(folder, null);
        closeQuietly(lockFile, inUse);
        throw inUse;
    }

    /** Thrown if the folder is not at its place any more. */
    public static final class FolderRemovedException extends DiskFailureException {
        private static final long serialVersionUID = 1L;

        private FolderRemovedException(Path witness, @Nullable Throwable cause) {
            super(witness + " was removed while the server ran", cause);
        }
    }

    /** Thrown if another process uses the folder, usually a running server. */
    public static final class FolderInUseException extends DiskFailureException {
        private static final long serialVersionUID = 1L;

        private FolderInUseException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    @Override
    public List<String> list() {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (!name.equals(LOCK) && !name.startsWith(BINDING) && Files.isRegularFile(entry)) {
                    names.add(name);
                }
            }
        } catch (IOException | java.nio.file.DirectoryIteratorException e) {
            throw failure("list", folder, e);
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public DiskFile open(String name) {
        Path path = path(name);
        try {
            return new OpenFile(
                    path,
                    DataModes.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    afterFsync);
        } catch (IOException e) {
            throw failedChange("open", path, Files.notExists(path), e);
        }
    }

    @Override
    public @Nullable DiskFile openExisting(String name) {
        Path path = path(name);
        try {
            return new OpenFile(path, FileChannel.open(path, StandardOpenOption.READ), () -> {});
        } catch (NoSuchFileException gone) {
            return null;
        } catch (IOException e) {
            throw failure("open", path, e);
        }
    }

    /**
     * Opens any file for reading only.
     *
     * @throws DiskFailureException if the file cannot be opened
     */
    public static DiskFile readOnly(Path path) {
        try {
            return new OpenFile(path, FileChannel.open(path, StandardOpenOption.READ), () -> {});
        } catch (IOException e) {
            throw failure("open", path, e);
        }
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(path(name));
    }

    @Override
    public void rename(String from, String to) {
        try {
            Portable.rename(path(from), path(to));
        } catch (IOException e) {
            throw failedChange("rename to " + to, path(from), Files.notExists(path(to)), e);
        }
    }

    @Override
    public void delete(String name) {
        try {
            Files.deleteIfExists(path(name));
        } catch (IOException e) {
            throw failure("delete", path(name), e);
        }
    }

    /** Returns a check that a file is still the same one. */
    private static Runnable checkOf(Path witness) {
        Object key = keyOf(witness);
        return () -> {
            if (!Objects.equals(key, keyOf(witness))) {
                throw new FolderRemovedException(witness, null);
            }
        };
    }

    private static @Nullable Object keyOf(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            throw new FolderRemovedException(file, e);
        } catch (IOException e) {
            throw new DiskFailureException("cannot examine " + file, e);
        }
    }

    @Override
    public void fsyncDirectory() {
        try {
            DurableFile.sync(folder);
        } catch (IOException e) {
            throw new DiskFailureException("fsync failed on the directory " + folder + ": " + e.getMessage(), e);
        }
    }

    @Override
    public long freeBytes() {
        try {
            // To find the store, Java reads the list of all mounts.
            FileStore known = store == null ? Files.getFileStore(folder) : store;
            store = known;
            return known.getUsableSpace();
        } catch (IOException e) {
            throw failure("read the free space of", folder, e);
        }
    }

    /** Unlocks the folder. */
    @Override
    public void close() {
        try {
            lock.release();
            lockFile.close();
        } catch (IOException e) {
            throw failure("unlock", folder, e);
        }
    }

    private Path path(String name) {
        return folder.resolve(name);
    }

    private static FolderInUseException inUse(Path folder, @Nullable Throwable cause) {
        return new FolderInUseException(
                "the directory " + folder + " is in use by another server (its file " + LOCK
                        + " is locked). Stop that server, or set another directory for this one",
                cause);
    }

    private static void closeQuietly(@Nullable FileChannel channel, Throwable reason) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
    }

    private static DiskFailureException failure(String what, Path path, Exception e) {
        return new DiskFailureException(message(what, path, e), e);
    }

    private static String message(String what, Path path, Exception e) {
        return "cannot " + what + " " + path + ": " + e.getMessage();
    }

    /**
     * Returns the exception for a failed change. Java has no class for a full disk, the text depends on the language, and the free space
     * shows neither quotas nor inodes. So a directory that can still be written counts as full if it refuses more space, or has none.
     *
     * @param grows true if the change needs a new name or makes a file longer
     */
    private static DiskFailureException failedChange(String what, Path path, boolean grows, IOException e) {
        // Subclasses name other causes, such as a missing permission or a closed file.
        boolean isUnnamed = e.getClass() == IOException.class || e.getClass() == FileSystemException.class;
        Path directory = path.resolveSibling(".");
        return isUnnamed
                        && Files.isWritable(directory)
                        && (grows || directory.toFile().getUsableSpace() < MIN_FREE_BYTES)
                ? new DiskFullException(message(what, path, e), e)
                : failure(what, path, e);
    }

    /** File of the folder. */
    private record OpenFile(Path path, FileChannel channel, Runnable afterFsync) implements DiskFile {
        @Override
        public int read(long position, ByteBuffer into) {
            int total = 0;
            try {
                while (into.hasRemaining()) {
                    int count = channel.read(into, position + total);
                    if (count < 0) {
                        break;
                    }
                    total += count;
                }
            } catch (IOException e) {
                throw failure("read", path, e);
            }
            return total;
        }

        @Override
        public void write(long position, List<ByteBuffer> parts) {
            long left = parts.stream().mapToLong(ByteBuffer::remaining).sum();
            long end = position + left;
            try {
                // Each user of the channel's position sets it first. One system call takes many parts.
                channel.position(position);
                ByteBuffer[] all = parts.toArray(ByteBuffer[]::new);
                while (left > 0) {
                    left -= channel.write(all);
                }
            } catch (IOException e) {
                throw failedChange("write", path, end > size(), e);
            }
        }

        @Override
        public void write(long position, ByteBuffer from) {
            long at = position;
            try {
                while (from.hasRemaining()) {
                    at += channel.write(from, at);
                }
            } catch (IOException e) {
                throw failedChange("write", path, at + from.remaining() > size(), e);
            }
        }

        /** Java copies any other buffer to direct memory of the same length, and keeps that for the thread. */
        @Override
        public ByteBuffer newBuffer(int capacity) {
            return ByteBuffer.allocateDirect(capacity);
        }

        @Override
        public void preallocate(long size) {
            // Write zeros instead of leaving a hole. A later write into a hole allocates blocks, and the fsync after it
            // would also have to write the file's metadata.
            fill(size(), size);
        }

        @Override
        public void extend(long size) {
            if (size() < size) {
                fill(size - 1, size);
            }
        }

        @Override
        public void fill(long from, long to) {
            try {
                Zeros.write(channel, from, to);
            } catch (IOException e) {
                throw failedChange("write", path, true, e);
            }
        }

        @Override
        public void fsync() {
            try {
                channel.force(false);
            } catch (IOException e) {
                // Never throw DiskFullException here: after a failed fsync, the content of the disk is unknown.
                throw new DiskFailureException("fsync failed on " + path + ": " + e.getMessage(), e);
            }
            afterFsync.run();
        }

        @Override
        public long size() {
            try {
                return channel.size();
            } catch (IOException e) {
                throw failure("read the size of", path, e);
            }
        }

        @Override
        public void truncate(long size) {
            try {
                channel.truncate(size);
            } catch (IOException e) {
                throw failure("truncate", path, e);
            }
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw failure("close", path, e);
            }
        }
    }
}
