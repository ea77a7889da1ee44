package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.AclAdvice;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.ServerError;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code tree}, which draws the znodes below a znode. */
@Command(
        name = "tree",
        description = "Prints a subtree as a tree diagram.",
        footer = {
            "",
            "Examples:",
            "  tree /app",
            "  tree --depth 2 /              two levels, with the number of children",
            "  tree --max-children 10 /app   at most 10 children of each znode",
            "  tree --json /app"
        })
public final class TreeVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Root of the subtree; default: / or the shell's working znode.")
    private @Nullable String path;

    @Option(
            names = {"-d", "--depth"},
            paramLabel = "N",
            description = "Number of levels; default: all.")
    private int depth = Integer.MAX_VALUE;

    @Option(
            names = "--max-children",
            paramLabel = "N",
            description = "Maximum number of children to draw for each znode (${DEFAULT-VALUE}).",
            defaultValue = "100")
    private int maxChildren = 100;

    @Option(names = "--json", description = "Prints one JSON object, with all children.")
    private boolean isJson;

    public TreeVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (depth < 0 || maxChildren < 1) {
            throw new UsageException("--depth must be at least 0, and --max-children at least 1");
        }
        String znode = context.path(path);
        TreeWalk walk = new TreeWalk(context.client(), new Progress(context, "znodes"), TreeWalk.Order.BY_NAME, depth)
                .skippingUnlistable();
        // The shown ancestors of the visited znode.
        List<Branch> open = new ArrayList<>();
        walk.run(znode, each -> add(each, open));
        Branch root = open.get(0);
        if (isJson) {
            context.out().line(Json.compact(json(root)));
        } else {
            context.out().line(HumanText.inline(znode) + details(root));
            draw(root, "");
            context.out().line("");
            context.out().line(HumanText.count(walk.visited(), "znode", "znodes"));
        }
        return Math.max(
                AclAdvice.reportUnreadable(context, "the children", walk.unreadable()), walk.reportUnlisted(context));
    }

    /** A znode that the result shows. */
    private static final class Branch {
        final TreeWalk.Znode znode;
        final List<Branch> children = new ArrayList<>();
        int omittedChildren;

        Branch(TreeWalk.Znode znode) {
            this.znode = znode;
        }
    }

    /** Keeps a znode only if the result shows it. */
    private void add(TreeWalk.Znode znode, List<Branch> open) {
        if (znode.depth() > open.size()) {
            return;
        }
        open.subList(znode.depth(), open.size()).clear();
        Branch branch = new Branch(znode);
        if (!open.isEmpty()) {
            Branch parent = open.get(open.size() - 1);
            if (!isJson && parent.children.size() == maxChildren) {
                parent.omittedChildren++;
                return;
            }
            parent.children.add(branch);
        }
        open.add(branch);
    }

    private static Map<String, @Nullable Object> json(Branch branch) {
        Map<String, @Nullable Object> object = JsonText.of(branch.znode.path());
        Stat stat = branch.znode.stat();
        ServerError refusal = branch.znode.refusal();
        if (refusal != null) {
            object.put("error", refusal.apiName());
        }
        object.put("stat", stat == null ? null : JsonText.stat(stat));
        object.put("children", branch.children.stream().map(TreeVerb::json).toList());
        return object;
    }

    private void draw(Branch branch, String indent) {
        for (int i = 0; i < branch.children.size(); i++) {
            Branch child = branch.children.get(i);
            boolean isLast = i == branch.children.size() - 1 && branch.omittedChildren == 0;
            context.out()
                    .line(indent
                            + (isLast ? "└── " : "├── ")
                            + HumanText.inline(ShellPaths.name(child.znode.path()))
                            + details(child));
            draw(child, indent + (isLast ? "    " : "│   "));
        }
        if (branch.omittedChildren > 0) {
            context.out().line(indent + "└── ... and " + HumanText.count(branch.omittedChildren) + " more");
        }
    }

    private static String details(Branch branch) {
        Stat stat = branch.znode.stat();
        if (stat == null) {
            return "  (" + Objects.requireNonNull(branch.znode.refusal()).apiName() + ")";
        }
        List<String> parts = new ArrayList<>();
        if (stat.dataLength() > 0) {
            parts.add(HumanText.size(stat.dataLength()));
        }
        if (stat.numChildren() > 0 && branch.children.isEmpty()) {
            parts.add(HumanText.count(stat.numChildren(), "child", "children"));
        }
        if (stat.ephemeralOwner() != 0) {
            parts.add("ephemeral");
        }
        return parts.isEmpty() ? "" : "  (" + String.join(", ", parts) + ")";
    }
}
