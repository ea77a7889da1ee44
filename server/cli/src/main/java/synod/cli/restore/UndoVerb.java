package synod.cli.restore;

import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminException;
import synod.cli.admin.Consent;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.server.json.Json;

/** Implements {@code undo}, which takes back one action, or the changes of one session. */
@Command(
        name = "undo",
        description = "Reverts a history entry, or one client's changes.",
        footer = {
            "",
            "Without --apply, it only prints a preview. A znode that another client has",
            "changed since is a conflict: it is listed and left alone, and --apply exits",
            "with 1. A multi is reverted atomically or not at all, including its changes",
            "outside PATH. Rerun an interrupted undo. It needs an admin token. For a",
            "point-in-time restore of a whole subtree, see restore.",
            "",
            "Examples:",
            "  undo /app --change 0x100000029",
            "  undo /app --change 0x100000029..0x100000031 --apply",
            "  undo /app --author 10.0.0.7 --since 14:05",
            "  undo / --session 0x7e16c32b00000003 --since '10 minutes ago'"
        })
public final class UndoVerb implements Callable<Integer> {
    private static final String ZXID = "(0x(?!0+\\b)[0-7]?[0-9a-f]{1,15})";
    private static final Pattern RANGE = Pattern.compile(ZXID + "(?:\\.\\." + ZXID + ")?");

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Subtree in which to select changes. May be /.")
    private String path = "";

    @Option(
            names = "--change",
            paramLabel = "ZXID[..ZXID]",
            description = "Zxid of a history entry, or a range. Without --author, --all-authors or --session, a range"
                    + " selects only its first author's changes.")
    private @Nullable String change;

    @Option(names = "--session", paramLabel = "ID", description = "Only this session's changes.")
    private @Nullable String session;

    @Option(names = "--author", paramLabel = "NAME", description = HistoryFilter.AUTHOR)
    private @Nullable String author;

    @Option(names = "--all-authors", description = "The changes of all clients.")
    private boolean isOfAllAuthors;

