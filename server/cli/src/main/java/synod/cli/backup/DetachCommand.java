package synod.cli.backup;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.feature.migration.StoppedFolder;
import synod.journal.DiskFailureException;
import synod.journal.JournalSettings;
import synod.journal.UnusableFormatException;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.Detachment;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.disk.FileDisk;
import synod.server.files.TransferException;

/** Command that turns a stopped voter into a server alone, after the disks of a majority of its ensemble were lost. */
public final class DetachCommand {
    private static final int MAX_BODY_BYTES = 256 << 20;

    private DetachCommand() {}

    /** Thrown if the folder was not changed. The message has the reason and the next step. */
    public static final class DetachmentException extends Exception {
        private static final long serialVersionUID = 1L;

        private DetachmentException(String message) {
            super(message);
        }
    }

    /**
     * Detaches the server if the caller accepts the loss of data.
     *
     * @param dataDirectory the server's {@code dataDir}
     * @param journalDirectory the server's {@code dataLogDir}, or {@code dataDir} if there is none
     * @param code the code from the message of an earlier {@link DetachmentException}; null to get the code and a
     *     description of the loss
     * @return a sentence about the result
     * @throws DetachmentException if the code is missing or wrong, or if the folder does not belong to a stopped voter
     */
    public static String detach(Path dataDirectory, Path journalDirectory, @Nullable String code)
            throws DetachmentException {
        if (!Files.exists(dataDirectory.resolve("synod").resolve("format"))) {
            throw new DetachmentException(dataDirectory + " is not the data directory of a server");
        }
        if (!Files.isDirectory(journalDirectory.resolve("synod").resolve("journal"))) {
            throw new DetachmentException("there is no journal in " + journalDirectory
                    + ": give the dataLogDir of the server's zoo.cfg with --data-log-dir");
        }
        JournalSettings defaults = JournalSettings.defaults();
        JournalSettings settings = new JournalSettings(
                defaults.segmentBytes(), defaults.bufferBytes(), MAX_BODY_BYTES, defaults.identity());
        try (DataFolder folder = DataFolder.open(dataDirectory, journalDirectory, null);
                FileDisk disk = FileDisk.open(folder.journal());
                FileDisk snapshots = FileDisk.open(folder.snapshots());
                Detachment detachment = Detachment.open(disk, settings, folder.server())) {
            int server = folder.server().value();
            if (!detachment.code().equals(code)) {
                throw new DetachmentException(cost(server, detachment));
            }
            detachment.detach(
                    StoppedFolder.readLocked(new DataPaths(dataDirectory, journalDirectory))
                            .content(),
                    snapshots);
            return "server " + server + " is standalone now, with its data up to slot " + detachment.lastAccepted();
        } catch (TransferException
                | DataFolderException
                | UnusableFormatException
                | UnusableStateException
                | DiskFailureException e) {
            throw new DetachmentException(String.valueOf(e.getMessage()));
        }
    }

    private static String cost(int server, Detachment detachment) {
        return """
                nothing was changed. This is server %d of the voters %s, with data up to slot %d.
                As a standalone server it keeps that data. Writes that only the other servers have are LOST, even if clients got a
                success reply. It can never join the other servers again.
                Its zxids jump ahead, and all sessions expire. If it has mirrors, it serves no clients until they have connected.
                Its cluster id changes, so all issued admin tokens end. Token files and revocations stay: create an admin token with
                synod token create if the file has none, and issue the others again.
                Do this only if the disks of a majority of the voters are lost for good, and copy the directory first.
                To do it, repeat the command with --apply %4$s, or its alias --accept-loss %4$s""".formatted(server, detachment.voters(), detachment.lastAccepted(), detachment.code());
    }
}
