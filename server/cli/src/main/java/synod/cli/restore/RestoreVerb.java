package synod.cli.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminException;
import synod.cli.admin.Consent;
import synod.cli.backup.BackupFiles;
import synod.cli.client.ServerPorts;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Client;
import synod.client.Servers;
import synod.feature.migration.SavedZnodes;
import synod.kernel.JsonPart;
import synod.replica.wire.peer.ClusterId;
import synod.server.files.TransferException;
import synod.server.json.Json;
import synod.service.zookeeper.restore.KeptZnode;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Paths;

/** Implements {@code restore}, which brings back a part of the tree from the history or from a backup. */
@Command(
        name = "restore",
        description = "Restores a subtree to a point in time, from the history or a backup.",
        footer = {
            "",
            "Without --apply, it only prints a preview. It restores data, ACLs and sequence",
            "counters, and deletes newer znodes, except ephemeral ones and their parents. A",
            "restore is not atomic: Ctrl-C cancels it, and rerunning completes it. The",
            "history needs a token for the admin port. To revert only one client's changes,",
            "see undo. To restore a whole ensemble, see synod seed.",
            "",
            "Examples:",
            "  restore /app --at '10 minutes ago'",
            "  restore /app --at 0x100000029 --seen 0x100000031 --apply",
            "  restore /app --from monday.backup --apply"
        })
