package synod.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import synod.feature.migration.SeedCommand;
import synod.feature.migration.StoppedFolder;
import synod.replica.EnsembleSeed;
import synod.server.files.FolderOwner;
import synod.server.files.TransferException;
import synod.service.mirror.state.ShippingState;

/** Implements {@code synod seed}, which writes a snapshot into the data folder of a new server. */
@Command(
        name = "seed",
        description = "Restores a backup into a new server's empty data directory.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Take the backup with synod backup save or /commands/snapshot; this command",
            "verifies it. Seed every voter of the new ensemble with the same backup before",
            "starting any, because other voters cannot join. Observers, and servers added to",
            "an existing ensemble, need no seed: they replicate from the others.",
            "",
            "Zxids jump ahead of those that the old ensemble gave out. If the backup has",
            "mirrors, the new ensemble serves no clients until each has connected. Give all",
            "voters the same options.",
            "",
            "Exit codes: 0 success, 1 the file is damaged or the directory is not empty,",
            "            2 invalid command line.",
            "",
            "Examples:",
            "  curl -fH 'Authorization: Bearer TOKEN' -o backup \\",
            "      http://a:8080/commands/snapshot",
            "  synod seed --from backup --data-dir /var/lib/synod",
            "  synod seed --from /mnt/copy-of-db1 --data-dir /var/lib/synod",
            "  synod seed --from backup --data-dir /data/synod --data-log-dir /log/synod"
        })
public final class SeedVerb implements Callable<Integer> {
    // Picocli sets these before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "FILE",
            description = "Backup file, backup directory (uses the newest), or copy of a dataDir.")
    @SuppressWarnings("NullAway.Init")
    private Path from;

    @Option(
            names = "--from-log-dir",
            paramLabel = "DIR",
            description = "Copy of the matching dataLogDir, if --from is a copy of a dataDir.")
    private @Nullable Path fromJournal;

    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "dataDir of the new server.")
    @SuppressWarnings("NullAway.Init")
    private Path dataDirectory;

    @Option(names = "--data-log-dir", paramLabel = "DIR", description = "dataLogDir of the new server, if it has one.")
    private @Nullable Path journalDirectory;

    @Option(
            names = "--writable",
            description = "Drops the backup's mirrors and fences, which would make the new ensemble read-only.")
    private boolean isWritable;

    @Option(
            names = "--skip-mirror-wait",
            description = "Serves clients without waiting for the backup's mirrors. Use it for a clone, or if you are"
                    + " sure that no mirror was promoted.")
    private boolean skipsMirrorWait;

    @Option(
            names = "--after",
            paramLabel = "ZXID",
            converter = Zxid.class,
            description = "Continues well above this zxid. If the ensemble was restored since the backup, give its"
                    + " last zxid, or else the one that seed printed.")
    private long afterZxid;

    @Override
    public Integer call() {
        EnsembleSeed.Options options = new EnsembleSeed.Options(isWritable, !skipsMirrorWait, afterZxid);
        PrintWriter out = spec.commandLine().getOut();
        Path journal = journalDirectory == null ? dataDirectory : journalDirectory;
        try {
            PrintWriter err = spec.commandLine().getErr();
            Path copied = (fromJournal == null ? from : fromJournal).resolve("synod/journal");
            if (isCopy() && !Files.isDirectory(copied)) {
                throw new TransferException(
                        "there is no directory " + copied + ": name the copy of dataLogDir with --from-log-dir");
            }
            EnsembleSeed seed = isCopy()
                    ? SeedCommand.seed(StoppedFolder.read(from, fromJournal), dataDirectory, journal, options)
                    : SeedCommand.seed(BackupFiles.choose(from, err::println), dataDirectory, journal, options);
            out.printf(
                    "%s now contains %d znodes and %d sessions at zxid 0x%x (seed %016x)%n",
                    dataDirectory, seed.znodes(), seed.sessions(), seed.zxid(), seed.identity());
            out.println("Seed every other voter with the same " + (isCopy() ? "copy" : "file")
                    + " and options before you start any.");
            if (!seed.awaitedMirrors().isEmpty()) {
                out.println(
                        "The new ensemble serves no clients until these mirrors have connected, because one may have"
                                + " been promoted: " + String.join(", ", seed.awaitedMirrors()));
                seed.awaitedMirrors().stream()
                        .filter(ShippingState::isOldSource)
                        .forEach(id -> out.println(id
                                + " stands for the old source, and never connects. If that site has not taken over again, run synod mirror forget "
                                + id + " after the start."));
                out.println("For a clone, delete " + dataDirectory.resolve("synod")
                        + ", and seed every voter with --skip-mirror-wait.");
            }
            seed.readOnly().forEach(reason -> err.println("synod: warning: " + reason));
            if (!seed.readOnly().isEmpty()) {
                err.println("synod: for an ensemble that takes all writes, delete " + dataDirectory.resolve("synod")
                        + ", and seed every voter with --writable");
            }
            FolderOwner.restore(dataDirectory.resolve("synod"));
            FolderOwner.restore(journal.resolve("synod"));
            return ExitCode.OK;
        } catch (IOException e) {
            spec.commandLine().getErr().println("synod: give the new files to the user of the server with chown: " + e);
            return ExitCode.SOFTWARE;
        } catch (SeedCommand.SeedException | TransferException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }

    /** Reads a zxid as the commands print it, or in decimal as ZooKeeper's clients do. */
    static final class Zxid implements ITypeConverter<Long> {
        @Override
        public Long convert(String typed) {
            try {
                if (typed.matches("0x\\p{XDigit}+|[1-9][0-9]*")) {
                    return Long.decode(typed);
                }
            } catch (NumberFormatException e) {
                throw new TypeConversionException(typed + " is too large for a zxid");
            }
            throw new TypeConversionException("a zxid looks like 0x800100000000, unlike " + typed);
        }
    }

    private boolean isCopy() {
        return fromJournal != null || Files.isRegularFile(from.resolve("synod/format"));
    }
}
