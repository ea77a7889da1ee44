package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.migration.files.ZooKeeperImport;
import synod.server.files.TransferException;
import synod.service.zookeeper.tree.QuotaRecount;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Zxid;

/** Data folder of a stopped ZooKeeper server. It is only read. */
final class ZooKeeperFolder {
    private static final String VERSION = "version-2";
    private static final String SNAPSHOT = "snapshot.";
    private static final String LOG = "log.";

    /** ZooKeeper tries this many snapshots too. */
    private static final int MAX_SNAPSHOTS = 100;

    /** A message names this many snapshots that cannot be used, and counts the rest. */
    private static final int MAX_NAMED = 3;

    /** A file whose name has a zxid. */
    private record Numbered(Path path, long zxid) {}

    private ZooKeeperFolder() {}

    /** Returns true if the folder has data of a ZooKeeper server. */
    static boolean isOne(Path folder) {
        return Files.isDirectory(folder.resolve(VERSION)) || folder.endsWith(VERSION);
    }

    /**
     * Reads the newest good snapshot and all later transactions. A young folder of ZooKeeper 3.4 has only a log.
     *
     * @param dataDirectory its {@code dataDir}, with or without {@code version-2}
     * @param logDirectory its {@code dataLogDir}; null if it has none
     */
    static SavedState read(Path dataDirectory, @Nullable Path logDirectory) throws TransferException {
        List<Long> snapshots = snapshots(dataDirectory);
        if (snapshots.isEmpty()) {
            Path logs = logFiles(dataDirectory, logDirectory);
            if (beginsWithFirstTransaction(logs)) {
                return replayAll(logs);
            }
        }
        long newest = snapshots.isEmpty() ? 0 : snapshots.get(0);
        return read(
                dataDirectory, logDirectory, (log, logs, name, damaged) -> replay(log, logs, name, damaged, newest));
    }

    /** A later epoch can also have the first transaction. But then the log does not show that none is missing. */
    private static boolean beginsWithFirstTransaction(Path logs) throws TransferException {
        List<Numbered> files = numbered(logs, LOG);
        long first = files.isEmpty() ? 0 : files.get(files.size() - 1).zxid;
        return Zxid.counter(first) == 1 && Zxid.epoch(first) <= 1;
    }

    private static SavedState replayAll(Path logs) throws TransferException {
        try {
            return replay(ZooKeeperImport.empty().log(), logs, "an empty tree", List.of(), 0);
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("an empty tree is malformed", e);
        }
    }

    /** Returns the zxid of the last transaction in the logs of a folder; 0 if there is none. */
    static long lastLogged(Path folder) throws TransferException {
        long[] last = {0};
        for (Numbered file : numbered(files(folder), LOG)) {
            // A kill can leave the newest file without a record.
            if (last[0] == 0) {
                readLogs(
                        files(folder),
                        file.zxid,
                        data -> last[0] = TransactionCodec.decode(data).zxid());
            }
        }
        return last[0];
    }

    /** Returns the highest zxid among the readable records at the end of a folder's logs; 0 if there is none. */
    static long lastReadable(Path folder, Consumer<String> damage) throws TransferException {
        long[] last = {0};
        for (Numbered file : numbered(files(folder), LOG)) {
            try {
                ZooKeeperFiles.readLog(
                        file.path,
                        data -> last[0] = TransactionCodec.decode(data).zxid());
            } catch (IOException e) {
                damage.accept(file.path + " cannot be read: " + e.getMessage());
            }
            if (last[0] != 0) {
                break;
            }
        }
        return last[0];
    }

    /** Returns the zxid of a snapshot, unless the file was renamed. */
    static Optional<Long> zxidInName(Path snapshot) {
        return Optional.ofNullable(zxid(snapshot.getFileName().toString(), SNAPSHOT));
    }

    /** Returns the uncompressed length of the newest good snapshot and of the transactions after it. It keeps neither in memory. */
    static long bytesToLoad(Path dataDirectory, Path logDirectory) throws TransferException {
        long[] bytes = {0};
        long after = 0;
        for (Numbered snapshot : numbered(files(dataDirectory), SNAPSHOT)) {
            try {
                bytes[0] = ZooKeeperFiles.readSnapshotAfterCrash(snapshot.path, SavedZnodes.IGNORED);
                after = snapshot.zxid;
                break;
            } catch (IOException e) {
                // The loader reads it too, and reports the damage if that matters.
                bytes[0] = Math.max(bytes[0], snapshot.path.toFile().length());
            }
        }
        readLogs(logFiles(dataDirectory, logDirectory), after, data -> bytes[0] += data.length());
        return bytes[0];
    }

    /** Continues with a snapshot that was read. */
    interface Continuation<T> {
        /**
         * @param damaged the reasons why newer snapshots cannot be used
         * @throws MalformedBytesException if the log does not complete this snapshot; an older one may still do
         */
        T with(ZooKeeperImport.Log state, Path logs, String snapshot, List<String> damaged)
                throws TransferException, MalformedBytesException;
    }

