package synod.server.gateway;

import java.util.concurrent.Executor;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.server.security.SaslExchange;
import synod.service.zookeeper.SaslStep;

/** SASL logins in progress. For the event loop only; another thread checks each step. */
final class PendingLogins {
    /** Receives the result of a step, on the event loop and after {@link #onToken} has returned. */
    interface Outcome {
        /** @param failure the reason of a failure, for a log line; otherwise empty */
        void onStep(long connection, SaslStep step, String failure);
    }

    private final SaslPort port;
    private final Executor loop;
    private final Outcome outcome;
    private final LongMap<SaslExchange> open = new LongMap<>();

    PendingLogins(SaslPort port, Executor loop, Outcome outcome) {
        this.port = port;
        this.loop = loop;
        this.outcome = outcome;
    }

    /** Checks the next token of a connection. The first token starts a login. */
    void onToken(long connection, Bytes token) {
        SaslExchange known = open.find(connection);
        SaslExchange exchange = known == null ? port.logins().begin() : known;
        open.put(connection, exchange);
        boolean isAccepted = port.background().offer(() -> {
            SaslStep step = exchange.evaluate(token);
            String failure = exchange.failure();
            loop.execute(() -> onStep(connection, step, failure));
        });
        if (!isAccepted) {
            loop.execute(() -> onStep(connection, SaslStep.FAILED, "too many clients log in at the same time"));
        }
    }

    private void onStep(long connection, SaslStep step, String failure) {
        if (step.outcome() != SaslStep.Outcome.GOES_ON) {
            forget(connection);
        }
        outcome.onStep(connection, step, failure);
    }

    /** Ends the login of a connection. */
    void forget(long connection) {
        SaslExchange exchange = open.remove(connection);
        if (exchange != null) {
            // Run it on the same thread, after a step that may be in progress.
            port.background().execute(exchange::end);
        }
    }

    /** Returns the number of logins in progress. */
    int size() {
        return open.size();
    }
}
