package synod.feature.console;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import synod.feature.backup.BackupRoute;
import synod.feature.locks.LockRoute;
import synod.feature.zookeeper.HistoryRoute;
import synod.feature.zookeeper.SessionRoutes;
import synod.feature.zookeeper.TreeReads;
import synod.feature.zookeeper.TreeWrites;
import synod.feature.zookeeper.WriteSender;
import synod.kernel.MemoryShare;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.server.api.LastingAnswers;
import synod.server.api.MemberRelay;
import synod.server.api.SideThread;
import synod.server.api.SlicedWork;
import synod.server.gateway.GatewayReport;
import synod.server.http.AdminCommand;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;

/** The table of the routes below {@code /api/v1}. */
public final class ApiRoutes implements AutoCloseable {
    private static final String ROOT = "/api/v1/";
    private static final int FIRST_EVENTS = 50;
    private static final int MIN_PAGES = 4;
    private static final int WAITING_SUMS = 16;
    private static final int WAITING_REPLAYS = 4;
    private static final int WAITING_BACKUP_READS = 4;

    private final ApiSources sources;
    private final EventFeed events;
    private final FigureSeries series;
    private final MemberRelay relay;
    private final SlicedWork work;
    private final SideThread sums;
    private final SideThread lookups;
    private final SideThread replays;
    private final SideThread backups;
    private final LastingAnswers lasting = new LastingAnswers();

    /** Creates the routes. Their threads start with their first task. */
    public ApiRoutes(ApiSources sources, EventFeed events, FigureSeries series, MemberRelay relay) {
        this.sources = sources;
        this.events = events;
        this.series = series;
        this.relay = relay;
        // The bodies of requests have the other half. A copy of the samples is about as large as a page.
        int pages = (int) Math.max(MIN_PAGES, sources.memory().bytes(MemoryShare.HTTP) / 2 / SlicedWork.PAGE_BYTES);
        this.work = new SlicedWork(sources.loop(), sources.node()::replica, pages);
        this.sums = new SideThread("synod-top", sources.loop(), Math.min(WAITING_SUMS, pages));
        this.lookups = new SideThread("synod-member-lookups", sources.loop(), WAITING_SUMS);
        this.replays = new SideThread("synod-history", sources.loop(), WAITING_REPLAYS);
        this.backups = new SideThread("synod-backup-checks", sources.loop(), WAITING_BACKUP_READS);
    }

    /**
     * Returns all routes.
     *
     * @param only protects a route with a role
     */
    public List<AdminCommand> all(BiFunction<AdminRole, AdminCommand.Handler, AdminCommand.Handler> only) {
        Map<String, Consumer<ApiCall>> reading = new LinkedHashMap<>();
        reading.put("now", ofMember(this::now));
        reading.put("events", ofMember(this::stream));
        reading.put("settings", ofMember(call -> call.answer(sources.settings())));
        GatewayReport report = sources.gateway().report(sources.data());
        reading.put(
                "sessions/",
                ofMember(new SessionRoutes(report, sources.node().sessionHistory(), sources.data(), work)::answer));
        LockRoute locks = new LockRoute(work);
        reading.put("locks", locks::answer);
        reading.put("guards", locks::guards);
        reading.put(
                "history/",
                new HistoryRoute(sources.journal(), sources.snapshots(), work, replays, sources.spare())::answer);
        List<AdminCommand> all = new ArrayList<>();
        reading.forEach((name, route) ->
                all.add(new AdminCommand(List.of(ROOT + name), true, only.apply(AdminRole.VIEWER, handler(route)))));
        sources.gateway().setSampling(true);
        TopRoute top = new TopRoute(sources.gateway(), work, sums, events::picture);
        all.add(new AdminCommand(
                List.of(ROOT + "top"),
                true,
                byMethod(
                        only.apply(AdminRole.VIEWER, handler(ofMember(top::answer))),
                        only.apply(AdminRole.OPERATOR, handler(top::control)))));
        AdminCommand.Handler ofBackups = handler(ofMember(new BackupRoute(sources.backups(), backups)::answer));
        AdminCommand.Handler lists = only.apply(AdminRole.VIEWER, ofBackups);
        AdminCommand.Handler verifies = only.apply(AdminRole.OPERATOR, ofBackups);
        all.add(new AdminCommand(
                List.of(ROOT + "backups/"),
                true,
                (request, then) ->
                        (BackupRoute.nameIn(request.rest()).isEmpty() ? lists : verifies).handle(request, then)));
        int maxBytes = sources.maxFrameBytes();
        AdminCommand.Handler reads = only.apply(AdminRole.VIEWER, handler(new TreeReads(work)::answer));
        AdminCommand.Handler writes = only.apply(
                AdminRole.OPERATOR,
                handler(new TreeWrites(work, new WriteSender(sources.gateway(), maxBytes), maxBytes)::answer));
        all.add(new AdminCommand(List.of(ROOT + "tree/"), true, false, maxBytes, byMethod(reads, writes)));
        return all;
    }

    private static AdminCommand.Handler byMethod(AdminCommand.Handler reads, AdminCommand.Handler writes) {
        return (request, then) -> (request.method().equals("GET")
                                || request.method().equals("HEAD")
                        ? reads
                        : writes)
                .handle(request, then);
    }

    private AdminCommand.Handler handler(Consumer<ApiCall> route) {
        return (request, then) -> ApiCall.attempt(then, () -> {
            AdminTokens.Entry token = sources.tokens().entryOf(request.authorization());
            route.accept(new ApiCall(request, ApiCaller.of(request, token, sources.rules()), then));
        });
    }

    /** Lets the argument {@code member} choose the server that answers. */
    private Consumer<ApiCall> ofMember(Consumer<ApiCall> route) {
        return call -> {
            int self = sources.node().self().value();
            int member = call.arguments().number("member", self, 0, Integer.MAX_VALUE);
            if (member == self) {
                route.accept(call);
            } else {
                relay.pass(call, member, lookups, lasting);
            }
        };
    }

    private void now(ApiCall call) {
        JsonObject answer = JsonObject.of("caller", call.caller().json());
        answer.get().putAll(events.picture().get());
        if (call.arguments().flag("series", true)) {
            List<JsonObject> known = events.after(call.arguments().text("after", ""));
            int first = call.arguments().has("after") ? 0 : Math.max(0, known.size() - FIRST_EVENTS);
            answer.with("series", series.since(call.arguments().number("since", 0)))
                    .with("events", known.subList(first, known.size()));
        }
        call.answer(answer);
    }

    private void stream(ApiCall call) {
        String lastId = call.request()
                .headers()
                .getOrDefault("last-event-id", call.arguments().text("after", ""));
        boolean wantsPictures = call.arguments().flag("now", false);
        AdminTokens.Entry token = sources.tokens().entryOf(call.request().authorization());
        BooleanSupplier isAllowed =
                () -> token == null || sources.tokens().tokens().entries().contains(token);
        call.then().accept(lasting.of((request, channel) -> events.open(channel, lastId, wantsPictures, isAllowed)));
    }

    @Override
    public void close() {
        sums.close();
        lookups.close();
        replays.close();
        backups.close();
    }
}
