package synod.sim.world;

import java.util.List;
import synod.service.zookeeper.restore.Restorer;
import synod.tree.Acl;

/** The rights of a simulated client in a subtree whose access lists name only {@code world:anyone}. */
public final class AnonymousRestorer implements Restorer {
    @Override
    public boolean may(int permission, List<Acl> acl) {
        return acl.stream().anyMatch(entry -> (entry.perms() & permission) != 0);
    }

    @Override
    public Acl grant() {
        return Acl.OPEN.get(0);
    }
}
