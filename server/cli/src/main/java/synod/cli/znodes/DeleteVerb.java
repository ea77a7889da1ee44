package synod.cli.znodes;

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
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.service.zookeeper.tree.SubtreeDeletion;
import synod.tree.Stat;

/** Implements {@code delete}, which deletes a znode, optionally with all znodes below it. */
@Command(
        name = "delete",
        description = "Deletes a znode.",
        footer = {
            "",
            "A recursive delete of up to 20,000 znodes is atomic if the server supports it",
            "and you may delete them all. Otherwise znodes are deleted one by one, and those",
            "that cannot be deleted remain.",
            "",
            "Examples:",
            "  delete /app/old",
            "  delete --version 3 /app/config       only if the data has this version",
            "  delete --recursive --dry-run /app    only lists the znodes",
            "  delete --recursive /app"
        })
public final class DeleteVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Option(names = "--version", paramLabel = "N", description = "Expected data version; fails on a mismatch.")
    private int version = -1;

    @Option(
            names = {"-r", "--recursive"},
            description = "Also deletes all descendants.")
    private boolean isRecursive;

    @Option(names = "--dry-run", description = "With --recursive: only lists the znodes.")
    private boolean isDryRun;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public DeleteVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        if (isRecursive && version >= 0) {
            throw new UsageException("--version cannot be combined with --recursive");
        }
        if (isDryRun && !isRecursive) {
            throw new UsageException("--dry-run needs --recursive");
        }
        if ((znode.equals("/") || znode.equals("/zookeeper"))
                && context.servers().chroot().isEmpty()) {
            throw new UsageException(znode + " belongs to the server and cannot be deleted");
        }
        if (isDryRun && isJson) {
            context.warn("--dry-run prints one path on each line, and no JSON");
        }
        Client client = context.client();
        if (isDryRun) {
            return list(client, znode);
        }
        long deleted = isRecursive ? deleteAtOnce(client, znode) : 0;
        if (!isRecursive) {
            client.call(Call.delete(znode, version));
            deleted = 1;
        } else if (deleted == 0) {
            deleted = deleteEach(client, znode);
        }
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            object.put("deleted", deleted);
            context.out().line(Json.compact(object));
        } else {
            String more = deleted == 1 ? "" : ", " + HumanText.count(deleted) + " znodes";
            context.out().line("deleted " + HumanText.inline(znode) + more);
        }
        return 0;
    }

    private int list(Client client, String root) throws InterruptedException {
        Progress progress = new Progress(context, "znodes found");
        TreeWalk walk = new TreeWalk(client, progress, TreeWalk.Order.BY_NAME);
        try (EarlyEnd end = new EarlyEnd(context, walk::earlyEndWarning)) {
            BottomUp.run(walk, root, znode -> progress.line(HumanText.inline(znode.path())));
            end.cancel();
        }
        return AclAdvice.reportUnreadable(context, "the children", walk.unreadable());
    }

    /** Deletes a subtree in one transaction, and returns its size. Returns 0 if it must be deleted znode by znode. */
    private int deleteAtOnce(Client client, String znode) throws InterruptedException {
        if (!client.supports(Call.deleteRecursive(znode, 1))) {
            return 0;
        }
        try {
            if (client.call(Call.count(znode)) >= SubtreeDeletion.MAX_ZNODES) {
                return 0;
            }
            TreeWalk walk = new TreeWalk(client, new Progress(context, "znodes found"), TreeWalk.Order.UNSORTED);
            @Nullable Stat[] seen = {null};
            walk.run(znode, each -> seen[0] = each.depth() == 0 ? each.stat() : seen[0]);
            // The reply to the delete has no number. With this limit, it deletes no more znodes than the command
            // reports, and no subtree that the session may not read.
            int size = Math.toIntExact(walk.visited() - walk.unreadable());
            Pipeline<String, Object> deletion = new Pipeline<>(client, (root, done, refused) -> {
                if (refused != null) {
                    throw refused;
                }
            });
            deletion.confirming(root -> Pipeline.outcomeOfDelete(client, root, seen[0]));
            deletion.send(znode, Call.deleteRecursive(znode, size));
            deletion.finish();
            return size;
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NOT_EMPTY || e.code() == ServerError.NO_AUTH) {
                return 0;
            }
            throw e;
        }
    }

    /** Deletes znodes during the walk. The server executes the requests of a session in order, so children go first. */
    private long deleteEach(Client client, String root) throws InterruptedException {
        long[] deleted = {0};
        ServerErrorException[] first = {null};
        Pipeline<TreeWalk.Znode, Object> pipeline = new Pipeline<>(client, (each, done, refused) -> {
            if (refused == null) {
                deleted[0]++;
            } else if (refused.code() != ServerError.NO_NODE && first[0] == null) {
                first[0] = refused;
            }
        });
        pipeline.confirming(each -> Pipeline.outcomeOfDelete(client, each.path(), each.stat()));
        TreeWalk walk = new TreeWalk(client, new Progress(context, "znodes"), TreeWalk.Order.UNSORTED);
        try (EarlyEnd end = new EarlyEnd(context, () -> walk.visited() == 0 ? null : incomplete(deleted[0]))) {
            BottomUp.run(
                    walk,
                    root,
                    znode -> pipeline.send(
                            znode, Call.delete(znode.path(), -1), znode.path().length()));
            pipeline.finish();
            end.cancel();
        }
        ServerErrorException refused = first[0];
        if (refused != null) {
            context.err()
                    .line(HumanText.count(deleted[0]) + " of " + HumanText.count(walk.visited()) + " znodes deleted");
            throw refused;
        }
        return deleted[0];
    }

    private static String incomplete(long deleted) {
        return "the delete is incomplete, after at least " + HumanText.count(deleted, "znode", "znodes")
                + ": repeat the command for the rest";
    }
}
