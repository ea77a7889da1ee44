package synod.cli.znodes;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.FailureHandler;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.cli.output.Table;
import synod.server.json.Json;
import synod.service.zookeeper.tree.Quota;

/** Implements {@code quota}, which lists, sets and removes the quotas of subtrees. */
@Command(
        name = "quota",
        description = "Lists, sets and removes subtree quotas.",
        footer = {
            "",
            "Exceeding a soft limit logs a warning. A hard limit rejects writes if zoo.cfg",
            "has enforceQuota=true. set leaves unspecified limits unchanged, and -1 removes",
            "a limit. Quotas cannot be nested.",
            "",
            "Examples:",
            "  quota",
            "  quota set /app --count 10000 --hard-bytes 50000000",
            "  quota list /app",
            "  quota remove /app"
        })
public final class QuotaVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), set or remove.")
    private String action = "list";

    @Parameters(index = "1", arity = "0..1", paramLabel = "PATH", description = "The root of the subtree.")
    private @Nullable String path;

    @Option(names = "--count", paramLabel = "N", description = "Soft limit on the znode count, including PATH.")
    private @Nullable Long count;

    @Option(names = "--bytes", paramLabel = "N", description = "Soft limit on the total data size.")
    private @Nullable Long bytes;

    @Option(names = "--hard-count", paramLabel = "N", description = "Hard limit on the znode count.")
    private @Nullable Long hardCount;

    @Option(names = "--hard-bytes", paramLabel = "N", description = "Hard limit on the total data size.")
    private @Nullable Long hardBytes;

    @Option(names = "--json", description = "Prints one JSON object per quota.")
    private boolean isJson;

    public QuotaVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!context.servers().chroot().isEmpty()) {
            throw new UsageException(
                    "quotas are outside the chroot: name the servers without it, and use the whole path");
        }
        boolean hasLimits = count != null || bytes != null || hardCount != null || hardBytes != null;
        if (action.equals("list") && !hasLimits) {
            return list(path == null ? "/" : context.path(path));
        }
        if (action.startsWith("/") && path == null && !hasLimits) {
            return list(context.path(action));
        }
        if (action.equals("set") && path != null && hasLimits) {
            return set(subtree(path));
        }
        if (action.equals("remove") && path != null && !hasLimits) {
            String subtree = subtree(path);
            return new QuotaZnodes(context.client()).remove(subtree)
                    ? 0
                    : refuse(HumanText.inline(subtree) + " has no quota; synod quota lists them");
        }
        throw new UsageException(
                "expected \"list [PATH]\", \"set PATH\" with a limit such as --count N, or \"remove PATH\"");
    }

    private String subtree(String path) {
        String subtree = context.path(path);
        if (subtree.equals("/") || (subtree + "/").matches("/zookeeper/.*|.*/zookeeper_(limits|stats)/.*")) {
            throw new UsageException(
                    "the root and ZooKeeper's own znodes cannot have a quota: choose the subtree of an application");
        }
        return subtree;
    }

    private int set(String subtree) throws IOException, InterruptedException {
        Quota given = merged(new Quota(-1, -1, -1, -1));
        if (Math.min(Math.min(given.count(), given.bytes()), Math.min(given.hardCount(), given.hardBytes())) < -1) {
            throw new UsageException("a limit must be 0 or more, or -1 for none");
        }
        QuotaZnodes quotas = new QuotaZnodes(context.client());
        // A server counts a znode only for the nearest quota, so the outer one would be wrong.
        for (QuotaZnodes.Entry other : quotas.around(subtree)) {
            if (!other.path().equals(subtree)) {
                return refuse(HumanText.inline(other.path()) + " has a quota, and quotas cannot be nested");
            }
        }
        quotas.set(subtree, this::merged);
        list(subtree);
        context.out().flush();
        for (QuotaZnodes.Entry entry : quotas.around(subtree)) {
            new QuotaWarnings(context).check(entry);
        }
        return 0;
    }

    private Quota merged(Quota old) {
        return new Quota(
                count == null ? old.count() : count,
                bytes == null ? old.bytes() : bytes,
                hardCount == null ? old.hardCount() : hardCount,
                hardBytes == null ? old.hardBytes() : hardBytes);
    }

    private int refuse(String reason) {
        return new FailureHandler(context).refuse(reason, isJson);
    }

    private int list(String subtree) throws InterruptedException {
        List<QuotaZnodes.Entry> entries = new QuotaZnodes(context.client()).around(subtree);
        if (isJson) {
            entries.forEach(entry -> context.out().line(json(entry)));
        } else if (entries.isEmpty()) {
            context.err()
                    .line(subtree.equals("/") ? "there are no quotas" : HumanText.inline(subtree) + " has no quota");
        } else {
            Table table = new Table("ZNODES", "SOFT", "HARD", "BYTES", "SOFT", "HARD", "PATH");
            entries.forEach(entry -> table.add(List.of(
                    cell(entry.used().count()),
                    cell(entry.limits().count()),
                    cell(entry.limits().hardCount()),
                    cell(entry.used().bytes()),
                    cell(entry.limits().bytes()),
                    cell(entry.limits().hardBytes()),
                    HumanText.inline(entry.path()))));
            context.out().text(table.text());
        }
        return 0;
    }

    private static String cell(long number) {
        return number < 0 ? "-" : HumanText.count(number);
    }

    private static String json(QuotaZnodes.Entry entry) {
        Map<String, @Nullable Object> object = JsonText.of(entry.path());
        object.put("count", known(entry.used().count()));
        object.put("bytes", known(entry.used().bytes()));
        object.put("softCount", known(entry.limits().count()));
        object.put("softBytes", known(entry.limits().bytes()));
        object.put("hardCount", known(entry.limits().hardCount()));
        object.put("hardBytes", known(entry.limits().hardBytes()));
        return Json.compact(object);
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : Long.valueOf(number);
    }
}
