package synod.server.data;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.identity.data.Ownership;
import synod.replica.identity.data.Stamp;
import synod.server.config.PropertiesText;
import synod.server.disk.FileDisk;
import synod.server.files.DataModes;
import synod.server.files.Directories;
import synod.server.files.DurableFile;
import synod.server.files.TransferException;
import synod.server.loop.MemberFiles;

/**
 * Data folders of one server. They are locked while the server runs.
 *
 * <pre>
 * dataDir/myid                   this server's number, written by the operator
 * dataDir/synod/lock             locked by the running server; contains its process id
 * dataDir/synod/format           "synod data folder", "format 3", "server N"
 * dataDir/synod/binding          what the two next folders must contain; each has a stamp of the same name
 * dataDir/synod/snapshots/       snapshots of the state
 * dataLogDir/synod/journal/      promises and accepted values; dataLogDir has its own lock if it is another folder
 * dataDir/synod/history/changes/ the earlier states of changed znodes
 * *.format-1/                    the journal and the snapshots from before a conversion; no server reads them
 * dataLogDir/synod/changes/      the change log, if this ensemble has mirrors or readers of changes
 * dataLogDir/synod/relay/        the relay logs, if this ensemble is a mirror
 * </pre>
 */
public final class DataFolder implements AutoCloseable {
    /** The layout version that this release writes and reads. */
    static final int FORMAT = 3;

    private static final String TITLE = "synod data folder";
    private static final String SERVER = "server [0-9]{1,5}";
    private static final String EXCHANGE = "exchange";

    /** The lock begins after the process id, because Windows lets no other process read a locked part. */
    private static final long LOCK_START = 1 << 20;

    /** The number of a server that has never been in an ensemble. */
    public static final NodeId ALONE = NodeId.of(1);

    private final DataPaths paths;
    private final Path snapshots;
    private final Path journal;
    private final Path root;
    private final NodeId server;
    private final List<FileChannel> locks;

    private DataFolder(
            DataPaths paths, Path root, NodeId server, Path snapshots, Path journal, List<FileChannel> locks) {
        this.paths = paths;
        this.root = root;
        this.server = server;
        this.snapshots = snapshots;
        this.journal = journal;
        this.locks = locks;
    }

    /**
     * Opens the folders and creates the missing ones.
     *
     * @param expected the number of this server; null for a server alone, which uses the number stored in the folder
     * @throws DataFolderException if the folders are in use, cannot be accessed, or belong to another server or format
     */
    public static DataFolder open(Path dataDirectory, Path journalDirectory, @Nullable NodeId expected) {
        return openAndConvert(dataDirectory, journalDirectory, expected, null);
    }

    /**
     * The configuration that the conversion of a folder needs.
     *
     * @param members the members of the ensemble; null for a server alone
     * @param journal supplies the settings of the new journal
     */
    public record Conversion(@Nullable Membership members, Supplier<JournalSettings> journal) {}

    /**
     * Opens the folders as {@link #open} does, and converts them if they have format 1.
     *
     * @param conversion null to refuse format 1
     */
    public static DataFolder openAndConvert(
            Path dataDirectory, Path journalDirectory, @Nullable NodeId expected, @Nullable Conversion conversion) {
        try {
            refuseApacheData(dataDirectory, expected != null);
        } catch (IOException | TransferException e) {
            throw new DataFolderException("the data directory " + dataDirectory + " cannot be opened: " + e);
        }
        return lockAndOpen(dataDirectory, journalDirectory, expected, conversion);
    }

    /** Opens the folders as {@link #open} does, also if they have data of Apache ZooKeeper. */
    public static DataFolder openBesideApache(Path dataDirectory, Path journalDirectory, @Nullable NodeId expected) {
        return lockAndOpen(dataDirectory, journalDirectory, expected, null);
    }