    /** Reads the newest good snapshot, and leaves the log to the caller. */
    static <T> T read(Path dataDirectory, @Nullable Path logDirectory, Continuation<T> next) throws TransferException {
        Path snapshots = files(dataDirectory);
        Path logs = logFiles(dataDirectory, logDirectory);
        List<Numbered> candidates = numbered(snapshots, SNAPSHOT);
        List<String> damaged = new ArrayList<>();
        for (Numbered snapshot : candidates.subList(0, Math.min(MAX_SNAPSHOTS, candidates.size()))) {
            ZooKeeperImport state = new ZooKeeperImport(snapshot.zxid);
            try {
                ZooKeeperFiles.readSnapshotAfterCrash(snapshot.path, state);
                return next.with(state.log(), logs, snapshot.path.getFileName() + "", damaged);
            } catch (IOException | MalformedBytesException e) {
                damaged.add(snapshot.path + " cannot be used: " + e.getMessage());
            }
        }
        if (!candidates.isEmpty()) {
            throw new TransferException("no snapshot in " + snapshots + " can be used. " + summary(damaged)
                    + ". Use the directory of another server");
        }
        throw new TransferException("there is no snapshot in " + snapshots
                + (numbered(logs, LOG).isEmpty()
                        ? ": name the dataDir of a ZooKeeper server"
                        : ", only a log, so earlier data may be missing. Use the directory of another server. If no file was"
                                + " deleted, start ZooKeeper 3.9 once on this directory with"
                                + " -Dzookeeper.snapshot.trust.empty=true, so that it writes a snapshot"));
    }

    /** Joins the reasons why snapshots cannot be used, which begin with the newest one. */
    static String summary(List<String> damaged) {
        int named = Math.min(MAX_NAMED, damaged.size());
        return String.join("; ", damaged.subList(0, named))
                + (named < damaged.size() ? "; and " + (damaged.size() - named) + " more" : "");
    }

    /** Returns the zxids in the names of all snapshots, the newest first. */
    static List<Long> snapshots(Path folder) throws TransferException {
        return isOne(folder)
                ? numbered(files(folder), SNAPSHOT).stream().map(Numbered::zxid).toList()
                : List.of();
    }

    /** Returns the zxid of the last write in some folders {@code version-2}; 0 if there is none. */
    static long lastZxid(List<Path> folders) throws TransferException {
        long[] last = {0};
        for (Path folder : folders) {
            // The start of an epoch is no write.
            snapshots(folder).stream()
                    .filter(zxid -> Zxid.counter(zxid) != 0)
                    .forEach(zxid -> last[0] = Math.max(last[0], zxid));
        }
        for (Path folder : folders) {
            readLogs(
                    folder,
                    last[0],
                    data -> last[0] =
                            Math.max(last[0], TransactionCodec.decode(data).zxid()));
        }
        return last[0];
    }

    /** Reads one snapshot file without a log. */
    static SavedState readSnapshot(Path file) throws TransferException {
        ZooKeeperImport state = new ZooKeeperImport(zxidInName(file).orElse(0L));
        try {
            ZooKeeperFiles.readSnapshot(file, state);
            ZooKeeperImport.Log log = state.log();
            if (UnresolvedAcls.areIn(log.state().tree())) {
                throw new TransferException(
                        file
                                + " has correct checksums, but it is incomplete without the transaction log, which has some of its ACLs: name the dataDir of the server instead");
            }
            new QuotaRecount(log.state().tree()).all();
            return new SavedState(log.finish(0), file + "");
        } catch (IOException | MalformedBytesException e) {
            throw new TransferException(file + " cannot be read: " + e.getMessage());
        }
    }

    /** @param newest the zxid of the newest snapshot, which can be a damaged one */
    private static SavedState replay(
            ZooKeeperImport.Log log, Path logs, String snapshot, List<String> damaged, long newest)
            throws TransferException, MalformedBytesException {
        new QuotaRecount(log.state().tree()).all();
        List<CutLog> cuts = readLogs(logs, log.zxid(), data -> {
            long last = log.zxid();
            long zxid = TransactionCodec.decode(data).zxid();
            // A standalone server has no epochs, and only counts.
            if (zxid > last + 1 && !Zxid.isNext(last, zxid)) {
                throw new MalformedBytesException(
                        "transactions are missing between " + Zxid.text(last) + " and " + Zxid.text(zxid));
            }
            log.apply(data);
        });
        if (!damaged.isEmpty() && log.zxid() < newest) {
            throw new TransferException(
                    damaged.get(0) + ", and the log in " + logs + " ends before it, at " + Zxid.text(log.zxid())
                            + ". Use the directory of another server, or move that file away to accept the loss");
        }
        String source = snapshot + " and " + log.applied() + " later transactions";
        return finish(log, logs, snapshot, damaged.isEmpty() ? source : source + " (" + damaged.get(0) + ")", cuts);
    }

