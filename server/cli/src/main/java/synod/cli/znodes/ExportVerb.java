package synod.cli.znodes;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.tree.Stat;

/** Implements {@code export}, which prints a subtree as text. */
@Command(
        name = "export",
        description = "Prints a znode and all znodes below it as text for import.",
        footer = {
            "",
            "Each line is a JSON object with path, data and access list, sorted by path.",
            "Ephemeral znodes are left out. The command reads one znode after the other;",
            "for the state of one moment, take a backup.",
            "",
            "Examples:",
            "  export /app"
        })
public final class ExportVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "The znode.")
    private String path = "";

    public ExportVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String root = SubtreeUpdate.checkedRoot(path);
        Map<String, Stat> found = new TreeMap<>();
        TreeWalk walk = new TreeWalk(context.client(), new Progress(context, "znodes found"));
        SubtreeUpdate.collect(walk.read(root, Integer.MAX_VALUE), found);
        found.values().removeIf(stat -> stat.ephemeralOwner() != 0);
        Map<String, List<AccessRule>> lists = new TreeMap<>();
        read(found.keySet(), Call::acl, each -> 0, (each, reply) -> lists.put(each, complete(each, reply.acl())));
        read(
                lists.keySet(),
                each -> Call.data(each, false),
                each -> Objects.requireNonNull(found.get(each)).dataLength(),
                (each, reply) -> {
                    List<AccessRule> acl = Objects.requireNonNull(lists.get(each));
                    context.out().line(SubtreeText.line(each, reply.data(), acl));
                });
        return 0;
    }

    /** Refuses a list with hidden password hashes, because its import would lock the owners out. */
    private static List<AccessRule> complete(String path, List<AccessRule> acl) {
        if (acl.stream()
                .anyMatch(rule -> rule.scheme().equals("digest") && rule.id().endsWith(":x"))) {
            throw new UsageException("the access list of " + path + " needs the permission admin: log in with --auth");
        }
        return acl;
    }

    /** Reads znodes in order, without those that were deleted meanwhile. */
    private <T> void read(
            Set<String> paths,
            Function<String, Call<T>> request,
            ToLongFunction<String> replyBytes,
            BiConsumer<String, T> replies)
            throws InterruptedException {
        Pipeline<String, T> pipeline = new Pipeline<>(context.client(), (each, reply, refused) -> {
            if (reply != null) {
                replies.accept(each, reply);
            } else if (refused != null && refused.code() != ServerError.NO_NODE) {
                throw refused;
            }
        });
        for (String each : paths) {
            pipeline.send(each, request.apply(each), replyBytes.applyAsLong(each));
        }
        pipeline.finish();
    }
}
