package synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.security.auth.login.LoginException;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import synod.client.internal.SaslMechanism;

/** One login with SASL on one connection. */
final class SaslLogin {
    private final Connection connection;
    private final SaslMechanism mechanism;

    private SaslLogin(Connection connection, SaslMechanism mechanism) {
        this.connection = connection;
        this.mechanism = mechanism;
    }

    /**
     * Logs in. The result fails with {@link ServerErrorException} if the server refuses the login, and with {@link
     * LoginFailedException} if it fails in the client.
     */
    static CompletableFuture<Object> start(Connection connection, Auth auth) {
        try {
            SaslMechanism mechanism =
                    new SaslMechanism(auth.secret(), connection.server().host());
            return new SaslLogin(connection, mechanism)
                    .sendToken(mechanism.firstToken())
                    .whenComplete((reply, failure) -> explainRefusal(failure, mechanism.ticket()));
        } catch (SaslException | LoginException e) {
            return failed(e);
        }
    }

    /** The reply of a server has only a code, so the cause of the exception names the ticket. */
    private static void explainRefusal(@Nullable Throwable failure, @Nullable String ticket) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (ticket != null && cause instanceof ServerErrorException refused && refused.getCause() == null) {
            refused.initCause(new SaslException("the server refused " + ticket + ". Its log has the reason"));
        }
    }

    /** Sends one token, and then the answer to each token of the server, until the login is complete. */
    private CompletableFuture<Object> sendToken(byte[] token) {
        return connection.send(Call.sasl(token), OpenRequest.Kind.ORDINARY).thenCompose(reply -> {
            try {
                if (!mechanism.isComplete() && reply.length == 0) {
                    throw new SaslException("the server does not accept logins with SASL");
                }
                byte[] next = mechanism.isComplete() ? null : mechanism.answer(reply);
                if (next != null) {
                    return sendToken(next);
                }
                mechanism.end();
                return CompletableFuture.completedFuture(reply);
            } catch (SaslException e) {
                return failed(e);
            }
        });
    }

    private static CompletableFuture<Object> failed(Exception problem) {
        return CompletableFuture.failedFuture(new LoginFailedException(Connection.reason(problem), problem));
    }
}
