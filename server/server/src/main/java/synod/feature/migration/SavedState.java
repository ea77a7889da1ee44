package synod.feature.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.UnusableFormatException;
import synod.multipaxos.Entry;
import synod.replica.LoadedSnapshot;
import synod.replica.log.LogApplier;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.NewState;
import synod.server.disk.FileDisk;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;
import synod.server.files.FolderOwner;
import synod.server.files.TransferException;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.snapshot.DamagedSnapshotException;
import synod.snapshot.SnapshotStore;

/**
 * Znodes and sessions that were read from files.
 *
 * @param state the data
 * @param source the files, for people
 * @param losses the evidence in these files that writes are missing
 * @param warnings the findings that an ordinary crash also explains
 */
public record SavedState(ZooKeeperState state, String source, List<String> losses, List<String> warnings) {
    private static final int EPOCH_BITS = 32;

    /** Creates a state without findings. */
    public SavedState(ZooKeeperState state, String source) {
        this(state, source, List.of(), List.of());
    }

    /** Reads data that an ensemble will use, as {@link #read} does, and checks that no writes are missing. See {@link MissingLog}. */
    public static SavedState load(Path path, @Nullable Path logDirectory, LossPolicy policy, Consumer<String> warnings)
            throws TransferException {
        MissingLog.check(path, logDirectory, warnings);
        return read(path, logDirectory).checked(policy, warnings);
    }

    /** Reports the findings, and returns this state unless the policy refuses it. */
    public SavedState checked(LossPolicy policy, Consumer<String> findings) throws TransferException {
        warnings.forEach(findings);
        policy.apply(losses, findings);
        return this;
    }

    /**
     * Reads a backup, a snapshot of ZooKeeper, or the data folder of a stopped ZooKeeper server. Nothing is changed. The caller must
     * look at the {@link #losses}.
     *
     * @param logDirectory the {@code dataLogDir} of the ZooKeeper server; null if it has none
     */
    public static SavedState read(Path path, @Nullable Path logDirectory) throws TransferException {
        if (Files.isDirectory(path)) {
            if (!ZooKeeperFolder.isOne(path)) {
                throw new TransferException(
                        path + " has no directory version-2: name the dataDir of a ZooKeeper server, or a"
                                + " backup. For the data of a Synod server, take a backup first (synod backup save)");
            }
            if (new VoterFolder(path, path).isBlocked()) {
                throw new TransferException(
                        "Synod has taken over " + path
                                + ", so the files of ZooKeeper in it are out of date. Take a backup, or run synod migrate export");
            }
            return ZooKeeperFolder.read(path, logDirectory);
        }
        if (!Files.isRegularFile(path)) {
            throw new TransferException("there is no file " + path);
        }
        if (isOfZooKeeper(path)) {
            return ZooKeeperFolder.readSnapshot(path);
        }
        return readBackup(
                path,
                file -> new SavedState(
                        LoadedSnapshot.read(file, path.toString()).zookeeper(), path.toString()));
    }

