package synod.feature.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.JournalSettings;
import synod.journal.UnusableFormatException;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.StoppedServer;
import synod.replica.identity.data.DataProblem;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.RecoveryPlan;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.data.DataSurvey;
import synod.server.disk.UnchangedDisk;
import synod.server.files.TransferException;
import synod.server.loop.MemberFiles;
import synod.server.peers.StartFiles;

/**
 * Data folder of a stopped Synod server. Not a byte of it is changed.
 *
 * @param server the number of the server
 * @param content everything that its disk knows
 * @param isOldCopy true if a peer has revealed it as an old copy, so that it cannot vote
 */
public record StoppedFolder(int server, StoppedServer content, boolean isOldCopy) {
    private static final int MAX_BODY_BYTES = 256 << 20;
    private static final Pattern SERVER = Pattern.compile("server ([0-9]{1,5})");

    /**
     * Reads a folder.
     *
     * @param journalDirectory the {@code dataLogDir}; null if the server has none
     */
    public static StoppedFolder read(Path dataDirectory, @Nullable Path journalDirectory) throws TransferException {
        Path root = dataDirectory.resolve("synod");
        Path journal = (journalDirectory == null ? dataDirectory : journalDirectory).resolve("synod/journal");
        if (!Files.isRegularFile(root.resolve("format"))) {
            throw new TransferException(dataDirectory + " is not the data directory of a Synod server");
        }
        if (!Files.isDirectory(journal)) {
            throw new TransferException(
                    "there is no directory " + journal + ": name the dataLogDir of the server with --data-log-dir");
        }
        refuseRunning(root.resolve("lock"));
        return readLocked(new DataPaths(dataDirectory, journalDirectory == null ? dataDirectory : journalDirectory));
    }

    /** Reads a folder that no server uses. */
    public static StoppedFolder readLocked(DataPaths paths) throws TransferException {
        Path root = paths.root();
        int server = number(root.resolve("format"));
        JournalSettings defaults = JournalSettings.defaults();
        JournalSettings settings = new JournalSettings(
                defaults.segmentBytes(), defaults.bufferBytes(), MAX_BODY_BYTES, defaults.identity());
        try {

            DataProblem problem = paths.isBound() ? DataSurvey.problemOf(paths) : null;
            if (problem != null) {
                throw new TransferException(
                        problem.cause()
                                + ". Name the directories of the last run. To read what is left instead, delete the files named binding in synod, synod/snapshots and synod/journal");
            }
            String lines = Objects.requireNonNullElse(MemberFiles.recordedIn(root), "");
            StoppedServer content = StoppedServer.read(
                    NodeId.of(server),
                    new UnchangedDisk(paths.journal()),
                    new UnchangedDisk(root.resolve("snapshots")),
                    settings,
                    Bytes.wrap(lines.getBytes(StandardCharsets.UTF_8)));
            return new StoppedFolder(server, content, StartFiles.isOldCopy(paths.starts()));
        } catch (IOException | UnusableFormatException | UnusableStateException | DiskFailureException e) {
            throw new TransferException(paths.dataDirectory() + " cannot be read: " + e.getMessage());
        }
    }

    private static int number(Path format) throws TransferException {
        try {
            List<String> lines = Files.readAllLines(format);
            Matcher line = SERVER.matcher(lines.size() < 3 ? "" : lines.get(2));
            if (line.matches() && DataFolder.needsConversion(lines.get(1))) {
                throw new TransferException(
                        DataFolder.conversionAdvice(format.resolveSibling(".").normalize()));
            }
            if (line.matches()) {
                return Integer.parseInt(line.group(1));
            }
            throw new TransferException(format + " is damaged: its third line must be \"server N\"");
        } catch (IOException e) {
            throw new TransferException(format + " cannot be read: " + e);
        }
    }

    private static void refuseRunning(Path lock) throws TransferException {
        if (!Files.exists(lock)) {
            return;
        }
        // A shared lock needs no permission to write, and fails while the server has its own.
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.READ);
                FileLock shared = channel.tryLock(0, Long.MAX_VALUE, true)) {
            if (shared == null) {
                throw new TransferException("the server of " + lock.getParent() + " is running: stop it first");
            }
        } catch (IOException e) {
            throw new TransferException(lock + " cannot be read: " + e);
        }
    }

    /** Returns the facts that a recovery needs. */
    public RecoveryPlan.Disk facts() throws TransferException {
        RecoveryPlan.Disk facts = RecoveryPlan.Disk.of(server, content);
        if (facts == null) {
            throw new TransferException("server " + server + " was never a member of an ensemble");
        }
        return new RecoveryPlan.Disk(
                server,
                facts.ensemble(),
                facts.members(),
                facts.isVoting() && !isOldCopy,
                facts.isInDoubt(),
                facts.chosen(),
                facts.lastMillis(),
                facts.undecided());
    }
}
