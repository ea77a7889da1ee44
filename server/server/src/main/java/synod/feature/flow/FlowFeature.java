package synod.feature.flow;

import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.replica.Node;
import synod.server.config.KeyGroup;
import synod.server.http.Route;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.server.state.PublishedState;
import synod.service.flow.Admission;
import synod.service.flow.LimitNames;
import synod.service.flow.load.LoadSignal;

/** Flow control: the load of the process as its input, its figures, and the range of the overload step. */
public final class FlowFeature implements Feature {
    @Override
    public KeyGroup<?> keys() {
        return FlowKeys.GROUP;
    }

    @Override
    public List<Metric> metrics() {
        return FlowMetrics.ALL;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context, new HeapMeter());
    }

    private record Open(FeatureContext context, HeapMeter heap) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            return new FlowCommands(context.node(), context.configuration().rules()).all();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the event loop.
        public void start() {
            context.sockets().every(1, TimeUnit.SECONDS, this::measure);
        }

        private void measure() {
            Node replica = context.node().replica();
            Admission admission = replica == null ? null : replica.front().admission();
            if (admission != null) {
                admission.onHostLoad(LoadSignal.MEMORY, context.report().requestMemory());
                admission.onHostLoad(LoadSignal.HEAP, heap.load());
            }
        }

        @Override
        public void metrics(MetricsSink sink) {
            PublishedState latest = context.state().latest();
            if (latest.admission() != null) {
                FlowMetrics.write(sink, latest.admission(), sink.showsNames() ? LimitNames.ALL : latest.publicLimits());
            }
        }
    }
}
