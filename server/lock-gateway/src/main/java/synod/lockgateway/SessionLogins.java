package synod.lockgateway;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.lockgateway.CallerInterceptor.SaslTokens;
import synod.server.process.Background;
import synod.server.process.RateLimitedLog;
import synod.server.security.SaslExchange;
import synod.server.security.SaslLogins;
import synod.service.locks.state.LockStatus;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.clients.SessionlessCaller;
import synod.tree.Identity;

/**
 * Checks the logins of the clients that open a session, by the rules of the client port. For the thread of gRPC only.
 *
 * <p>A SASL login takes several calls on one connection. Only the last call gets its identities, because a proxy can send the calls of
 * other clients over the same connection.
 */
final class SessionLogins implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("locks");
    private static final long LOG_NANOS = 10_000_000_000L;
    private static final Bytes DIGEST = Messages.bytes("digest");

    /** This identity only has a meaning in the ACLs of znodes. */
    private static final Bytes ANY_SASL = Messages.bytes(Identity.ANY_SASL);

    private final ClientRules rules;
    private final @Nullable SaslLogins sasl;
    private final Executor loop;

    /** A step of Kerberos can read files. */
    private final Background steps = new Background("synod-lock-logins");

    private final RateLimitedLog lines = new RateLimitedLog(LOG_NANOS);

    /**
     * @param sasl null if clients cannot log in with SASL
     * @param loop the thread of gRPC
     */
    SessionLogins(ClientRules rules, @Nullable SaslLogins sasl, Executor loop) {
        this.rules = rules;
        this.sasl = sasl;
        this.loop = loop;
    }

    /**
     * Checks the running call. Either the caller gets a refusal, or the action runs with {@link CallerInterceptor#IDENTITIES}.
     *
     * @param digest {@code user:password}; empty for none
     */
    void check(String digest, StreamObserver<?> caller, Runnable action) {
        List<Identity> identities = new ArrayList<>(CallerInterceptor.IDENTITIES.get());
        identities.addAll(SessionlessCaller.of(rules, Bytes.EMPTY, DIGEST, Messages.bytes(digest))
                .identities());
        SaslTokens tokens = CallerInterceptor.SASL.get();
        GrpcConnection connection = StreamMemory.current().connection();
        if (connection == null || (tokens != null && connection.isCheckingLogin)) {
            caller.onError(Refusals.of(LockStatus.BUSY, 0));
            return;
        }
        Login login = new Login(connection, identities, caller, action);
        if (tokens == null) {
            login.end();
        } else if (sasl == null) {
            login.refuse("this server has no SASL logins: it needs java.security.auth.login.config", "");
        } else {
            login.step(connection.login == null ? sasl.begin() : connection.login, tokens);
        }
    }

    @Override
    public void close() {
        steps.close();
    }

    /** One call that opens a session. */
    private final class Login {
        private final GrpcConnection connection;
        private final List<Identity> identities;
        private final StreamObserver<?> caller;
        private final Runnable action;

        Login(GrpcConnection connection, List<Identity> identities, StreamObserver<?> caller, Runnable action) {
            this.connection = connection;
            this.identities = identities;
            this.caller = caller;
            this.action = action;
        }

        void step(SaslExchange exchange, SaslTokens tokens) {
            Executor back = Context.current().fixedContextExecutor(loop);
            connection.login = null;
            connection.isCheckingLogin = steps.offer(() -> {
                SaslStep step = exchange.evaluate(Bytes.wrap(tokens.received));
                String failure = exchange.failure();
                if (step.outcome() != SaslStep.Outcome.GOES_ON) {
                    exchange.end();
                }
                tokens.answer = step.token() == null ? null : step.token().toArray();
                back.execute(() -> onStep(exchange, step, failure));
            });
            if (!connection.isCheckingLogin) {
                caller.onError(Refusals.of(LockStatus.BUSY, 0));
            }
        }

        private void onStep(SaslExchange exchange, SaslStep step, String failure) {
            connection.isCheckingLogin = false;
            switch (step.outcome()) {
                case GOES_ON -> {
                    connection.login = exchange;
                    caller.onError(Refusals.nextToken());
                }
                case DONE -> {
                    step.proved().stream()
                            .filter(identity -> !identity.scheme().equals(ANY_SASL))
                            .forEach(identities::add);
                    end();
                }
                // The details tell if a user exists, so only the log gets them.
                case FAILED -> refuse("the SASL login failed: check the credentials and the mechanism", failure);
            }
        }

        void end() {
            List<Bytes> required = rules.requiredSchemes();
            if (required.isEmpty() || identities.stream().map(Identity::scheme).anyMatch(required::contains)) {
                Context.current()
                        .withValue(CallerInterceptor.IDENTITIES, List.copyOf(identities))
                        .run(action);
            } else {
                refuse(
                        "this server requires a login with "
                                + required.stream().map(Messages::text).collect(Collectors.joining(" or "))
                                + " (enforce.auth.schemes or sessionRequireClientSASLAuth)",
                        "");
            }
        }

        void refuse(String reason, String details) {
            long omitted = lines.allows("login", System.nanoTime());
            if (omitted >= 0) {
                log.warn(
                        "lock port: refused a session from {}: {}{}{}",
                        connection.address,
                        reason,
                        details.isEmpty() ? "" : ". " + details.replaceAll("\\p{Cntrl}", "?"),
                        omitted > 0 ? " (" + omitted + " similar lines omitted)" : "");
            }
            caller.onError(Refusals.noLogin(reason));
        }
    }
}