    /**
     * Describes a snapshot with a change after the end of the log, which proves that the log lacks committed writes.
     *
     * @return null if the log reaches all its changes
     */
    static @Nullable String gap(ZooKeeperImport.Log state, long lastLogged, Path logs, String snapshot) {
        long newest = state.state().tree().newestZxid();
        return newest <= lastLogged
                ? null
                : snapshot + " has changes up to zxid 0x" + Long.toHexString(newest) + ", but the data with the log in "
                        + logs + " ends at 0x" + Long.toHexString(lastLogged);
    }

    /** Returns the evidence that writes are missing. */
    static List<String> losses(List<CutLog> cuts, @Nullable String gap) {
        return Stream.concat(cuts.stream().filter(cut -> !cut.mayBeCrash()).map(CutLog::text), Stream.ofNullable(gap))
                .toList();
    }

    private static SavedState finish(
            ZooKeeperImport.Log log, Path logs, String snapshot, String source, List<CutLog> cuts)
            throws TransferException, MalformedBytesException {
        String gap = gap(log, log.zxid(), logs, snapshot);
        try {
            return new SavedState(
                    log.finish(System.currentTimeMillis()),
                    source,
                    losses(cuts, gap),
                    cuts.stream().filter(CutLog::mayBeCrash).map(CutLog::text).toList());
        } catch (MalformedBytesException e) {
            if (gap == null) {
                throw e;
            }
            // An older snapshot would load, and hide the loss.
            throw new TransferException(
                    gap + ", and " + e.getMessage()
                            + ". Name the dataLogDir with the newest log, use the directories of another server, or move that snapshot away to accept the loss");
        }
    }

    /**
     * Reads the log files that can have transactions after a zxid.
     *
     * @return each file that ends inside a record, unless the next file shows that nothing is missing, and an empty newest one
     */
    static List<CutLog> readLogs(Path logs, long after, ZooKeeperFiles.Transactions to) throws TransferException {
        List<Numbered> files = numbered(logs, LOG);
        files.sort(Comparator.comparingLong(Numbered::zxid));
        List<CutLog> cuts = new ArrayList<>();
        Bytes[] last = {Bytes.EMPTY};
        for (int i = 0; i < files.size(); i++) {
            boolean isNewest = i + 1 == files.size();
            // The log before the first newer one can contain newer transactions, too.
            if (isNewest || files.get(i + 1).zxid > after) {
                try {
                    ZooKeeperFiles.Cut cut = ZooKeeperFiles.readLog(files.get(i).path, data -> {
                        to.accept(data);
                        last[0] = data;
                    });
                    if (cut != null || isNewest) {
                        Path file = files.get(i).path;
                        long end = last[0].length() == 0
                                ? after
                                : Math.max(
                                        after, TransactionCodec.decode(last[0]).zxid());
                        if (cut != null && (isNewest || files.get(i + 1).zxid > end + 1)) {
                            cuts.add(new CutLog(file, cut.length(), end, isNewest, cut.mayBeCrash()));
                        } else if (cut == null && files.get(i).zxid > end) {
                            cuts.add(CutLog.empty(file, Files.size(file), end));
                        }
                    }
                } catch (IOException | MalformedBytesException e) {
                    throw new TransferException(files.get(i).path + " cannot be used: " + e.getMessage()
                            + ". Use the directory of another server, which has the same data");
                }
            }
        }
        return List.copyOf(cuts);
    }

    private static Path logFiles(Path dataDirectory, @Nullable Path logDirectory) throws TransferException {
        // Advice to name the dataDir instead would drop the log.
        return logDirectory == null || logDirectory.equals(dataDirectory)
                ? files(dataDirectory)
                : files(logDirectory, "dataLogDir");
    }

    private static Path files(Path folder) throws TransferException {
        return files(folder, "dataDir");
    }

    private static Path files(Path folder, String setting) throws TransferException {
        Path version = folder.endsWith(VERSION) ? folder : folder.resolve(VERSION);
        if (!Files.isDirectory(version)) {
            throw new TransferException(
                    "there is no directory " + version + ": name the " + setting + " of a ZooKeeper server");
        }
        return version;
    }

    /** Returns the files with this prefix, the newest first. */
    private static List<Numbered> numbered(Path folder, String prefix) throws TransferException {
        List<Numbered> files = new ArrayList<>();
        try (Stream<Path> all = Files.list(folder)) {
            all.forEach(path -> {
                Long zxid = zxid(path.getFileName().toString(), prefix);
                if (zxid != null) {
                    files.add(new Numbered(path, zxid));
                }
            });
        } catch (IOException e) {
            throw new TransferException(folder + " cannot be read: " + e);
        }
        files.sort(Comparator.comparingLong(Numbered::zxid).reversed());
        return files;
    }

    private static @Nullable Long zxid(String name, String prefix) {
        if (!name.startsWith(prefix)) {
            return null;
        }
        try {
            return Long.parseUnsignedLong(name.substring(prefix.length()).replaceFirst("\\..*", ""), 16);
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
