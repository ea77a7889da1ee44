package synod.cli.znodes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Acl;

/**
 * Chooses the ACLs for the new znodes of one command. An ACL covers only its own znode, so an open child would publish a value that
 * its user has put below a protected parent. Without {@code --acl}, a znode therefore gets the ACL of its nearest existing ancestor,
 * unless everyone may read that one. The shell creates open znodes, as {@code zkCli.sh} does.
 */
final class DefaultAcls {
    private static final String ADVICE =
            "Add --acl auth::all for your login only, or --acl world:anyone:all for everyone";

    private final VerbContext context;

    /** The ACLs of the znodes that were read, or that the command creates. */
    private final Map<String, List<AccessRule>> known = new HashMap<>();

    private boolean isSynced;

    DefaultAcls(VerbContext context) {
        this.context = context;
    }

    /**
     * Returns the ACL for a new znode. Later znodes of the command can inherit it.
     *
     * @throws UsageException if the ACL to inherit has masked entries
     * @throws ServerErrorException if this user may not read that ACL
     */
    List<AccessRule> choose(String path, ZnodeOptions kind) throws InterruptedException {
        List<AccessRule> acl = kind.acl();
        if (acl.isEmpty()) {
            acl = context.isShell() ? AccessRule.OPEN : inheritedBy(path);
        }
        if (!kind.options().isSequential()) {
            known.put(path, acl);
        }
        return acl;
    }

    private List<AccessRule> inheritedBy(String child) throws InterruptedException {
        String parent = ShellPaths.parent(child);
        List<AccessRule> acl = known.get(parent);
        if (acl == null) {
            acl = read(parent, child);
            known.put(parent, acl);
        }
        if (acl.isEmpty() || acl.stream().anyMatch(DefaultAcls::letsEveryoneRead)) {
            return AccessRule.OPEN;
        }
        if (acl.stream()
                .anyMatch(rule -> rule.scheme().equals("digest") && rule.id().endsWith(":x"))) {
            if (inheritsAtServer(child)) {
                // The server knows the hashes.
                return AccessRule.OPEN;
            }
            throw new UsageException("the new znode cannot inherit the ACL of the protected " + HumanText.inline(parent)
                    + ", because only the permission admin shows its password hashes. " + ADVICE);
        }
        return AclMarks.with(acl, false);
    }

    /** After a switch back to ZAB, the marks are still there but have no effect. Only Multi-Paxos takes a recursive delete. */
    private boolean inheritsAtServer(String child) throws InterruptedException {
        return AclMarks.above(context.client(), child) != null
                && context.client().supports(Call.deleteRecursive("/unused", 1));
    }

    private static boolean letsEveryoneRead(AccessRule rule) {
        return rule.scheme().equals("world") && (rule.permissions() & Acl.READ) != 0;
    }

    private List<AccessRule> read(String path, String child) throws InterruptedException {
        if (!isSynced) {
            // A lagging server could miss the parent, or show its ACL from before it was protected.
            context.client().call(Call.sync("/"));
            isSynced = true;
        }
        try {
            return context.client().call(Call.acl(path)).acl();
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                // A chroot can be missing too.
                return path.equals("/") ? AccessRule.OPEN : inheritedBy(path);
            }
            if (e.code() == ServerError.NO_AUTH) {
                // Most such users may not create children either, so this stays a refusal of the create.
                context.warn("you may not read the ACL of " + HumanText.inline(path)
                        + ", so a new znode cannot inherit it. " + ADVICE);
                throw new ServerErrorException(e.number(), child);
            }
            throw e;
        }
    }
}
