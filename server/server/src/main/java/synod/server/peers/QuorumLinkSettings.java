package synod.server.peers;

import synod.kernel.HostPort;
import synod.replica.members.list.ServerLine;

/**
 * Settings of the connections between the servers of a ZooKeeper ensemble.
 *
 * @param own the addresses of this server
 * @param listensOnAll true if this server listens on every address of the machine
 * @param maxQueuedBytes the maximum number of bytes that wait for one server; above it, the connection is closed
 * @param unansweredMillis a connection that gets no answer for this time is closed; a learner then connects again
 * @param security TLS and SASL
 */
public record QuorumLinkSettings(
        ServerLine own, boolean listensOnAll, long maxQueuedBytes, int unansweredMillis, PeerSecurity security) {

    /** Returns the address on which this server listens, for one of its configured addresses. */
    HostPort listen(HostPort configured) {
        return listensOnAll ? new HostPort("", configured.port()) : configured;
    }
}
