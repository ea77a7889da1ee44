package synod.server.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.server.config.Key.Scope;
import synod.server.config.KnownKeys.Known;

/** The keys of ZooKeeper 3.4 to 3.10 that have no effect in Synod, with the reasons. */
final class IgnoredKeys {
    private static final String OWN_ELECTION = "Synod has its own election and its own connections between servers";
    private static final String CLIENT_SIDE = "only clients read it";
    private static final String OWN_CLASSES = "Synod does not load additional classes";
    private static final String ONE_ADDRESS = "Synod uses only the first address of a server line";
    private static final String STALE = "Synod always drops waiting requests of closed connections";
    private static final String OWN_PIPELINE = "Synod does not have these threads and buffers";
    private static final String OWN_JOURNAL = "Synod's journal chooses file sizes and batches itself";

    /** ZooKeeper's classes for the authentication schemes that Synod supports. */
    private static final List<String> BUILT_IN_PROVIDERS = List.of(
            "org.apache.zookeeper.server.auth.DigestAuthenticationProvider",
            "org.apache.zookeeper.server.auth.IPAuthenticationProvider",
            "org.apache.zookeeper.server.auth.X509AuthenticationProvider",
            "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
            "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider");

    private final List<Known> keys = new ArrayList<>();

    private IgnoredKeys() {}

    /** Returns the keys. A name that ends in {@code *} stands for all keys that start with the rest. */
    static List<Known> all() {
        IgnoredKeys table = new IgnoredKeys();
        table.ofMembership();
        table.ofSecurity();
        table.ofLimits();
        table.ofStorage();
        table.ofOperation();
        table.ofUnreadKeys();
        return table.keys;
    }

    private void ofMembership() {
        noEffect(Scope.FILE, "syncEnabled", "true", "an observer always writes a journal");
        noEffect(Scope.PREFIXED, "observer.syncEnabled", "true", "an observer always writes a journal");
        noEffect(Scope.FILE, "observerMasterPort", "0", "an observer can copy data from every server");
        noEffect(Scope.PREFIXED, "multiAddress.enabled", "false", ONE_ADDRESS);
        family(Scope.PREFIXED, "multiAddress.", ONE_ADDRESS);
        noEffect(Scope.FILE, "oraclePath", null, "Synod always needs a majority and has no external oracle");
        noEffect(Scope.PREFIXED, "leaderServes", "yes", "every server serves clients, including the leader");
        for (String key : List.of(
                "connectToLearnerMasterLimit",
                "cnxTimeout",
                "ipReachableTimeout",
                "quorumCnxnTimeoutMs",
                "tcpKeepAlive",
                "electionPortBindRetry",
                "leaderConnectDelayDuringRetryMs",
                "observerMaster.sizeLimit",
                "follower.skipLearnerRequestToNextProcessor",
                "forward_learner_requests_to_commit_processor_disabled")) {
            noEffect(Scope.PREFIXED, key, null, OWN_ELECTION);
        }
        noEffect(Scope.BARE, "follower.nodelay", "true", OWN_ELECTION);
        for (String prefix : List.of("fastleader.", "leader.", "learner.", "observer.")) {
            family(Scope.PREFIXED, prefix, OWN_ELECTION);
        }
    }

    private void ofSecurity() {
        ofTls("ssl.");
        ofTls("ssl.quorum.");
        noEffect(
                Scope.PREFIXED,
                "ssl.authProvider",
                "x509",
                "Synod always uses the scheme x509; synod.tls.identity selects the name in the certificate");
        noEffect(Scope.FILE, "quorum.cnxn.threads.size", null, OWN_PIPELINE);
        noEffect(
                Scope.PREFIXED,
                "ssl.allowReverseDnsLookup",
                "false",
                "Synod does not look up the names of clients; put the IP address into the certificate");
        keys.add(new Known(
                "authProvider.*",
                Scope.PREFIXED,
                BUILT_IN_PROVIDERS::contains,
                OWN_CLASSES + "; it supports the schemes world, digest, ip, x509, sasl and ensemble"));
        noEffect(
                Scope.PREFIXED,
                "IPAuthenticationProvider.usexforwardedfor",
                "false",
                "Synod always uses the address of the connection");
        for (String key :
                List.of("kerberos.minReLoginTimeMs", "kerberos.shutdownTimeoutMs", "kinit", "requireKerberosConfig")) {
            noEffect(Scope.PREFIXED, key, null, "Synod logs in to Kerberos again when its tickets are old");
        }
    }

