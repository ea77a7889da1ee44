package synod.server.peers;

import java.util.SortedMap;
import java.util.TreeMap;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.kernel.NodeId;

/**
 * Settings of the connections to other servers.
 *
 * @param self the number of this server
 * @param listen the address on which this server accepts servers with a higher number
 * @param peers the addresses of all other servers, voters and observers
 * @param maxFrameBytes the maximum length of a message
 * @param maxQueuedBytes the maximum number of bytes that wait for all peers together, see {@link PeerBuffers}
 * @param security TLS and SASL
 */
public record PeerSettings(
        NodeId self,
        HostPort listen,
        SortedMap<NodeId, HostPort> peers,
        int maxFrameBytes,
        long maxQueuedBytes,
        PeerSecurity security) {
    /** @throws IllegalArgumentException if a value is out of range, or if {@code peers} contains this server */
    public PeerSettings {
        peers = new TreeMap<>(peers);
        if (peers.containsKey(self)) {
            throw new IllegalArgumentException(self + " cannot be its own peer");
        }
        if (maxFrameBytes < 1024 || maxQueuedBytes < maxFrameBytes) {
            throw new IllegalArgumentException("a peer's queue (" + maxQueuedBytes
                    + " bytes) must hold its longest frame (" + maxFrameBytes + " bytes), at least 1024");
        }
    }

    /** Returns settings with limits that fit this memory. A peer with a larger heap may send longer requests than a client. */
    public static PeerSettings of(
            NodeId self,
            HostPort listen,
            SortedMap<NodeId, HostPort> peers,
            MemoryBudget memory,
            PeerSecurity security) {
        long bytes = memory.bytes(MemoryShare.PEER_BUFFERS);
        return new PeerSettings(self, listen, peers, (int) Math.min(bytes, Integer.MAX_VALUE - 1024), bytes, security);
    }
}
