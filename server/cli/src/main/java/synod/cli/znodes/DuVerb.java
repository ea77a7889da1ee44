package synod.cli.znodes;

import java.util.HashMap;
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
import synod.cli.output.SizeTable;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.server.state.LargestSubtrees;
import synod.tree.Paths;
import synod.tree.Stat;

/** Implements {@code du}, which lists the largest subtrees. */
@Command(
        name = "du",
        description = {
            "Lists the largest subtrees below a znode.",
            "MEMORY estimates the heap that a subtree needs on each server. It counts toward the memory limit. DATA is the"
                    + " length of the values. The command lists the whole subtree, but reads no values.",
            "With an admin token, it includes the subtrees that ACLs protect."
        },
        footer = {"", "Examples:", "  du", "  du /app --depth 1", "  du --limit 100 --json"})
public final class DuVerb implements Callable<Integer> {
    private static final int MAX_LIMIT = 100_000;

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "The znode; default: /, or that of cd.")
    private @Nullable String path;

    @Option(names = "--depth", paramLabel = "N", description = "Lists only subtrees up to N levels below PATH.")
    private int depth = Integer.MAX_VALUE;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of rows (20).")
    private int limit = 20;

    @Option(names = "--json", description = "Prints one JSON object for each row.")
    private boolean isJson;

    public DuVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (depth < 0 || limit < 1 || limit > MAX_LIMIT) {
            throw new UsageException("--depth must be at least 0, and --limit from 1 to " + MAX_LIMIT);
        }
        String znode = context.path(path);
        LargestSubtrees largest = new LargestSubtrees(limit);
        TreeWalk walk = new TreeWalk(context.client(), new Progress(context, "znodes"), TreeWalk.Order.UNSORTED)
                .skippingUnlistable();
        try {
            sum(walk, znode, largest);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_AUTH && printAsAdmin(znode)) {
                return 0;
            }
            throw e;
        }
        long unread = walk.unreadable();
        if ((unread > 0 || walk.hasUnlisted()) && printAsAdmin(znode)) {
            return 0;
        }
        print(largest.finish());
        if (unread > 0) {
            context.out().flush();
            context.err()
                    .line("synod: the sizes leave out " + HumanText.count(unread, "subtree", "subtrees")
                            + " that this session cannot read. Use an admin token or the super user");
        }
        return Math.max(unread > 0 ? FailureHandler.REFUSED : 0, walk.reportUnlisted(context));
    }

    /** Offers the size of each subtree. */
    private void sum(TreeWalk walk, String root, LargestSubtrees largest) throws InterruptedException {
        // The sum of the finished siblings at each depth.
        Map<Integer, LargestSubtrees.Size> finished = new HashMap<>();
        BottomUp.run(walk, root, znode -> {
            Stat stat = znode.stat();
            if (stat != null) {
                LargestSubtrees.Size own = LargestSubtrees.Size.ofZnode(
                        Paths.of(znode.path()), stat.dataLength(), stat.ephemeralOwner() != 0, stat.numChildren() > 0);
                LargestSubtrees.Size below = finished.remove(znode.depth() + 1);
                LargestSubtrees.Size size = below == null ? own : own.plus(below);
                if (znode.depth() <= depth) {
                    largest.offer(size);
                }
                finished.merge(znode.depth(), size, LargestSubtrees.Size::plus);
            }
        });
    }

    private boolean printAsAdmin(String znode) throws InterruptedException {
        List<LargestSubtrees.Size> sizes = AdminSizes.of(context, znode, depth, limit);
        if (sizes != null) {
            print(sizes);
        }
        return sizes != null;
    }

    private void print(List<LargestSubtrees.Size> sizes) {
        if (isJson) {
            sizes.forEach(size -> context.out().line(Json.compact(SizeTable.json(size))));
        } else {
            SizeTable.of(sizes).lines().forEach(context.out()::line);
        }
    }
}
