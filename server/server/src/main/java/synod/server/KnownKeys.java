package synod.server;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All configuration keys of Synod and of ZooKeeper 3.9, with their effect on this server. A key that only
 * ZooKeeper supports causes a warning with the reason. It stops the start only if it asks for a protection, see
 * {@link MissingProtections}.
 */
final class KnownKeys {
    /** Sources from which ZooKeeper reads a key. They decide if a {@code -D} option can set it. */
    enum Scope {
        /** Only the file. ZooKeeper refuses an unreadable value. */
        FILE,
        /** The file or {@code -Dzookeeper.KEY}. ZooKeeper replaces an unreadable value by the default. */
        PREFIXED,
        /** {@code -DKEY}, and in Synod also the file. An unreadable value is treated as for {@link #PREFIXED}. */
        BARE
    }

    /**
     * Configuration key.
     *
     * @param neutral a value that needs no warning, because it changes nothing; null if there is none
     * @param reason the reason why the key has no effect; empty for a supported key
     */
    record Key(String name, Scope scope, @Nullable String neutral, String reason) {
        boolean isSupported() {
            return reason.isEmpty();
        }
    }

    /** The minimum length of a suggested key. Two changed letters turn a shorter word into an unrelated one. */
    private static final int MIN_TYPO_LENGTH = 5;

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

    private final Map<String, Key> exact = new LinkedHashMap<>();
    private final Map<String, Key> families = new LinkedHashMap<>();

    KnownKeys() {
        supported(
                Scope.FILE,
                "dataDir dataLogDir clientPort clientPortAddress tickTime minSessionTimeout maxSessionTimeout"
                        + " maxClientCnxns clientPortListenBacklog initLimit syncLimit electionAlg peerType"
                        + " standaloneEnabled quorumListenOnAllIPs localSessionsEnabled localSessionsUpgradingEnabled");
        supported(
                Scope.PREFIXED,
                "maxCnxns globalOutstandingLimit snapCount fsync.warningthresholdms nio.sessionlessCnxnTimeout"
                        + " clientTcpKeepAlive 4lw.commands.whitelist DigestAuthenticationProvider.superDigest"
                        + " DigestAuthenticationProvider.digestAlg DigestAuthenticationProvider.enabled skipACL"
                        + " enforceQuota extendedTypesEnabled enforce.auth.enabled enforce.auth.schemes");
        supported(
                Scope.BARE,
                "jute.maxbuffer znode.container.checkIntervalMs znode.container.maxPerMinute"
                        + " znode.container.maxNeverUsedIntervalMs readonlymode.enabled");
        supported(
                Scope.BARE,
                "synod.protocol synod.reads synod.heartbeatMillis synod.electionTimeoutMillis synod.net.transport"
                        + " synod.membership synod.reconfig.patienceMillis synod.promote.steadyMillis synod.drain.millis"
                        + " synod.stop.patienceMillis"
                        + " synod.admin.serverPorts"
                        + " synod.changes.keepMiB synod.changes.keepHours synod.changes.maxMiB synod.changes.reserveMiB"
                        + " synod.mirror.compareSeconds synod.mirror.logins"
                        + " synod.keptChanges synod.upgrade.autoFinishHours synod.admin.tokens synod.admin.open synod.audit.file"
                        + " synod.admin.console"
                        + " synod.audit.format synod.audit.onFull synod.backup.dir synod.backup.everyMinutes"
                        + " synod.backup.keep synod.backup.keepDays synod.import synod.flow synod.locks.port"
                        + " synod.locks.address synod.locks.cell synod.locks.dnsPort synod.locks.serverPorts");
        supported(Scope.BARE, "synod.zone");
        supported(Scope.BARE, "synod.memory.budgetMiB synod.memory.dataMiB synod.memory.watchesMiB");
        for (String family : List.of("server.", "group.", "weight.")) {
            families.put(family, new Key(family + "N", Scope.FILE, null, ""));
        }
        ofMembership();
        ofSecurity();
        ofLimits();
        ofStorage();
        ofOperation();
        ofUnreadKeys();
    }

