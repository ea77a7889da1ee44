package synod.feature.clients;

import java.util.List;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.replica.Capability;
import synod.server.api.ApiCalls;
import synod.server.api.ApiException;
import synod.server.http.Route;
import synod.server.http.RouteRole;

/** The routes that end a session, and that move clients to other servers. */
public final class ClientsFeature implements Feature {
    private static final String END_SESSION = "/api/v1/revocation/";

    @Override
    public List<Need> needs() {
        return List.of(new Need.OfRoutes(
                Capability.SERVICES,
                List.of(END_SESSION),
                () -> new ApiException(
                                ApiException.UNSUPPORTED,
                                "unsupported",
                                "this ensemble uses ZAB, which cannot end a session safely: stop its client")
                        .answer()));
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context);
    }

    private record Open(FeatureContext context) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            ApiCalls api = port.api();
            EndSessionRoute end = new EndSessionRoute(context.node(), context.loop(), api.work(), context.overview());
            BalanceRoute balance = new BalanceRoute(context.node(), context.report(), api.work());
            return List.of(
                    Route.of(
                                    END_SESSION + " paths=true",
                                    RouteRole.LOGIN,
                                    "Shows the effect of ending the session after the prefix",
                                    api.handler(end::preview))
                            .method(
                                    "post",
                                    RouteRole.ADMIN,
                                    "Takes that session from its client",
                                    api.handler(end::end))
                            .previews()
                            .always(),
                    Route.of(
                                    "/api/v1/balance ageMillis=0 includeHolders=false member=1",
                                    RouteRole.LOGIN,
                                    "Counts the clients of a server, and those that can move",
                                    api.ofMember(balance::count))
                            .method(
                                    "post count=1 sessions=0x1f ageMillis=0 includeHolders=false member=1",
                                    RouteRole.ADMIN,
                                    "Disconnects idle clients, so that they go to other servers",
                                    api.ofMember(balance::move))
                            .previews()
                            .forDiagnosis());
        }
    }
}
