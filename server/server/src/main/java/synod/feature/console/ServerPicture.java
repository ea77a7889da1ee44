package synod.feature.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.AdminPort;
import synod.feature.FeatureContext;
import synod.feature.Overview;
import synod.feature.Symptom;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Status;
import synod.server.api.ApiCaller;
import synod.server.api.ApiCalls;
import synod.server.api.JsonObject;
import synod.server.config.ServerConfiguration;
import synod.server.data.Upkeep;
import synod.server.gateway.stats.RequestTimes;
import synod.server.loop.NodeView;
import synod.server.loop.SavedSnapshot;
import synod.server.metrics.MetricsSink;
import synod.server.state.HealthPages;
import synod.server.state.Outage;
import synod.server.state.PublishedState;
import synod.server.state.Release;
import synod.service.flow.AdmissionStats;

/** Builds the answer of {@code /api/v1/now} once a second, for all pages together. For the event loop, unless a method names another thread. */
final class ServerPicture {
    private static final Logger log = LoggerFactory.getLogger("admin");

    private final NodeView node;
    private final RequestTimes requests;
    private final Upkeep upkeep;
    private final Overview overview;
    private final Outage outage;
    private final Consumer<MetricsSink> metrics;
    private final ApiCalls api;
    private final Alerts rules = new Alerts();

    private final String release = Release.current().version();

    private final long startedMillis = System.currentTimeMillis();
    private final FigureSeries series = new FigureSeries();
    private final EventFeed feed;
    private final ServerEvents events;

    ServerPicture(FeatureContext context, AdminPort port) {
        this.node = context.node();
        this.requests = context.gateway().times();
        this.upkeep = context.upkeep();
        this.overview = context.overview();
        this.outage = new Outage(port.health(), node);
        this.metrics = port.metrics();
        this.feed = new EventFeed(port.thread(), startedMillis);
        this.events = new ServerEvents(feed, upkeep, node);
        this.api = port.api();
        overview.onRevocation(events::onRevocation);
    }

    EventFeed feed() {
        return feed;
    }

    FigureSeries series() {
        return series;
    }

    /** Returns the answer of {@code /api/v1/settings}. The configuration has already hidden its secrets. */
    static JsonObject settings(ServerConfiguration configuration) {
        List<JsonObject> settings = new ArrayList<>();
        for (String line : configuration.effective()) {
            String[] parts = line.split("=", 2);
            settings.add(JsonObject.of("key", parts[0])
                    .with("value", parts[parts.length - 1])
                    .with("changed", configuration.changed().contains(line)));
        }
        return JsonObject.of("settings", settings).with("warnings", configuration.warnings());
    }

    /** Returns the trouble with clients and znodes. It depends on the permissions of the caller, so the shared picture lacks it. */
    List<JsonObject> symptoms(ApiCaller caller) {
        return overview.symptoms(caller).stream()
                .map(symptom -> JsonObject.of("kind", symptom.kind().id())
                        .with("level", symptom.kind() == Symptom.Kind.REPLY_TOO_LONG ? "critical" : "warning")
                        .with("text", symptom.text())
                        .with("advice", symptom.advice()))
                .toList();
    }

    /** Applies the alert rules to the present metrics. For the thread of the HTTP server. */
    void checkAlerts() {
        try {
            MetricSamples samples = new MetricSamples();
            metrics.accept(samples);
            overview.setAlerts(rules.check(System.nanoTime(), System.currentTimeMillis(), samples));
        } catch (RuntimeException e) {
            // An exception would end the regular task, and the console would keep old alerts.
            log.error("cannot check the alert rules", e);
        }
    }

    void onState(PublishedState state) {
        events.onState(state);
        long wallMillis = System.currentTimeMillis();
        long heapBytes =
                Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        HealthPages.Problem problem = outage.notReady(state);
        SavedSnapshot snapshot = node.lastSnapshot();
        boolean hasSnapshot = snapshot.wallMillis() > 0;
        JsonObject storage = upkeep.json()
                .with("snapshotMillis", hasSnapshot ? Long.valueOf(snapshot.wallMillis()) : null)
                .with("snapshotZxid", hasSnapshot ? JsonObject.hex(snapshot.zxid()) : null);
        List<Integer> ids = state.servers().servers().stream()
                .map(line -> line.id().value())
                .toList();
        List<NodeId> recovering = recoveringVoters(state, node.self());
        JsonObject ensemble = JsonObject.of("voters", node.membership().voters().size())
                .with(
                        "silentVoters",
                        state.silentVoters().stream().map(NodeId::value).toList())
                .with("recoveringVoters", recovering.stream().map(NodeId::value).toList())
                .with(
                        "unfitVoters",
                        unfitVoters(state, node.self()).keySet().stream()
                                .map(NodeId::value)
                                .toList())
                .with("mayFail", state.mayFail())
                .with("consoles", consoles(ids))
                .with("ids", ids.isEmpty() ? List.of(node.self().value()) : ids);
        feed.publish(JsonObject.of("timeMillis", wallMillis)
                .with("server", server(state).with("heapBytes", heapBytes))
                .with("ensemble", ensemble)
                .with(
                        "problem",
                        problem == null
                                ? null
                                : JsonObject.of("reason", problem.reason()).with("text", problem.text()))
                .with("attention", attention(state, problem))
                .with("members", overview.valueOf(Overview.Fact.MEMBERS))
                .with("storage", storage)
                .with("current", point(state, wallMillis, heapBytes)));
    }

