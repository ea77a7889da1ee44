package synod.feature.members;

import java.util.ArrayList;
import java.util.List;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.replica.Capability;
import synod.server.config.KeyGroup;
import synod.server.http.AdminAnswer;
import synod.server.http.Route;
import synod.server.loop.NodeView;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.server.state.Release;

/** The members of the ensemble: their list, its changes, the move of leadership, and the end of a rolling upgrade. */
public final class MembersFeature implements Feature {
    /** The start of the refusal of a server with ZAB. Commands also look for it in the answers of older servers. */
    public static final String UNSUPPORTED = "this ensemble uses ZAB";

    private static final String NO_LIST =
            UNSUPPORTED + ": see its servers with synod status, and change them with reconfig";

    @Override
    public KeyGroup<?> keys() {
        return MemberKeys.GROUP;
    }

    @Override
    public List<Need> needs() {
        return List.of(
                new Need.OfRoutes(Capability.STORED_MEMBERS, List.of("members"), () -> AdminAnswer.failed(NO_LIST)),
                new Need.OfRoutes(
                        Capability.STORED_MEMBERS,
                        List.of("member_change"),
                        () -> AdminAnswer.failed(MemberCommands.NOT_POSSIBLE)));
    }

    @Override
    public List<Metric> metrics() {
        return MemberMetrics.ALL;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        NodeView node = context.node();
        String release = Release.current().version();
        // The overview has an object of its own, because it does not show the outcome of an operator's request.
        MemberCommands shown = new MemberCommands(node, release);
        context.overview()
                .offer(Overview.Fact.MEMBERS, () -> node.can(Capability.STORED_MEMBERS) ? shown.fields() : null);
        return new OpenFeature() {
            @Override
            public List<Route> routes(AdminPort port) {
                List<Route> all = new ArrayList<>(new MemberCommands(node, release).all());
                all.addAll(new UpgradeCommands(node).all());
                all.addAll(new RecoveryRoutes(context, port.tokens()).all());
                return all;
            }

            @Override
            public void metrics(MetricsSink sink) {
                MemberMetrics.write(sink, context.state().latest(), node.self());
            }
        };
    }
}
