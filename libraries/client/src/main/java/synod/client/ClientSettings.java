package synod.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The checked values of a {@link Client.Builder}. */
record ClientSettings(
        Servers servers,
        Transport transport,
        int sessionMillis,
        Duration callTimeout,
        List<Auth> auths,
        Client.@Nullable Listener listener,
        int maxRequestBytes,
        int maxQueuedEvents,
        boolean renewsSessions,
        boolean callsAwaitCallbacks) {}
