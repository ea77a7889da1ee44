package synod.feature.migration;

import synod.client.Servers;

/**
 * A server that serves clients.
 *
 * @param id the lowest 8 bits of its number; without meaning after the switch to Multi-Paxos
 * @param role as {@code srvr} shows it
 * @param version as {@code srvr} shows it
 */
public record LiveServer(Servers.Address address, int id, String role, String version) {
    private static final String SYNOD = "-synod-";

    LiveServer withId(int otherId) {
        return new LiveServer(address, otherId, role, version);
    }

    boolean isSynod() {
        return version.contains(SYNOD);
    }

    /** Returns the product and its release. */
    String product() {
        return isSynod()
                ? "Synod " + version.replaceFirst(".*" + SYNOD, "").replaceFirst(",.*", "")
                : "Apache ZooKeeper " + version.replaceFirst("[-,].*", "");
    }
}
