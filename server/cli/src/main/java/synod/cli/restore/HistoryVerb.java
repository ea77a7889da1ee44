package synod.cli.restore;

import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminException;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.kernel.JsonPart;
import synod.server.json.Json;

/** Implements {@code history}, which shows who has changed a subtree. */
@Command(
        name = "history",
        description = "Shows who changed or deleted the znodes in a subtree, and when.",
        footer = {
            "",
            "Entries are printed oldest first, also for deleted paths. A multi is one entry,",
            "and so are a session's consecutive creates or deletes. The command needs a",
            "token for the admin port. To revert an entry, see undo.",
            "",
            "Examples:",
            "  history /app",
            "  history /app --op delete --author 10.0.0.7 --until 14:05",
            "  history /app/config --each --json",
            "  history / --purge"
        })
public final class HistoryVerb implements Callable<Integer> {
    private static final int MAX_LINES = 100_000;
    private static final int PAGE_LINES = 1_000;
    private static final int COLUMNS = 5;

    /** The lines wait in memory, because the oldest is printed first. */
    private static final int MAX_CHARS = 16 << 20;

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of entries, up to 100000 (50).")
    private int limit = 50;

    @Option(names = "--each", description = "Lists every change separately, without grouping.")
    private boolean isEach;

    @Option(names = "--json", description = "Prints one JSON object per line, with the complete values.")
    private boolean isJson;

    @Option(names = "--since", paramLabel = "TIME", description = "Only changes from this time on, such as 14:05.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Only changes up to this time.")
    private @Nullable String until;

    @Option(names = "--op", paramLabel = "OP", description = HistoryFilter.OP)
    private @Nullable String op;

    @Option(names = "--author", paramLabel = "NAME", description = HistoryFilter.AUTHOR)
    private @Nullable String author;

    @Option(
            names = "--by",
            paramLabel = "TEXT",
            description = "Only changes whose user, address or session contains this text.")
    private @Nullable String by;

    @Option(
            names = "--page",
            paramLabel = "CURSOR",
            description = "Shows older entries, from the cursor that the previous page printed.")
    private @Nullable String page;

    @Option(names = "--purge", description = "Deletes the whole history of all servers. PATH must be /.")
    private boolean isPurged;

    @Option(names = "--admin", paramLabel = "HOST:PORT", description = HistoryServers.ADMIN)
    private @Nullable String address;

