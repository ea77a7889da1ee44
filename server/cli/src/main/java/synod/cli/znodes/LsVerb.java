package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.AclAdvice;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code ls}, which lists the children of a znode. */
@Command(
        name = "ls",
        description = "Lists the children of a znode in alphabetical order.",
        footer = {
            "",
            "Examples:",
            "  ls /",
            "  ls -l /app                    with sizes, versions and types",
            "  ls --watch /app/members       waits until a child is created or deleted"
        })
public final class LsVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Znode path; default: / or the shell's working znode.")
    private @Nullable String path;

    @Option(
            names = {"-l", "--long"},
            description = "Also prints size, version, number of children and type of each child.")
    private boolean isLong;

    @Option(
            names = {"-w", "--watch"},
            description = "Sets a child watch, which reports the next change.")
    private boolean isWatching;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public LsVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        Client client = context.client();
        Call.Children children = isWatching ? client.watchChildren(znode) : client.children(znode);
        List<String> names = new ArrayList<>(children.names());
        names.sort(null);
        Set<String> unreadable = new TreeSet<>();
        Map<String, Stat> stats = isLong ? stats(client, znode, names, unreadable) : Map.of();
        if (isJson) {
            context.out().line(json(znode, names, children.stat(), stats));
        } else {
            for (String name : names) {
                Stat stat = stats.get(name);
                if (!isLong) {
                    context.out().line(HumanText.inline(name));
                } else if (stat != null) {
                    context.out().line(longLine(name, stat));
                } else if (unreadable.contains(name)) {
                    context.out().line(row("?", "?", "?", name, ServerError.NO_AUTH.apiName()));
                }
            }
        }
        int code = AclAdvice.reportUnreadable(context, "the details", unreadable.size());
        WatchEvents.finish(context, isWatching, isJson);
        return code;
    }

    private String json(String znode, List<String> names, Stat stat, Map<String, Stat> stats) {
        Map<String, @Nullable Object> object = JsonText.of(znode);
        object.put("children", names);
        object.put("stat", JsonText.stat(stat));
        if (isLong) {
            Map<String, Object> all = new TreeMap<>();
            stats.forEach((name, each) -> all.put(name, JsonText.stat(each)));
            object.put("stats", all);
        }
        return Json.compact(object);
    }

    private static String longLine(String name, Stat stat) {
        return row(
                HumanText.size(stat.dataLength()),
                "v" + stat.version(),
                stat.numChildren() == 0 ? "-" : HumanText.count(stat.numChildren()) + "/",
                name,
                HumanText.type(stat));
    }

    private static String row(String size, String version, String children, String name, String type) {
        return String.format(
                java.util.Locale.ROOT,
                "%11s  %-6s %6s  %s  (%s)",
                size,
                version,
                children,
                HumanText.inline(name),
                type);
    }

    /** Reads the Stat of each child. Skips children that were deleted meanwhile, and adds those without read permission to a set. */
    private Map<String, Stat> stats(Client client, String znode, List<String> names, Set<String> unreadable)
            throws InterruptedException {
        Map<String, Stat> stats = new TreeMap<>();
        Progress progress = new Progress(context, "znodes");
        Pipeline<String, Stat> pipeline = new Pipeline<>(client, (name, stat, refused) -> {
            if (stat != null) {
                stats.put(name, stat);
                progress.at(stats.size());
            } else if (refused != null && refused.code() == ServerError.NO_AUTH) {
                unreadable.add(name);
            } else if (refused != null && refused.code() != ServerError.NO_NODE) {
                throw refused;
            }
        });
        for (String name : names) {
            pipeline.send(name, Call.exists(ShellPaths.child(znode, name)));
        }
        pipeline.finish();
        progress.end();
        return stats;
    }
}
