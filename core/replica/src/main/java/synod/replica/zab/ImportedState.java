package synod.replica.zab;

import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.TreeImport;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Paths;

/** State that a leader sends. */
final class ImportedState implements SnapshotStreamReader.Sink {
    private final long zxid;
    private final TreeImport tree = new TreeImport();
    private final Sessions sessions = new Sessions(Sessions.ZOOKEEPER_SECRET);

    /** @param zxid position of the state, which may contain later changes */
    ImportedState(long zxid) {
        this.zxid = zxid;
    }

    @Override
    public void onSession(long id, int timeoutMillis) throws MalformedBytesException {
        if (id == 0) {
            throw new MalformedBytesException("a session has the id 0");
        }
        sessions.open(id, timeoutMillis, 0, zxid);
    }

    @Override
    public void onZnode(StoredZnode node) throws MalformedBytesException {
        if (node.czxid() < zxid && node.aversion() == 0 && node.acl().equals(UnresolvedAcls.PLACEHOLDER)) {
            // No later transaction can bring this ACL. Refusing it now saves the rest of the transfer.
            throw new MalformedBytesException("the znode " + Paths.text(node.path())
                    + " has an unknown ACL that is older than the leader's snapshot (ZOOKEEPER-4846)");
        }
        tree.add(node.withOwnerAmong(sessions::contains));
    }

    ZooKeeperCommands finish() throws MalformedBytesException {
        return new ZooKeeperCommands(new ZooKeeperState(tree.finish(zxid), sessions, zxid, 0));
    }
}
