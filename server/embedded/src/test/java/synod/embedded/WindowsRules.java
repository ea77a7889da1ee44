package synod.embedded;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The real file system with the refusals of Windows. A JVM gets it with {@code -Djava.nio.file.spi.DefaultFileSystemProvider}. It
 * refuses:
 *
 * <ul>
 *   <li>POSIX attributes, and names with the characters {@code <>:"|?*}
 *   <li>to open a directory as a file
 *   <li>to replace an open file, and to rename a directory with an open file
 *   <li>to read a locked part of a file
 * </ul>
 *
 * <p>An open file can be renamed and deleted, because the JDK opens channels with {@code FILE_SHARE_DELETE}.
 */
public final class WindowsRules extends FileSystemProvider {
    /** Gets a permit for each rename that is refused. */
    static final Semaphore REFUSED_RENAMES = new Semaphore(0);

    private final FileSystemProvider real;
    private final FileSystem realFiles;
    private final FileSystem files = new View();
    private final Map<FileChannel, Path> opened = new ConcurrentHashMap<>();

    public WindowsRules(FileSystemProvider real) {
        this.real = real;
        this.realFiles = real.getFileSystem(URI.create("file:///"));
    }

    private record Wrapper(WindowsRules rules, Path path) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return rules.files;
            }
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            if (arguments != null && arguments[0] instanceof Path other) {
                arguments[0] = unwrap(other);
            }
            try {
                Object result = method.invoke(path, arguments);
                return result instanceof Path found ? rules.wrap(found) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, new Wrapper(this, path));
    }

    private static Path unwrap(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((Wrapper) Proxy.getInvocationHandler(path)).path() : path;
    }

    private static Path absolute(Path path) {
        return unwrap(path).toAbsolutePath().normalize();
    }

    private static void refusePosix(boolean isPosix) {
        if (isPosix) {
            throw new UnsupportedOperationException("Windows has no POSIX attributes");
        }
    }

    private static void refusePosix(String name) {
        refusePosix(name.startsWith("posix:") || name.startsWith("unix:"));
    }

    private List<FileChannel> openAtOrBelow(Path path) {
        opened.keySet().removeIf(channel -> !channel.isOpen());
        List<FileChannel> found = new ArrayList<>();
        opened.forEach((channel, place) -> {
            if (place.startsWith(absolute(path))) {
                found.add(channel);
            }
        });
        return found;
    }

    @Override
    public synchronized FileChannel newFileChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        refusePosix(attributes.length > 0);
        if (Files.isDirectory(path)) {
            throw new AccessDeniedException(path.toString());
        }
        FileChannel channel = real.newFileChannel(unwrap(path), options, attributes);
        opened.put(channel, absolute(path));
        return channel;
    }

    /** Streams and {@code Files.readString} come here. They read the whole file, so a lock on its content stops them. */
    @Override
    public synchronized SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        FileChannel channel = newFileChannel(path, options, attributes);
        if (options.isEmpty() || options.contains(StandardOpenOption.READ)) {
            try {
                FileLock probe = channel.tryLock(0, channel.size() + 1, true);
                if (probe != null) {
                    probe.release();
                }
            } catch (OverlappingFileLockException e) {
                channel.close();
                throw new IOException("another process has locked a portion of the file", e);
            }
        }
        return channel;
    }

    @Override
    public synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
        List<FileChannel> moved = openAtOrBelow(from);
        if (!openAtOrBelow(to).isEmpty() || (Files.isDirectory(from) && !moved.isEmpty())) {
            REFUSED_RENAMES.release();
            throw new AccessDeniedException(from.toString(), to.toString(), null);
        }
        real.move(unwrap(from), unwrap(to), options);
        moved.forEach(channel -> opened.put(channel, absolute(to)));
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        real.delete(unwrap(path));
        openAtOrBelow(path).forEach(opened::remove);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        refusePosix(attributes.length > 0);
        real.createDirectory(unwrap(path));
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return type == PosixFileAttributeView.class ? null : real.getFileAttributeView(unwrap(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        refusePosix(type == PosixFileAttributes.class);
        return real.readAttributes(unwrap(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) throws IOException {
        refusePosix(names);
        return real.readAttributes(unwrap(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) throws IOException {
        refusePosix(name);
        real.setAttribute(unwrap(path), name, value, options);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream =
                real.newDirectoryStream(unwrap(directory), entry -> filter.accept(wrap(entry)))) {
            stream.forEach(entry -> entries.add(wrap(entry)));
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        real.copy(unwrap(from), unwrap(to), options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return real.isSameFile(unwrap(one), unwrap(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(unwrap(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return real.getFileStore(unwrap(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(unwrap(path), modes);
    }

    @Override
    public String getScheme() {
        return "file";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new FileSystemAlreadyExistsException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return files;
    }

    @Override
    public Path getPath(URI uri) {
        return wrap(real.getPath(uri));
    }

    private final class View extends FileSystem {
        @Override
        public Path getPath(String first, String... more) {
            Path path = realFiles.getPath(first, more);
            for (char illegal : "<>:\"|?*".toCharArray()) {
                if (path.toString().indexOf(illegal) >= 0) {
                    throw new InvalidPathException(path.toString(), "illegal character " + illegal);
                }
            }
            return wrap(path);
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return Set.of("basic", "owner");
        }

        @Override
        public FileSystemProvider provider() {
            return WindowsRules.this;
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public String getSeparator() {
            return realFiles.getSeparator();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            return List.of(getPath("/"));
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            return realFiles.getFileStores();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            return realFiles.getPathMatcher(pattern);
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            return realFiles.getUserPrincipalLookupService();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }
    }
}
