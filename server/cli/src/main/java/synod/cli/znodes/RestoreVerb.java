package synod.cli.znodes;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.feature.migration.SavedState;
import synod.server.files.TransferException;

/** Implements {@code restore}, which brings back a part of the tree from a backup. */
@Command(
        name = "restore",
        description = "Brings back a znode and all znodes below it from a backup.",
        footer = {
            "",
            "Without --apply, the command only prints what would change. Afterwards data and",
            "access lists are as in the backup, and later znodes are deleted. Ephemeral",
            "znodes stay as they are. Other clients see each step. To restore a whole",
            "ensemble, see synod seed.",
            "",
            "Examples:",
            "  restore /app --from monday.backup",
            "  restore /app --from monday.backup --apply"
        })
public final class RestoreVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "The znode.")
    private String path = "";

    @Option(names = "--from", required = true, paramLabel = "FILE", description = "The backup.")
    @SuppressWarnings("NullAway.Init")
    private Path from;

    @Option(names = "--apply", description = "Changes the znodes.")
    private boolean isApplied;

    public RestoreVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (!context.servers().chroot().isEmpty()) {
            throw new UsageException(
                    "a backup has the paths of the whole ensemble: connect without the chroot, and name the full path");
        }
        String root = SubtreeUpdate.checkedRoot(path);
        Map<String, SavedTree.Znode> saved;
        try {
            saved = SavedTree.of(SavedState.read(from, null).state().tree(), root);
        } catch (TransferException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        if (saved.isEmpty()) {
            throw new UsageException(from + " has no " + root);
        }
        if (!new SubtreeUpdate(context).run(root, saved, true, isApplied)) {
            context.out().line(HumanText.inline(root) + " is as in the backup");
        }
        return 0;
    }
}
