package synod.replica.members;

import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.replica.members.list.ServerList;

/** Keeps the server list of the last membership, so that regular reports do not parse its addresses each time. */
public final class ParsedServers {
    private @Nullable Membership parsed;
    private ServerList servers = ServerList.EMPTY;

    /** Returns the same as {@link ServerList#of}. */
    public ServerList of(Membership members) {
        if (!members.equals(parsed)) {
            servers = ServerList.of(members);
            parsed = members;
        }
        return servers;
    }
}