    private void ofTls(String prefix) {
        noEffect(Scope.PREFIXED, prefix + "sslProvider", "JDK", "Synod always uses Java's TLS");
        noEffect(
                Scope.PREFIXED,
                prefix + "context.supplier.class",
                null,
                OWN_CLASSES + "; use " + prefix + "keyStore.location and " + prefix + "trustStore.location");
    }

    private void ofLimits() {
        noEffect(Scope.PREFIXED, "emulate353TTLNodes", "false", "Synod has no TTL znodes from ZooKeeper 3.5.3");
        noEffect(
                Scope.PREFIXED,
                "jute.maxbuffer.extrasize",
                null,
                "Synod stores requests unchanged, so they need no extra size");
        noEffect(
                Scope.PREFIXED,
                "request_throttle_stall_time",
                null,
                "Synod continues a waiting request as soon as possible");
        noEffect(Scope.PREFIXED, "request_throttle_drop_stale", "true", STALE);
        noEffect(Scope.PREFIXED, "request_stale_connection_check", "true", STALE);
        for (String key : List.of("maxResponseCacheSize", "maxGetChildrenResponseCacheSize")) {
            noEffect(Scope.PREFIXED, key, null, "Synod has no cache for responses");
        }
        for (String prefix : List.of("commitProcessor.", "nio.", "netty.", "request_throttler.")) {
            family(Scope.PREFIXED, prefix, OWN_PIPELINE);
        }
        noEffect(Scope.PREFIXED, "intBufferStartingSizeBytes", null, OWN_PIPELINE);
        noEffect(Scope.PREFIXED, "serverCnxnFactory", null, "Synod has its own network code; see synod.net.transport");
    }

    private void ofStorage() {
        noEffect(
                Scope.PREFIXED,
                "forceSync",
                "yes",
                "only synod.durability=replicas lets Synod answer before the fsync. If all voters then lose power while clients"
                        + " write, the last writes can be lost, and the ensemble waits until every voter is back");
        for (String key : List.of(
                "commitLogCount",
                "snapshotSizeFactor",
                "forceSnapshotSync",
                "snapSizeLimitInKb",
                "txnLogSizeLimitInKb",
                "preAllocSize",
                "flushDelay",
                "maxWriteQueuePollTime",
                "maxBatchSize")) {
            noEffect(Scope.PREFIXED, key, null, OWN_JOURNAL);
        }
        for (String key : List.of("autopurge.snapRetainCount", "autopurge.purgeInterval")) {
            noEffect(Scope.FILE, key, null, "Synod always deletes old journal files and keeps two snapshots");
        }
        noEffect(Scope.PREFIXED, "digest.enabled", "true", "Synod always computes the digest");
        noEffect(Scope.PREFIXED, "closeSessionTxn.enabled", "true", "Synod has its own log format");
        noEffect(Scope.PREFIXED, "snapshot.trust.empty", "false", "Synod never trusts an empty snapshot");
        noEffect(Scope.PREFIXED, "snapshot.compression.method", null, "Synod has its own snapshot format");
        noEffect(Scope.PREFIXED, "db.autocreate", "true", "a server without data always copies it from the others");
    }

