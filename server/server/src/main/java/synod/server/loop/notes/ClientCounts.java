package synod.server.loop.notes;

import java.util.List;
import java.util.Map;
import synod.kernel.Bytes;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.tree.Changes;
import synod.tree.EventType;

/** Metrics of transactions, sessions and watches. For the event loop only, except {@link #write}. */
public final class ClientCounts implements ClientMeter {
    /** ZooKeeper adds the length of a Stat to each read, also if the reply has none. */
    private static final int STAT_BYTES = 68;

    /** The metrics of watch events, in the order of {@link EventType#code}. */
    private static final List<String> WATCH_NAMES = List.of(
            "node_created_watch_count",
            "node_deleted_watch_count",
            "node_changed_watch_count",
            "node_children_watch_count");

    private final List<Summary> watches =
            WATCH_NAMES.stream().map(name -> new Summary()).toList();
    private final int[] events = new int[WATCH_NAMES.size()];
    private final NamespaceTraffic namespaces = new NamespaceTraffic();

    /** The ages of all applied transactions, and of those of each role. */
    private final Summary applied = new Summary();

    private final Summary led = new Summary();
    private final Summary followed = new Summary();
    private LateStarts lateStarts = (_, _, _) -> {};
    private long createdWithTtl;
    private long deletedWithTtl;
    private long continuedHere;
    private long continuedElsewhere;

    /** See {@link ClientMeter#onLateStart}. */
    public interface LateStarts {
        void accept(long connection, Bytes frame, boolean isRateLimited);
    }

    /** Sets the receiver of requests that have waited. Call it before the node starts. */
    public void reportTo(LateStarts receiver) {
        lateStarts = receiver;
    }

    @Override
    public void onLateStart(long connection, Bytes frame, boolean isRateLimited) {
        lateStarts.accept(connection, frame, isRateLimited);
    }

    @Override
    public void onTransaction(boolean isLeading, long ageMillis) {
        applied.add(ageMillis);
        (isLeading ? led : followed).add(ageMillis);
    }

    @Override
    public void onChanges(Changes changes) {
        for (int i = 0; i < changes.size(); i++) {
            Bytes path = changes.path(i);
            namespaces.onWrite(
                    path, (long) path.length() + changes.dataLength(i), changes.type(i) == EventType.DELETED);
            if (changes.hasTtl(i) && changes.type(i) == EventType.CREATED) {
                createdWithTtl++;
            } else if (changes.hasTtl(i)) {
                deletedWithTtl++;
            }
        }
    }

    @Override
    public void onRead(Bytes path, int resultBytes) {
        namespaces.onRead(path, (long) path.length() + resultBytes + STAT_BYTES);
    }

    public NamespaceTraffic namespaces() {
        return namespaces;
    }

    @Override
    public void onSessionContinued(boolean isOwnClient, boolean isLeading) {
        if (isOwnClient) {
            continuedHere++;
        } else if (isLeading) {
            continuedElsewhere++;
        }
    }

    @Override
    public void onWatchEvent(EventType type) {
        events[type.code() - 1]++;
    }

    @Override
    public void endWatchEvents() {
        for (int i = 0; i < events.length; i++) {
            if (events[i] > 0) {
                watches.get(i).add(events[i]);
                events[i] = 0;
            }
        }
    }

    /** Adds the figures of {@code mntr}. */
    void putInto(Map<String, Number> metrics) {
        metrics.put("commit_count", applied.count());
        metrics.put("proposal_count", led.count());
        metrics.put("learner_proposal_received_count", followed.count());
        metrics.put("learner_commit_received_count", followed.count());
        metrics.put("connection_revalidate_count", continuedHere);
        metrics.put("revalidate_count", continuedElsewhere);
        metrics.put("ttl_node_created_count", createdWithTtl);
        metrics.put("ttl_node_deleted_count", deletedWithTtl);
        for (int i = 0; i < events.length; i++) {
            metrics.put("cnt_" + WATCH_NAMES.get(i), watches.get(i).count());
            metrics.put("sum_" + WATCH_NAMES.get(i), watches.get(i).sum());
        }
    }

    /** Writes the metrics of transactions and watches. Any thread may call it. */
    void write(MetricsSink text, long now) {
        text.begin(MetricNames.of("propagation_latency"));
        applied.write(text, 1, now, Summary.ADVANCED);
        text.begin(MetricNames.of("quorum_ack_latency"));
        led.write(text, 1, now, Summary.ADVANCED);
        text.begin(MetricNames.of("commit_propagation_latency"));
        followed.write(text, 1, now, Summary.ADVANCED);
        namespaces.write(text);
        for (int i = 0; i < WATCH_NAMES.size(); i++) {
            text.begin(MetricNames.of(WATCH_NAMES.get(i)));
            watches.get(i).write(text, 1, now, Summary.BASIC);
        }
        text.begin(MetricNames.of("synod_watch_events_total"));
        text.sample("", watches.stream().mapToLong(Summary::sum).sum());
    }
}
