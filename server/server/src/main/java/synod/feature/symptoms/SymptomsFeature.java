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
import synod.server.loop.NodeView;
import synod.server.net.ConnectionBudget;
import synod.tree.Paths;

/** Offers the {@link Symptom}s of a server to the checks and the console, and adds the cause of full data to the log. */
public final class SymptomsFeature implements Feature {
    private static final Logger log = LoggerFactory.getLogger("synod");

    @Override
    public OpenFeature open(FeatureContext context) {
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
            // A server that catches up has old data, and better uses for its time.
            this.survey = new TreeSurvey(
                    context.loop(), () -> node.isServing() ? node.replica() : null, lists.minBytes(), this::logCause);
        }

        @Override
        public void onStarted() {
            task = context.sockets().every(1, TimeUnit.SECONDS, survey::tick);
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
