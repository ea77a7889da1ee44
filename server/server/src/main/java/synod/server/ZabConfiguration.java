package synod.server;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryShare;
import synod.replica.ReplicaSettings;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.server.loop.ZabNodeSettings;
import synod.server.peers.PeerSecurity;
import synod.server.peers.QuorumLinkSettings;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.zab.ZabSettings;

/** Settings of a server in an ensemble with servers of Apache ZooKeeper. */
final class ZabConfiguration {
    private static final long MILLISECOND = 1_000_000L;
    private static final int UNANSWERED_MILLIS = 30_000;

    /** Settings that must not be true, with the reasons. */
    private static final SortedMap<String, String> REFUSED = new TreeMap<>(Map.of(
            "localSessionsEnabled",
            "remove it on all servers",
            "readonlymode.enabled",
            "remove it on this server",
            "multiAddress.enabled",
            "give each server one address, and remove it on all servers"));

    private ZabConfiguration() {}

    /** Reports the settings that do not work with ZooKeeper's protocol. */
    static void check(ConfigurationValues values, @Nullable Ensemble ensemble, ReadMode reads) {
        if (ensemble == null) {
            values.problem("synod.protocol=zab needs an ensemble: add the server lines of all members");
            return;
        }
        if (reads != ReadMode.LOCAL) {
            values.problem("synod.reads must be local with synod.protocol=zab: its leaders have no leases");
        }
        if (values.find("synod.locks.port") != null) {
            values.problem("synod.locks.port does not work with synod.protocol=zab: ZooKeeper's protocol has no locks");
        }
        if (values.find("observerMasterPort") != null) {
            values.problem(
                    "observerMasterPort does not work with synod.protocol=zab: remove it on all servers, so that observers connect to the leader");
        }
        if (values.find("oraclePath") != null) {
            values.problem(
                    "oraclePath does not work with synod.protocol=zab: add a third voter, and remove it on all servers");
        }
        for (Map.Entry<String, String> refused : REFUSED.entrySet()) {
            if ("true".equalsIgnoreCase(values.text(refused.getKey(), "false").strip())) {
                values.problem(refused.getKey() + " does not work with synod.protocol=zab: " + refused.getValue());
            }
        }
    }

    /**
     * Returns the settings.
     *
     * @param common the settings that do not depend on the protocol
     */
    static ZabNodeSettings of(ServerConfiguration configuration, ReplicaSettings common, PeerSecurity security) {
        Ensemble ensemble = configuration.ensemble();
        if (ensemble == null) {
            throw new ConfigurationException(
                    "ZooKeeper's protocol needs an ensemble: add a server line for each member");
        }
        return new ZabNodeSettings(
                replica(configuration, ensemble, common),
                new QuorumLinkSettings(
                        ensemble.own(),
                        ensemble.listensOnAll(),
                        configuration.memory().bytes(MemoryShare.PEER_BUFFERS),
                        UNANSWERED_MILLIS,
                        security));
    }

    private static ZabReplicaSettings replica(
            ServerConfiguration configuration, Ensemble ensemble, ReplicaSettings common) {
        ZabSettings defaults = ZabSettings.defaults();
        ZabSettings zab = new ZabSettings(
                configuration.timing().tickMillis() * MILLISECOND,
                configuration.initLimit(),
                configuration.syncLimit(),
                defaults.finalizeNanos(),
                defaults.resendMinNanos(),
                defaults.resendMaxNanos(),
                defaults.connectAttempts(),
                defaults.connectDelayNanos(),
                defaults.windowTransactions(),
                defaults.retainedTransactions(),
                defaults.maxCounter(),
                configuration.reconfig().isEnabled());
        ZooKeeperSettings service = common.zookeeper();
        return new ZabReplicaSettings(
                common.self(),
                ensemble.list().membership(),
                ensemble.version(),
                zab,
                common.snapshots(),
                service.withSecret(Sessions.ZOOKEEPER_SECRET),
                2 * configuration.gateway().maxFrameBytes(),
                ZabMemory.of(configuration.memory(), configuration.gateway().maxFrameBytes()));
    }
}
