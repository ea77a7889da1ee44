package synod.server.gateway;

import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import synod.replica.port.Throttle;
import synod.server.gateway.stats.GatewayStats;
import synod.server.metrics.Latencies;

/**
 * Metrics of the four-letter command {@code mntr}. All values are numbers, except the three texts that ZooKeeper has
 * too. The type of a value never changes, because many tools then fail to read the whole reply.
 *
 * <p>Unlike ZooKeeper, a server without a quorum reports its metrics too, because operators need them most then. Its state is {@code
 * looking}. ZooKeeper's name {@code leaderelection} would match scripts that search for {@code leader}.
 */
final class MonitorReport {
    /** The names of quotas contain znode names. Telegraf drops the whole reply if a name has such a character. */
    private static final Pattern UNREADABLE = Pattern.compile("[^\\w.-]");

    private static final Pattern NO_WORD = Pattern.compile("\\W");

    private final ClientGateway gateway;
    private final FourLetterData data;
    private final Map<String, Object> metrics = new LinkedHashMap<>();

    private MonitorReport(ClientGateway gateway, FourLetterData data) {
        this.gateway = gateway;
        this.data = data;
    }

    /** Returns one metric per line: {@code zk_} with its name, a tab and its value. */
    static String text(ClientGateway gateway, FourLetterData data) {
        Map<String, Object> metrics = forTools(gateway, data);
        Map<String, Object> lines = new LinkedHashMap<>(metrics);
        lines.keySet().removeIf(UNREADABLE.asPredicate());
        // Some tools read only words, so a name with "-" or "." has a second spelling. It never hides another znode.
        metrics.forEach((name, value) -> {
            lines.putIfAbsent(UNREADABLE.matcher(name).replaceAll("_"), value);
            lines.putIfAbsent(NO_WORD.matcher(name).replaceAll("_"), value);
        });
        StringBuilder out = new StringBuilder();
        lines.forEach((name, value) -> out.append("zk_" + name + "\t" + value + "\n"));
        return out.toString();
    }

    /** Returns the metrics for ZooKeeper's tools. They get the counter of a quota only after a refusal, while Prometheus needs its zero. */
    static Map<String, Object> forTools(ClientGateway gateway, FourLetterData data) {
        Map<String, Object> metrics = metrics(gateway, data, true);
        metrics.entrySet()
                .removeIf(metric -> metric.getKey().endsWith("_quota_exceeded_error_per_namespace")
                        && metric.getValue() instanceof Number refused
                        && refused.longValue() == 0);
        return metrics;
    }

    /**
     * Returns all metrics without their prefix.
     *
     * @param withFiles true to count the open files, which takes long if there are many
     */
    static Map<String, Object> metrics(ClientGateway gateway, FourLetterData data, boolean withFiles) {
        MonitorReport report = new MonitorReport(gateway, data);
        FourLetterData.Node node = data.node();
        report.ofNode(node);
        report.ofClients();
        report.ofLimits();
        if (withFiles) {
            report.ofFiles();
        }
        if ("leader".equals(node.mode())) {
            report.ofLeader(node);
        }
        report.metrics.putAll(data.metrics());
        return report.metrics;
    }

    private void ofNode(FourLetterData.Node node) {
        metrics.put("version", data.version() + ", built on " + data.builtOn());
        metrics.put("server_state", node.mode());
        if (!node.peerState().isEmpty()) {
            metrics.put("peer_state", node.peerState());
        }
        add("uptime", (gateway.events().now() - data.startedNanos()) / 1_000_000);
        if (node.znodes() == 0) {
            return;
        }
        if (!node.peerState().isEmpty()) {
            add("quorum_size", node.voters());
        }
        add("znode_count", node.znodes());
        add("watch_count", node.watches());
        add("ephemerals_count", node.ephemerals());
        add("approximate_data_size", node.dataBytes());
        add("global_sessions", node.sessions());
        add("local_sessions", node.localSessions());
    }

    private void ofClients() {
        Latencies latencies = gateway.latencies();
        GatewayStats counters = gateway.counters();
        add("avg_latency", latencies.meanMillis());
        add("max_latency", latencies.maxMillis());
        add("min_latency", latencies.minMillis());
        add("packets_received", counters.received());
        add("packets_sent", counters.sent());
        add("bytes_received_count", counters.receivedBytes());
        add("response_bytes", counters.answerBytes());
        add("last_client_response_size", counters.lastAnswerBytes());
        add("min_client_response_size", counters.minAnswerBytes());
        add("max_client_response_size", counters.maxAnswerBytes());
        add("num_alive_connections", gateway.connections().size());
        add("outstanding_requests", gateway.outstanding());
        add("connection_request_count", counters.connectRequests());
        add("connection_rejected", counters.rejected());
        add("connection_drop_count", counters.dropped());
        add("sessionless_connections_expired", counters.sessionlessEnded());
        add("auth_failed_count", counters.authenticationFailures());
        add("outstanding_tls_handshake", counters.handshakes());
        add("unsuccessful_handshake", counters.handshakeFailures());
        // This server has no limit for simultaneous handshakes.
        add("tls_handshake_exceeded", 0);
        add("non_mtls_local_conn_count", counters.plainLocal());
        add("non_mtls_remote_conn_count", counters.plainRemote());
        metrics.putAll(gateway.times().operationCounts());
    }

    private void ofLimits() {
        Throttle throttle = gateway.throttle();
        add("connection_drop_probability", throttle.refusedShare());
        add("connection_token_deficit", throttle.tokenDeficit());
        add("large_requests_rejected", throttle.largeRefused());
        add("request_throttle_wait_count", throttle.waited());
        add("throttled_ops", throttle.late());
        add("stale_requests", throttle.overdue());
        add("synod_memory_requests_bytes", gateway.requests().bytes());
        add("synod_memory_requests_limit_bytes", gateway.settings().maxOutstandingBytes());
        add("synod_memory_requests_closed_total", gateway.counters().closedForMemory());
        // This server answers every stale request.
        add("stale_requests_dropped", 0);
    }

    private void ofFiles() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
            add("open_file_descriptor_count", unix.getOpenFileDescriptorCount());
            add("max_file_descriptor_count", unix.getMaxFileDescriptorCount());
        }
    }

    private void ofLeader(FourLetterData.Node node) {
        add("leader_uptime", (gateway.events().now() - node.leadingSinceNanos()) / 1_000_000);
        add("learners", node.learners());
        add("synced_followers", node.syncedFollowers());
        add("synced_observers", node.syncedObservers());
        // Every connected server is a voter or an observer, and a sync never waits at the leader.
        add("synced_non_voting_followers", 0);
        add("pending_syncs", 0);
        add("last_proposal_size", node.lastProposalBytes());
        add("min_proposal_size", node.minProposalBytes());
        add("max_proposal_size", node.maxProposalBytes());
    }

    private void add(String name, Number value) {
        metrics.put(name, value);
    }
}