    public HistoryVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        return HistoryServers.report(context, this::run);
    }

    private int run() throws IOException, InterruptedException {
        if (limit < 1 || limit > MAX_LINES) {
            throw new UsageException("--limit must be a number from 1 to " + MAX_LINES);
        }
        String root = context.path(path);
        Map<String, String> arguments = filters();
        if (isPurged && (!path.equals("/") || !arguments.isEmpty())) {
            throw new UsageException("--purge deletes the whole history: name the path /, and no filter");
        }
        HistoryServers servers = new HistoryServers(context, address, "history", root);
        return isPurged ? purge(servers) : list(servers, arguments);
    }

    private Map<String, String> filters() {
        if (page != null && !page.matches("0x\\p{XDigit}+-[0-9]+")) {
            throw new UsageException("--page needs the cursor that the previous page has printed, such as 0x2a-1");
        }
        Map<String, String> arguments =
                HistoryFilter.arguments(context, since, until, op, ZonedDateTime.now(ZoneId.systemDefault()));
        HistoryFilter.addAuthor(arguments, author);
        Optional.ofNullable(by).ifPresent(text -> arguments.put("by", text));
        Optional.ofNullable(page).ifPresent(cursor -> arguments.put("before", cursor));
        return arguments;
    }

    private int list(HistoryServers servers, Map<String, String> arguments) throws InterruptedException {
        boolean isFiltered = !arguments.isEmpty();
        long sinceMillis = Long.parseLong(arguments.getOrDefault("since", "-1"));
        arguments.putAll(Map.of(
                "subtree", "true", "group", Boolean.toString(!isEach), "limit", "" + Math.min(limit, PAGE_LINES)));
        HistoryServers.Answer answer = servers.best(
                        arguments,
                        fields -> fields.has("next") || fields.at("sinceMillis").number(Long.MAX_VALUE) <= sinceMillis)
                .accepted();
        List<List<String>> lines = new ArrayList<>();
        for (long chars = 0;
                ;
                answer = servers.send("GET", answer.member(), arguments).accepted()) {
            for (JsonPart change : answer.fields().at("changes").list()) {
                List<String> line = isJson ? List.of(Json.compact(change.value())) : cells(change);
                chars += line.stream().mapToInt(String::length).sum();
                lines.add(line);
            }
            if (!answer.fields().has("next") || lines.size() >= limit || chars > MAX_CHARS) {
                break;
            }
            arguments.put("before", answer.fields().shown("next"));
            arguments.put("limit", "" + Math.min(limit - lines.size(), PAGE_LINES));
        }
        print(lines);
        String rest = lines.isEmpty() && !answer.isOff()
                ? "no " + (isFiltered ? "such " : "") + "change of " + HumanText.inline(path) + " that you may read; "
                : "";
        if (answer.fields().has("next")) {
            rest = "for older changes use --page " + answer.fields().shown("next")
                    + ", or --op, --author and --until; ";
        }
        context.err().line("synod: " + rest + answer.reach());
        return 0;
    }

    private void print(List<List<String>> lines) {
        Collections.reverse(lines);
        if (isJson) {
            lines.forEach(line -> context.out().line(line.get(0)));
        } else if (!lines.isEmpty()) {
            Table table = new Table("TIME", "ZXID", "CHANGE", "PATH", "BY");
            lines.forEach(line -> table.add(line.subList(0, COLUMNS)));
            List<String> rows = table.lines();
            context.out().line(rows.get(0));
            for (int i = 0; i < lines.size(); i++) {
                context.out().line(rows.get(i + 1));
                lines.get(i).stream().skip(COLUMNS).forEach(context.out()::line);
            }
        }
        context.out().flush();
    }

    /** The first server can be behind the others. So it is asked again at the end, with the highest zxid. */
    private int purge(HistoryServers servers) throws InterruptedException {
        JsonPart first = purge(servers, null, "0x0").accepted().fields();
        String zxid = first.shown("zxid");
        List<@Nullable String> purged = new ArrayList<>(Collections.singletonList(null));
        List<String> others = first.at("others").texts();
        for (String member : others) {
            JsonPart answer = purge(servers, member, zxid).fields();
            if (answer.has("code")) {
                context.err().line("synod: server " + member + " keeps its history: " + answer.shown("error"));
            } else {
                zxid = answer.shown("zxid");
                purged.add(member);
            }
        }
        for (String member : purged.subList(0, purged.size() - 1)) {
            purge(servers, member, zxid).accepted();
        }
        if (isJson) {
            context.out()
                    .line(Json.compact(new TreeMap<>(
                            Map.of("zxid", zxid, "purged", purged.size(), "servers", others.size() + 1))));
        } else {
            context.out()
                    .line("purged the history of " + purged.size() + " of " + (others.size() + 1)
                            + " servers, up to zxid " + zxid);
        }
        context.out().flush();
        context.err().line("synod: journals, snapshots and backups can still have old values: see SECURITY.md");
        return purged.size() > others.size() ? 0 : AdminException.FAILED;
    }

    private static HistoryServers.Answer purge(HistoryServers servers, @Nullable String member, String zxid)
            throws InterruptedException {
        return servers.send("POST", member, Map.of("op", "purge", "at", zxid));
    }

    /** Returns the cells of the row, and then the lines below it. */
    private static List<String> cells(JsonPart change) {
        boolean isGroup = change.has("group");
        List<String> cells = new ArrayList<>(List.of(
                HumanText.time(change.number("timeMillis"), ZoneId.systemDefault()),
                change.shown("zxid"),
                kind(change),
                HumanText.inline(isGroup ? change.at("group").shown("within") : change.shown("path")),
                HumanText.inline(author(change))));
        if (change.has("multiSize")) {
            cells.add("    " + change.shown("op") + " " + HumanText.inline(change.shown("path")) + ", and "
                    + HumanText.count(change.number("multiSize") - 1) + " more: see history / --each");
        }
        cells.addAll(ChangeValues.lines(change));
        return cells;
    }

    private static String kind(JsonPart change) {
        if (change.has("multiSize")) {
            return "multi, " + HumanText.count(change.number("multiSize")) + " changes";
        }
        if (!change.has("group")) {
            return change.shown("op");
        }
        String count = HumanText.count(change.at("group").number("count"));
        boolean isUndo = change.at("identities").texts().stream().anyMatch(name -> name.startsWith("restore:undo-"));
        return change.at("group").flag("isRestore")
                ? (isUndo ? "undo, " : "restore, ") + count + " changes"
                : change.shown("op") + " " + count + " znodes";
    }

    static String author(JsonPart change) {
        List<String> words = new ArrayList<>(change.at("identities").texts());
        if (change.has("cause") && !change.is("cause", "request")) {
            words.add(change.shown("cause").replace('_', ' '));
        }
        if (change.has("address")) {
            words.add(change.shown("address"));
        }
        if (change.has("session")) {
            words.add("session " + change.shown("session"));
        }
        return String.join(", ", words);
    }
}
