package synod.feature.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.ZabTransactions;
import synod.replica.zab.FuzzySnapshot;
import synod.replica.zab.ZabData;
import synod.server.data.ApacheBlock;
import synod.server.data.ApacheLeftovers;
import synod.server.data.DataPaths;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;
import synod.server.files.FolderOwner;
import synod.server.files.TransferException;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;
import synod.zab.Zxid;

/**
 * The files of a stopped member of an Apache ZooKeeper ensemble, with everything that it needs to vote.
 *
 * <p>The file {@code currentEpoch} decides which product owns the data. If it has no number, Apache ZooKeeper does not start.
 * Without that block, two old servers that start after a power failure would be a majority with old data.
 *
 * @param dataDirectory its {@code dataDir}
 * @param logDirectory its {@code dataLogDir}, or {@code dataDir} if it has none
 */
public record VoterFolder(Path dataDirectory, Path logDirectory) {
    /** The reason against releases of Apache ZooKeeper outside 3.5 to 3.10, with the ways that work. It continues a sentence. */
    public static final String NO_COMMON_ENSEMBLE =
            "only 3.5 to 3.10 can share an ensemble with Synod. Move to a new ensemble with"
                    + " synod mirror add --zookeeper (docs/move/with-a-mirror.md), or stop the ensemble and use synod snapshot import";

    private static final String VERSION = "version-2";
    private static final String CURRENT = "currentEpoch";
    private static final String ACCEPTED = "acceptedEpoch";

    /** Returns true if Apache ZooKeeper has used the folder and can still start on it. */
    public boolean belongsToApache() throws TransferException {
        return Files.exists(file(CURRENT)) && !isBlocked();
    }

    /** Returns true if Synod has taken over. */
    public boolean isBlocked() throws TransferException {
        return ApacheBlock.isIn(dataDirectory);
    }

    /** Returns true if there is a snapshot. A standalone server has no epochs. */
    public boolean hasSnapshots() throws TransferException {
        return !ZooKeeperFolder.snapshots(dataDirectory).isEmpty();
    }

    /** Like {@link #read(LossPolicy, Consumer)}, for a server that may still run. Its log can end inside the record that it is writing. */
    public ZabData read() throws TransferException {
        return read(LossPolicy.ACCEPT, warning -> {});
    }

    /**
     * Reads the newest good snapshot, the whole log after it, and both epochs.
     *
     * @param policy decides about a log file that ends inside a record, and about a snapshot that is ahead of the log
     * @throws TransferException also for the files of ZooKeeper 3.4, whose other servers Synod could not join
     */
    public ZabData read(LossPolicy policy, Consumer<String> warnings) throws TransferException {
        long accepted = epoch(ACCEPTED);
        long current = epoch(CURRENT);
        // Later releases write a snapshot at their first start.
        if (!hasSnapshots()) {
            throw ofOldRelease("there is no snapshot, as in a young directory of ZooKeeper 3.4");
        }
        // During a trial load, the server can begin further snapshots.
        List<Long> snapshots = ZooKeeperFolder.snapshots(dataDirectory);
        return ZooKeeperFolder.read(dataDirectory, logDirectory, (snapshot, logs, name, damaged) -> {
            if (snapshot.isOfOldRelease()) {
                throw ofOldRelease("ZooKeeper 3.4 or older has written " + name);
            }
            List<Transaction> log = new ArrayList<>();
            List<CutLog> cuts = ZooKeeperFolder.readLogs(logs, snapshot.zxid(), data -> {
                long last = log.isEmpty()
                        ? snapshot.zxid()
                        : log.get(log.size() - 1).zxid();
                long zxid = TransactionCodec.decode(data).zxid();
                if (Zxid.isNext(last, zxid)) {
                    log.add(ZabTransactions.of(zxid, data));
                } else if (zxid > last) {
                    throw new MalformedBytesException(
                            "transactions are missing between " + Zxid.text(last) + " and " + Zxid.text(zxid));
                }
            });
            for (long skipped : snapshots) {
                // A damaged snapshot may have come from a leader. Then no log has its transactions.
                if (skipped > snapshot.zxid() && log.stream().noneMatch(logged -> logged.zxid() == skipped)) {
                    throw new TransferException(
                            ZooKeeperFolder.summary(damaged)
                                    + ". Move the directory version-2 away while all other servers run: this one then copies their data");
                }
            }
            String gap = ZooKeeperFolder.gap(
                    snapshot, log.isEmpty() ? snapshot.zxid() : log.getLast().zxid(), logs, name);
            List<Transaction> rest = FuzzySnapshot.complete(snapshot.state(), log);
            cuts.stream().filter(CutLog::mayBeCrash).map(CutLog::text).forEach(warnings);
            policy.apply(ZooKeeperFolder.losses(cuts, gap), warnings);
            return new ZabData(snapshot.state(), rest, Math.max(accepted, current), current);
        });
    }

    private static TransferException ofOldRelease(String evidence) {
        return new TransferException(evidence + ", and " + NO_COMMON_ENSEMBLE
                + ". If this server runs 3.5 or newer, move the directory version-2 away while all other servers run:"
                + " this one then copies their data");
    }

    /** Keeps Apache ZooKeeper from starting on this folder. Its other files stay. */
    public void block() throws IOException {
        new ApacheLeftovers(new DataPaths(dataDirectory, logDirectory)).freeUsualPlaces();
        Files.createDirectories(dataDirectory.resolve(VERSION));
        replace(CURRENT, ApacheBlock.TEXT);
        SavedState.force(dataDirectory);
    }

    /** Replaces the snapshots and logs in a blocked folder. The last step removes the block. */
    public void write(ZabData data) throws IOException {
        Path snapshots = dataDirectory.resolve(VERSION);
        Path logs = Files.createDirectories(logDirectory.resolve(VERSION));
        for (Path folder : List.of(snapshots, logs)) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path old : files.toList()) {
                    if (String.valueOf(old.getFileName()).matches("(snapshot|log)\\..*")) {
                        Path kept = DataModes.createDirectory(folder.resolveSibling(VERSION + ".old"));
                        Files.move(old, kept.resolve(old.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        }
        ZooKeeperFiles.writeSnapshot(snapshots, Objects.requireNonNull(data.snapshot()));
        if (!data.log().isEmpty()) {
            ZooKeeperFiles.writeLog(logs, data.log());
        }
        // ZooKeeper could not read them as root's files.
        FolderOwner.restore(snapshots);
        FolderOwner.restore(logs);
        SavedState.force(logs);
        SavedState.force(logDirectory);
        replace(ACCEPTED, Long.toString(data.acceptedEpoch()));
        replace(CURRENT, Long.toString(data.currentEpoch()));
    }

    private void replace(String name, String content) throws IOException {
        DurableFile.of(file(name)).replace(content);
    }

    private long epoch(String name) throws TransferException {
        String number = text(name);
        if (!number.matches("[0-9]{1,10}")) {
            throw new TransferException(file(name) + " does not contain an epoch");
        }
        return Long.parseLong(number);
    }

    private String text(String name) throws TransferException {
        try {
            return Files.readString(file(name), StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            throw new TransferException(file(name) + " cannot be read: " + e);
        }
    }

    private Path file(String name) {
        return dataDirectory.resolve(VERSION).resolve(name);
    }
}
