package synod.cli.counter;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.replica.Capability;
import synod.server.config.Key;
import synod.server.config.KeyGroup;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;

/** The key, the route and the metric of the counter. */
final class CounterFeature implements Feature {
    private static final KeyGroup<Integer> STEP =
            KeyGroup.of(Key.number("synod.counter.step", 1, 1, "number that each request adds"));
    private static final Metric ADDED = Metric.of("synod_counter_added_total", "Sum that this server has added");

    @Override
    public KeyGroup<?> keys() {
        return STEP;
    }

    @Override
    public List<Need> needs() {
        return List.of(new Need.OfRoutes(
                Capability.SERVICES, List.of("counter_add"), () -> AdminAnswer.failed("ZAB has no counter")));
    }

    @Override
    public List<Metric> metrics() {
        return List.of(ADDED);
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context.node(), context.configuration().get(STEP), new AtomicLong());
    }

    private record Open(NodeView node, int step, AtomicLong added) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            return List.of(Route.of("counter_add", RouteRole.OPERATOR, "Adds one step to the counter", this::add));
        }

        private void add(AdminRequest request, Consumer<AdminAnswer> then) {
            LongConsumer answer = sum -> {
                added.addAndGet(step);
                then.accept(AdminAnswer.of(Map.of("sum", sum)));
            };
            node.toService(
                    SumService.ID,
                    side -> ((SumService.Callers) side).add(step, answer),
                    () -> then.accept(AdminAnswer.failed("this server loads its data")));
        }

        @Override
        public void metrics(MetricsSink sink) {
            sink.one(ADDED, added.get());
        }
    }
}
