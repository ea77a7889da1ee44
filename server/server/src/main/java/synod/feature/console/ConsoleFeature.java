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
        @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the thread of the HTTP server.
        public List<Route> routes(AdminPort port) {
            if (context.configuration().get(ConsoleKeys.GROUP)) {
                WebConsole console =
                        new WebConsole(port.tokens().path(), port.settings().root(), context.background());
                port.filters().accept(console::newHandler);
                port.thread().scheduleAtFixedRate(console::endExpiredLogins, 1, 1, TimeUnit.MINUTES);
            }
            ServerPicture picture = new ServerPicture(context, port);
            context.state().onEach(picture::onState);
            context.gateway().setSampling(true);
            return new OverviewRoutes(port, picture).all(context.configuration(), context.gateway());
        }
    }
}
