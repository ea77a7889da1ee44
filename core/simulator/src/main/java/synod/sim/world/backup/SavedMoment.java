package synod.sim.world.backup;

import java.util.Map;
import java.util.Objects;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.tree.Tree;
import synod.sim.host.ViolationException;

/** The model of a restore: a whole copy of a subtree at a zxid, which owes nothing to the history. */
record SavedMoment(Bytes root, long zxid, Map<String, SavedZnode> znodes) {
    static SavedMoment of(ZooKeeperState state, Bytes root) {
        return new SavedMoment(root, state.zxid(), SavedZnode.subtree(state.tree(), root));
    }

    /** Requires the data, access list, lifetime and counter of each saved znode, and no other znode, except around ephemeral ones. */
    void requireIn(Tree tree) {
        Map<String, SavedZnode> present = SavedZnode.subtree(tree, root);
        znodes.forEach((path, saved) -> {
            SavedZnode now = present.get(path);
            boolean isRight = saved.isEphemeral()
                    || isTaken(path, present)
                    || (now != null
                            && Objects.equals(now.data(), saved.data())
                            && now.acl().equals(saved.acl())
                            && now.sequence() >= saved.sequence()
                            && (now.lifetime() == saved.lifetime() || holdsEphemeral(path, present)));
            require(isRight, path, present);
        });
        for (String path : present.keySet()) {
            SavedZnode saved = znodes.get(path);
            require((saved != null && !saved.isEphemeral()) || holdsEphemeral(path, present), path, present);
        }
    }

    private static boolean isTaken(String path, Map<String, SavedZnode> present) {
        for (String at = path; at.length() > 1; at = RestorePlan.parentOf(at)) {
            SavedZnode now = present.get(at);
            if (now != null) {
                return now.isEphemeral();
            }
        }
        return false;
    }

    private static boolean holdsEphemeral(String path, Map<String, SavedZnode> present) {
        return present.entrySet().stream()
                .anyMatch(each -> each.getValue().isEphemeral() && (each.getKey() + "/").startsWith(path + "/"));
    }

    private void require(boolean isRight, String path, Map<String, SavedZnode> present) {
        if (!isRight) {
            throw new ViolationException("a restore from the history of zxid 0x" + Long.toHexString(zxid) + " leaves "
                    + present.get(path) + " at " + path + ", which had " + znodes.get(path));
        }
    }
}