    private void ofMembership() {
        supported(Scope.FILE, "dynamicConfigFile reconfigEnabled");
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
                "quorumCnxnTimeoutMs",
                "tcpKeepAlive",
                "electionPortBindRetry",
                "leaderConnectDelayDuringRetryMs",
                "observerMaster.sizeLimit",
                "follower.skipLearnerRequestToNextProcessor",
                "forward_learner_requests_to_commit_processor_disabled")) {
            noEffect(Scope.PREFIXED, key, null, OWN_ELECTION);
        }
        for (String prefix : List.of("fastleader.", "leader.", "learner.", "observer.")) {
            family(Scope.PREFIXED, prefix, OWN_ELECTION);
        }
    }

    private void ofSecurity() {
        supported(
                Scope.FILE,
                "secureClientPort secureClientPortAddress sslQuorum portUnification sslQuorumReloadCertFiles");
        supported(Scope.PREFIXED, "client.portUnification client.certReload X509AuthenticationProvider.superUser");
        noEffect(Scope.PREFIXED, "fips-mode", "true", "Synod always uses Java's own checks");
        ofTls("ssl.");
        ofTls("ssl.quorum.");
        noEffect(
                Scope.PREFIXED,
                "ssl.authProvider",
                "x509",
                "Synod always uses the scheme x509 with the subject of the certificate");
        supported(
                Scope.FILE,
                "quorum.auth.enableSasl quorum.auth.learnerRequireSasl quorum.auth.serverRequireSasl"
                        + " quorum.auth.learner.saslLoginContext quorum.auth.server.saslLoginContext"
                        + " quorum.auth.kerberos.servicePrincipal");
        supported(Scope.PREFIXED, "kerberos.canonicalizeHostNames ssl.quorum.allowReverseDnsLookup");
        noEffect(Scope.FILE, "quorum.cnxn.threads.size", null, OWN_PIPELINE);
        noEffect(
                Scope.PREFIXED,
                "ssl.allowReverseDnsLookup",
                "false",
                "Synod does not look up the names of clients; put the IP address into the certificate");
        family(
                Scope.PREFIXED,
                "authProvider.",
                OWN_CLASSES + "; it supports the schemes world, digest, ip, x509, sasl and ensemble");
        noEffect(
                Scope.PREFIXED,
                "IPAuthenticationProvider.usexforwardedfor",
                "false",
                "Synod always uses the address of the connection");
        supported(
                Scope.PREFIXED,
                "sasl.serverconfig sessionRequireClientSASLAuth allowSaslFailedClients letAnySaslUserDoX superUser"
                        + " SASLAuthenticationProvider.superPassword kerberos.removeHostFromPrincipal"
                        + " kerberos.removeRealmFromPrincipal security.auth_to_local ensembleAuthName enableEagerACLCheck");
        supported(Scope.BARE, "java.security.auth.login.config");
        families.put("superUser.", new Key("superUser.NAME", Scope.PREFIXED, null, ""));
        for (String key : List.of("kerberos.minReLoginTimeMs", "kinit", "requireKerberosConfig")) {
            noEffect(Scope.PREFIXED, key, null, "Synod logs in to Kerberos again when its tickets are old");
        }
    }

    private void ofTls(String prefix) {
        for (String store : List.of("keyStore", "trustStore")) {
            for (String part : List.of("location", "password", "passwordPath", "type")) {
                supported(Scope.PREFIXED, prefix + store + "." + part);
            }
        }
        for (String key : List.of(
                "protocol",
                "enabledProtocols",
                "ciphersuites",
                "clientAuth",
                "crl",
                "ocsp",
                "hostnameVerification",
                "clientHostnameVerification",
                "handshakeDetectionTimeoutMillis")) {
            supported(Scope.PREFIXED, prefix + key);
        }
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
        supported(
                Scope.PREFIXED,
                "request_throttle_max_requests throttled_op_wait_time request_stale_latency_check largeRequestThreshold"
                        + " largeRequestMaxBytes connection_throttle_tokens connection_throttle_fill_time"
                        + " connection_throttle_fill_count connection_throttle_freeze_time"
                        + " connection_throttle_drop_increase connection_throttle_drop_decrease"
                        + " connection_throttle_decrease_ratio connection_throttle_weight_enabled"
                        + " connection_throttle_global_session_weight connection_throttle_local_session_weight"
                        + " connection_throttle_renew_session_weight");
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
        noEffect(Scope.PREFIXED, "forceSync", "yes", "Synod always writes to disk before it answers");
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
        supported(Scope.PREFIXED, "serializeLastProcessedZxid.enabled");
        noEffect(Scope.PREFIXED, "snapshot.trust.empty", "false", "Synod never trusts an empty snapshot");
        noEffect(Scope.PREFIXED, "snapshot.compression.method", null, "Synod has its own snapshot format");
        supported(Scope.PREFIXED, "datadir.autocreate");
        noEffect(Scope.PREFIXED, "db.autocreate", "true", "a server without data always copies it from the others");
    }

    private void ofOperation() {
        supported(
                Scope.PREFIXED,
                "admin.enableServer admin.serverAddress admin.serverPort admin.commandURL admin.idleTimeout"
                        + " admin.snapshot.enabled admin.rateLimiterIntervalInMS");
        supported(Scope.PREFIXED, "admin.forceHttps admin.needClientAuth admin.portUnification audit.enable");
        noEffect(
                Scope.PREFIXED,
                "admin.restore.enabled",
                "false",
                "one server cannot replace the data of the ensemble; prepare new servers with bin/synod seed instead");
        noEffect(Scope.PREFIXED, "admin.httpVersion", "11", "Synod always uses HTTP/1.1");
        supported(
                Scope.FILE,
                "metricsProvider.className metricsProvider.httpHost metricsProvider.httpPort"
                        + " metricsProvider.exportJvmInfo");
        for (String key : List.of("numWorkerThreads", "maxQueueSize", "workerShutdownTimeoutMs")) {
            noEffect(Scope.FILE, "metricsProvider." + key, null, "Synod counts without extra threads");
        }
        family(Scope.FILE, "metricsProvider.", "Synod provides metrics over HTTP without TLS only");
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
            family(Scope.PREFIXED, prefix, "Synod logs to standard output and has no JMX");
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
                "request.timeout",
                "server.principal",
                "server.realm")) {
            noEffect(Scope.PREFIXED, key, null, CLIENT_SIDE);
        }
        family(Scope.PREFIXED, "sasl.client", CLIENT_SIDE);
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

    /** Returns true if this value needs no warning, because Synod already behaves like that. */
    static boolean isNeutral(Key key, String value) {
        return (key.neutral() != null && key.neutral().equalsIgnoreCase(value))
                || (key.name().equals("authProvider.*") && BUILT_IN_PROVIDERS.contains(value));
    }

    /** Returns the key with this name, or null if it is unknown. */
    @Nullable
    Key find(String name) {
        Key key = exact.get(name);
        if (key != null) {
            return key;
        }
        for (Map.Entry<String, Key> family : families.entrySet()) {
            String prefix = family.getKey();
            if (name.length() > prefix.length() && name.startsWith(prefix)) {
                return family.getValue();
            }
        }
        return null;
    }

    /** Returns the known key that differs from {@code name} in at most two letters, or null. */
    @Nullable
    String nearest(String name) {
        String wanted = name.toLowerCase(Locale.ROOT);
        int number = wanted.lastIndexOf('.') + 1;
        if (number > 0 && wanted.substring(number).matches("[0-9]+")) {
            for (Map.Entry<String, Key> family : families.entrySet()) {
                if (family.getValue().isSupported()
                        && EditDistance.between(wanted.substring(0, number), family.getKey()) <= 2) {
                    return family.getValue().name();
                }
            }
        }
        String best = null;
        int bestDistance = 3;
        for (String candidate : exact.keySet()) {
            if (Math.abs(wanted.length() - candidate.length()) >= bestDistance) {
                continue;
            }
            int distance = EditDistance.between(wanted, candidate.toLowerCase(Locale.ROOT));
            if (distance < bestDistance && candidate.length() >= MIN_TYPO_LENGTH) {
                bestDistance = distance;
                best = candidate;
            }
        }
        return best;
    }

    /** Returns true if the value of this key must not be printed. */
    static boolean isSecret(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.contains("password") || lower.contains("secret") || lower.contains("superdigest");
    }

    private void supported(Scope scope, String names) {
        for (String name : names.split(" ", -1)) {
            put(new Key(name, scope, null, ""));
        }
    }

    private void noEffect(Scope scope, String name, @Nullable String neutral, String reason) {
        put(new Key(name, scope, neutral, reason));
    }

    private void family(Scope scope, String prefix, String reason) {
        families.put(prefix, new Key(prefix + "*", scope, null, reason));
    }

    private void put(Key key) {
        if (exact.put(key.name(), key) != null) {
            throw new IllegalStateException("the key " + key.name() + " is in the table twice");
        }
    }
}
