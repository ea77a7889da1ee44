package synod.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.LossConsent;
import synod.cli.backup.DetachCommand;
import synod.server.files.FolderOwner;

/** Implements {@code synod detach}, which turns a stopped voter into a single server. */
@Command(
        name = "detach",
        description = "Turns a stopped voter into a standalone server if the others are lost.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Keeps the data on this server's disk, so writes that reached only the other",
            "servers are lost. Without --apply, it only describes the possible data loss and",
            "prints the confirmation code.",
            "",
            "Afterwards, remove the server.N entries from zoo.cfg and start the server. To",
            "rebuild an ensemble, take a backup and seed every voter with it. See",
            "docs/operate/backup.md.",
            "",
            "Exit codes: 0 success, 1 nothing was changed, 2 invalid command line.",
            "",
            "Examples:",
            "  synod detach --data-dir /var/lib/synod",
            "  synod detach --data-dir /var/lib/synod --apply 5f0c91ab"
        })
final class DetachVerb implements Callable<Integer> {
    // Picocli sets these before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "dataDir of the server.")
    @SuppressWarnings("NullAway.Init")
    private Path dataDirectory;

    @Option(names = "--data-log-dir", paramLabel = "DIR", description = "dataLogDir of the server, if it has one.")
    private @Nullable Path journalDirectory;

    @Mixin
    private LossConsent consent = new LossConsent();

    @Override
    public Integer call() {
        Path journal = journalDirectory == null ? dataDirectory : journalDirectory;
        try {
            spec.commandLine().getOut().println(DetachCommand.detach(dataDirectory, journal, consent.code()));
            FolderOwner.restore(dataDirectory.resolve("synod"));
            FolderOwner.restore(journal.resolve("synod"));
            return ExitCode.OK;
        } catch (IOException e) {
            spec.commandLine().getErr().println("synod: give the new files to the user of the server with chown: " + e);
            return ExitCode.SOFTWARE;
        } catch (DetachCommand.DetachmentException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return ExitCode.SOFTWARE;
        }
    }
}