public final class RestoreVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Option(
            names = "--at",
            paramLabel = "MOMENT",
            description =
                    "A time such as '10 minutes ago', 14:05 or '2030-01-31 14:05:30', or the zxid of the last change to keep.")
    private @Nullable String at;

    @Option(
            names = "--before",
            paramLabel = "MOMENT",
            description = "The zxid or the time of the first change to undo, from synod history.")
    private @Nullable String before;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description = "Backup file, or a directory (uses this ensemble's newest backup).")
    private @Nullable Path from;

    @Option(names = "--seen", paramLabel = "CODE", description = SubtreeUpdate.SEEN)
    private @Nullable String seen;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    @Mixin
    private Consent consent = new Consent();

    @Option(names = "--cancel", description = "Cancels a running undo of PATH, or a restore from the history.")
    private boolean isCancelled;

    @Option(names = "--admin", paramLabel = "HOST:PORT", description = HistoryServers.ADMIN)
    private @Nullable String address;

    public RestoreVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        if (isCancelled) {
            if (consent.isGiven()
                    || consent.isDryRun()
                    || isJson
                    || Stream.of(at, before, from, seen).anyMatch(Objects::nonNull)) {
                throw new UsageException("--cancel takes only PATH");
            }
            return HistoryServers.report(
                    context, () -> new HistoryServers(context, address, "restore", context.path(path)).cancelAll());
        }
        if (Stream.of(at, before, from).filter(Objects::nonNull).count() != 1) {
            throw new UsageException("name the state to bring back with one of --at, --before and --from");
        }
        String root = SubtreeUpdate.checkedRoot(context.path(path));
        if (from != null) {
            Path backup = from;
            return HistoryServers.report(context, () -> fromBackup(root, backup));
        }
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        Moment moment = at != null
                ? Moment.parse("--at", at, now)
                : Moment.parse("--before", Objects.requireNonNull(before), now);
        return HistoryServers.report(context, () -> fromHistory(root, moment));
    }

    private int fromBackup(String root, Path given) throws InterruptedException {
        context.requireNoChroot("a backup has the paths of the whole ensemble");
        if (address != null) {
            context.warn("--admin has no effect with --from: the writes go to --server");
        }
        SubtreeUpdate update = new SubtreeUpdate(context, seen, isJson);
        Map<String, SavedZnode> saved;
        try {
            Path file = BackupFiles.chooseFor(runningCluster(given), given, context.err()::line);
            saved = SavedZnodes.subtree(file, Paths.of(root), context::warn);
            saved.values().removeIf(SavedZnode::isEphemeral);
            if (saved.isEmpty()) {
                throw new UsageException(file + " has no " + root);
            }
        } catch (TransferException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        if (!update.run(root, saved, true, consent.isGiven()) && !isJson) {
            context.out().line(HumanText.inline(root) + " is as in the backup");
        }
        return 0;
    }

    /** Asks the server of the session, because the names in a connect string need not belong to one ensemble. */
    private ClusterId runningCluster(Path given) throws InterruptedException {
        Client client = context.client();
        Servers.Address server = client.server();
        try {
            ServerPorts ports =
                    server == null ? null : ServerPorts.ask(server, client.transport(), context.replyTimeoutMillis());
            return ports == null ? ClusterId.UNKNOWN : ports.cluster();
        } catch (IOException e) {
            context.warn("cannot ask " + server + " whether " + given + " is of its ensemble: " + e.getMessage());
            return ClusterId.UNKNOWN;
        }
    }

    private Map<String, String> arguments(Moment moment) {
        Map<String, String> arguments = new HashMap<>(Map.of("limit", PlanText.MAX_LISTED));
        if (before == null) {
            arguments.put("at", moment.argument());
        } else if (moment.millis().isEmpty() && Long.decode(moment.argument()) == 0) {
            throw new UsageException("--before needs a zxid from synod history, such as 0x10000002a");
        } else {
            arguments.put("before", moment.argument());
        }
        if (seen != null) {
            arguments.put("seen", JsonText.hex(Moment.seen(seen)));
        }
        return arguments;
    }

    private int fromHistory(String root, Moment moment) throws IOException, InterruptedException {
        Map<String, String> arguments = arguments(moment);
        HistoryServers servers = new HistoryServers(context, address, "restore", root);
        moment.millis()
                .ifPresent(millis ->
                        context.err().line("synod: the state " + (before == null ? "at " : "before ") + time(millis)));
        context.err().flush();
        HistoryServers.Answer answer = servers.previewOrApply(consent, arguments, false);
        JsonPart plan = answer.fields();
        if (!answer.isRefused()) {
            print(root, plan, moment);
        }
        if (plan.has("splits")) {
            JsonPart action = plan.at("splits");
            context.err()
                    .line("synod: warning: this " + (moment.millis().isPresent() ? "time" : "zxid")
                            + " is inside an action of one client, so its first "
                            + (action.number("count") == 1 ? "change" : action.number("count") + " changes")
                            + " (" + action.shown("op") + ", from " + time(action.number("timeMillis"))
                            + ") will not be undone. To undo all of it, use --before " + action.shown("zxid"));
        }
        answer.accepted();
        if (!consent.isGiven()) {
            context.err().line("synod: " + answer.reach());
        } else if (!isComplete(plan)) {
            throw new AdminException(
                    AdminException.FAILED, "the result is incomplete, because ephemeral znodes are in the way");
        }
        return 0;
    }

    /** A newer parent of ephemeral znodes is meant to stay. Any other znode that stays lacks its earlier state, as an unlisted one may. */
    private static boolean isComplete(JsonPart plan) {
        return plan.number("totalKept")
                == plan.at("kept").list().stream()
                        .filter(kept -> kept.is("reason", KeptZnode.NEWER))
                        .count();
    }

    private static String time(long millis) {
        return HumanText.time(millis, ZoneId.systemDefault());
    }

    private void print(String root, JsonPart plan, Moment moment) {
        long total = plan.number("total");
        if (isJson) {
            Map<String, @Nullable Object> fields = PlanText.json(root, consent.isGiven(), plan);
            moment.millis().ifPresent(millis -> fields.put("timeMillis", millis));
            context.out().line(Json.compact(fields));
        } else {
            PlanText.printChanges(context, plan);
            if (total + plan.number("totalKept") == 0) {
                context.out().line(HumanText.inline(root) + " is as at zxid " + plan.shown("zxid"));
            }
        }
        context.out().flush();
        plan.at("kept").list().forEach(kept -> SubtreeUpdate.warn(context, kept.shown("path"), kept.shown("reason")));
        if (total == 0) {
            return;
        }
        if (plan.flag("deletesRoot")) {
            context.err().line("synod: " + HumanText.inline(root) + " did not exist then, so the restore deletes it");
        }
        if (!consent.isGiven()) {
            PlanText.warnOfMemory(context, "restore", plan);
        }
        String counts = PlanText.counts(plan);
        // A time ago would name a later moment in the next command.
        context.err()
                .line(
                        consent.isGiven()
                                ? "synod: " + HumanText.inline(root) + (isComplete(plan) ? " is" : " is partly")
                                        + " restored to zxid " + plan.shown("zxid") + counts
                                : Consent.howToApply(
                                        counts,
                                        "--at " + plan.shown("zxid")
                                                + (plan.has("seen") ? " --seen " + plan.shown("seen") : "")));
    }
}
