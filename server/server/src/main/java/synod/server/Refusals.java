package synod.server;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import synod.feature.Need;
import synod.replica.Capability;
import synod.server.config.KeyGroup;
import synod.server.config.PropertiesText;
import synod.server.http.AdminCommand;
import synod.server.http.Route;

/** The one place that refuses keys and routes because the protocol lacks a capability. */
record Refusals(List<Need> needs) {
    /** Returns a group without keys of its own, which reports the keys that the configured protocol cannot serve. */
    KeyGroup<?> ofKeys() {
        return new KeyGroup<>(List.of(), (values, basics) -> {
            Set<Capability> present = Capability.of(basics.protocol());
            for (Need need : needs) {
                if (need instanceof Need.OfKey key && !present.contains(key.capability())) {
                    PropertiesText.Entry entry = values.find(key.key());
                    if (entry != null && key.needsIt().test(entry.value())) {
                        values.problem(key.problem().apply(entry));
                    }
                }
            }
            return null;
        });
    }

    /**
     * Returns a handler that refuses requests while the route cannot be served.
     *
     * @param isPresent asked for each request, because the ensemble can switch its protocol
     */
    AdminCommand.Handler guard(Route route, AdminCommand.Handler handler, Predicate<Capability> isPresent) {
        return (request, then) -> {
            for (Need need : needs) {
                if (!isPresent.test(need.capability())
                        && need instanceof Need.OfRoutes routes
                        && routes.covers(route)) {
                    then.accept(routes.refusal().get());
                    return;
                }
            }
            handler.handle(request, then);
        };
    }
}