    private static DataFolder lockAndOpen(
            Path dataDirectory, Path journalDirectory, @Nullable NodeId expected, @Nullable Conversion conversion) {
        List<FileChannel> locks = new ArrayList<>();
        try {
            DataPaths paths = new DataPaths(dataDirectory, journalDirectory);
            DataFolderException.refuse(DataSurvey.problemOf(paths));
            DataFolderException.refuse(
                    expected == null ? null : ownership(paths).otherWriter(expected));
            Path root = dataDirectory.resolve("synod");
            DataModes.createDirectory(root);
            locks.add(lock(root));
            Path journalRoot = journalDirectory.resolve("synod");
            DataModes.createDirectory(journalRoot);
            if (!Files.isSameFile(root, journalRoot)) {
                locks.add(lock(journalRoot));
            }

            NodeId server = checkFormat(root, journalRoot, expected, conversion);
            Path snapshots = DataModes.createDirectory(root.resolve("snapshots"));
            Path journal = DataModes.createDirectory(journalRoot.resolve("journal"));
            return new DataFolder(paths, root, server, snapshots, journal, locks);
        } catch (AccessDeniedException e) {
            closeAll(locks);
            throw new DataFolderException("no permission to write to " + e.getFile()
                    + ": grant it to the user of this process, or choose another dataDir");
        } catch (IOException e) {
            closeAll(locks);
            throw new DataFolderException("the data directory " + dataDirectory + " cannot be opened: " + e);
        } catch (DataFolderException e) {
            closeAll(locks);
            throw e;
        }
    }

    DataPaths paths() {
        return paths;
    }

    /** Returns the text of {@code myid}, or null if the file does not exist. */
    public static @Nullable String readMyId(Path dataDirectory) {
        Path file = dataDirectory.resolve("myid");
        try {
            // As in ZooKeeper, only the first line counts, so a comment after it may have any encoding.
            String text = PropertiesText.read(file);
            return text.substring(0, Math.min(text.length(), 64));
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            DataPaths.requireDirectory("dataDir", dataDirectory);
            throw new DataFolderException(file + " cannot be read: " + e);
        }
    }

    /**
     * Creates the snapshot folder of a new server.
     *
     * @throws DataFolderException if a server has already used the folder
     */
    public static Path forSeed(Path dataDirectory, Path journalDirectory) {
        try {
            for (Path used : List.of(dataDirectory.resolve("synod"), journalDirectory.resolve("synod"))) {
                if (Files.exists(used)) {
                    throw new DataFolderException(used
                            + " exists already: only a new server can be seeded. Choose another directory, or stop its"
                            + " server and delete the directory if its data is no longer needed");
                }
            }
            Path root = DataModes.createDirectory(dataDirectory.resolve("synod"));
            return DataModes.createDirectory(root.resolve("snapshots"));
        } catch (IOException e) {
            throw new DataFolderException("the data directory " + dataDirectory + " cannot be created: " + e);
        }
    }

    /**
     * Returns true if a conversion, a takeover, an export or a change of the number owns the files. Each has its own checks, and continues
     * after a crash.
     */
    static boolean isBeingReplaced(Path root) throws IOException {
        List<String> format = formatLines(root.resolve("format"));
        // An export of an earlier release leaves the other files behind.
        return Files.exists(root.resolve(EXCHANGE))
                || new DataPaths(root.resolveSibling("."), root.resolveSibling(".")).isHalfRenumbered()
                || (isUnused(root) && !isBlocked(root))
                || (format.size() > 1 && needsConversion(format.get(1)));
    }