    @Option(
            names = "--split",
            description = "Undoes the changes of a multi independently, so it may be only partly undone.")
    private boolean splitsMultis;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start time, such as 14:05. Needs --author, --all-authors or --session.")
    private @Nullable String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "End time. Needs --author, --all-authors or --session.")
    private @Nullable String until;

    @Option(names = "--op", paramLabel = "OP", description = HistoryFilter.OP)
    private @Nullable String op;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    @Mixin
    private Consent consent = new Consent();

    @Option(names = "--admin", paramLabel = "HOST:PORT", description = HistoryServers.ADMIN)
    private @Nullable String address;

    public UndoVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        return HistoryServers.report(context, this::run);
    }

    private Map<String, String> arguments() {
        if (change == null ? session == null && author == null && !isOfAllAuthors : since != null || until != null) {
            throw new UsageException(
                    "name the changes with --change ZXID, or with --author NAME, --all-authors or --session ID and perhaps --since and --until");
        }
        Map<String, String> arguments =
                HistoryFilter.arguments(context, since, until, op, ZonedDateTime.now(ZoneId.systemDefault()));
        arguments.put("limit", PlanText.MAX_LISTED);
        if (change != null) {
            Matcher range = RANGE.matcher(change.toLowerCase(Locale.ROOT));
            if (!range.matches()
                    || (range.group(2) != null && Long.decode(range.group(2)) < Long.decode(range.group(1)))) {
                throw new UsageException("--change needs a zxid from synod history, such as 0x10000002a, or a first"
                        + " and a last one, such as 0x10000002a..0x10000002f");
            }
            arguments.put("first", range.group(1));
            if (range.group(2) != null) {
                arguments.put("last", range.group(2));
            }
        }
        if (session != null) {
            if (!session.matches("0x(?!0+$)\\p{XDigit}{1,16}")) {
                throw new UsageException("--session needs an id from synod history, such as 0x7e16c32b00000003");
            }
            arguments.put("session", session);
        }
        if (isOfAllAuthors) {
            if (author != null || session != null) {
                throw new UsageException("--all-authors contradicts --author and --session");
            }
            arguments.put("allAuthors", "true");
        }
        HistoryFilter.addAuthor(arguments, author);
        if (splitsMultis) {
            arguments.put("split", "true");
        }
        return arguments;
    }

    private int run() throws IOException, InterruptedException {
        String root = context.path(path);
        Map<String, String> arguments = arguments();
        HistoryServers servers = new HistoryServers(context, address, "undo", root);
        // The server with the longest history knows most of a session.
        boolean isOpenEnded = change == null && since == null;
        HistoryServers.Answer answer = servers.previewOrApply(consent, arguments, isOpenEnded);
        JsonPart plan = answer.accepted().fields();
        print(root, plan);
        explain(plan);
        if (!consent.isGiven()) {
            PlanText.warnOfMemory(context, "undo", plan);
        }
        context.err().line(result(plan));
        if (isOpenEnded && !plan.is("limitedBy", "start")) {
            context.warn("earlier changes stay, because " + answer.reach());
        }
        return consent.isGiven() && plan.number("totalConflicts") > 0 ? AdminException.FAILED : 0;
    }

    private void print(String root, JsonPart plan) {
        long conflicts = plan.number("totalConflicts");
        if (isJson) {
            context.out().line(Json.compact(PlanText.json(root, consent.isGiven(), plan)));
        } else {
            PlanText.printChanges(context, plan);
            List<JsonPart> listed = plan.at("conflicts").list();
            listed.forEach(each -> context.out()
                    .line(HumanText.inline("conflict " + each.shown("path") + ": " + each.shown("reason"))));
            if (conflicts > listed.size()) {
                context.out().line("... and " + HumanText.count(conflicts - listed.size()) + " more conflicts");
            }
            plan.at("skipped")
                    .list()
                    .forEach(each -> context.out()
                            .line(HumanText.inline("not selected " + each.shown("zxid") + ": " + each.shown("op") + " "
                                    + each.shown("path") + " by " + HistoryVerb.author(each))));
        }
        context.out().flush();
    }

    private void explain(JsonPart plan) {
        listAuthors(plan);
        for (JsonPart action : plan.at("partialActions").list()) {
            context.warn("this covers only " + HumanText.count(action.number("selected")) + " of the "
                    + HumanText.count(action.number("count"))
                    + " changes of one action. To undo all of it, run synod undo "
                    + quoted(HumanText.inline(action.shown("within"))) + " --change " + range(action));
        }
        for (String parent : plan.at("changedAcls").texts()) {
            context.warn("znodes come back below " + HumanText.inline(parent)
                    + ", whose ACL has changed and may no longer protect them. Check it with synod acl");
        }
        if (plan.number("totalSkipped") > 0) {
            context.err()
                    .line("synod: "
                            + HumanText.count(
                                    plan.number("totalSkipped"), "change in this range is", "changes in this range are")
                            + " not selected, and will stay. To include other clients, use --change " + range(plan)
                            + " with --author IDENTITY, --author ADDRESS, or --all-authors"
                            + (op == null && session == null ? "" : ", and omit --op and --session"));
        }
        if (plan.number("multis") > 0 && plan.number("totalConflicts") > 0) {
            context.err()
                    .line(
                            "synod: a multi is undone whole or not at all. If its changes are independent, as in a deleteall,"
                                    + " preview them with " + pinnedOptions(plan) + " --split");
        }
    }

    private void listAuthors(JsonPart plan) {
        for (JsonPart each : plan.at("authors").list()) {
            context.err().line("synod: selected changes by " + HumanText.inline(HistoryVerb.author(each)));
        }
        if (plan.flag("hasMoreAuthors")) {
            context.err().line("synod: selected changes by further authors, which are not listed");
        }
    }

    private static String range(JsonPart plan) {
        return plan.shown("first") + ".." + plan.shown("last");
    }

    private String result(JsonPart plan) {
        long conflicts = plan.number("totalConflicts");
        String stay = conflicts == 0
                ? ""
                : "; " + HumanText.count(conflicts, "conflict stays as it is", "conflicts stay as they are");
        if (plan.number("total") == 0) {
            return "synod: " + (conflicts == 0 ? "nothing to change for " : "cannot undo ") + range(plan) + stay;
        }
        if (!consent.isGiven()) {
            String without = conflicts == 0 ? "" : " and leave " + HumanText.count(conflicts, "conflict", "conflicts");
            return Consent.howToApply(PlanText.counts(plan) + without, pinnedOptions(plan));
        }
        long skipped = plan.number("totalSkipped");
        boolean isPart = skipped > 0 || !plan.at("partialActions").list().isEmpty();
        if (conflicts == 0 && isPart) {
            return "synod: the selected changes in " + range(plan) + " are undone" + PlanText.counts(plan) + "; "
                    + (skipped > 0
                            ? HumanText.count(skipped, "other change stays", "other changes stay")
                            : "they are only a part of an action");
        }
        return "synod: " + range(plan) + (conflicts == 0 ? " is undone" : " is partly undone") + PlanText.counts(plan)
                + stay;
    }

    /** Returns the options that select the previewed changes, and no later ones. */
    private String pinnedOptions(JsonPart plan) {
        // A single zxid names the entry of one author. With its range, --all-authors would add others.
        boolean isRange = change == null || change.contains("..");
        String authors = author != null ? " --author " + quoted(author) : isOfAllAuthors ? " --all-authors" : "";
        return "--change " + range(plan) + (session == null ? "" : " --session " + session)
                + (isRange ? authors : "") + (op == null ? "" : " --op " + op)
                + (splitsMultis ? " --split" : "");
    }

    private static String quoted(String word) {
        return word.matches("[\\w.:@/-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
