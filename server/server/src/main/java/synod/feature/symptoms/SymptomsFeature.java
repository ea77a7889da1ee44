package synod.feature.symptoms;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.Symptom;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.server.api.ApiCaller;
import synod.server.config.Key;
import synod.server.config.KeyGroup;
import synod.server.gateway.SlowRequests;
import synod.server.loop.NodeView;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.server.net.ConnectionBudget;
import synod.tree.Paths;

/** Names the clients and znodes that cause trouble: in {@link Symptom}s for the checks and the console, in metrics of quotas, and in the log. */
public final class SymptomsFeature implements Feature {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private static final KeyGroup<Integer> SLOW_MILLIS = KeyGroup.of(
            Key.number("synod.slowRequestMillis", 1_000, 0, "logs requests that take this long or longer; 0: none"));

    @Override
    public KeyGroup<?> keys() {
        return SLOW_MILLIS;
    }

    @Override
    public List<Metric> metrics() {
        return QuotaSurvey.ALL;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        context.gateway()
                .use(new SlowRequests(
                        context.configuration().get(SLOW_MILLIS), context.host().stalls(), System.nanoTime()));
        context.node().stats().clients().reportTo(context.gateway()::onLateStart);
        Open open = new Open(context);
        context.overview().offerSymptoms(open::symptoms);
        context.node().explainFullData(() -> open.causeOfFullData(Paths::text));
        return open;
    }

    private static final class Open implements OpenFeature {
        private final FeatureContext context;
        private final NodeView node;
        private final LongLists lists;
        private final ManyConnections connections;
        private final TreeSurvey survey;
        private final QuotaSurvey quotas;
        private @Nullable ScheduledFuture<?> task;

        Open(FeatureContext context) {
            this.context = context;
            this.node = context.node();
            this.lists =
                    LongLists.besideServerWith(context.configuration().gateway().maxFrameBytes());
            this.connections = new ManyConnections(
                    context.report(),
                    context.configuration().gateway(),
                    context.connections().quota(ConnectionBudget.Port.CLIENT));
            this.quotas =
                    new QuotaSurvey(ApiCaller.anonymous(context.configuration().rules()));
            // A server that catches up has old data, and better uses for its time.
            this.survey = new TreeSurvey(
                    context.loop(), () -> node.isServing() ? node.replica() : null, lists.minBytes(), this::logCause);
        }

        @Override
        public void onStarted() {
            task = context.sockets().every(1, TimeUnit.SECONDS, this::tick);
        }

        private void tick() {
            survey.tick();
            Node replica = node.replica();
            if (replica != null) {
                quotas.step(replica.tree());
            }
        }

        @Override
        public void metrics(MetricsSink sink) {
            quotas.write(sink);
        }

        private void logCause() {
            String cause = causeOfFullData(Paths::text);
            if (!cause.isEmpty()) {
                log.warn(
                        "the data is {}. {}",
                        survey.latest().level() == TreeSurvey.Level.FULL ? "full" : "nearly full",
                        cause);
            }
        }

        /** Returns no text while the data has room, or has not been summed yet. */
        private String causeOfFullData(Function<Bytes, String> names) {
            Node replica = node.replica();
            return replica == null
                            || survey.latest().level() == TreeSurvey.Level.NORMAL
                            || TreeSurvey.Level.of(replica) == TreeSurvey.Level.NORMAL
                    ? ""
                    : FullData.cause(survey.latest(), names, replica.figures().capacities());
        }

        private List<Symptom> symptoms(ApiCaller caller) {
            List<Symptom> all = new ArrayList<>(connections.symptoms());
            all.addAll(quotas.symptoms(caller));
            Node replica = node.replica();
            if (replica == null) {
                return all;
            }
            Function<Bytes, String> names = path ->
                    caller.maySee(replica.tree(), path) ? Paths.text(path) : "a znode that your login may not read";
            String cause = causeOfFullData(names);
            if (!cause.isEmpty()) {
                all.add(new Symptom(
                        Symptom.Kind.LARGEST_SUBTREES,
                        cause,
                        "synod du PATH and the console's Storage page show the sizes below a znode."));
            }
            all.addAll(lists.symptoms(
                    replica.tree(), survey.latest().lists(), node.longReplies(), names, System.nanoTime()));
            return all;
        }

        @Override
        public void close() {
            if (task != null) {
                task.cancel(false);
            }
        }
    }
}
