package synod.feature.tokens;

import java.util.List;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.Need;
import synod.feature.OpenFeature;
import synod.replica.Capability;
import synod.server.api.ApiException;
import synod.server.http.Route;
import synod.server.http.RouteRole;

/** The endpoint for replicated tokens. */
public final class TokensFeature implements Feature {
    private static final String PATH = "/api/v1/tokens/";
    private static final int MAX_BODY_BYTES = 1_024;

    @Override
    public List<Need> needs() {
        return List.of(new Need.OfRoutes(
                Capability.SERVICES,
                List.of(PATH),
                () -> new ApiException(
                                ApiException.UNSUPPORTED,
                                "unsupported",
                                "this ensemble uses ZAB, which cannot replicate tokens: run synod token create or delete"
                                        + " on each server")
                        .answer()));
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context);
    }

    private record Open(FeatureContext context) implements OpenFeature {
        @Override
        public List<Route> routes(AdminPort port) {
            TokenRoutes tokens = new TokenRoutes(context, port);
            return List.of(Route.of(
                            PATH + " member=1",
                            RouteRole.ADMIN,
                            "Lists the replicated tokens, the revocations, and the tokens in a server's file",
                            port.api().ofMember(tokens::list))
                    .method(
                            "post role=viewer member=1",
                            RouteRole.ADMIN,
                            "Changes a token, with NAME/issue, NAME/revoke or NAME/forget after the prefix",
                            tokens.changes())
                    .readsBody(MAX_BODY_BYTES)
                    .previews()
                    .forDiagnosis());
        }
    }
}
