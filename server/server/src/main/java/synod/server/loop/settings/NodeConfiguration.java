package synod.server.loop.settings;

import java.io.IOException;
import java.util.SortedMap;
import synod.journal.JournalSettings;
import synod.kernel.HostPort;
import synod.kernel.Membership;
import synod.kernel.MemoryBudget;
import synod.kernel.NodeId;
import synod.multipaxos.PaxosSettings;
import synod.replica.ReplicaSettings;
import synod.replica.identity.MemberLines;
import synod.replica.members.MemberSettings;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.config.Timing;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.data.FileVolumes;
import synod.server.data.Volume;
import synod.server.loop.MemberFiles;
import synod.server.loop.NodeSettings;
import synod.server.peers.PeerSecurity;
import synod.server.peers.PeerSettings;
import synod.server.process.HostEnvironment;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ZooKeeperSettings;

/** Derives the settings of the node from the configuration and the data folder. */
public final class NodeConfiguration {
    private static final long MILLISECOND = 1_000_000L;

    /**
     * The settings that depend on features, or on the logins that the server has opened.
     *
     * @param members the settings for changes of the members, without server lines
     */
    public record Choices(ClientRules rules, MemberSettings members, boolean hasFlowControl) {}

    private NodeConfiguration() {}

    /**
     * Returns the settings.
     *
     * @throws IOException if the recorded server lines cannot be read
     */
    public static NodeSettings of(
            ServerConfiguration configuration,
            DataFolder folder,
            Choices choices,
            PeerSecurity security,
            HostEnvironment environment)
            throws IOException {
        ReplicaSettings replica = replica(configuration, folder, choices);
        Ensemble ensemble = configuration.ensemble();
        return new NodeSettings(
                replica,
                journal(configuration),
                ensemble == null ? null : peers(ensemble, security, configuration.memory(), environment),
                folder.journal(),
                folder.snapshots(),
                folder.root(),
                configuration.fsyncWarningMillis() * MILLISECOND,
                configuration.durability(),
                environment,
                configuration.protocol() == ServerProtocol.ZAB
                        ? ZabConfiguration.of(configuration, replica, security)
                        : null);
    }

    /** Returns the settings of the journal, for the size of its volume. */
    public static JournalSettings journal(ServerConfiguration configuration) {
        JournalSettings journal = JournalSettings.defaults();
        long body =
                Math.max(journal.maxBodyBytes(), 2L * configuration.gateway().maxFrameBytes());
        return new JournalSettings(
                Volume.Pair.measure(configuration).journal().segmentBytes(),
                journal.bufferBytes(),
                Math.toIntExact(body),
                journal.identity());
    }

    private static ReplicaSettings replica(ServerConfiguration configuration, DataFolder folder, Choices choices)
            throws IOException {
        NodeId self = folder.server();
        Ensemble ensemble = configuration.ensemble();
        Membership membership = Membership.ofVoters(self.value());
        Timing timing = configuration.timing();
        ReplicaSettings defaults = ReplicaSettings.defaults(self, membership, timing.tickMillis());
        ReplicaSettings alone = new ReplicaSettings(
                        self,
                        membership,
                        Math.max(defaults.leaderlessNanos(), 10L * timing.electionTimeoutMillis() * MILLISECOND),
                        paxos(timing),
                        defaults.log(),
                        configuration.upgrade(),
                        defaults.snapshots().withRequests(configuration.snapshotEvery()),
                        choices.members,
                        zookeeper(configuration, choices.rules, defaults.zookeeper()),
                        defaults.flow().with(choices.hasFlowControl))
                .withLogMemory(configuration.memory());
        return MemberLines.applyTo(
                alone,
                ensemble == null ? ServerList.EMPTY : ensemble.list(),
                MemberFiles.recordedIn(folder.root()),
                new FileVolumes(DataPaths.of(configuration)));
    }

    private static ZooKeeperSettings zookeeper(
            ServerConfiguration configuration, ClientRules rules, ZooKeeperSettings defaults) {
        return new ZooKeeperSettings(
                configuration.reads(),
                configuration.timing().minSessionMillis(),
                configuration.timing().maxSessionMillis(),
                defaults.tickNanos(),
                Math.max(
                        defaults.maxAgeNanos(),
                        Math.min(
                                        (long) configuration.syncLimit()
                                                * configuration.timing().tickMillis(),
                                        Integer.MAX_VALUE)
                                * MILLISECOND),
                defaults.connectionRequests(),
                configuration.maxOutstanding(),
                defaults.sessionSecret(),
                rules,
                configuration.sessions(),
                configuration.znodeExpiry(),
                configuration.reconfig(),
                configuration.limits(),
                configuration.protocolOptions());
    }

    private static PaxosSettings paxos(Timing timing) {
        PaxosSettings defaults = PaxosSettings.defaults();
        return new PaxosSettings(
                timing.heartbeatMillis() * MILLISECOND,
                timing.idleHeartbeatMillis() * MILLISECOND,
                timing.electionTimeoutMillis() * MILLISECOND,
                timing.silenceMillis() * MILLISECOND,
                // The lease ends before an election, so it does not delay a new leader. It is longer than several
                // heartbeats, so one lost heartbeat does not end it.
                timing.electionTimeoutMillis() * MILLISECOND * 2 / 3,
                defaults.driftPerMille(),
                Math.max(defaults.retransmitNanos(), 2L * timing.heartbeatMillis() * MILLISECOND),
                defaults.windowSlots(),
                defaults.windowBytes(),
                defaults.messageBytes(),
                defaults.retainedBytes(),
                defaults.hintSlots(),
                defaults.unsavedBytes());
    }

    /** Returns the settings of the connections to the other servers. */
    public static PeerSettings peers(
            Ensemble ensemble, PeerSecurity security, MemoryBudget memory, HostEnvironment environment) {
        SortedMap<NodeId, HostPort> others = MemberLines.othersIn(ensemble.list(), ensemble.self());
        HostPort listen = environment.peerAddress().apply(ensemble.listenForPeers());
        return PeerSettings.of(ensemble.self(), listen, others, memory, security);
    }
}
