package synod.server;

import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.config.Ensemble;

/**
 * Keeps 0.0.0.0 in the own line of a server when it writes the members to its files. Behind NAT or a proxy, it cannot listen at the address
 * that the others have for it. For the event loop only.
 */
final class OwnAddress {
    private final @Nullable ServerLine own;

    /** True once the others have had the port on which this server listens. A change of that port is then meant for this server. */
    private boolean isPortShared;

    /** @param ensemble the configuration at the start */
    OwnAddress(@Nullable Ensemble ensemble) {
        this.own = ensemble == null ? null : ensemble.own();
    }

    /**
     * Returns the text for the files of this server.
     *
     * @param members the content of {@code /zookeeper/config}
     * @param named the members, with the addresses that other servers use
     */
    String keptIn(String members, ServerList named) {
        ServerLine shared = own == null ? null : named.find(own.id());
        if (own == null
                || shared == null
                || !ServerLine.isEverywhere(own.peerAddress().host())
                || ServerLine.isEverywhere(shared.peerAddress().host())) {
            return members;
        }
        isPortShared |= shared.peerAddress().port() == own.peerAddress().port();
        HostPort listener = new HostPort(
                own.peerAddress().host(),
                (isPortShared ? shared : own).peerAddress().port());
        String key = "server." + own.id().value() + "=";
        return members.replace(key + shared.peerAddress() + ":", key + listener + ":");
    }
}
