package synod.server.loop.settings;

import synod.kernel.MemoryShare;
import synod.replica.ReplicaSettings;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.loop.ZabNodeSettings;
import synod.server.peers.PeerSecurity;
import synod.server.peers.QuorumLinkSettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.zab.ZabSettings;

/** Settings of a server in an ensemble with servers of Apache ZooKeeper. */
public final class ZabConfiguration {
    private static final long MILLISECOND = 1_000_000L;
    private static final int UNANSWERED_MILLIS = 30_000;

    private ZabConfiguration() {}

    /**
     * Returns the settings.
     *
     * @param common the settings that do not depend on the protocol
     */
    public static ZabNodeSettings of(ServerConfiguration configuration, ReplicaSettings common, PeerSecurity security) {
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
                service.withSecret(Sessions.ZOOKEEPER_SECRET)
                        .withLimits(ZabMemory.clientLimits(configuration.memory(), service.limits())),
                2 * configuration.gateway().maxFrameBytes(),
                ZabMemory.of(configuration.memory(), configuration.gateway().maxFrameBytes()));
    }
}
