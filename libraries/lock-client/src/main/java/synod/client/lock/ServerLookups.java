package synod.client.lock;

import java.net.UnknownHostException;
import java.util.List;
import synod.client.Servers;
import synod.locking.LockServer;
import synod.locking.MasterSearch;

/** Looks up servers for the search of the master. */
final class ServerLookups implements MasterSearch.Directory {
    private final Locator locator;
    private boolean hasFound;

    ServerLookups(Locator locator) {
        this.locator = locator;
    }

    /** @throws LockServiceException if the first lookup finds no address */
    @Override
    public List<LockServer> listed() {
        try {
            List<LockServer> found = locator.find();
            hasFound = true;
            return found;
        } catch (UnknownHostException e) {
            if (hasFound) {
                return List.of();
            }
            throw new LockServiceException(
                    LockServiceException.Reason.UNKNOWN_CELL,
                    "cannot find the servers of " + locator + ": " + e.getMessage());
        }
    }

    @Override
    public List<LockServer> resolve(String name) {
        try {
            return locator.resolve(Servers.parse(name).all().get(0));
        } catch (UnknownHostException | IllegalArgumentException e) {
            // The servers can have names that only they know. The search continues with the listed ones.
            return List.of();
        }
    }
}