    /** A page keeps these addresses, so that it can lead to another server when this one fails. */
    private List<JsonObject> consoles(List<Integer> ids) {
        List<JsonObject> all = new ArrayList<>();
        for (int id : ids) {
            String url = id == node.self().value() ? null : api.knownUrlOf(id);
            if (url != null) {
                all.add(JsonObject.of("id", id).with("url", url));
            }
        }
        return all;
    }

    private JsonObject point(PublishedState state, long wallMillis, long heapBytes) {
        Status status = state.status();
        AdmissionStats admission = state.admission();
        long throttled = state.figures().get("throttled_ops") instanceof Number number ? number.longValue() : 0;
        long refused = throttled + (admission == null ? 0 : admission.refused());
        JsonObject gauges = JsonObject.of("outstanding", status == null ? 0 : status.outstanding())
                .with("waiting", admission == null ? 0 : admission.waitingRequests())
                .with("connections", status == null ? 0 : status.connections())
                .with("heapBytes", heapBytes)
                .with("mirrorLagMillis", overview.valueOf(Overview.Fact.MIRROR_LAG_MILLIS));
        return series.add(
                wallMillis,
                new FigureSeries.Reading(
                        state.nanos(),
                        requests.counts(),
                        requests.failures(),
                        refused,
                        node.journalTimes().counts()),
                gauges);
    }

    private JsonObject server(PublishedState state) {
        Status status = state.status();
        JsonObject server = JsonObject.of("id", node.self().value())
                .with("release", release)
                .with("protocol", JsonObject.word(node.protocol()))
                .with("startedMillis", startedMillis)
                .with("hasLocks", overview.valueOf(Overview.Fact.HAS_LOCKS))
                .with("maxHeapBytes", Runtime.getRuntime().maxMemory())
                .with(
                        "overloadStep",
                        state.admission() == null ? 0 : state.admission().step().number());
        if (status == null) {
            return server.with("role", "loading").with("leader", null).with("serving", false);
        }
        NodeId leader = status.leader();
        return server.with("role", JsonObject.word(status.role()))
                .with("leader", leader == null ? null : Integer.valueOf(leader.value()))
                .with("serving", status.serving())
                .with("zxid", JsonObject.hex(status.zxid()))
                .with("behindSlots", Math.max(0, status.chosenSlot() - status.appliedSlot()))
                .with("znodes", status.znodes())
                .with("dataBytes", status.dataBytes())
                .with("dataMemoryBytes", state.figures().get("synod_memory_data_bytes"))
                .with("dataLimitBytes", state.figures().get("synod_memory_data_limit_bytes"))
                .with("ephemerals", status.ephemerals())
                .with("sessions", status.sessions() + status.localSessions())
                .with("lockSessions", overview.valueOf(Overview.Fact.LOCK_SESSIONS))
                .with("connections", status.connections())
                .with("watches", status.watches())
                .with("outstanding", status.outstanding());
    }

    private List<JsonObject> attention(PublishedState state, HealthPages.@Nullable Problem problem) {
        List<JsonObject> all = new ArrayList<>();
        if (problem != null) {
            all.add(notReady(problem));
        }
        HealthPages.Problem refusal = outage.refusal();
        if (refusal != null) {
            all.add(item(null, true, "Client " + refusal.text() + ".", "Free disk space, and run synod doctor."));
        }
        if (overview.isTrue(Overview.Fact.AWAITS_MIRRORS)) {
            all.add(item(
                    null,
                    true,
                    "This ensemble serves no clients until its mirrors have connected.",
                    "Run synod doctor."));
        }
        if (overview.isTrue(Overview.Fact.IS_FENCED)) {
            all.add(item(
                    null,
                    false,
                    "This ensemble is fenced, so it refuses writes.",
                    "Send the clients to the ensemble that took over, and run synod doctor."));
        }
        all.addAll(missingVoters(state, node.self()));
        Status status = state.status();
        // Only the leader of Multi-Paxos has a link to each observer.
        if (status != null && status.role() == Status.Role.LEADER && node.can(Capability.PEER_REPORTS)) {
            state.servers().servers().stream()
                    .filter(line -> line.isObserver() && !line.id().equals(node.self()))
                    .filter(line -> !state.linked().contains(line.id()))
                    .forEach(line -> all.add(silent(line.id(), false)));
        }
        overview.alerts()
                .forEach(alert -> all.add(item(alert.name(), alert.isCritical(), alert.text(), alert.advice())));
        if (state.admission() != null && state.admission().step().number() > 0) {
            all.add(item(
                    null,
                    false,
                    "This server is overloaded.",
                    "Find the busiest clients with synod top, and limit them with synod limits."));
        }
        return all;
    }

