package synod.cli.restore;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.kernel.Json;
import synod.kernel.JsonPart;

/** Implements {@code history}, which shows who has changed a subtree. */
@Command(
        name = "history",
        description = "Shows who changed a znode or the znodes below it, and when.",
        footer = {
            "",
            "The znode may be deleted. The newest change comes last. Creates or deletes of",
            "one session in a row share a line, with the zxid of the first. The command uses",
            "the admin port, so it needs a token. To undo a change, see restore.",
            "",
            "Examples:",
            "  history /app",
            "  history /app/config --each --json"
        })
public final class HistoryVerb implements Callable<Integer> {
    private static final int MAX_LINES = 1_000;

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "The znode.")
    private String path = "";

    @Option(names = "--limit", paramLabel = "N", description = "Number of lines, up to 1000 (50).")
    private int limit = 50;

    @Option(names = "--each", description = "Prints a line for each znode.")
    private boolean isEach;

    @Option(names = "--json", description = "Prints one JSON object per line, with old and new values.")
    private boolean isJson;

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
        Map<String, String> arguments =
                Map.of("subtree", "true", "group", Boolean.toString(!isEach), "limit", Integer.toString(limit));
        HistoryServers.Answer answer = new HistoryServers(context, address, "history", ShellPaths.checked(path))
                .best(arguments, fields -> fields.has("next"))
                .accepted();
        List<JsonPart> changes = new ArrayList<>(answer.fields().at("changes").list());
        Collections.reverse(changes);
        if (isJson) {
            changes.forEach(change -> context.out().line(Json.compact(change.value())));
        } else if (!changes.isEmpty()) {
            Table table = new Table("TIME", "ZXID", "CHANGE", "PATH", "BY");
            changes.forEach(change -> table.add(cells(change)));
            table.lines().forEach(context.out()::line);
        }
        context.out().flush();
        String rest = changes.isEmpty() ? "no change of " + HumanText.inline(path) + " that you may read; " : "";
        context.err()
                .line("synod: " + (answer.fields().has("next") ? "for older changes raise --limit; " : rest)
                        + answer.reach());
        return 0;
    }

    private static List<String> cells(JsonPart change) {
        boolean isGroup = change.has("group");
        return List.of(
                HumanText.time(change.number("timeMillis"), ZoneId.systemDefault()),
                change.shown("zxid"),
                change.shown("op")
                        + (isGroup ? " " + HumanText.count(change.at("group").number("count")) + " znodes" : ""),
                HumanText.inline(isGroup ? change.at("group").shown("within") : change.shown("path")),
                HumanText.inline(author(change)));
    }

    private static String author(JsonPart change) {
        List<String> words = new ArrayList<>(change.at("identities").texts());
        if (!change.is("cause", "request")) {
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
