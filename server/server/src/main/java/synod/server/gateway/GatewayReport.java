package synod.server.gateway;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.server.gateway.stats.ConnectedSession;
import synod.server.gateway.stats.GatewayStats;
import synod.server.metrics.Latencies;
import synod.service.zookeeper.watch.Watches;

/** Data of the gateway with the names of ZooKeeper's admin server. For the event loop only. */
public final class GatewayReport {
    /** The open connections of one address, and those that were refused since it last had none. */
    public record AddressUse(String address, int connections, long refused) {}

    private final ClientGateway gateway;
    private final FourLetterData data;

    GatewayReport(ClientGateway gateway, FourLetterData data) {
        this.gateway = gateway;
        this.data = data;
    }

    /**
     * Returns every connection, in separate lists for connections with and without TLS.
     *
     * @param isBrief true to return only the counters
     */
    public Map<String, @Nullable Object> connections(boolean isBrief) {
        List<Map<String, Object>> plain = new ArrayList<>();
        List<Map<String, Object>> secure = new ArrayList<>();
        gateway.connections().forEach(connection -> {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("remote_socket_address", connection.remote());
            fields.put("interest_ops", connection.interest());
            connection.stats().addTo(fields, isBrief);
            (connection.isSecure() ? secure : plain).add(fields);
        });
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("connections", plain);
        fields.put("secure_connections", secure);
        return fields;
    }

    /** Returns the number of places for connections. A connection keeps its place, so a caller can pause between two places. */
    public int places() {
        return gateway.connections().places();
    }

    /** Returns the session at a place; null if there is none. */
    public @Nullable ConnectedSession sessionAt(int place) {
        ClientConnection connection = gateway.connections().at(place);
        return connection == null ? null : connection.session();
    }

    /** Returns the addresses of the sessions whose connections were closed last. */
    public Map<Long, Bytes> closedAddresses() {
        return gateway.connections().closedAddresses();
    }

    /** Returns the statistics of the server. */
    public Map<String, @Nullable Object> server() {
        FourLetterData.Node node = data.node();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("version", data.version() + ", built on " + data.builtOn());
        fields.put("read_only", gateway.events().isReadOnly());
        fields.put("server_stats", stats(node));
        fields.put("client_response", answers());
        if ("leader".equals(node.mode())) {
            fields.put(
                    "proposal_stats",
                    sizes(node.lastProposalBytes(), node.minProposalBytes(), node.maxProposalBytes()));
        }
        fields.put("node_count", node.znodes());
        return fields;
    }

    /** Returns the number of connections of the address with the most. */
    public int mostConnectionsOfAnAddress() {
        return gateway.limits().mostOfAnAddress();
    }

    /** Returns the addresses with the most connections, among those that have at least this many. */
    public List<AddressUse> busiestAddresses(int minConnections, int count) {
        return gateway.limits().busiest(minConnections, count);
    }

    /** Returns the number of clients that this server has disconnected after a wrong login. */
    public long failedLogins() {
        return gateway.counters().authenticationFailures();
    }

    private Map<String, Object> stats(FourLetterData.Node node) {
        Latencies latencies = gateway.latencies();
        GatewayStats counters = gateway.counters();
        Map<String, Object> stats = new LinkedHashMap<>();
        stats.put("packets_sent", counters.sent());
        stats.put("packets_received", counters.received());
        stats.put("max_latency", latencies.maxMillis());
        stats.put("min_latency", latencies.minMillis());
        stats.put("avg_latency", latencies.meanMillis());
        stats.put("server_state", node.mode());
        stats.put("outstanding_requests", gateway.outstanding());
        stats.put("last_processed_zxid", node.zxid());
        stats.put("num_alive_client_connections", gateway.connections().size());
        stats.put("auth_failed_count", counters.authenticationFailures());
        stats.put("uptime", (gateway.events().now() - data.startedNanos()) / 1_000_000);
        stats.put("client_response_stats", answers());
        stats.put("provider_null", false);
        return stats;
    }

    private Map<String, Object> answers() {
        GatewayStats counters = gateway.counters();
        return sizes(counters.lastAnswerBytes(), counters.minAnswerBytes(), counters.maxAnswerBytes());
    }

    private static Map<String, Object> sizes(long last, long least, long most) {
        Map<String, Object> sizes = new LinkedHashMap<>();
        sizes.put("last_buffer_size", last);
        sizes.put("min_buffer_size", least);
        sizes.put("max_buffer_size", most);
        return sizes;
    }

    /** Returns the memory of the requests in process; 1 is the limit at which the gateway stops reading. */
    public double requestMemory() {
        return gateway.requestMemory();
    }

    /** Returns all metrics of {@code mntr} without their prefix. */
    public Map<String, @Nullable Object> metrics() {
        return new LinkedHashMap<>(MonitorReport.forTools(gateway, data));
    }

    /** Returns the metrics of {@code mntr} without their prefix and without the number of open files. */
    public Map<String, Object> quickMetrics() {
        return MonitorReport.metrics(gateway, data, false);
    }

    /** Returns the four-letter commands that the whitelist has refused in the last hour. */
    public List<String> refusedWords() {
        return gateway.words().refusedWords();
    }

    /** Returns the number of watches. */
    public Map<String, @Nullable Object> watchSummary() {
        Watches watches = data.watches();
        Watches.Summary summary = watches == null ? new Watches.Summary(0, 0, 0) : watches.summary();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("num_connections", summary.connections());
        fields.put("num_paths", summary.paths());
        fields.put("num_total_watches", summary.watches());
        return fields;
    }

    /** Returns the session of a connection; 0 if it has none, or is closed. */
    public long session(long number) {
        ClientConnection connection = gateway.connections().find(number);
        return connection == null ? 0 : connection.stats().session();
    }

    /** Closes each connection of a session with this probability, and returns their number. The sessions stay. */
    public int shed(int percent) {
        int closed = 0;
        for (int place = 0; place < places(); place++) {
            ClientConnection connection = gateway.connections().at(place);
            if (connection != null
                    && connection.session() != null
                    && ThreadLocalRandom.current().nextInt(100) < percent) {
                connection.closeAfterReplies(CloseReason.BALANCED);
                closed++;
            }
        }
        return closed;
    }

    /** Resets the counters of every connection. */
    public void resetConnections() {
        gateway.resetConnectionStats();
    }

    /** Resets the counters of the server. */
    public void resetServer() {
        gateway.resetStats();
        data.resetStats();
    }

    /** Returns the trace mask that {@code gtmk} shows. */
    public long traceMask() {
        return gateway.words().traceMask();
    }

    /** Sets the trace mask that {@code gtmk} shows. */
    public void traceMask(long mask) {
        gateway.words().traceMask(mask);
    }
}
