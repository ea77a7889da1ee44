package synod.server.config;

import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;

/**
 * The ensemble as this server's {@code zoo.cfg} describes it. After a change of the members, the log has another list.
 *
 * @param self the number of this server, which has a line in the list
 * @param listensOnAll true if this server listens for its peers on every address of the machine
 * @param version the version in the name of the dynamic configuration file; 0 without one
 */
public record Ensemble(NodeId self, ServerList list, boolean listensOnAll, long version) {
    /** Returns the line of this server. */
    public ServerLine own() {
        ServerLine own = list.find(self);
        if (own == null) {
            throw new IllegalArgumentException("no server line for " + self);
        }
        return own;
    }

    /** Returns the address on which this server listens for its peers. */
    public HostPort listenForPeers() {
        HostPort own = own().peerAddress();
        return listensOnAll || "0.0.0.0".equals(own.host()) ? new HostPort("", own.port()) : own;
    }
}
