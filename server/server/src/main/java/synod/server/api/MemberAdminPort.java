package synod.server.api;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * The facts that this server has about the admin port of a member.
 *
 * @param host the host of its server line
 * @param configured its port in {@code synod.admin.serverPorts}, or null
 * @param announced the ports that it has last announced on the peer link, or null
 * @param usual the admin port of this server
 */
public record MemberAdminPort(
        String host, @Nullable Integer configured, PeerMessage.@Nullable Ports announced, int usual) {
    /** Returns the most likely address. It can be a guess, so credentials go there only without an {@link #obstacle}. */
    HostPort address() {
        if (configured != null) {
            return new HostPort(host, configured);
        }
        return new HostPort(host, announced == null || announced.admin() == 0 ? usual : announced.admin());
    }

    /** Returns the key of {@link MemberProof}; null if only the configuration names the port. */
    @Nullable
    Bytes key() {
        return announced == null ? null : announced.key();
    }

    /**
     * Returns the reason why the member is not known to be at {@link #address}, or null.
     *
     * @param isLoopback true if the host resolves to a loopback address
     */
    @Nullable
    String obstacle(boolean isLoopback) {
        if (announced == null) {
            return configured != null
                    ? null
                    : "its admin port is unknown, because it has not connected. With ZAB, or if it runs release 0.4.0,"
                            + " set synod.admin.serverPorts";
        }
        if (announced.admin() == 0) {
            return "it has no admin port: see its log and its admin.serverPort";
        }
        return announced.isAdminLocal() && !isLoopback && configured == null
                ? "its admin port listens only on loopback: ask it on its machine"
                : null;
    }
}
