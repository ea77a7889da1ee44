package synod.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.replica.log.Durability;
import synod.replica.log.UpgradeSettings;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.gateway.GatewaySettings;
import synod.server.net.Sockets;
import synod.server.security.AdminPortTls;
import synod.server.security.ClientPortTls;
import synod.server.security.PeerPortTls;
import synod.server.security.PeerSaslSettings;
import synod.server.security.SaslSettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ProtocolOptions;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ReconfigRules;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZnodeExpirySettings;

/**
 * Complete configuration of one server.
 *
 * @param dataDirectory the folder for snapshots and {@code myid}
 * @param journalDirectory the folder for the journal; the same folder without {@code dataLogDir}
 * @param timing the durations
 * @param memory the memory from which all limits in bytes are derived
 * @param limits the part of that memory for ZooKeeper's clients
 * @param gateway the settings of the client port
 * @param ensemble the members of the ensemble; null for a server alone
 * @param clientTls the TLS settings for clients; null for none
 * @param quorumTls the TLS settings between servers; null for none
 * @param quorumSasl the settings for SASL between servers; null for none
 * @param sasl the settings for SASL logins; null for none
 * @param admin the settings of the HTTP server for commands; null for none
 * @param adminTls the TLS settings of the HTTP server; null for none
 * @param access the rules for callers of the HTTP server
 * @param metrics the settings of the additional port for metrics; null for none
 * @param reads the consistency of reads
 * @param protocolOptions the parts of the client protocol that only some clients know
 * @param rules the rights of clients; the server adds the SASL mode, and the reports for an audit log
 * @param sessions the rules for sessions
 * @param znodeExpiry the settings for the removal of containers and znodes with a time to live
 * @param transport the interface to the operating system's sockets
 * @param maxOutstanding the number of requests in process at which this server stops reading their connections
 * @param snapshotEvery the number of transactions between two snapshots; at least 2
 * @param fsyncWarningMillis the duration from which an fsync is logged as slow
 * @param durability the moment at which this server votes for a write
 * @param upgrade the settings of feature levels
 * @param reconfig the rules for clients that change the members
 * @param initLimit maximum duration of a synchronization, in ticks; only for ZAB
 * @param syncLimit the greatest lag of a server, and with ZAB the longest silence of a peer, in ticks
 * @param protocol the protocol between the servers
 * @param values the settings of the features, and the keys as text
 */
public record ServerConfiguration(
        Path dataDirectory,
        Path journalDirectory,
        Timing timing,
        MemoryBudget memory,
        ClientLimits limits,
        GatewaySettings gateway,
        @Nullable Ensemble ensemble,
        @Nullable ClientPortTls clientTls,
        @Nullable PeerPortTls quorumTls,
        @Nullable PeerSaslSettings quorumSasl,
        @Nullable SaslSettings sasl,
        @Nullable AdminSettings admin,
        @Nullable AdminPortTls adminTls,
        AdminAccess access,
        @Nullable MetricsSettings metrics,
        ReadMode reads,
        ProtocolOptions protocolOptions,
        ClientRules rules,
        SessionRules sessions,
        ZnodeExpirySettings znodeExpiry,
        Sockets.Kind transport,

        int maxOutstanding,
        int snapshotEvery,
        long fsyncWarningMillis,
        Durability.Mode durability,
        UpgradeSettings upgrade,
        ReconfigRules reconfig,
        int initLimit,
        int syncLimit,
        ServerProtocol protocol,
        ConfigurationValues.Result values) {
    /** Returns the settings of a feature; null if the feature is off. */
    // The reader of the group has made the value.
    @SuppressWarnings("unchecked")
    public <S> @Nullable S find(KeyGroup<S> group) {
        return (S) values.groups().get(group);
    }

    /** Returns the settings of a feature that always has some. */
    public <S> S get(KeyGroup<S> group) {
        S settings = find(group);
        if (settings == null) {
            throw new IllegalArgumentException("this configuration has no settings from the keys " + group);
        }
        return settings;
    }

    /** Returns the addresses on which features listen, by the names of their keys. */
    public SortedMap<String, HostPort> featurePorts() {
        return values.ports();
    }

    /** Returns the known keys that the operator has set. */
    public List<String> givenKeys() {
        return values.givenKeys();
    }

    /**
     * Returns true if ZooKeeper's rule decides who may send {@code snapshot} and {@code restore}: all permissions on the root. Any client
     * can take an open root, so the rule needs an operator who has asked for that command by name.
     */
    public boolean rootAclGuardsSnapshots() {
        return givenKeys().contains(AdminKeys.SNAPSHOTS_NAME);
    }

    /** Returns one line for each setting without effect or with a likely mistake. */
    public List<String> warnings() {
        return values.warnings();
    }

    /** Returns every setting as {@code key=value}, without secrets. */
    public List<String> effective() {
        return values.effective();
    }

    /** Returns the settings of {@link #effective} that differ from their defaults. */
    public List<String> changed() {
        return values.changed();
    }
}
