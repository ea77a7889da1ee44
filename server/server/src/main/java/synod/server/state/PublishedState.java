package synod.server.state;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Status;
import synod.replica.members.list.ServerList;
import synod.server.loop.Divergence;
import synod.service.flow.AdmissionStats;
import synod.service.flow.LimitNames;

/**
 * State of the server at one moment. The event loop makes a new one every second, so that other threads can answer
 * questions about it without the loop.
 *
 * @param nanos the moment, in monotonic nanoseconds
 * @param status the status of the replica; null while the data is loaded
 * @param capabilities the capabilities of the protocol; none before the first publication
 * @param figures the metrics of {@code mntr} without their prefix
 * @param servers the members with their addresses
 * @param members the state of their changes
 * @param linked the connected servers
 * @param silentVoters the voters without a working connection to this server
 * @param divergence the connected members with a conflicting history, or null
 * @param health the state of this server and of the connected ones; unknown with ZAB
 * @param admission the figures of flow control; null while the data is loaded
 * @param publicLimits the names of limits that a caller without a login may see
 * @param snapshotMillis the time of the last snapshot since the start, in milliseconds since 1970; 0 without one
 */
public record PublishedState(
        long nanos,
        @Nullable Status status,
        Set<Capability> capabilities,
        Map<String, Object> figures,

        ServerList servers,
        MemberFigures members,
        List<NodeId> linked,
        List<NodeId> silentVoters,
        @Nullable Divergence divergence,
        Health health,
        @Nullable AdmissionStats admission,
        LimitNames publicLimits,
        long snapshotMillis) {
    /** Returns the state of a server that has not loaded its data. */
    public static PublishedState loading(long nanos) {
        return new PublishedState(
                nanos,
                null,
                Set.of(),
                Map.of(),
                ServerList.EMPTY,
                MemberFigures.NONE,
                List.of(),
                List.of(),
                null,
                Health.UNKNOWN,
                null,
                LimitNames.NONE,
                0);
    }

    /** Returns the number of further voters that may fail; null if it is unknown, or depends on which of them fail. */
    public @Nullable Integer mayFail() {
        if (status == null || !servers.groups().isEmpty()) {
            return null;
        }
        if (capabilities.contains(Capability.PEER_REPORTS)) {
            return health.failuresTolerated();
        }
        int voting = status.voters() - silentVoters.size() - (recoversItself() ? 1 : 0);
        return Math.max(0, voting - (status.voters() / 2 + 1));
    }

    /** Returns the other servers that are in contact with this one. */
    public List<Health.Peer> heardPeers() {
        return health.peers().stream()
                .filter(peer -> peer.state() != PeerState.SILENT)
                .toList();
    }

    /** Returns true if this server is no observer, and does not vote yet. */
    public boolean recoversItself() {
        return status != null && !status.voting() && status.role() != Status.Role.OBSERVER;
    }
}
