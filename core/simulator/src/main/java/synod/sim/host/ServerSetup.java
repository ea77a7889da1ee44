package synod.sim.host;

import synod.journal.JournalSettings;
import synod.replica.ReplicaSettings;
import synod.replica.Services;

/**
 * The software and the settings for one start of a server.
 *
 * @param replica the settings for Multi-Paxos
 * @param services the services for Multi-Paxos, without data
 * @param journal the settings of the journal
 * @param protocols the protocols that the server may use
 */
public record ServerSetup(
        ReplicaSettings replica, Services services, JournalSettings journal, ServerProtocols protocols) {
    /** Returns a server with Multi-Paxos and all services. */
    public static ServerSetup of(ReplicaSettings replica, JournalSettings journal) {
        return new ServerSetup(replica, Services.all(replica.zookeeper()), journal, ServerProtocols.PAXOS);
    }

    /** Returns the same setup with other protocols. */
    public ServerSetup with(ServerProtocols other) {
        return new ServerSetup(replica, services, journal, other);
    }
}
