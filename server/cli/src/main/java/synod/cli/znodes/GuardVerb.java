package synod.cli.znodes;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.GuardList;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.CreateOptions;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.service.zookeeper.tree.Guards;
import synod.service.zookeeper.tree.LimitPaths;
import synod.tree.Paths;

/** Implements {@code guard}, which lists, adds and removes guards of subtrees. */
@Command(
        name = "guard",
        description = "Restricts writes in a subtree to the holder of a lock (fencing).",
        footer = {
            "",
            "Every write in a guarded subtree must be in a multi that checks the lock's",
            "fence znode; see synod lock --help. Only the super user may add or remove",
            "guards.",
            "",
            "Examples:",
            "  guard",
            "  guard add /app/report --lock jobs/report",
            "  guard remove /app/report"
        })
public final class GuardVerb implements Callable<Integer> {
    private static final List<AccessRule> READABLE = List.of(AccessRule.parse("world:anyone:r"));

    private final VerbContext context;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), add or remove.")
    private String action = "list";

    @Parameters(index = "1", arity = "0..1", paramLabel = "PATH", description = "The root of the subtree.")
    private @Nullable String path;

    @Option(names = "--lock", paramLabel = "NAME", description = "The lock, for add.")
    private @Nullable String lock;

    @Option(names = "--json", description = "Prints one JSON object per guard.")
    private boolean isJson;

    public GuardVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        context.requireNoChroot("guards belong to the whole ensemble");
        try {
            if (action.equals("list") && path == null && lock == null) {
                Map<String, String> guards = GuardList.of(context.client());
                guards.forEach(this::print);
                if (guards.isEmpty()) {
                    context.err().line("there are no guards");
                }
            } else if (action.equals("add") && path != null && lock != null) {
                add(context.path(path), lock.startsWith("/") ? lock.replaceFirst("^/ls/[^/]+", "") : "/" + lock);
            } else if (action.equals("remove") && path != null && lock == null) {
                String removed = znode(context.path(path));
                context.client().call(Call.delete(removed, -1));
                print(context.path(path), null);
            } else {
                throw new UsageException("expected \"list\", \"add PATH --lock NAME\" or \"remove PATH\"");
            }
            return 0;
        } catch (ServerErrorException e) {
            context.err()
                    .line(
                            switch (e.code()) {
                                case NO_AUTH -> "this needs the super user: use --auth, or addauth in the shell";
                                case NODE_EXISTS -> path + " has a guard already; remove it first";
                                case NO_NODE -> path + " has no guard; synod guard lists them";
                                default -> throw e;
                            });
            return 1;
        }
    }

    private static String znode(String subtree) {
        String znode = GuardList.ROOT + "/" + LimitPaths.encode(subtree.substring(1));
        if (Guards.subject(Paths.of(znode)) == null) {
            throw new UsageException("the root and /synod cannot be guarded: choose the subtree of an application");
        }
        return znode;
    }

    private void add(String subtree, String name) throws InterruptedException {
        String znode = znode(subtree);
        byte[] data = ShellPaths.checked(name).getBytes(StandardCharsets.UTF_8);
        for (String parent : List.of(ShellPaths.parent(GuardList.ROOT), GuardList.ROOT)) {
            try {
                context.client().call(Call.create(parent, new byte[0], READABLE, CreateOptions.PERSISTENT));
            } catch (ServerErrorException e) {
                if (e.code() != ServerError.NODE_EXISTS) {
                    throw e;
                }
            }
        }
        context.client().call(Call.create(znode, data, READABLE, CreateOptions.PERSISTENT));
        print(subtree, name);
    }

    private void print(String subtree, @Nullable String name) {
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(subtree);
            object.put("lock", name);
            context.out().line(Json.compact(object));
        } else {
            context.out()
                    .line(HumanText.inline(subtree)
                            + (name == null ? " has no guard now" : " needs the lock " + HumanText.inline(name)));
        }
    }
}