    private void ofOperation() {
        noEffect(
                Scope.PREFIXED,
                "admin.restore.enabled",
                "false",
                "one server cannot replace the data of the ensemble; prepare new servers with synod seed instead");
        noEffect(Scope.PREFIXED, "admin.httpVersion", "11", "Synod always uses HTTP/1.1");
        for (String key : List.of("numWorkerThreads", "maxQueueSize", "workerShutdownTimeoutMs")) {
            noEffect(Scope.FILE, "metricsProvider." + key, null, "Synod counts without extra threads");
        }
        family(Scope.FILE, "metricsProvider.", "Synod has its own port for metrics, without this setting");
        family(Scope.FILE, "jvm.pause.", "Synod does not log pauses of the JVM yet");
        for (String key : List.of(
                "watchManagerName",
                "watcherCleanThreshold",
                "watcherCleanIntervalInSeconds",
                "watcherCleanThreadsNum",
                "maxInProcessingDeadWatchers",
                "bitHashCacheSize")) {
            noEffect(Scope.PREFIXED, key, null, "Synod has only one implementation of watches");
        }
        noEffect(Scope.PREFIXED, "audit.impl.class", null, OWN_CLASSES + "; it writes the audit log itself");
        family(Scope.PREFIXED, "messageTracker.", "Synod does not record messages between servers");
        family(Scope.PREFIXED, "pathStats.", "Synod does not count requests by path");
        for (String prefix : List.of("log.", "jmx.", "root.", "console.", "tracelog.", "auditlog.")) {
            family(Scope.PREFIXED, prefix, "Synod does not use ZooKeeper's settings for its log and its beans");
        }
    }

    /** Adds keys that many files contain although no server reads them. */
    private void ofUnreadKeys() {
        noEffect(
                Scope.PREFIXED,
                "requireClientAuthScheme",
                null,
                "ZooKeeper does not read it either; sessionRequireClientSASLAuth=true requires a login");
        noEffect(Scope.PREFIXED, "jaasLoginRenew", null, "ZooKeeper does not read it either");
        for (String key : List.of(
                "client.secure",
                "clientCnxnSocket",
                "disableAutoWatchReset",
                "hostProvider.dnsSrvRefreshIntervalSeconds",
                "request.timeout",
                "sasl.client",
                "shuffleDnsResponse",
                "server.principal",
                "server.realm")) {
            noEffect(Scope.PREFIXED, key, null, CLIENT_SIDE);
        }
        family(Scope.PREFIXED, "sasl.client", CLIENT_SIDE);
        family(Scope.PREFIXED, "ssl.client.keyStore.", CLIENT_SIDE);
        for (String key : List.of("test.allowDiscontinuousProposals", "testingonly.initialZxid")) {
            noEffect(Scope.PREFIXED, key, null, "it is meant for ZooKeeper's own tests");
        }
        ofManual("connectionMaxTokens", "connection_throttle_tokens");
        ofManual("connectionTokenFillTime", "connection_throttle_fill_time");
        ofManual("connectionTokenFillCount", "connection_throttle_fill_count");
        ofManual("connectionFreezeTime", "connection_throttle_freeze_time");
        ofManual("connectionDropIncrease", "connection_throttle_drop_increase");
        ofManual("connectionDropDecrease", "connection_throttle_drop_decrease");
        ofManual("connectionDecreaseRatio", "connection_throttle_decrease_ratio");
        ofManual("requestThrottleLimit", "request_throttle_max_requests");
        ofManual("requestThrottleStallTime", "request_throttle_stall_time");
        ofManual("requestThrottleDropStale", "request_throttle_drop_stale");
        ofManual("requestStaleLatencyCheck", "request_stale_latency_check");
        ofManual("requestStaleConnectionCheck", "request_stale_connection_check");
        ofManual("throttledOpWaitTime", "throttled_op_wait_time");
        ofManual("advancedFlowControlEnabled", "netty.advancedFlowControl.enabled");
        ofManual("outstandingHandshake.limit", "netty.server.outstandingHandshake.limit");
        ofManual("maxConcurrentSnapSyncs", "leader.maxConcurrentSnapSyncs");
        ofManual("maxConcurrentDiffSyncs", "leader.maxConcurrentDiffSyncs");
        ofManual("maxTimeToWaitForEpoch", "leader.maxTimeToWaitForEpoch");
    }

    /** Adds a name that only ZooKeeper's manual uses; its server reads another one. */
    private void ofManual(String name, String key) {
        noEffect(Scope.PREFIXED, name, null, "no server reads this name; use " + key);
    }

    /** @param neutral a value that needs no warning, because it changes nothing; null if there is none */
    private void noEffect(Scope scope, String name, @Nullable String neutral, String reason) {
        keys.add(new Known(name, scope, value -> value.equalsIgnoreCase(neutral), reason));
    }

    private void family(Scope scope, String prefix, String reason) {
        noEffect(scope, prefix + "*", null, reason);
    }
}
