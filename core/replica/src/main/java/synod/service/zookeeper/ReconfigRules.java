package synod.service.zookeeper;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerEdit;
import synod.replica.members.list.ServerList;
import synod.wire.zookeeper.ClientRequest;

/**
 * The rules for clients that change the members.
 *
 * @param isEnabled false if the server refuses all of them
 * @param isStandaloneAllowed true if a server can be alone. It then refuses changes, and an ensemble keeps two voters
 */
public record ReconfigRules(boolean isEnabled, boolean isStandaloneAllowed) {
    /** The rules of a server without other configuration. */
    public static final ReconfigRules DEFAULTS = new ReconfigRules(false, true);

    /**
     * Returns the servers that a client asks for.
     *
     * @throws InvalidServersException if the request cannot be read, or the result is no ensemble
     */
    public ServerList wanted(ServerList current, ClientRequest.Reconfig request) throws InvalidServersException {
        return new ServerEdit(isStandaloneAllowed ? 2 : 1, true)
                .apply(
                        current,
                        text(request.joiningServers()),
                        text(request.leavingServers()),
                        text(request.newMembers()));
    }

    private static @Nullable String text(@Nullable Bytes utf8) {
        return utf8 == null ? null : new String(utf8.toArray(), StandardCharsets.UTF_8);
    }
}
