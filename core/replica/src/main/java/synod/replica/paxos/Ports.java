package synod.replica.paxos;

import org.jspecify.annotations.Nullable;
import synod.replica.catchup.CatchUpPort;
import synod.replica.log.ClientPort;
import synod.replica.log.JournalPort;
import synod.replica.log.PeerPort;
import synod.replica.snapshot.SnapshotPort;
import synod.service.mirror.tasks.MirrorPort;

/**
 * Everything that a replica does to the world. No call comes back into the replica: a result arrives later, as an input of
 * its own. Only {@link #backlog} shows the world directly. An implementation may end the replica between any two calls by throwing.
 */
public interface Ports extends PeerPort, JournalPort, SnapshotPort, CatchUpPort, ClientPort {
    /**
     * Returns the connections of the clients of a service other than ZooKeeper's.
     *
     * @param service the id of the service
     */
    default ClientPort clientsOf(int service) {
        return this;
    }

    /** Returns the network and the disks for mirrors; null if the host has none. Each replica asks once, when it starts. */
    default @Nullable MirrorPort mirrors() {
        return null;
    }
}
