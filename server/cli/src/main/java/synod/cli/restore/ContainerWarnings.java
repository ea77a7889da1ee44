package synod.cli.restore;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.ChrootPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Lifetime;
import synod.tree.Stat;

/** Warns of restored data that the server will delete, because its znode is a container now. Only the admin port shows the kind. */
record ContainerWarnings(VerbContext context) {
    private static final int MAX_ASKED = 100;
    private static final String EFFECT = "the server deletes it with the restored data after its last child";
    private static final String CURE = ". Stop the owners of its children, delete it, and repeat the command";

    void check(List<RestoreStep> changes, Map<String, SavedZnode> saved, Map<String, Stat> present)
            throws InterruptedException {
        List<String> paths = endangered(changes, saved, present);
        int asked = paths.isEmpty() ? 0 : ask(paths.subList(0, Math.min(paths.size(), MAX_ASKED)));
        int more = paths.size() - asked - 1;
        if (more >= 0) {
            context.warn("if " + HumanText.inline(paths.get(asked)) + (more > 0 ? " or " + more + " more" : "")
                    + " is a container now, " + EFFECT + ". The console shows the kind of a znode");
        }
    }

    /** Returns the znodes that get data, have had children, and get no child that would keep a container alive. */
    private static List<String> endangered(
            List<RestoreStep> changes, Map<String, SavedZnode> saved, Map<String, Stat> present) {
        Set<String> parents = saved.keySet().stream().map(RestorePlan::parentOf).collect(Collectors.toSet());
        return changes.stream()
                .filter(step -> step.action() == RestoreStep.Action.SET)
                .map(RestoreStep::path)
                .filter(path -> !parents.contains(path)
                        && !Lifetime.isLapsing(
                                Objects.requireNonNull(saved.get(path)).lifetime())
                        && Objects.requireNonNull(present.get(path)).cversion() != 0)
                .toList();
    }

    /** Returns the number of leading paths whose kind the admin port has told. */
    private int ask(List<String> paths) throws InterruptedException {
        int asked = 0;
        try {
            AdminClient admin = AdminLogin.client(context.options(), null);
            for (; asked < paths.size(); asked++) {
                String path = paths.get(asked);
                JsonPart znode = admin.znode(new ChrootPaths(context.servers().chroot()).toServer(path));
                if (znode.is("kind", "container")) {
                    context.warn(HumanText.inline(path) + " is a container now, so " + EFFECT + CURE);
                }
            }
            return asked;
        } catch (AdminException | IOException e) {
            // The caller warns of the rest.
            return asked;
        }
    }
}
