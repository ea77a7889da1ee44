package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.List;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.kernel.MemoryShare;
import synod.replica.Capability;
import synod.server.api.ApiCalls;
import synod.server.api.ApiException;
import synod.server.http.AdminCommand;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.metrics.MetricsSink;
import synod.server.net.ConnectionBudget;

/** ZooKeeper's commands and metrics, and the routes for znodes and sessions. */
public final class ZooKeeperFeature implements Feature {
    private static final int WAITING_REPLAYS = 4;

    @Override
    public List<Need> needs() {
        return List.of(
                new Need.OfKey(
                        Capability.LINEARIZABLE_READS,
                        "synod.reads",
                        mode -> mode.equalsIgnoreCase("lease") || mode.equalsIgnoreCase("quorum"),
                        entry -> "synod.reads must be local with synod.protocol=zab: its leaders have no leases"),
                new Need.OfRoutes(
                        Capability.HISTORY,
                        List.of("/api/v1/history/"),
                        () -> new ApiException(
                                        ApiException.UNSUPPORTED,
                                        "unsupported",
                                        "this ensemble uses ZAB, which has no history: see the audit log")
                                .answer()));
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context);
    }

    private record Open(FeatureContext context) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            LongListings listings = new LongListings(
                    context.configuration().memory().bytes(MemoryShare.HTTP),
                    context.connections().quota(ConnectionBudget.Port.ADMIN),
                    context.loop(),
                    port.thread());
            List<Route> all = new ArrayList<>(new AdminCommands(context).all(listings));
            all.addAll(List.of(tree(port.api()), history(port.api()), sessions(port.api())));
            return all;
        }

        private Route tree(ApiCalls api) {
            int maxBytes = context.configuration().gateway().maxFrameBytes();
            AdminCommand.Handler writes = api.handler(
                    new TreeWrites(api.work(), new WriteSender(context.gateway(), maxBytes), maxBytes)::answer);
            return Route.of(
                            "/api/v1/tree/ op=children after=a match=b limit=500 text=c in=both",
                            RouteRole.LOGIN,
                            "Reads the znode after the prefix; op is read, children, search, count, export or recipes",
                            api.handler(new TreeReads(api.work())::answer))
                    .method(
                            "delete version=0 recursive=false count=1",
                            RouteRole.OPERATOR,
                            "Deletes a znode, or one piece of a subtree",
                            writes)
                    .method(
                            "post op=create acl=world:anyone:cdrwa sequential=false kind=persistent null=false"
                                    + " version=0 recursive=false to=/b after=/a",
                            RouteRole.OPERATOR,
                            "Creates a znode with the body as its data; op is create, acl, copy or move",
                            writes)
                    .method(
                            "put version=0 null=false",
                            RouteRole.OPERATOR,
                            "Sets the data of a znode to the body",
                            writes)
                    .readsBody(maxBytes)
                    .always();
        }

        private Route history(ApiCalls api) {
            HistoryRoute history = new HistoryRoute(
                    context.folder().journal(),
                    context.folder().snapshots(),
                    api.work(),
                    api.thread("synod-history", WAITING_REPLAYS),
                    context.spare());
            return Route.of(
                            "/api/v1/history/ subtree=true limit=100 before=0x9-0",
                            RouteRole.LOGIN,
                            "Lists the changes of the znode after the prefix",
                            api.handler(history::answer))
                    .always();
        }

        private Route sessions(ApiCalls api) {
            SessionRoutes sessions =
                    new SessionRoutes(context.report(), context.node().sessionHistory(), context.words(), api.work());
            return Route.of(
                            "/api/v1/sessions/ ended=false match=10.0. after=0x0 limit=100 member=1",
                            RouteRole.LOGIN,
                            "Lists sessions, or shows the one after the prefix",
                            api.ofMember(sessions::answer))
                    .always();
        }

        @Override
        public void metrics(MetricsSink sink) {
            MonitorMetrics.write(sink, context.state().latest().figures());
            context.gateway().times().write(sink, System.nanoTime());
        }
    }
}
