package synod.feature.migration;

import java.util.List;
import synod.client.Servers;

/**
 * A server that serves clients.
 *
 * @param id the lowest 8 bits of its number; without meaning after the switch to Multi-Paxos
 * @param role as {@code srvr} shows it
 * @param version as {@code srvr} shows it
 * @param znodes as {@code srvr} shows it
 */
public record LiveServer(Servers.Address address, int id, String role, String version, long znodes) {
    private static final String SYNOD = "-synod-";

    LiveServer withId(int otherId) {
        return new LiveServer(address, otherId, role, version, znodes);
    }

    /** Returns true if it serves as a member of an ensemble, and not alone or read-only. */
    public boolean isMember() {
        return List.of("leader", "follower", "observer").contains(role);
    }

    /** Returns true if it runs Synod. */
    public boolean isSynod() {
        return version.contains(SYNOD);
    }

    /** Returns true if it can read several znodes with one request. */
    boolean hasMultiRead() {
        return isSynod() || !version.matches("3\\.[0-5]\\..*");
    }

    /** Returns the product and its release. */
    public String product() {
        return isSynod()
                ? "Synod " + version.replaceFirst(".*" + SYNOD, "").replaceFirst(",.*", "")
                : "Apache ZooKeeper " + version.replaceFirst("[-,].*", "");
    }
}
