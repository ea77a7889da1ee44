package synod.feature.migration;

import java.util.List;
import java.util.Map;
import synod.client.Servers;
import synod.replica.zab.ZabMemory;
import synod.server.state.EnsembleUse;

/**
 * A server that serves clients.
 *
 * @param id the lowest 8 bits of its number; without meaning after the switch to Multi-Paxos
 * @param role as {@code srvr} shows it
 * @param version as {@code srvr} shows it
 * @param znodes as {@code srvr} shows it
 * @param figures the numbers of {@code mntr} by their names without {@code zk_}. Without that command, only those of {@code srvr}
 */
public record LiveServer(
        Servers.Address address, int id, String role, String version, long znodes, Map<String, Long> figures) {
    private static final String SYNOD = "-synod-";

    public LiveServer withId(int otherId) {
        return new LiveServer(address, otherId, role, version, znodes, figures);
    }

    /** Returns the same server with other figures. */
    public LiveServer withFigures(Map<String, Long> others) {
        return new LiveServer(address, id, role, version, znodes, others);
    }

    /** Returns the use of these servers, which form an ensemble that moves to Synod. */
    public static EnsembleUse useOf(List<LiveServer> servers) {
        return EnsembleUse.ofMove(
                servers.stream()
                        .map(server -> new EnsembleUse.ServerUse(
                                server.address.toString(),
                                name -> server.figures.getOrDefault(
                                        name, name.equals("znode_count") ? server.znodes : 0L)))
                        .toList(),
                ZabMemory::clientLimits);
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
    public boolean hasMultiRead() {
        return isSynod() || !version.matches("3\\.[0-5]\\..*");
    }

    /** Returns the product and its release. */
    public String product() {
        return isSynod()
                ? "Synod " + version.replaceFirst(".*" + SYNOD, "").replaceFirst(",.*", "")
                : "Apache ZooKeeper " + version.replaceFirst("[-,].*", "");
    }
}
