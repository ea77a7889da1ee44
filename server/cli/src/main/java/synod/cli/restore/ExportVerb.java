package synod.cli.restore;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.client.AclAdvice;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.znodes.EarlyEnd;
import synod.cli.znodes.Pipeline;
import synod.cli.znodes.Progress;
import synod.cli.znodes.TreeWalk;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.tree.Stat;

/** Implements {@code export}, which prints a subtree as text. */
@Command(
        name = "export",
        description = "Exports a subtree as JSON lines, for import.",
        footer = {
            "",
            "Each line has a znode's path, data, ACL and next sequence number, sorted by",
            "path. Ephemeral znodes are skipped, and an export of / also skips /zookeeper",
            "and /synod (quotas and guards). An export is not a consistent snapshot; for",
            "that, take a backup.",
            "",
            "Examples:",
            "  export /app"
        })
public final class ExportVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Root of the subtree; not /zookeeper.")
    private String path = "";

    public ExportVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String root = context.path(path);
        if (SubtreeUpdate.isLeftOut(context, root, root)) {
            throw new UsageException(root + " belongs to the servers, so import could not write it: take a backup");
        }
        Progress progress = new Progress(context, "znodes");
        ExportOutput output = new ExportOutput(context, progress);
        try (EarlyEnd end = new EarlyEnd(
                        context, () -> output.isPartial() ? "the export is incomplete, and import refuses it" : null);
                output) {
            export(root, progress, output);
            output.finish();
            end.cancel();
        }
        if (output.isEmpty()) {
            context.warn(HumanText.inline(root) + " is ephemeral, so the export is empty");
        }
        return 0;
    }

    private void export(String root, Progress progress, ExportOutput output) throws InterruptedException {
        Map<String, List<AccessRule>> lists = new HashMap<>();
        Pipeline<String, Object> reads = new Pipeline<>(context.client(), (each, reply, refused) -> {
            if (refused != null && refused.code() != ServerError.NO_NODE) {
                throw refused;
            }
            // The reply with the data directly follows that with the ACL.
            List<AccessRule> acl = lists.remove(each);
            if (reply instanceof Call.AccessList list) {
                lists.put(each, complete(each, list.acl()));
            } else if (reply instanceof Call.Data data && acl != null) {
                output.add(SubtreeText.line(each, data.data(), acl, PresentTree.sequence(data.stat())));
            }
        });
        TreeWalk walk = new TreeWalk(context.client(), progress, TreeWalk.Order.BY_PATH);
        walk.run(root, znode -> {
            Stat stat = znode.stat();
            if (context.out().isClosed()) {
                walk.stop();
            } else if (!SubtreeUpdate.isLeftOut(context, root, znode.path())) {
                if (stat == null) {
                    throw PresentTree.cannotRead(context, znode.path());
                }
                if (stat.ephemeralOwner() == 0) {
                    reads.send(znode.path(), Call.acl(znode.path()));
                    reads.send(znode.path(), Call.data(znode.path(), false), stat.dataLength());
                }
            }
        });
        reads.finish();
    }

    /** Refuses a list with hidden password hashes, because its import would lock the owners out. */
    private List<AccessRule> complete(String path, List<AccessRule> acl) {
        if (acl.stream()
                .anyMatch(rule -> rule.scheme().equals("digest") && rule.id().endsWith(":x"))) {
            throw new UsageException("the ACL of " + path + " needs the permission admin: " + AclAdvice.of(context));
        }
        return acl;
    }
}