    private static JsonObject notReady(HealthPages.Problem problem) {
        String text = "This server is not ready: " + problem.text() + ".";
        return switch (problem.reason()) {
            case "no-quorum" ->
                item("NoLeader", true, text, "Start the missing voters, and check the network between the servers.");
            case "writes-stopped" ->
                item(
                        "WritesStopped",
                        true,
                        "Writes have stopped: " + problem.text() + ".",
                        "Free or repair these disks, and start the missing voters.");
            default -> item(null, true, text, "See the log of this server.");
        };
    }

    /** Returns an item for each voter that {@code synod_failures_tolerated} counts as failed. */
    static List<JsonObject> missingVoters(PublishedState state, NodeId self) {
        Status status = state.status();
        boolean isLast = status != null && status.voters() >= 3 && Objects.equals(state.mayFail(), 0);
        List<JsonObject> all = new ArrayList<>();
        state.silentVoters().forEach(voter -> all.add(silent(voter, isLast)));
        for (NodeId voter : recoveringVoters(state, self)) {
            all.add(item(
                    isLast ? "NoFailureTolerated" : null,
                    isLast,
                    "Server " + voter.value() + " is recovering, and does not vote yet.",
                    "Do not stop another voter until it votes again."));
        }
        unfitVoters(state, self)
                .forEach((voter, reason) -> all.add(item(
                        isLast ? "NoFailureTolerated" : null,
                        isLast,
                        "Server " + voter.value() + troubleOf(reason),
                        (reason.hasBadDisk() ? "Check its disk. " : "")
                                + "Do not stop another voter until it has caught up.")));
        if (isLast
                && all.isEmpty()
                && status != null
                && status.serving()
                && state.health().own().state() == PeerState.REPLICATING) {
            all.add(item(
                    "NoFailureTolerated",
                    true,
                    "Some voters do not reach each other.",
                    "Find the missing link with synod member list at each server."));
        }
        return all;
    }

    private static String troubleOf(PeerState state) {
        if (state == PeerState.OUT_OF_SPACE) {
            return " is out of space.";
        }
        return state == PeerState.UNABLE_TO_WRITE ? " cannot write." : " is far behind.";
    }

    /** Returns the connected voters that do not recover and still cannot vote in time, with their states. */
    private static SortedMap<NodeId, PeerState> unfitVoters(PublishedState state, NodeId self) {
        SortedMap<NodeId, PeerState> all = new TreeMap<>();
        state.heardPeers().stream()
                .filter(peer -> peer.isVoting() && !peer.isInSync())
                .forEach(peer -> all.put(peer.id(), peer.state()));
        if (!state.health().canWrite() && !state.recoversItself()) {
            all.put(self, state.health().own().state());
        }
        all.keySet().retainAll(state.servers().voters());
        return all;
    }

    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read the result.
    private static List<NodeId> recoveringVoters(PublishedState state, NodeId self) {
        Status status = state.status();
        // The voters of an ensemble that has not formed yet do not vote either.
        if (status == null || status.leader() == null) {
            return List.of();
        }
        List<NodeId> all = new ArrayList<>(state.heardPeers().stream()
                .filter(peer -> !peer.isVoting() && state.servers().voters().contains(peer.id()))
                .map(Health.Peer::id)
                .toList());
        if (state.recoversItself() && state.servers().voters().contains(self)) {
            all.add(self);
        }
        return all;
    }

    /** @param isLast true if no further voter may fail */
    private static JsonObject silent(NodeId server, boolean isLast) {
        return item(
                isLast ? "NoFailureTolerated" : "ServerDown",
                isLast,
                "Server " + server.value() + " is unreachable.",
                "Start it. While there is a quorum, you can also replace it with synod member replace.");
    }

    private static JsonObject item(@Nullable String alert, boolean isCritical, String text, String advice) {
        return JsonObject.of("level", isCritical ? "critical" : "warning")
                .with("text", text)
                .with("advice", advice)
                .with("alert", alert);
    }
}
