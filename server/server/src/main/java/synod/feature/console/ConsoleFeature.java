package synod.feature.console;

import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.feature.AdminPort;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.server.config.KeyGroup;
import synod.server.http.Route;

/** The web console, and the routes that show the state of one server. These routes also work without the console. */
public final class ConsoleFeature implements Feature {
    private static final int ALERT_SECONDS = 5;

    @Override
    public KeyGroup<?> keys() {
        return ConsoleKeys.GROUP;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return new Open(context);
    }

    private record Open(FeatureContext context) implements OpenFeature {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The tasks end with the thread of the HTTP server.
        public List<Route> routes(AdminPort port) {
            if (context.configuration().get(ConsoleKeys.GROUP)) {
                SharedLogins shared =
                        new SharedLogins(context.node(), context.loop(), port.tokens(), port.replicatedTokens());
                context.state().onEach(state -> shared.reconcile());
                WebConsole console = new WebConsole(
                        port.tokens().file().path(), port.settings().root(), context.background(), shared::share);
                port.filters().accept(console::newHandler);
                port.thread().scheduleAtFixedRate(console::endExpiredLogins, 1, 1, TimeUnit.MINUTES);
            }
            ServerPicture picture = new ServerPicture(context, port);
            port.thread().scheduleWithFixedDelay(picture::checkAlerts, ALERT_SECONDS, ALERT_SECONDS, TimeUnit.SECONDS);
            context.state().onEach(picture::onState);
            context.gateway().setSampling(true);
            return new OverviewRoutes(port, picture).all(context.configuration(), context.gateway());
        }
    }
}