    private static boolean isBlocked(Path root) throws IOException {
        try {
            return ApacheBlock.isIn(root.resolveSibling("."));
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns true if a directory has the file {@code format} of a server. */
    static boolean hasFormat(Path directory) throws IOException {
        Path file = directory.resolve("format");
        return Files.isRegularFile(file)
                && Files.isReadable(file)
                && formatLines(file).contains(TITLE);
    }

    private static List<String> formatLines(Path file) throws IOException {
        return !Files.exists(file) || Files.size(file) > 1024
                ? List.of()
                : Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    }

    /** Declares the new files of a server complete. */
    public static void complete(DataPaths paths, NodeId server) throws IOException {
        writeFormat(paths.root(), "format " + FORMAT, server);
    }

    /** Reads the traces of the servers that have used the data. */
    public static Ownership ownership(DataPaths paths) throws IOException {
        List<Long> writers = new ArrayList<>();
        List<String> lines = formatLines(paths.root().resolve("format"));
        if (lines.size() > 2 && lines.get(2).matches(SERVER)) {
            writers.add(Long.parseLong(lines.get(2).substring("server ".length())));
        }
        List<Ownership.LastRun> runs = new ArrayList<>();
        for (Path part : List.of(paths.root(), paths.snapshots(), paths.journal())) {
            Stamp stamp = BindingFiles.stampIn(part);
            if (stamp != null) {
                runs.add(new Ownership.LastRun(
                        part.toString(), stamp.server(), DataPaths.of(stamp).isSameAs(paths)));
                if (part.equals(paths.journal())) {
                    writers.add(stamp.server());
                }
            }
        }
        boolean wasStandalone = MemberFiles.isEmptyIn(paths.root());
        return new Ownership(paths.root().toString(), writers, runs, wasStandalone, paths.isHalfRenumbered());
    }

    /** @throws DataFolderException if a server runs on this data */
    public static void refuseRunning(DataPaths paths) throws IOException {
        if (Files.isWritable(paths.root().resolve("lock"))) {
            acquire(paths.root()).close();
        }
    }

    private static boolean hasFiles(Path folder) throws IOException {
        return !Directories.names(folder).isEmpty();
    }

    private static void refuseApacheData(Path dataDirectory, boolean isMember) throws IOException, TransferException {
        if (isOfZooKeeperAlone(dataDirectory) && !ApacheBlock.isIn(dataDirectory)) {
            String direct = isMember
                    ? "set synod.protocol=zab (see synod migrate --help); synod.import is only for a standalone server"
                    : "set synod.import=auto";
            throw new DataFolderException(dataDirectory.resolve("version-2")
                    + " has data of Apache ZooKeeper. To use it, "
                    + direct + ". Or stop all ZooKeeper servers, run \"synod snapshot import --from " + dataDirectory
                    + " -o zk.backup\" on one of them, and \"synod seed --from zk.backup --data-dir " + dataDirectory
                    + "\" on every voter. To start without data, choose another dataDir");
        }
    }

    /** Returns true if the folder has data of ZooKeeper, and no Synod server has used it or was prepared for it. */
    public static boolean isOfZooKeeperAlone(Path dataDirectory) throws IOException {
        Path root = dataDirectory.resolve("synod");
        return hasFiles(dataDirectory.resolve("version-2"))
                && (!Files.exists(root) || hasUnfinishedSeed(root) || isUnused(root));
    }

    /** Returns true after an export, or after a takeover that has failed. */
    private static boolean isUnused(Path root) throws IOException {
        return Files.exists(root.resolveSibling("version-2/currentEpoch"))
                && !new DataPaths(root.resolveSibling("."), root.resolveSibling(".")).hasJournal()
                && !hasFiles(root.resolve("snapshots"));
    }

    /** Returns true if the process that prepared the folder has ended before it was done. */
    private static boolean hasUnfinishedSeed(Path root) throws IOException {
        Path snapshots = root.resolve("snapshots");
        if (Files.exists(root.resolve("format")) || !Files.isDirectory(snapshots)) {
            return false;
        }
        try (Stream<Path> files = Files.list(snapshots)) {
            return files.noneMatch(file -> file.getFileName().toString().matches("snapshot-[0-9a-f]{16}-[0-9a-f]{16}"));
        }
    }

    /** Deletes what {@link #forSeed} and an unfinished seed have left. */
    public static void deleteUnfinishedSeed(Path dataDirectory) throws IOException {
        Path root = dataDirectory.resolve("synod");
        if (Files.exists(root) && hasUnfinishedSeed(root)) {
            Directories.delete(root);
        }
    }

    // The channel holds the lock, so it stays open until the folder is closed.
    @SuppressWarnings("resource")
    static FileChannel acquire(Path root) throws IOException {
        Path file = root.resolve("lock");
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock(LOCK_START, Long.MAX_VALUE - LOCK_START, false);
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            String owner = Files.readString(file).strip();
            channel.close();
            throw new DataFolderException("the data directory " + root + " is in use"
                    + (owner.isEmpty() ? "" : " by process " + owner)
                    + ": stop that server, or choose another dataDir");
        }
        return channel;
    }

    private static FileChannel lock(Path root) throws IOException {
        FileChannel channel = acquire(root);
        channel.truncate(0);
        ByteBuffer text = ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII));
        while (text.hasRemaining()) {
            channel.write(text);
        }
        return channel;
    }

    /** Leaves a folder of the present format, and returns the number of the server that it belongs to. */
    private static NodeId checkFormat(
            Path root, Path journalRoot, @Nullable NodeId expected, @Nullable Conversion conversion)
            throws IOException {
        Path file = root.resolve("format");
        if (!Files.exists(file)) {
            Stamp stamp = BindingFiles.stampIn(root);
            NodeId server = expected != null ? expected : stamp == null ? ALONE : NodeId.of((int) stamp.server());
            // The file says that the journal has a place, so that place must be durable first.
            DataModes.createDirectory(journalRoot.resolve("journal"));
            DurableFile.sync(journalRoot);
            DurableFile.sync(journalRoot.resolveSibling("."));
            writeFormat(root, "format " + FORMAT, server);
            return server;
        }
        List<String> lines = formatLines(file);
        if (lines.size() < 3 || !TITLE.equals(lines.get(0)) || !lines.get(2).matches(SERVER)) {
            throw new DataFolderException(
                    file + " is damaged: it must have the three lines \"" + TITLE + "\", \"format " + FORMAT
                            + "\" and \"server " + (expected == null ? "N" : expected.value())
                            + "\". Restore them if the directory belongs to this server");
        }
        if (!("format " + FORMAT).equals(lines.get(1)) && !needsConversion(lines.get(1))) {
            throw new DataFolderException("the data directory " + root + " has " + lines.get(1)
                    + ", but this release reads the formats 1 and " + FORMAT
                    + " only. Start the release that wrote it");
        }
        NodeId server = NodeId.of(Integer.parseInt(lines.get(2).substring("server ".length())));

        if (needsConversion(lines.get(1))) {
            if (conversion == null) {
                throw new DataFolderException(conversionAdvice(root));
            }
            Files.deleteIfExists(root.resolve(FileDisk.BINDING));
            new FolderConversion(root, journalRoot.resolve("journal"), root.resolve("snapshots"), server)
                    .run(lines.get(1), conversion);
        }
        return server;
    }

    static void writeFormat(Path root, String format, NodeId server) throws IOException {
        DurableFile.of(root.resolve("format")).replace(TITLE + "\n" + format + "\nserver " + server.value() + "\n");
    }

    /** Returns true if a folder with this second line in its file {@code format} is converted at the start of its server. */
    public static boolean needsConversion(String format) {
        return format.equals(FolderConversion.OLD) || format.equals(FolderConversion.DECIDED);
    }

    /** Returns the message of a program that cannot convert a folder. */
    public static String conversionAdvice(Path root) {
        return "the data directory " + root
                + " has format 1. Start its server once with this release and without synod.protocol=zab:"
                + " it converts the directory, also without a quorum";
    }

    /** Returns the number of the server that the folder belongs to. */
    public NodeId server() {
        return server;
    }

    /** Renames the folders of the journal and of the snapshots, and creates empty ones durably. */
    public void setAside() throws IOException {
        Files.deleteIfExists(root.resolve(FileDisk.BINDING));
        Files.deleteIfExists(root.resolve("members"));
        String suffix = ".old-" + System.currentTimeMillis();

        for (Path folder : List.of(snapshots, journal)) {
            if (hasFiles(folder)) {
                Files.move(folder, Path.of(folder + suffix));
            }
            DataModes.createDirectory(folder);
            DurableFile.sync(folder.resolve(".."));
            DurableFile.sync(folder.resolve("../.."));
        }
    }

    /** Returns true if the journal has files that are no leftovers of an interrupted takeover or export. */
    public boolean hasOwnData() throws IOException {
        return (hasFiles(journal) || hasFiles(snapshots)) && !Files.exists(root.resolve(EXCHANGE));
    }

    /** Marks the time in which both Synod and Apache ZooKeeper have files with the same data. */
    public void markExchange(boolean isOpen) throws IOException {
        if (isOpen) {
            Files.writeString(root.resolve(EXCHANGE), "");
        } else {
            Files.deleteIfExists(root.resolve(EXCHANGE));
        }
        DurableFile.sync(root);
    }

    /** Returns the folder of the snapshots. */
    public Path snapshots() {
        return snapshots;
    }

    /** Returns the folder of the journal. */
    public Path journal() {
        return journal;
    }

    /** Returns the Synod folder in {@code dataDir}. */
    public Path root() {
        return root;
    }

    @Override
    public void close() {
        closeAll(locks);
    }

    static void closeAll(List<FileChannel> channels) {
        for (FileChannel channel : channels) {
            try {
                channel.close();
            } catch (IOException e) {
                // Continue: the operating system releases the lock when the process ends.
                org.slf4j.LoggerFactory.getLogger(DataFolder.class).debug("closing a lock file", e);
            }
        }
        channels.clear();
    }
}
