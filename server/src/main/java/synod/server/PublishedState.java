package synod.server;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.members.ServerList;
import synod.replica.Status;
import synod.replica.admission.AdmissionStats;

/**
 * State of the server at one moment. The event loop makes a new one every second, so that other threads can answer
 * questions about it without the loop.
 *
 * @param nanos the moment, in monotonic nanoseconds
 * @param status the status of the replica; null while the data is loaded
 * @param figures the metrics of {@code mntr} without their prefix
 * @param featureLevel the feature level of the ensemble; 0 if it has none yet
 * @param servers the members with their addresses
 * @param members the state of their changes
 * @param linked the connected servers
 * @param silentVoters the voters without a connection to this server
 * @param admission the figures of flow control; null while the data is loaded
 * @param snapshotMillis the time of the last snapshot since the start, in milliseconds since 1970; 0 without one
 */
record PublishedState(
        long nanos,
        @Nullable Status status,
        Map<String, Object> figures,
        int featureLevel,
        ServerList servers,
        MemberFigures members,
        List<NodeId> linked,
        List<NodeId> silentVoters,
        @Nullable AdmissionStats admission,
        long snapshotMillis) {}
