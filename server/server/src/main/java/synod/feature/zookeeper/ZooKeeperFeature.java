package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.kernel.MemoryShare;
import synod.replica.Capability;
import synod.server.api.ApiCalls;
import synod.server.api.ApiException;
import synod.server.config.KeyGroup;
import synod.server.disk.HistoryFiles;
import synod.server.http.AdminCommand;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricsSink;
import synod.server.net.ConnectionBudget;

/** ZooKeeper's commands and metrics, and the routes for znodes and sessions. */
public final class ZooKeeperFeature implements Feature {
    private static final Metric HISTORY_REACH =
            Metric.of("synod_history_reach_seconds", "Point-in-time restore window of this server");
    private static final Metric HISTORY_BYTES =
            Metric.of("synod_history_bytes", "Size of the history of znodes on disk");
    private static final Metric HISTORY_GAPS =
            Metric.of("synod_history_gaps_total", "Times that the history of znodes has lost its earlier changes");
    private static final int WAITING_REQUESTS = 4;

    @Override
    public List<Metric> metrics() {
        return List.of(HISTORY_REACH, HISTORY_BYTES, HISTORY_GAPS);
    }

    @Override
    public KeyGroup<?> keys() {
        return HistoryKeys.GROUP;
    }

    @Override
    public List<Need> needs() {
        return List.of(
                new Need.OfKey(
                        Capability.SERVICES,
                        "synod.reads",
                        mode -> mode.equalsIgnoreCase("lease") || mode.equalsIgnoreCase("quorum"),
                        entry -> "synod.reads must be local with synod.protocol=zab: its leaders have no leases"),
                new Need.OfRoutes(
                        Capability.SERVICES,
                        List.of("/api/v1/history/", "/api/v1/restore/", "/api/v1/undo/"),
                        () -> new ApiException(
                                        ApiException.UNSUPPORTED,
                                        "unsupported",
                                        "this ensemble uses ZAB, which has no history: see the audit log")
                                .answer()));
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        HistoryFiles files = new HistoryFiles(
                context.folder().journal(),
                context.folder().snapshots(),
                context.configuration().get(HistoryKeys.GROUP),
                context.upkeep().disks()::spareBytes,
                context.environment().wallMillis());
        context.host().keepIn(files);
        return new Open(context, files);
    }

    private record Open(FeatureContext context, HistoryFiles files) implements OpenFeature {
        @Override
        public void close() {
            files.close();
        }

        @Override
        public List<Route> routes(AdminPort port) {
            LongListings listings = new LongListings(
                    context.configuration().memory().bytes(MemoryShare.HTTP),
                    context.connections().quota(ConnectionBudget.Port.ADMIN),
                    context.loop(),
                    port.thread());
            ApiCalls api = port.api();
            List<Route> all = new ArrayList<>(new AdminCommands(context).all(listings, api));
            History history = new History(
                    files, api.work(), context.loop(), context.node().self(), context.node()::isServing);
            int maxBytes = context.configuration().gateway().maxFrameBytes();
            RestoreRuns runs = new RestoreRuns(
                    history,
                    api.thread("synod-restore", WAITING_REQUESTS),
                    new WriteSender(context.gateway(), maxBytes));
            all.addAll(List.of(tree(api), history(api, history), sessions(api)));
            all.add(restore(api, new RestoreRoute(history, runs, maxBytes)));
            all.add(undo(api, new UndoRoute(history, runs, maxBytes)));
            return all;
        }

        private Route tree(ApiCalls api) {
            int maxBytes = context.configuration().gateway().maxFrameBytes();
            AdminCommand.Handler writes = api.handler(
                    new TreeWrites(api.work(), new WriteSender(context.gateway(), maxBytes), maxBytes)::answer);
            return Route.of(
                            "/api/v1/tree/ op=children after=a match=b limit=500 order=name text=c in=both depth=2",
                            RouteRole.LOGIN,
                            "Reads the znode after the prefix; op is read, children, search, count, usage, export or recipes",
                            api.handler(new TreeReads(api.work())::answer))
                    .method(
                            "delete version=0 recursive=false count=1 atomic=false",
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

        private Route history(ApiCalls api, History history) {
            HistoryRoute route =
                    new HistoryRoute(history, context.node(), api.thread("synod-history", WAITING_REQUESTS));
            return Route.of(
                            "/api/v1/history/ subtree=true group=false limit=100 before=0x9-0 since=0 until=9"
                                    + " op=delete by=ann author=digest:ann member=1",
                            RouteRole.LOGIN,
                            "Lists the changes of the znode after the prefix",
                            api.slowOfMember(route::list))
                    .method(
                            "post op=purge at=0x9 member=1",
                            RouteRole.ADMIN,
                            "Purges the whole history",
                            api.slowOfMember(route::purge))
                    .always();
        }

        private static Route undo(ApiCalls api, UndoRoute route) {
            String arguments =
                    "first=0x9 last=0x9 session=0x1f since=0 until=9 op=delete author=digest:ann allAuthors=false split=false limit=100 member=1";
            AdminCommand.Handler undo = api.slowOfMember(route::answer);
            return Route.of(
                            "/api/v1/undo/ " + arguments,
                            RouteRole.ADMIN,
                            "Lists the writes that take back an action, or the changes of a session, in a subtree",
                            undo)
                    .method("post " + arguments, RouteRole.ADMIN, "Makes these writes", undo)
                    .previews()
                    .always();
        }

        private static Route restore(ApiCalls api, RestoreRoute route) {
            AdminCommand.Handler restore = api.slowOfMember(route::answer);
            return Route.of(
                            "/api/v1/restore/ at=0x9 before=0x9 seen=0x9 limit=100 progress=false member=1",
                            RouteRole.LOGIN,
                            "Compares the subtree after the prefix with its state at a zxid or a time",
                            restore)
                    .previews()
                    .method(
                            "post at=0x9 before=0x9 seen=0x9 limit=100 cancel=false member=1",
                            RouteRole.OPERATOR,
                            "Brings that state back, or cancels a restore or an undo",
                            restore)
                    .always();
        }

        private Route sessions(ApiCalls api) {
            SessionRoutes sessions =
                    new SessionRoutes(context.report(), context.node().sessionHistory(), context.words(), api.work());
            return Route.of(
                            "/api/v1/sessions/ ended=false match=10.0. ids=0x1,0x2 after=0x0 limit=100 member=1",
                            RouteRole.LOGIN,
                            "Lists sessions, or shows the one after the prefix",
                            api.ofMember(sessions::answer))
                    .forDiagnosis();
        }

        @Override
        public void metrics(MetricsSink sink) {
            MonitorMetrics.write(sink, context.state().latest().figures());
            context.gateway().times().write(sink, System.nanoTime());
            HistoryFiles.Figures history = files.figures();
            sink.one(HISTORY_REACH, history == null ? 0 : TimeUnit.MILLISECONDS.toSeconds(history.reachMillis()));
            sink.one(HISTORY_BYTES, history == null ? 0 : history.bytes());
            sink.one(HISTORY_GAPS, history == null ? 0 : history.gaps());
        }
    }
}
