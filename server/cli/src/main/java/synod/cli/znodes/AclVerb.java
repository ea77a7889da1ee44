package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.AclAdvice;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.tree.Acl;
import synod.tree.Stat;

/** Implements {@code acl}, which shows or replaces the access list of a znode. */
@Command(
        name = "acl",
        description = "Prints or replaces the ACL of a znode.",
        footer = {
            "",
            "Permissions are c(reate) and d(elete) for children, r(ead), w(rite) and",
            "a(dmin), or the word all. An ACL covers only its znode: --recursive sets those",
            "of all existing descendants, one by one, like setAcl -R.",
            "",
            "--inherit marks the subtree with the entry synod:inherit:. There, a create that",
            "asks for world:anyone:all gets its parent's ACL. The command lists the znodes",
            "that are open already. A new ACL keeps the mark, unless you add --no-inherit.",
            "",
            "Examples:",
            "  acl /app",
            "  acl /app auth::all world:anyone:r          all for me, read for others",
            "  acl /app ip:10.0.0.0/8:rw digest:bob:qu9X...=:all",
            "  acl --recursive /app auth::all             the whole subtree, only for me",
            "  acl --inherit /app auth::all               also for znodes created later",
            "  acl --version 0 /app world:anyone:r"
        })
public final class AclVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(index = "0", paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Parameters(
            index = "1..*",
            paramLabel = "SCHEME:ID:PERMISSIONS",
            description = "New ACL. Without it, the command prints the current one.")
    private List<String> entries = new ArrayList<>();

    @Option(
            names = "--version",
            paramLabel = "N",
            description = "Expected ACL version (aversion); fails on a mismatch.")
    private int version = -1;

    @Option(
            names = {"-r", "-R", "--recursive"},
            description = "Also replaces the ACLs of all descendants. For /, it skips /zookeeper and /synod.")
    private boolean isRecursive;

    @Option(names = "--inherit", description = "Lets new znodes in the subtree inherit their parent's ACL.")
    private boolean marks;

    @Option(
            names = "--no-inherit",
            description = "Ends that. With --recursive, it also removes the marks of descendants.")
    private boolean unmarks;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public AclVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        if (isRecursive && (entries.isEmpty() || version >= 0)) {
            throw new UsageException("--recursive needs a new ACL, and cannot be combined with --version");
        }
        if (marks && unmarks) {
            throw new UsageException("--inherit cannot be combined with --no-inherit");
        }
        if (entries.isEmpty() && !marks && !unmarks) {
            return show(znode);
        }
        List<AccessRule> acl = ZnodeOptions.parse(entries);
        ZnodeOptions.warnOfPasswords(context, acl);
        // A lagging server could show an older ACL, or miss a mark.
        context.client().call(Call.sync(znode));
        if (entries.isEmpty()) {
            Call.AccessList old = context.client().call(Call.acl(znode));
            return replace(
                    znode,
                    AclMarks.with(old.acl(), marks),
                    version >= 0 ? version : old.stat().aversion());
        }
        boolean isMarked =
                marks || (!unmarks && (acl.contains(AclMarks.MARK) || AclMarks.isOn(context.client(), znode)));
        return replace(znode, AclMarks.with(acl, isMarked), version);
    }

    private int show(String znode) throws InterruptedException {
        if (version >= 0) {
            throw new UsageException("--version needs a new ACL");
        }
        Call.AccessList list = context.client().call(Call.acl(znode));
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            object.put("acl", JsonText.acl(list.acl()));
            object.put("stat", JsonText.stat(list.stat()));
            context.out().line(Json.compact(object));
        } else {
            for (AccessRule rule : list.acl()) {
                context.out().line(HumanText.inline(rule.toString()));
            }
        }
        return 0;
    }

    private int replace(String znode, List<AccessRule> acl, int expected) throws InterruptedException {
        long descendants = isRecursive ? new DescendantAcls(context, znode, acl, !unmarks).replace() : 0;
        Stat stat;
        try {
            stat = context.client().call(Call.setAcl(znode, acl, expected));
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.INVALID_ACL && AclMarks.isOnlyDoubt(context.client(), acl)) {
                context.warn("inherited ACLs need Synod 0.5 with Multi-Paxos, and a finished upgrade"
                        + (marks ? "" : ". Elsewhere, remove the mark with --no-inherit"));
            }
            throw e;
        }
        String marked = unmarks ? AclMarks.above(context.client(), znode) : null;
        if (marked != null) {
            context.warn("new znodes still inherit their ACLs, because " + HumanText.inline(marked) + " has the mark");
        }
        // For the root, this is the usual way to protect it.
        if ((isRecursive || !znode.equals("/"))
                && acl.stream().noneMatch(rule -> (rule.permissions() & Acl.ADMIN) != 0)) {
            context.warn("no entry has the permission admin, so only the super user can change this ACL again");
        }
        if (marks && AclMarks.with(acl, false).equals(AccessRule.OPEN)) {
            context.warn(HumanText.inline(znode) + " is open, so its children will be open too: name a new ACL");
        }
        Map<String, @Nullable Object> object = JsonText.of(znode);
        object.put("stat", JsonText.stat(stat));
        if (isRecursive) {
            object.put("changed", descendants + 1);
        }
        if (!isJson) {
            context.out()
                    .line("ACL of " + HumanText.inline(znode) + ": version " + stat.aversion()
                            + (isRecursive
                                    ? ", and of " + HumanText.count(descendants, "descendant", "descendants")
                                    : "")
                            + (acl.contains(AclMarks.MARK) ? "; new znodes inherit it" : ""));
        }
        int code = marks ? reportOpen(new OpenZnodes(context, znode), object) : 0;
        if (isJson) {
            context.out().line(Json.compact(object));
        }
        return code;
    }

    private int reportOpen(OpenZnodes open, Map<String, @Nullable Object> object) {
        object.put("open", open.listed());
        object.put("totalOpen", open.total());
        if (!isJson) {
            open.listed().forEach(each -> context.out().line("open " + HumanText.inline(each)));
        }
        if (open.total() > 0) {
            context.out().flush();
            context.warn("the subtree has " + HumanText.count(open.total(), "open znode", "open znodes")
                    + ", whose new children are open too: close them with --recursive and an ACL");
        }
        return AclAdvice.reportUnreadable(context, "the children", open.unreadable());
    }
}
