package synod.cli.restore;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.cli.client.AclAdvice;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.znodes.Pipeline;
import synod.cli.znodes.Progress;
import synod.cli.znodes.TreeWalk;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.service.zookeeper.restore.RestorePlan;
import synod.tree.Lifetime;
import synod.tree.Stat;

/** Walks a subtree once, and produces the lines of its export. */
final class ExportPass {
    private final VerbContext context;
    private final String root;
    private final @Nullable ZxidCheck check;
    private final Consumer<String> lines;
    private final Pipeline<TreeWalk.Znode, Object> reads;

    /** The reply that directly precedes the one with the data; null if the znode was missing. */
    private Call.@Nullable Attributes attributes;

    private boolean hasKinds = true;

    /** @param check null for a fuzzy export */
    ExportPass(VerbContext context, String root, @Nullable ZxidCheck check, Consumer<String> lines)
            throws InterruptedException {
        this.context = context;
        this.root = root;
        this.check = check;
        this.lines = lines;
        this.reads = new Pipeline<>(context.client(), this::onReply);
    }

    /** Returns true if the server has reported the kind of each znode. */
    boolean run(Progress progress) throws InterruptedException {
        TreeWalk walk = new TreeWalk(context.client(), progress, TreeWalk.Order.BY_PATH);
        walk.run(root, znode -> {
            if (context.out().isClosed()) {
                walk.stop();
            } else {
                visit(znode);
            }
        });
        reads.finish();
        return hasKinds;
    }

    private void visit(TreeWalk.Znode znode) throws InterruptedException {
        String path = znode.path();
        Stat stat = znode.stat();
        if (SubtreeUpdate.isLeftOut(context, root, path)) {
            if (check != null && !SubtreeUpdate.isLeftOut(context, root, RestorePlan.parentOf(path))) {
                check.onLeftOut(stat);
            }
        } else if (stat == null) {
            throw PresentTree.cannotRead(context, path);
        } else if (check == null ? stat.ephemeralOwner() == 0 : check.admits(path, stat)) {
            reads.send(znode, Call.attributes(path));
            reads.send(znode, Call.data(path, false), stat.dataLength());
        }
    }

    private void onReply(TreeWalk.Znode znode, @Nullable Object reply, @Nullable ServerErrorException refused) {
        if (refused != null && refused.code() != ServerError.NO_NODE) {
            throw refused;
        }
        Call.Attributes before = attributes;
        attributes = reply instanceof Call.Attributes read ? read : null;
        if (reply instanceof Call.Data data && before != null) {
            add(znode.path(), before, check == null ? data : check.atZxid(znode, before.stat(), data));
        } else if (reply == null && check != null) {
            check.onDeleted(znode.path());
        }
    }

    private void add(String path, Call.Attributes read, Call.Data data) {
        hasKinds &= read.lifetime().isPresent();
        lines.accept(SubtreeText.line(
                path,
                data.data(),
                complete(path, read.acl()),
                PresentTree.sequence(data.stat()),
                read.lifetime().orElse(Lifetime.STAYS)));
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
