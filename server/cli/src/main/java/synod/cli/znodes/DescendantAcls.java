package synod.cli.znodes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.ErrorCode;
import synod.tree.Stat;

/**
 * Replaces the ACLs below a znode. Children come before their parent, because the new ACL may forbid listing it. The root stays as it is
 * after a failure, so that the user can still repeat the command. A descendant never gains the mark of inherited ACLs.
 */
final class DescendantAcls {
    private record Write(TreeWalk.Znode znode, boolean isMarked) {}

    /** The znodes whose present ACL was read, in the order of the walk. */
    private final Deque<Write> due = new ArrayDeque<>();

    private final VerbContext context;
    private final String root;
    private final List<AccessRule> acl;
    private final boolean keepsMarks;
    private long changed;
    private long refused;
    private @Nullable ServerErrorException firstRefusal;

    DescendantAcls(VerbContext context, String root, List<AccessRule> acl, boolean keepsMarks) {
        this.keepsMarks = keepsMarks;
        this.context = context;
        this.root = root;
        this.acl = acl;
    }

    /**
     * Returns the number of changed znodes.
     *
     * @throws ServerErrorException if a znode keeps its ACL, or cannot be listed
     */
    long replace() throws InterruptedException {
        Pipeline<TreeWalk.Znode, Object> pipeline =
                new Pipeline<>(context.client(), (znode, stat, error) -> onReply(error));
        pipeline.confirming(this::outcome);
        Pipeline<TreeWalk.Znode, Call.AccessList> reads = new Pipeline<>(context.client(), (znode, old, error) -> {
            if (old == null) {
                onReply(error);
            } else {
                due.add(new Write(znode, keepsMarks && old.acl().contains(AclMarks.MARK)));
            }
        });
        TreeWalk walk = new TreeWalk(context.client(), new Progress(context, "znodes"), TreeWalk.Order.UNSORTED);
        try (EarlyEnd end = new EarlyEnd(context, () -> walk.visited() == 0 ? null : incomplete())) {
            BottomUp.run(walk, root, znode -> {
                if (znode.depth() == 0 || isOfServers(znode.path())) {
                    return;
                }
                if (znode.refusal() == null) {
                    reads.send(znode, Call.acl(znode.path()), znode.path().length());
                    sendDue(pipeline);
                } else {
                    // The walk skips only znodes that the session may not list. Their children keep their ACLs.
                    onReply(new ServerErrorException(ErrorCode.NO_AUTH.code(), znode.path()));
                }
            });
            reads.finish();
            sendDue(pipeline);
            pipeline.finish();
            end.cancel();
        }
        ServerErrorException refusal = firstRefusal;
        if (refusal != null) {
            context.warn("changed " + HumanText.count(changed, "ACL", "ACLs") + ", but not that of "
                    + HumanText.inline(root) + ", because the server has refused "
                    + HumanText.count(refused, "descendant", "descendants") + ". The first one follows");
            throw refusal;
        }
        return changed;
    }

    private void sendDue(Pipeline<TreeWalk.Znode, Object> pipeline) throws InterruptedException {
        for (Write write = due.poll(); write != null; write = due.poll()) {
            String path = write.znode.path();
            pipeline.send(write.znode, Call.setAcl(path, AclMarks.with(acl, write.isMarked), -1), path.length());
        }
    }

    /** If another client has set an ACL or recreated the znode, its change counts as the later one. */
    private Pipeline.Outcome outcome(TreeWalk.Znode znode) throws InterruptedException {
        Stat seen = Objects.requireNonNull(znode.stat());
        try {
            Stat now = context.client().call(Call.acl(znode.path())).stat();
            return now.czxid() == seen.czxid() && now.aversion() == seen.aversion()
                    ? Pipeline.Outcome.NOT_DONE
                    : Pipeline.Outcome.DONE;
        } catch (ServerErrorException e) {
            // The new ACL can refuse this read. The repeat shows any other error.
            return e.code() == ServerError.NO_AUTH ? Pipeline.Outcome.DONE : Pipeline.Outcome.NOT_DONE;
        }
    }

    /** Clients must read the members in {@code /zookeeper}, and locks and limits have their own rules. */
    private boolean isOfServers(String path) {
        return root.equals("/")
                && context.servers().chroot().isEmpty()
                && ((path + "/").startsWith("/zookeeper/") || (path + "/").startsWith("/synod/"));
    }

    private void onReply(@Nullable ServerErrorException error) {
        if (error == null) {
            changed++;
        } else if (error.code() != ServerError.NO_NODE) {
            refused++;
            firstRefusal = firstRefusal == null ? error : firstRefusal;
        }
    }

    private String incomplete() {
        return "only a part of the subtree has the new ACL, at least " + HumanText.count(changed, "znode", "znodes")
                + ": repeat the command for the rest";
    }
}
