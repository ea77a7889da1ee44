package synod.server.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.history.HistoryLog;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.Reach;
import synod.service.zookeeper.restore.Scratch;

/**
 * The history of znodes of one server, in the folder {@code history/changes} next to its snapshots (decision 0069). The server runs
 * without a history if that folder cannot be used.
 *
 * <p>Each load of the node calls {@link #prepare}, then {@link #begin} when the journal is open, and {@link #record} with the state.
 */
public final class HistoryFiles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final String CHANGES = "changes";

    private static final int MIN_QUEUE_BYTES = 1 << 20;
    private static final int MAX_QUEUE_BYTES = 16 << 20;
    private static final int HEAP_PER_QUEUE = 128;

    /** The limits of the history. */
    public record Settings(long keepMillis, long maxBytes) {
        boolean isOff() {
            return keepMillis == 0 || maxBytes == 0;
        }
    }

    /**
     * The state of the history, for the operator.
     *
     * @param gaps the number of gaps since the start of the server
     */
    public record Figures(Reach reach, long reachMillis, long bytes, long gaps) {}

    private record Open(FileDisk disk, HistoryLog.Folder folder, HistoryThread thread) {}

    private final Path journal;
    private final Path snapshots;
    private final Settings settings;
    private final LongSupplier spareBytes;
    private final LongSupplier wallMillis;
    private volatile @Nullable Open open;
    private volatile long floorZxid;
    private boolean isConverted;

    /** The purge in the replicated state. The files can have a later one, or one from before feature level 7. */
    private volatile long sharedPurgeZxid;

    /** For the event loop only. */
    private CompletableFuture<Long> nextSharedPurge = new CompletableFuture<>();

    /** @param spareBytes returns the space that the other files of the server do not need, including that of the history */
    public HistoryFiles(
            Path journal, Path snapshots, Settings settings, LongSupplier spareBytes, LongSupplier wallMillis) {
        this.journal = journal;
        this.snapshots = snapshots;
        this.settings = settings;
        this.spareBytes = spareBytes;
        this.wallMillis = wallMillis;
    }

    /** Returns the bytes of the history next to these folders of journals or snapshots. It reads the disk. */
    public static long bytesNextTo(List<Path> folders) {
        return folders.stream()
                .map(HistoryFiles::rootOf)
                .filter(Files::isDirectory)
                .map(HistoryFiles::realPath)
                .distinct()
                .flatMap(root -> filesIn(root.toFile()))
                .flatMap(HistoryFiles::filesIn)
                .mapToLong(File::length)
                .sum();
    }

    static Path rootOf(Path folder) {
        return folder.resolveSibling("history");
    }

    private static Path realPath(Path folder) {
        try {
            return folder.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A folder that cannot be listed counts as empty, because the server cannot free its space either. */
    static Stream<File> filesIn(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }

    /** Returns the folders in which earlier releases have kept segments or snapshots. */
    static Stream<File> earlierFoldersNextTo(Path folder) {
        return filesIn(rootOf(folder).toFile()).filter(each -> !each.getName().equals(CHANGES));
    }

    /**
     * Opens the folder, and converts the history of an earlier release. That can take as long as a replay of its journal.
     *
     * @param serverLines the lines that the server shows in {@code /zookeeper/config}
     */
    public void prepare(Bytes serverLines) {
        if (open != null) {
            return;
        }
        Path path = rootOf(snapshots).resolve(CHANGES);
        FileDisk disk = null;
        try {
            disk = FileDisk.open(path);
            Scratch.clear(disk);
            HistoryLog.Folder folder =
                    new HistoryLog.Folder(disk, name -> FileDisk.readOnly(path.resolve(name)), new BlockCompressor());
            HistoryLog files = new HistoryLog(folder, settings.keepMillis, limitBytes());
            isConverted = !settings.isOff() && HistoryLog.isUnused(disk);
            if (isConverted) {
                new EarlierHistory(files, wallMillis.getAsLong()).convert(journal, snapshots, serverLines);
            }
            long share = Runtime.getRuntime().maxMemory() / HEAP_PER_QUEUE;
            int queueBytes = (int) Math.max(MIN_QUEUE_BYTES, Math.min(MAX_QUEUE_BYTES, share));
            HistoryThread thread = new HistoryThread(files, queueBytes, this::limitBytes, wallMillis);
            thread.start();
            open = new Open(disk, folder, thread);
        } catch (DiskFailureException e) {
            warnUnusable(e);
            if (disk != null) {
                disk.close();
            }
        }
    }

    /** The data has priority: as it grows, the history gives all its room back. */
    private long limitBytes() {
        return settings.isOff() ? 0 : Math.min(settings.maxBytes, spareBytes.getAsLong() / 4);
    }

    private static void warnUnusable(DiskFailureException cause) {
        log.warn("this server keeps no history of znodes: {}. Repair the directory and restart", cause.getMessage());
    }

    /**
     * Binds the history to the open journal, and deletes that of any other.
     *
     * @param journalIdentity the identity of the journal; null if its protocol has no history
     */
    public void begin(@Nullable Long journalIdentity) {
        Open now = open;
        if (journalIdentity == null) {
            close();
            delete(rootOf(snapshots).resolve(CHANGES).toFile());
            earlierFolders().forEach(HistoryFiles::delete);
        } else if (now != null) {
            boolean adopts = isConverted;
            isConverted = false;
            try {
                Reach reach = HistoryThread.await(now.thread.submit(files -> {
                    if (adopts) {
                        files.adopt(journalIdentity);
                    }
                    files.open(journalIdentity, wallMillis.getAsLong());
                    if (settings.isOff()) {
                        files.restart(files.reach());
                    }
                    return files.reach();
                }));
                deleteEarlierFiles(now);
                floorZxid = reach.zxid();
            } catch (DiskFailureException e) {
                warnUnusable(e);
                close();
            }
        }
    }

    /** The converted history must be durable first, because a crash would otherwise lose both. */
    private void deleteEarlierFiles(Open now) {
        List<File> folders = earlierFolders();
        if (!folders.isEmpty()) {
            HistoryThread.await(now.thread.submit(HistoryLog::fsync)).run();
            folders.forEach(HistoryFiles::delete);
        }
    }

    private List<File> earlierFolders() {
        return Stream.of(journal, snapshots)
                .flatMap(HistoryFiles::earlierFoldersNextTo)
                .distinct()
                .toList();
    }

    private static void delete(File file) {
        filesIn(file).forEach(HistoryFiles::deleteOne);
        deleteOne(file);
    }

    private static void deleteOne(File file) {
        try {
            Files.deleteIfExists(file.toPath());
        } catch (IOException e) {
            log.warn("cannot delete {} of the history of znodes: {}", file, e.toString());
        }
    }

    /** Records the changes of a state that was just loaded. */
    public void record(ZooKeeperState state) {
        sharedPurgeZxid = state.purgedZxid();
        state.reportPurgesTo(zxid -> onSharedPurge(state, zxid));
        Open now = open;
        if (now != null && !settings.isOff()) {
            state.recordWith(
                    new HistoryRecorder(state.tree(), now.thread, floorZxid, HistoryRecorder.BLOCK_BYTES),
                    wallMillis.getAsLong());
            purgeRebuilt(now, state);
        }
    }

    /** A history that was rebuilt from an older snapshot than the loaded one has missed the purges between the two. */
    private void purgeRebuilt(Open now, ZooKeeperState state) {
        long purged = state.purgedZxid();
        Reach loaded = new Reach(state.zxid(), wallMillis.getAsLong(), Reach.Limit.PURGE);
        warnIfKept(now.thread.submit(files -> {
            if (files.reach().zxid() < purged) {
                files.restart(loaded);
            }
            return true;
        }));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The event loop must not wait for the disk.
    private static void warnIfKept(CompletableFuture<Boolean> purge) {
        purge.exceptionally(failure -> {
            log.warn("cannot delete the purged history of znodes: {}. Repeat the purge", failure.getMessage());
            return false;
        });
    }

    private void onSharedPurge(ZooKeeperState state, long zxid) {
        Open now = open;
        if (now != null && zxid > purgedZxid()) {
            warnIfKept(restartAsPurged(now, state, zxid));
        }
        sharedPurgeZxid = zxid;
        nextSharedPurge.complete(zxid);
        nextSharedPurge = new CompletableFuture<>();
    }

    /** Returns the zxid of the next purge that the log delivers. For the event loop only. */
    public CompletableFuture<Long> nextSharedPurge() {
        return nextSharedPurge;
    }

    /** Makes all blocks durable, before a snapshot lets the journal drop their slots. Not for the event loop. */
    public void fsync() {
        Open now = open;
        try {
            if (now != null) {
                HistoryThread.await(now.thread.submit(HistoryLog::fsync)).run();
            }
        } catch (DiskFailureException e) {
            log.warn("cannot fsync the history of znodes, so a crash can leave a gap in it: {}", e.getMessage());
        }
    }

    /**
     * Asks for all changes up to the present state. For the event loop only.
     *
     * @return the way to wait for them, on another thread
     * @throws DiskFailureException if the folder cannot be used
     */
    public Supplier<HistoryView> view(ZooKeeperState state) {
        Open now = usable();
        HistoryRecorder recorder = state.recorder();
        long zxid = state.zxid();
        long millis = wallMillis.getAsLong();
        if (recorder == null) {
            return () -> HistoryView.empty(now.folder, zxid, millis);
        }
        recorder.flush();
        CompletableFuture<HistoryView> view = now.thread.submit(files -> files.view(zxid, millis));
        return () -> HistoryThread.await(view);
    }

    /**
     * Deletes all changes, and records none up to a zxid from now on. For the event loop only.
     *
     * @return the way to wait until this is durable, on another thread
     */
    public Runnable purge(ZooKeeperState state, long zxid) {
        CompletableFuture<Boolean> done = restartAsPurged(usable(), state, zxid);
        return () -> HistoryThread.await(done);
    }

    private CompletableFuture<Boolean> restartAsPurged(Open now, ZooKeeperState state, long zxid) {
        HistoryRecorder recorder = state.recorder();
        Reach reach = new Reach(zxid, wallMillis.getAsLong(), Reach.Limit.PURGE);
        if (recorder != null) {
            recorder.dropUpTo(zxid);
        }
        return now.thread.restartNow(reach);
    }

    /** Returns the zxid up to which the changes were purged at this server; 0 for none. For any thread. */
    public long purgedZxid() {
        Open now = open;
        return Math.max(sharedPurgeZxid, now == null ? 0 : now.thread.purgedZxid());
    }

    /** Returns the place for the files of a restore. Only one may run at a time. */
    public Scratch scratch() {
        return new Scratch(usable().disk, Scratch.SORT_BYTES);
    }

    private Open usable() {
        Open now = open;
        if (now == null) {
            throw new DiskFailureException("the directory of the history cannot be used, see the log of the server");
        }
        return now;
    }

    /** Returns null if this server keeps no history. For any thread. */
    public @Nullable Figures figures() {
        Open now = open;
        if (now == null || settings.isOff()) {
            return null;
        }
        long millis = wallMillis.getAsLong();
        Reach reach = now.thread.reach().notBefore(millis - settings.keepMillis);
        return new Figures(reach, Math.max(0, millis - reach.millis()), now.thread.bytes(), now.thread.gaps());
    }

    /** Closes the files. The journal has the changes that they lack. */
    @Override
    public void close() {
        Open now = open;
        open = null;
        if (now != null) {
            try (FileDisk disk = now.disk) {
                now.thread.close();
                Scratch.clear(disk);
            } catch (DiskFailureException e) {
                log.warn("cannot close the history of znodes: {}", e.getMessage());
            }
        }
    }
}
