package synod.client;

/**
 * Receives the events of a watch, on the client's event thread. A watch ends with its session, and a persistent one misses the changes
 * between two connections. {@link Client.Listener#onState} reports both.
 */
@FunctionalInterface
public interface Watcher {
    /** Called when the watch has fired. It may use the client. An exception goes to the thread's handler for uncaught exceptions. */
    void onEvent(Event event);
}
