package synod.cli.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.backup.BackupFiles;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.feature.migration.SavedState;
import synod.kernel.JsonPart;
import synod.server.files.TransferException;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Paths;

/** Implements {@code restore}, which brings back a part of the tree from the history or from a backup. */
@Command(
        name = "restore",
        description = "Brings back a znode and all znodes below it from the history or a backup.",
        footer = {
            "",
            "Without --apply, the command only prints what would change. Afterwards data and",
            "access lists are as they were, later znodes are deleted, and sequential names",
            "continue. Ephemeral znodes and their parents stay. Other clients see each",
            "step. After an interruption, repeat the command. The history needs a token for",
            "the admin port. To restore a whole ensemble, see synod seed.",
            "",
            "Examples:",
            "  restore /app --at '10 minutes ago'",
            "  restore /app --before 0x10000002a --apply",
            "  restore /app --from monday.backup --apply"
        })
public final class RestoreVerb implements Callable<Integer> {
    private static final String MAX_LISTED = "10000";

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "The znode.")
    private String path = "";

    @Option(
            names = "--at",
            paramLabel = "MOMENT",
            description =
                    "A time such as '10 minutes ago', 14:05 or '2030-01-31 14:05:30', or the zxid of the last change to keep.")
    private @Nullable String at;

    @Option(names = "--before", paramLabel = "ZXID", description = "The first change to undo, from synod history.")
    private @Nullable String before;

    @Option(names = "--from", paramLabel = "FILE", description = "A backup, or a folder for its newest backup.")
    private @Nullable Path from;

    @Option(names = "--apply", description = "Changes the znodes.")
    private boolean isApplied;

    @Option(names = "--admin", paramLabel = "HOST:PORT", description = HistoryServers.ADMIN)
    private @Nullable String address;

    public RestoreVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        if (Stream.of(at, before, from).filter(Objects::nonNull).count() != 1) {
            throw new UsageException("name the state to bring back with one of --at, --before and --from");
        }
        String root = SubtreeUpdate.checkedRoot(path);
        if (from != null) {
            Path backup = from;
            return HistoryServers.report(context, () -> fromBackup(root, backup));
        }
        Moment moment = at != null
                ? Moment.parse(at, ZonedDateTime.now(ZoneId.systemDefault()))
                : Moment.before(Objects.requireNonNull(before));
        return HistoryServers.report(context, () -> fromHistory(root, moment));
    }

    private int fromBackup(String root, Path given) throws InterruptedException {
        if (!context.servers().chroot().isEmpty()) {
            throw new UsageException(
                    "a backup has the paths of the whole ensemble: connect without the chroot, and name the full path");
        }
        Map<String, SavedZnode> saved;
        try {
            Path file = BackupFiles.choose(given, context.err()::line);
            saved = SavedZnode.subtree(SavedState.read(file, null).state().tree(), Paths.of(root));
            saved.values().removeIf(SavedZnode::isEphemeral);
            if (saved.isEmpty()) {
                throw new UsageException(file + " has no " + root);
            }
        } catch (TransferException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        if (!new SubtreeUpdate(context).run(root, saved, true, isApplied)) {
            context.out().line(HumanText.inline(root) + " is as in the backup");
        }
        return 0;
    }

    private int fromHistory(String root, Moment moment) throws IOException, InterruptedException {
        HistoryServers servers = new HistoryServers(context, address, "restore", root);
        Map<String, String> arguments = Map.of("at", moment.argument(), "limit", MAX_LISTED);
        HistoryServers.Answer answer = isApplied ? servers.send("POST", null, arguments) : null;
        if (answer == null
                || Set.of("too_early", "too_large", "busy")
                        .contains(answer.fields().shown("code"))) {
            answer = servers.best(arguments, fields -> true).accepted();
            answer = isApplied ? servers.send("POST", answer.member(), arguments) : answer;
        }
        JsonPart plan = answer.accepted().fields();
        List<JsonPart> listed = plan.at("changes").list();
        listed.forEach(change -> context.out().line(change.shown("op") + " " + HumanText.inline(change.shown("path"))));
        long total = plan.number("total");
        if (total > listed.size()) {
            context.out().line("... and " + HumanText.count(total - listed.size()) + " more");
        } else if (total + plan.number("totalKept") == 0) {
            context.out().line(HumanText.inline(root) + " is as at zxid " + plan.shown("zxid"));
        }
        context.out().flush();
        plan.at("kept").list().forEach(kept -> SubtreeUpdate.warn(context, kept.shown("path"), kept.shown("reason")));
        if (total > 0) {
            String counts = plan.at("counts").map().entrySet().stream()
                    .map(count -> count.getValue() + " " + count.getKey())
                    .collect(Collectors.joining(", ", " (", ")"));
            // A time ago would name a later moment in the next command.
            context.err()
                    .line(
                            isApplied
                                    ? "synod: " + HumanText.inline(root) + " is restored to zxid " + plan.shown("zxid")
                                            + counts
                                    : "synod: nothing was changed. To do this" + counts + ", use --at "
                                            + plan.shown("zxid") + " --apply");
        }
        if (!isApplied) {
            context.err().line("synod: " + answer.reach());
        }
        return 0;
    }
}
