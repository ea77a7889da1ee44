package synod.client;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import synod.client.OpenRequest.Kind;
import synod.wire.zookeeper.ConnectRequest;

/** Ends a session that the client has given up, but that the servers still keep. It uses a connection that the application never sees. */
final class AbandonedSession implements Connection.Listener {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ClientSettings settings;
    private final ConnectRequest resumption;

    AbandonedSession(ClientSettings settings, ConnectRequest resumption) {
        this.settings = settings;
        this.resumption = resumption;
    }

    /** Tries for one session timeout, even if the client is closed meanwhile. Further attempts could keep the session from expiring. */
    void close() throws InterruptedException {
        Deadline end = Deadline.after(Duration.ofMillis(settings.sessionMillis()));
        Dialer dialer = new Dialer(settings, this, () -> end.leftNanos() <= 0);
        while (end.leftNanos() > 0) {
            Connection connection = dialer.open(resumption, new Dialer.Attempts());
            if (connection != null && closeThrough(connection)) {
                return;
            }
            Thread.sleep(PAUSE);
        }
    }

    /** Returns true if the session has ended. */
    private static boolean closeThrough(Connection connection) {
        if (connection.timeoutMillis() <= 0) {
            connection.end();
            return true;
        }
        CompletableFuture<?> reply = connection.send(Call.close(), Kind.ORDINARY);
        CompletableFuture<?> unused = reply.whenComplete((_, _) -> connection.close());
        try {
            connection.startWriting();
            connection.read();
        } catch (IOException ignored) {
            // Reading always ends like this. The reply tells whether the session has ended.
        } finally {
            connection.end();
        }
        return !reply.isCompletedExceptionally();
    }

    @Override
    public void onEvent(Event event) {
        // The watches have ended with the session.
    }

    @Override
    public void onReply(Call<?> call, ServerError error, long zxid) {
        // The only request sets no watch.
    }

    @Override
    public void onWaiting() {
        // No callback waits for this connection.
    }
}
