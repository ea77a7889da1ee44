package synod.server;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.feature.audit.AuditSettings;
import synod.feature.mirror.MirrorHostSettings;
import synod.kernel.MemoryBudget;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.MemberSettings;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.gateway.GatewaySettings;
import synod.server.http.AdminSettings;
import synod.server.net.Sockets;
import synod.server.security.PeerSaslSettings;
import synod.server.security.SaslSettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;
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
 * @param audit the settings of the audit log; null for none
 * @param importsData true if a server alone may import the data of ZooKeeper in its folder
 * @param backups the settings of scheduled backups; null for none
 * @param metrics the settings of the additional port for metrics; null for none
 * @param reads the consistency of reads
 * @param rules the rights of clients; its SASL mode is set after the JAAS file was read
 * @param sessions the rules for sessions
 * @param znodeExpiry the settings for the removal of containers and znodes with a time to live
 * @param transport the interface to the operating system's sockets
 * @param maxOutstanding the number of requests in process at which this server stops reading their connections
 * @param snapshotEvery the number of transactions between two snapshots; at least 2
 * @param fsyncWarningMillis the duration from which an fsync is logged as slow
 * @param upgrade the settings of feature levels
 * @param flow switches the admission of requests on or off
 * @param reconfig the rules for clients that change the members
 * @param members the settings of changes of the members
 * @param locks the settings of the lock service; null for none
 * @param mirrors the settings of log shipping
 * @param initLimit maximum duration of a synchronization, in ticks; only for ZAB
 * @param syncLimit time without a message after which a connection between servers ends, in ticks; only for ZAB
 * @param protocol the protocol between the servers
 * @param givenKeys the known keys that the operator has set
 * @param warnings one line for each setting without effect or with a likely mistake
 * @param effective every setting as {@code key=value}, without secrets
 * @param changed the settings of {@code effective} that differ from their defaults
 */
record ServerConfiguration(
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
        @Nullable AuditSettings audit,
        boolean importsData,
        @Nullable BackupSettings backups,
        @Nullable MetricsSettings metrics,
        ReadMode reads,
        ClientRules rules,
        SessionRules sessions,
        ZnodeExpirySettings znodeExpiry,
        Sockets.Kind transport,
        int maxOutstanding,
        int snapshotEvery,
        long fsyncWarningMillis,
        UpgradeSettings upgrade,
        FlowMode flow,
        ReconfigRules reconfig,
        MemberSettings members,
        @Nullable LockSettings locks,
        MirrorHostSettings mirrors,
        int initLimit,
        int syncLimit,
        ServerProtocol protocol,
        List<String> givenKeys,
        List<String> warnings,
        List<String> effective,
        List<String> changed) {
    ServerConfiguration {
        givenKeys = List.copyOf(givenKeys);
        warnings = List.copyOf(warnings);
        effective = List.copyOf(effective);
        changed = List.copyOf(changed);
    }
}
