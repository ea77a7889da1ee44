package synod.feature;

import java.io.IOException;
import java.util.List;
import synod.server.http.AdminCallers;
import synod.server.http.Route;
import synod.server.metrics.MetricsSink;

/** A feature in one server. The server calls {@link #routes}, {@link #start}, {@link #onStarted} and {@link #close} in this order. */
public interface OpenFeature extends AutoCloseable {
    /** The state of a feature that the configuration has switched off. */
    OpenFeature OFF = new OpenFeature() {};

    /** Creates the routes. A server without an admin port does not call this method. */
    default List<Route> routes(AdminPort port) {
        return List.of();
    }

    /** Writes the metrics, on the thread of the HTTP server. It must not wait for the event loop. */
    default void metrics(MetricsSink sink) {}

    /**
     * Starts the feature, after the HTTP ports have opened and before the node starts.
     *
     * @throws IOException if an address is in use
     */
    default void start() throws IOException {}

    /** Reports that the node runs and all ports are open. */
    default void onStarted() {}

    /** Reports a decision about a caller of the admin port, for a protected command or a refusal. */
    default void onCommand(AdminCallers.Attempt attempt) {}

    /** Returns the open ports for clients, for a log line. */
    default List<String> listensAt() {
        return List.of();
    }

    /** Ends the feature, also after a failed start. The node has stopped, and the event loop still runs. */
    @Override
    default void close() {}
}
