package synod.replica;

import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.serving.ServingReport;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;

/**
 * The status of a server at one moment.
 *
 * @param role its role in the ensemble
 * @param leader the known leader, or null
 * @param round the number of the leadership, or of the last attempt to lead
 * @param report the clients that are served, and the reason
 * @param voting true if this server votes
 * @param voters the number of voters
 * @param ensembleId the random number of the ensemble; 0 before it is formed; always 1 with ZAB
 * @param chosenSlot every slot up to this one is chosen
 * @param appliedSlot every slot up to this one is applied
 * @param zxid of the last change
 * @param znodes the number of znodes, as ZooKeeper counts them
 * @param dataBytes the length of all paths and data
 * @param ephemerals the number of ephemeral znodes
 * @param sessions the number of sessions in the ensemble
 * @param localSessions the number of sessions that only this server knows
 * @param watches the number of watches of this server's clients
 * @param connections the number of connected clients
 * @param outstanding the number of their unanswered requests
 * @param digest of the applied state
 * @param snapshotRunning true while a snapshot is being written
 */
public record Status(
        Role role,
        @Nullable NodeId leader,
        long round,
        ServingReport report,
        boolean voting,
        int voters,
        long ensembleId,
        long chosenSlot,
        long appliedSlot,
        long zxid,
        int znodes,
        long dataBytes,
        int ephemerals,
        int sessions,
        int localSessions,
        int watches,
        int connections,
        long outstanding,
        long digest,
        boolean snapshotRunning) {
    /** The role of a server in the ensemble. */
    public enum Role {
        /** A single server. */
        STANDALONE,
        /** The leader. */
        LEADER,
        /** A voter that follows a leader. */
        FOLLOWER,
        /** A server without a vote. */
        OBSERVER,
        /** A voter that knows no leader. */
        LOOKING
    }

    /** Returns true if all clients are served. */
    public boolean serving() {
        return report.isOpen();
    }

    /** Returns true if only clients are served that accept a read-only server. */
    public boolean readOnly() {
        return report.isReadOnly();
    }

    /** Returns the status of a server with Multi-Paxos. */
    public static Status of(
            NodeId self,
            OrderedLog log,
            LogApplier applier,
            ZooKeeperFront front,
            ServingReport report,
            boolean snapshotRunning) {
        ZooKeeperState state = front.state();
        ZooKeeperClients clients = front.clients();
        return new Status(
                role(self, log),
                log.leader(),
                log.round(),
                report,
                log.isVoting(),
                log.membership().voters().size(),
                log.ensembleId(),
                log.chosenUpTo(),
                applier.appliedSlot(),
                state.zxid(),
                state.tree().nodeCount(),
                state.tree().approximateDataSize(),
                state.tree().ephemeralCount(),
                state.sessions().size(),
                clients.figures().localSessions(),
                clients.figures().watches().size(),
                clients.figures().connectionCount(),
                clients.figures().outstanding(),
                applier.digest(),
                snapshotRunning);
    }

    private static Role role(NodeId self, OrderedLog log) {
        Membership configuration = log.membership();
        if (configuration.indexOf(self) < 0) {
            return Role.OBSERVER;
        }
        if (log.isLeading()) {
            return configuration.voters().size() == 1 ? Role.STANDALONE : Role.LEADER;
        }
        NodeId leader = log.leader();
        return leader == null || leader.equals(self) ? Role.LOOKING : Role.FOLLOWER;
    }
}
