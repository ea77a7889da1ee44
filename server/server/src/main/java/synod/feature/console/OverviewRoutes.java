package synod.feature.console;

import java.util.List;
import java.util.function.BooleanSupplier;
import synod.feature.AdminPort;
import synod.server.api.ApiCall;
import synod.server.api.ApiCalls;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.ClientGateway;
import synod.server.http.AcceptedTokens;
import synod.server.http.Route;
import synod.server.http.RouteRole;

/** The routes that show one server: its state, its events, its settings and its busiest clients. For the event loop only. */
final class OverviewRoutes {
    private static final int FIRST_EVENTS = 50;
    private static final int WAITING_SUMS = 16;

    private final ApiCalls api;
    private final AcceptedTokens tokens;
    private final EventFeed events;
    private final FigureSeries series;
    private final ServerPicture picture;

    OverviewRoutes(AdminPort port, ServerPicture picture) {
        this.api = port.api();
        this.tokens = port.tokens();
        this.events = picture.feed();
        this.series = picture.series();
        this.picture = picture;
    }

    List<Route> all(ServerConfiguration configuration, ClientGateway gateway) {
        JsonObject settings = ServerPicture.settings(configuration);
        // A copy of the samples is about as large as a page.
        SideThread sums = api.thread("synod-top", Math.min(WAITING_SUMS, api.pages()));
        TopRoute top = new TopRoute(gateway, api.work(), sums, events::picture);
        return List.of(
                Route.of(
                                "/api/v1/now series=true since=0 after=1-1 member=1",
                                RouteRole.LOGIN,
                                "Returns the state, metrics and events of a server",
                                api.ofMember(this::now))
                        .forDiagnosis(),
                Route.of(
                                "/api/v1/events now=true after=1-1 member=1",
                                RouteRole.LOGIN,
                                "Streams the events of a server",
                                api.ofMember(this::stream))
                        .forDiagnosis(),
                Route.of(
                                "/api/v1/settings member=1",
                                RouteRole.LOGIN,
                                "Returns all settings, without secrets",
                                api.ofMember(call -> call.answer(settings)))
                        .forDiagnosis(),
                Route.of(
                                "/api/v1/top by=paths window=10 depth=2 order=ops match=app limit=20 member=1 now=true",
                                RouteRole.LOGIN,
                                "Lists the busiest clients, identities, paths, watches or sessions",
                                api.ofMember(top::answer))
                        .method(
                                "post sampling=false",
                                RouteRole.OPERATOR,
                                "Stops or starts the samples of this server",
                                api.handler(top::control))
                        .forDiagnosis());
    }

    private void now(ApiCall call) {
        JsonObject answer = JsonObject.of("caller", call.caller().json());
        answer.get().putAll(events.picture().get());
        answer.with("symptoms", picture.symptoms(call.caller()));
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
        BooleanSupplier isAllowed = tokens.whileValid(call.request().authorization());
        call.then().accept(api.lasting((request, channel) -> events.open(channel, lastId, wantsPictures, isAllowed)));
    }
}
