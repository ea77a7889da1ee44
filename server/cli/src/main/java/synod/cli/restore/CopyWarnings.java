package synod.cli.restore;

import java.util.List;
import java.util.Map;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.kernel.Bytes;
import synod.kernel.JsonPart;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.tree.LimitPaths;
import synod.tree.Paths;

/** Warns of settings that a finished copy or move has not adapted to the new path. */
record CopyWarnings(VerbContext context, AdminClient server, String from, String to) {
    void check(boolean isMove) throws InterruptedException {
        try {
            checkAcl();
            if (isMove) {
                checkLimits();
            }
        } catch (AdminException e) {
            // The writes have succeeded, so the command must not fail.
            context.warn("cannot check the ACL and the limits of " + HumanText.inline(to) + ": " + e.getMessage());
        }
    }

    /** Among parents with the same ACL, the subtree is as well protected as before. */
    private void checkAcl() throws InterruptedException {
        List<String> parent = acl(ShellPaths.parent(to));
        if (!parent.equals(acl(ShellPaths.parent(from)))) {
            List<String> own = acl(to);
            if (!own.isEmpty() && !own.equals(parent)) {
                context.warn(HumanText.inline(to) + " keeps the ACLs of " + HumanText.inline(from)
                        + ", not that of its new parent: check them, and replace them with synod acl --recursive");
            }
        }
    }

    /** Returns the entries without the mark of inheritance; none if the caller may not read the znode. */
    private List<String> acl(String path) throws InterruptedException {
        String mark = SubtreeText.rule(InheritedAcls.MARK).toString();
        return get(path, Map.of()).at("acl").texts().stream()
                .filter(entry -> !entry.equals(mark))
                .sorted()
                .toList();
    }

    private void checkLimits() throws InterruptedException {
        if (get(Paths.text(Paths.QUOTA) + from, Map.of()).at("descendants").number(0) > 0) {
            warnOfRest("quota", "at or below " + from);
        }
        Map<String, String> search = Map.of("op", "children", "match", LimitPaths.encode(from.substring(1)));
        for (JsonPart limit :
                get(Paths.text(LimitPaths.SUBTREES), search).at("children").list()) {
            Bytes name = LimitPaths.decode(Paths.of(limit.at("name").text()));
            Bytes subtree = name == null ? null : LimitPaths.subtreeOf(name);
            if (subtree != null && Paths.contains(Paths.of(from), subtree)) {
                warnOfRest("rate-limit", "of " + Paths.text(subtree));
            }
        }
    }

    private void warnOfRest(String command, String place) {
        context.warn("the " + command.replace('-', ' ') + " " + HumanText.inline(place)
                + " stays at the old path: set it for the new one with synod " + command);
    }

    /** A refusal, as for a missing znode, has none of the usual fields. */
    private JsonPart get(String path, Map<String, String> arguments) throws InterruptedException {
        return server.slowApi("GET", "tree", path, arguments);
    }
}
