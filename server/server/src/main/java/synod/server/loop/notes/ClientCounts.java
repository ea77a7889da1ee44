package synod.server.loop.notes;

import java.util.List;
import java.util.Map;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;
import synod.service.zookeeper.ClientMeter;
import synod.tree.EventType;

/** Metrics of transactions, sessions and watches. For the event loop only, except {@link #write}. */
public final class ClientCounts implements ClientMeter {
    /** The metrics of watch events, in the order of {@link EventType#code}. */
    private static final List<String> WATCH_NAMES = List.of(
            "node_created_watch_count",
            "node_deleted_watch_count",
            "node_changed_watch_count",
            "node_children_watch_count");

    private final List<Summary> watches =
            WATCH_NAMES.stream().map(name -> new Summary()).toList();
    private final int[] events = new int[WATCH_NAMES.size()];
    private long led;
    private long followed;
    private long continuedHere;
    private long continuedElsewhere;

    @Override
    public void onTransaction(boolean isLeading) {
        if (isLeading) {
            led++;
        } else {
            followed++;
        }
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
        metrics.put("commit_count", led + followed);
        metrics.put("proposal_count", led);
        metrics.put("learner_proposal_received_count", followed);
        metrics.put("learner_commit_received_count", followed);
        metrics.put("connection_revalidate_count", continuedHere);
        metrics.put("revalidate_count", continuedElsewhere);
        for (int i = 0; i < events.length; i++) {
            metrics.put("cnt_" + WATCH_NAMES.get(i), watches.get(i).count());
            metrics.put("sum_" + WATCH_NAMES.get(i), watches.get(i).sum());
        }
    }

    /** Writes the metrics of watches. Any thread may call it. */
    void write(MetricsSink text, long now) {
        for (int i = 0; i < WATCH_NAMES.size(); i++) {
            text.begin(MetricNames.of(WATCH_NAMES.get(i)));
            watches.get(i).write(text, 1, now, Summary.BASIC);
        }
        text.begin(MetricNames.of("synod_watch_events_total"));
        text.sample("", watches.stream().mapToLong(Summary::sum).sum());
    }
}
