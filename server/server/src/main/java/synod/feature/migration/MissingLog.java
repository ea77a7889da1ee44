package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.server.config.ConfigurationException;
import synod.server.data.ApacheInstallation;
import synod.server.files.Directories;
import synod.server.files.ShellWord;
import synod.server.files.TransferException;
import synod.zab.Zxid;

/**
 * The rule for data of ZooKeeper whose transaction log may be elsewhere. Files alone cannot tell a forgotten {@code dataLogDir} from a
 * follower that has just received a snapshot. So a missing log is a warning, and only evidence of another one is a refusal.
 */
final class MissingLog {
    private static final String VERSION = "version-2";

    private MissingLog() {}

    /**
     * Checks data before it enters Synod. Nothing is changed, and a backup of Synod passes.
     *
     * @param source a {@code dataDir}, or a single file
     * @param logDirectory the {@code dataLogDir} that the operator has named; null for none
     * @throws TransferException if the log is elsewhere
     */
    static void check(Path source, @Nullable Path logDirectory, Consumer<String> warnings) throws TransferException {
        if (Files.isRegularFile(source) && SavedState.isOfZooKeeper(source)) {
            warnings.accept(source + " is a single snapshot with no transaction log, so the data ends at "
                    + ZooKeeperFolder.zxidInName(source).map(MissingLog::text).orElse("the start of that snapshot")
                    + ". To keep later writes, name the dataDir instead");
        } else if (!ZooKeeperFolder.snapshots(source).isEmpty()) {
            try {
                checkDirectories(root(source), root(logDirectory == null ? source : logDirectory), warnings);
            } catch (IOException | ConfigurationException | InvalidPathException e) {
                throw new TransferException("cannot find out where the transaction log of " + source + " is: " + e);
            }
        }
    }

    private static void checkDirectories(Path data, Path logs, Consumer<String> warnings)
            throws TransferException, IOException {
        long snapshot = ZooKeeperFolder.snapshots(data).get(0);
        long logged = lastLogged(logs);
        long end = Math.max(snapshot, logged);
        // Old logs can be left from the time before a dataLogDir. The start of an epoch is in no log.
        boolean isMissing = logged == 0 || (logged < snapshot && Zxid.counter(snapshot) != 0);
        List<Path> others = new ArrayList<>(List.of(data));
        Directories.names(data).forEach(name -> others.add(data.resolve(name)));
        for (Path other : others) {
            refuseLaterLog(other, lastElsewhere(other, logs, !other.equals(data), warnings), end);
        }
        for (ApacheInstallation apache : ApacheInstallation.on(data, configurations(data))) {
            Path named = apache.logDirectory();
            refuseLaterLog(named, lastElsewhere(named, logs, false, warnings), end);
            if (isMissing && isSame(logs, data) && !isSame(named, data)) {
                throw refusal(apache.config() + " names the dataLogDir " + named, named, end);
            }
        }
        if (isMissing) {
            warnings.accept(logs + " has no transaction log for the newest snapshot, so the data ends at " + text(end)
                    + ". That is complete only if ZooKeeper has logged no write since, as after a snapshot from its leader."
                    + " Otherwise start over with its dataLogDir");
        }
    }

    /**
     * Returns the last zxid in a directory that the import does not read, or 0. Damage there is no evidence of later writes.
     *
     * @param mayBeCopy true if snapshots in it mean that it has the data of another server, or a copy
     */
    private static long lastElsewhere(Path other, Path logs, boolean mayBeCopy, Consumer<String> warnings)
            throws IOException {
        if (!hasFiles(other) || isSame(other, logs)) {
            return 0;
        }
        Consumer<String> damage = problem -> warnings.accept(
                problem
                        + ". If that is the current log of this server, writes may be missing: use the directory of another server");
        try {
            return mayBeCopy && !ZooKeeperFolder.snapshots(other).isEmpty()
                    ? 0
                    : ZooKeeperFolder.lastReadable(other, damage);
        } catch (TransferException e) {
            damage.accept(String.valueOf(e.getMessage()));
            return 0;
        }
    }

    private static void refuseLaterLog(Path other, long last, long end) throws TransferException {
        if (last > end) {
            throw refusal(other + " has a transaction log up to " + text(last), other, end);
        }
    }

    private static TransferException refusal(String evidence, Path logs, long end) {
        return new TransferException(evidence + ", so the writes after " + text(end)
                + " would be lost. Run synod snapshot import with --data-log-dir " + ShellWord.of(logs)
                + ", or for a server, set dataLogDir in its zoo.cfg");
    }

    /** Returns the places of {@code zoo.cfg} in packages, in the tarball and in the image. */
    private static List<Path> configurations(Path data) {
        return Stream.concat(
                        ApacheInstallation.USUAL_FILES.stream(),
                        Stream.of(
                                data.resolve("zoo.cfg"),
                                data.resolveSibling("zoo.cfg"),
                                data.resolveSibling("conf/zoo.cfg")))
                .toList();
    }

    private static long lastLogged(Path directory) throws TransferException {
        return hasFiles(directory) ? ZooKeeperFolder.lastLogged(directory) : 0;
    }

    private static boolean hasFiles(Path directory) {
        return Files.isDirectory(directory.resolve(VERSION));
    }

    private static Path root(Path directory) {
        Path absolute = directory.toAbsolutePath();
        return absolute.endsWith(VERSION) ? Objects.requireNonNull(absolute.getParent()) : absolute;
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        return Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
    }

    private static String text(long zxid) {
        return "zxid 0x" + Long.toHexString(zxid);
    }
}
