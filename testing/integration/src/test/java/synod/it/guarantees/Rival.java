package synod.it.guarantees;

import java.util.List;
import java.util.Map;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** A client that waits for the ephemeral znodes of all others. Each server has one, so a rival without a fault notices an end at once. */
record Rival(Crowd crowd, int home) {
    static final String FOLDER = "/held";

    /** The average time between two attempts of all rivals together. */
    private static final long ATTEMPT_MILLIS = 400;

    void compete() throws Exception {
        try (RecordedSession session = new RecordedSession(crowd, home, RecordedSession.LONG_MILLIS)) {
            if (session.complete(
                    () -> session.client.addWatch(FOLDER, this::onEvent, AddWatchMode.PERSISTENT_RECURSIVE))) {
                crowd.pause(home * ATTEMPT_MILLIS);
                session.repeat(crowd.ports.size() * ATTEMPT_MILLIS, () -> tryAll(session.client));
            }
        }
    }

    private void onEvent(WatchedEvent event) {
        if (event.getType() == EventType.NodeDeleted) {
            onFree(event.getPath());
        }
    }

    /** A watch can miss an event between two connections, and a list can be old. So a write decides. */
    private void tryAll(ZooKeeper client) throws KeeperException, InterruptedException {
        List<String> listed = client.getChildren(FOLDER, false);
        for (Map.Entry<String, RecordedSession> held : crowd.owners.entrySet()) {
            if (held.getValue().isDead() || !listed.contains(held.getKey().substring(FOLDER.length() + 1))) {
                tryToTake(client, held.getKey(), held.getValue());
            }
        }
    }

    private void tryToTake(ZooKeeper client, String path, RecordedSession owner)
            throws KeeperException, InterruptedException {
        long askedAt = crowd.now();
        try {
            // If the znode stayed, the next rival would take it for that of the owner.
            client.multi(List.of(
                    Op.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL), Op.delete(path, -1)));
            onFree(path);
        } catch (KeeperException.NodeExistsException e) {
            crowd.history.seenAlive(owner.id(), askedAt);
            crowd.count(Verdict.REFUSED_RIVALS);
        }
    }

    private void onFree(String path) {
        RecordedSession owner = crowd.owners.remove(path);
        if (owner != null) {
            crowd.history.seenEnded(owner.id(), crowd.now());
            crowd.count(Verdict.FREED_ZNODES);
        }
    }
}