    /** Opens a backup for a reader, and turns its failures into advice. */
    static <T> T readBackup(Path path, Function<DiskFile, T> reader) throws TransferException {
        try (DiskFile file = FileDisk.readOnly(path)) {
            return reader.apply(file);
        } catch (DamagedSnapshotException e) {
            throw new TransferException(e.getMessage() + ". Use another copy of the file, or another backup");
        } catch (UnusableFormatException | UnusableStateException | DiskFailureException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns true if a file is a snapshot of ZooKeeper. */
    public static boolean isOfZooKeeper(Path file) throws TransferException {
        String name = file.getFileName().toString();
        try (InputStream in = Files.newInputStream(file)) {
            boolean hasMagic = new String(in.readNBytes(4), StandardCharsets.ISO_8859_1).equals("ZKSN");
            return hasMagic || (name.startsWith("snapshot.") && (name.endsWith(".gz") || name.endsWith(".snappy")));
        } catch (IOException e) {
            throw new TransferException(file + " cannot be read: " + e);
        }
    }

    /** Writes the state as a backup, with which a new ensemble can begin. The file must not exist. */
    public void writeBackup(Path file) throws TransferException {
        write(file, store -> NewState.write(state, store));
    }

    /**
     * Writes the state of a stopped server, with further values, as a backup. The file must not exist.
     *
     * @param decided the values after the chosen slots of the server
     */
    public static void writeRecovered(StoppedFolder folder, SortedMap<Long, Entry> decided, Path file)
            throws TransferException {
        writeState(() -> folder.content().recover(decided), file);
    }

    /** Writes the state that a stopped server gives as a backup. The file must not exist. */
    static void writeState(Supplier<LogApplier> state, Path file) throws TransferException {
        try {
            LogApplier applier = state.get();
            write(file, store -> NewState.write(applier, store));
        } catch (UnusableStateException e) {
            throw new TransferException(String.valueOf(e.getMessage()));
        }
    }

    private static void write(Path file, Consumer<SnapshotStore> content) throws TransferException {
        Path target = file.toAbsolutePath();
        refuseExisting(target);
        Path scratch = target.resolveSibling("." + target.getFileName() + ".tmp");
        try {
            // A killed command may have left a complete file there.
            delete(scratch);
            restrictToOwner(Files.createDirectories(scratch));
            try (FileDisk disk = FileDisk.open(scratch)) {
                content.accept(SnapshotStore.open(disk));
            }
            try (Stream<Path> written = Files.list(scratch)) {
                for (Path each : written.toList()) {
                    if (each.getFileName().toString().startsWith("snapshot-")) {
                        restrictToOwner(each);
                        Files.move(each, target, StandardCopyOption.ATOMIC_MOVE);
                    }
                }
            }
            force(target.getParent());
        } catch (IOException | DiskFailureException e) {
            throw unwritable(file, e);
        } finally {
            delete(scratch);
        }
    }

    /**
     * Writes a data folder from which ZooKeeper 3.9 starts.
     *
     * @param folder the {@code dataDir}; it must have no data of a server
     * @param myid the number for the file of this name; null for none
     */
    public void writeZooKeeper(Path folder, @Nullable Integer myid) throws TransferException {
        Path version = folder.resolve("version-2");
        if (Files.isRegularFile(version)) {
            throw new TransferException(
                    version + " is a file that keeps ZooKeeper from starting: choose another directory, or"
                            + " delete this file, also in dataLogDir");
        }
        refuseExisting(version);
        if (Files.exists(folder.resolve("synod"))) {
            throw new TransferException(
                    folder
                            + " is the dataDir of a Synod server: choose another directory, or stop that server and move its directory synod away");
        }
        Path next = folder.resolve("version-2.tmp");
        try {
            delete(next);
            DataModes.createDirectory(next);
            String epoch = Long.toString(state.zxid() >>> EPOCH_BITS);
            DurableFile.of(next.resolve("acceptedEpoch")).replace(epoch);
            DurableFile.of(next.resolve("currentEpoch")).replace(epoch);
            ZooKeeperFiles.writeSnapshot(next, state);
            if (myid != null) {
                DurableFile.of(folder.resolve("myid")).replace(myid + "\n");
            }
            FolderOwner.restore(next);
            Files.move(next, version, StandardCopyOption.ATOMIC_MOVE);
            force(folder);
        } catch (IOException e) {
            throw unwritable(folder, e);
        } finally {
            delete(next);
        }
    }

    private static TransferException unwritable(Path path, Exception cause) {
        return new TransferException(path + " cannot be written (" + cause.getMessage()
                + "): check the permissions and the free space, or choose another place");
    }

    /** Lets only the owner read a file or folder. A backup has all data, whatever its access lists say, and private keys. */
    public static void restrictToOwner(Path path) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(
                    path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwx------" : "rw-------"));
        }
    }

    private static void refuseExisting(Path path) throws TransferException {
        if (Files.exists(path)) {
            throw new TransferException(path + " exists already: choose another name, or delete it first");
        }
    }

    static void force(@Nullable Path path) throws IOException {
        if (path != null) {
            DurableFile.sync(path);
        }
    }

    private static void delete(Path folder) {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            List<Path> deepestFirst =
                    files.sorted(java.util.Comparator.reverseOrder()).toList();
            for (Path each : deepestFirst) {
                Files.delete(each);
            }
        } catch (IOException e) {
            org.slf4j.LoggerFactory.getLogger("synod").warn("cannot delete {}: {}", folder, e.toString());
        }
    }
}
