package synod.feature;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import synod.replica.Capability;
import synod.server.config.PropertiesText;
import synod.server.http.AdminAnswer;
import synod.server.http.Route;

/** A key or some routes that work only if the protocol has a capability, with their refusal. */
public sealed interface Need {
    /** Returns the capability. */
    Capability capability();

    /** Returns the names of the key or of the routes. */
    List<String> names();

    /**
     * A key that stops the start if the configured protocol lacks the capability.
     *
     * @param needsIt selects the values that need the capability
     * @param problem returns the message for the operator
     */
    record OfKey(
            Capability capability,
            String key,
            Predicate<String> needsIt,
            Function<PropertiesText.Entry, String> problem)
            implements Need {
        @Override
        public List<String> names() {
            return List.of(key);
        }
    }

    /**
     * Routes that give this answer while the present protocol lacks the capability.
     *
     * @param names the main names; one that ends in {@code *} stands for all names that begin with the rest
     */
    record OfRoutes(Capability capability, List<String> names, Supplier<AdminAnswer> refusal) implements Need {
        /** Returns true if the route is one of these. */
        public boolean covers(Route route) {
            return names.stream()
                    .anyMatch(name -> name.endsWith("*")
                            ? route.name().startsWith(name.substring(0, name.length() - 1))
                            : route.name().equals(name));
        }
    }
}
