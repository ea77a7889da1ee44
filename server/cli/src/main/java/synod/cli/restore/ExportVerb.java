package synod.cli.restore;

import java.util.ArrayList;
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
    /** The output waits until it is longer than this, so a small export that fails prints nothing. */
    private static final int HELD_CHARS = 1 << 20;

    private final VerbContext context;
    private final List<String> held = new ArrayList<>();
    private long exportedChars;

    @Parameters(paramLabel = "PATH", description = "Root of the subtree; not /zookeeper.")
    private String path = "";

    public ExportVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String root = context.path(path);
        // The shell can run this object again.
        held.clear();
        exportedChars = 0;
        if (SubtreeUpdate.isLeftOut(context, root, root)) {
            throw new UsageException(root + " belongs to the servers, so import could not write it: take a backup");
        }
        try {
            export(root, new Progress(context, "znodes"));
        } catch (RuntimeException | InterruptedException e) {
            if (exportedChars > HELD_CHARS && !context.out().isClosed()) {
                // Otherwise import --delete would take the file for the whole subtree.
                context.out().line(SubtreeText.INCOMPLETE);
                context.warn("the export is incomplete, and import refuses it");
            }
            throw e;
        }
        held.forEach(context.out()::line);
        if (exportedChars == 0) {
            context.warn(HumanText.inline(root) + " is ephemeral, so the export is empty");
        }
        return 0;
    }

    private void export(String root, Progress progress) throws InterruptedException {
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
                print(SubtreeText.line(each, data.data(), acl, PresentTree.sequence(data.stat())), progress);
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

    private void print(String line, Progress progress) {
        held.add(line);
        exportedChars += line.length();
        if (exportedChars > HELD_CHARS) {
            held.forEach(progress::line);
            held.clear();
        }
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
