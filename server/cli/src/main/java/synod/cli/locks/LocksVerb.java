package synod.cli.locks;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminException;
import synod.cli.client.ChrootPaths;
import synod.cli.client.UsageException;
import synod.client.lock.LockClient;
import synod.client.lock.LockList;
import synod.client.lock.LockServiceException;
import synod.client.tls.TlsConfigurationException;
import synod.tree.Paths;

/** Implements {@code synod locks}, which shows the locks in use. */
@Command(
        name = "locks",
        description = "Shows the locks in use, with their holders and waiters.",
        mixinStandardHelpOptions = true,
        subcommands = {
            NodeVerbs.ListNodes.class,
            NodeVerbs.GetContent.class,
            NodeVerbs.SetContent.class,
            NodeVerbs.DeleteNodes.class,
            LockAclVerb.class,
            KeysVerb.class,
            UsageVerb.class
        },
        footer = {
            "",
            "Lists lock service locks, and the lock and election recipes of Curator, kazoo,",
            "ZooKeeper and Hadoop. Recipes need a token, and --graph omits them. The command",
            "also reports deadlocks. To release a stuck client's locks, see synod expire.",
            "With a chroot, it lists only the recipes below it, because the lock service has",
            "none.",
            "",
            "Exit codes: 0 success, 1 authentication failed or recipes are missing from the",
            "table, 2 invalid command line, 3 no answer from the lock service.",
            "",
            "Examples:",
            "  synod locks",
            "  synod locks --json",
            "  synod locks --recipes /app --json",
            "  synod locks --graph | dot -Tsvg > locks.svg"
        })
public final class LocksVerb implements Callable<Integer> {
    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int NO_ANSWER = 3;

    @Mixin
    private LockServers servers = new LockServers();

    @Option(names = "--json", description = "Prints one JSON object per lock.")
    private boolean isJson;

    @Option(names = "--graph", description = "Prints the wait-for graph for Graphviz.")
    private boolean isGraph;

    @Option(
            names = "--recipes",
            paramLabel = "PATH",
            description = "Shows only the lock and election recipes below this znode.")
    private @Nullable String recipeRoot;

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "Admin port of any server, for recipes. Default: SYNOD_ADMIN, or discovered from --server.")
    private @Nullable String admin;

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private boolean isCut;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try {
            if (recipeRoot != null) {
                printRecipes(recipeRoot, out);
            } else if (isGraph) {
                out.print(WaitForGraph.of(serviceLocks()).dot());
                warn("the graph has only the lock service, and not the locks of Curator and kazoo");
            } else if (!servers.chroot().isEmpty()) {
                printRecipes("/", out);
                warn("the locks of the lock service are not shown, because they are outside the chroot");
            } else {
                printAll(out);
            }
            out.flush();
            return isCut ? AdminException.FAILED : 0;
        } catch (AdminException e) {
            return fail(e.exitCode(), e);
        } catch (IllegalArgumentException | TlsConfigurationException | UsageException e) {
            return fail(USAGE, e);
        } catch (LockServiceException e) {
            return fail(e.reason() == LockServiceException.Reason.NO_LOGIN ? REFUSED : NO_ANSWER, e);
        }
    }

    private LockList serviceLocks() throws InterruptedException {
        try (LockClient client = LockClient.connect(servers.settings("locks", null))) {
            return client.locks();
        }
    }

    private void printRecipes(String root, PrintWriter out) throws InterruptedException {
        if (isGraph || !Paths.isValid(Paths.of(root))) {
            throw new UsageException("--recipes needs the path of a znode, such as /, and has no --graph");
        }
        RecipeLocks found = recipes(root);
        if (isJson) {
            found.json().forEach(out::println);
        } else {
            out.print(
                    found.recipes().isEmpty()
                            ? "No known lock recipe was found in the znodes that you may read.\n"
                            : found.table(System.currentTimeMillis()));
        }
    }

    private RecipeLocks recipes(String root) throws InterruptedException {
        RecipeLocks found =
                RecipeLocks.below(servers.admin(admin), new ChrootPaths(servers.chroot()), root, this::warn);
        if (!found.isComplete()) {
            isCut = true;
            warn("znodes have more than " + RecipeLocks.MAX_RECIPES + " locks: name a subtree with --recipes");
        }
        return found;
    }

    /** An ensemble without a lock port has only recipes. Without a token, the list has only the lock service, and is incomplete. */
    private void printAll(PrintWriter out) throws InterruptedException {
        LockList list = null;
        LockServers.NoLockPortException noPort = null;
        try {
            list = serviceLocks();
        } catch (LockServers.NoLockPortException e) {
            noPort = e;
        }
        RecipeLocks found = null;
        try {
            found = recipes("/");
        } catch (AdminException e) {
            warn("the locks of Curator and kazoo are not shown: " + e.getMessage());
            if (noPort != null) {
                throw noPort;
            }
            // A script that uses only the lock service needs no token.
            isCut = !isJson;
        }
        if (isJson) {
            (list == null ? List.<String>of() : LockText.json(list)).forEach(out::println);
            (found == null ? List.<String>of() : found.json()).forEach(out::println);
        } else {
            out.print(tables(list, found));
        }
    }

    /** @param found null if the recipes are unknown */
    private static String tables(@Nullable LockList list, @Nullable RecipeLocks found) {
        List<String> tables = new ArrayList<>();
        if (list != null && !list.locks().isEmpty()) {
            tables.add(LockText.table(list, System.currentTimeMillis())
                    + WaitForGraph.of(list).deadlockText());
        }
        if (found != null && !found.recipes().isEmpty()) {
            tables.add(found.table(System.currentTimeMillis()));
        }
        String none = found == null ? "No lock is in use at the lock service.\n" : "No lock is in use.\n";
        return tables.isEmpty() ? none : String.join("\n", tables);
    }

    private void warn(@Nullable String message) {
        spec.commandLine().getErr().println("synod: " + message);
    }

    private int fail(int code, Exception failure) {
        warn(failure.getMessage());
        return code;
    }
}
