package synod.feature.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.config.KeyGroup;
import synod.server.config.ServerConfiguration;
import synod.server.http.AdminAnswer;
import synod.server.http.HiddenPaths;
import synod.server.http.Route;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.service.mirror.state.ShippingState;

/** Log shipping: the files and links of mirrors, the change stream, and the commands for operators. */
public final class MirrorFeature implements Feature {
    @Override
    public KeyGroup<?> keys() {
        return MirrorKeys.GROUP;
    }

    @Override
    public List<Need> needs() {
        return List.of(
                new Need.OfRoutes(
                        Capability.SERVICES, List.of(MirrorRoutes.LINK, "/changes"), MirrorRoutes::unavailable),
                new Need.OfRoutes(
                        Capability.SERVICES,
                        List.of("mirrors", "mirror_*"),
                        () -> AdminAnswer.failed(MirrorRoutes.UNAVAILABLE)));
    }

    @Override
    public List<Metric> metrics() {
        return MirrorMetrics.ALL;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        MirrorHostSettings settings = context.configuration().get(MirrorKeys.GROUP);
        context.upkeep().disks().leaveFree(settings.limits().reserveBytes());
        MirrorHost host = new MirrorHost(
                settings,
                context.folder().journal().resolve("..").normalize(),
                context.configuration().transport(),
                context.security().servers(),
                context.environment(),
                context.spare());
        context.host().connect(host);
        context.state().onEach(latest -> host.refresh());
        context.overview().offer(Overview.Fact.MIRROR_LAG_MILLIS, host::lagMillis);
        context.overview()
                .offer(Overview.Fact.IS_FENCED, () -> isFenced(context.node().replica()));
        context.overview()
                .offer(
                        Overview.Fact.AWAITS_MIRRORS,
                        () -> awaitsMirrors(context.node().replica()));
        return new Open(context, host);
    }

    private static boolean awaitsMirrors(@Nullable Node node) {
        return node != null && !node.front().state().shipping().awaitedMirrors().isEmpty();
    }

    private static boolean isFenced(@Nullable Node node) {
        ShippingState shipping = node == null ? null : node.front().state().shipping();
        return shipping != null && shipping.isFrozen() && shipping.whole() == null;
    }

    private record Open(FeatureContext context, MirrorHost host) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            ServerConfiguration configuration = context.configuration();
            return new MirrorRoutes(
                            host,
                            context.node(),
                            context.loop(),
                            port.tokens(),
                            configuration.rules(),
                            context.host()::purgedZxid)
                    .all(new HiddenPaths(configuration.get(MirrorKeys.GROUP).logins()));
        }

        @Override
        public void metrics(MetricsSink sink) {
            host.write(sink);
        }

        @Override
        public void close() {
            host.close();
        }
    }
}
