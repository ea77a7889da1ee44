package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.EnsembleNamed.Outcome;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.SaslMode;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.access.Schemes;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyEncoder;

/**
 * Handles authentication requests. The steps of a SASL login are checked outside, because this can take long. Until
 * then, no other request of the connection is executed.
 */
final class Logins {
    private final ClientRules rules;
    private final ClientPort ports;
    private final Authentication authentication;
    private final Replies replies;
    private final Backpressure backpressure;
    private final BiConsumer<ClientState, CloseReason> close;

    /** @param close closes the connection of a client that may not continue */
    Logins(
            ClientRules rules,
            ClientPort ports,
            Authentication authentication,
            Replies replies,
            Backpressure backpressure,
            BiConsumer<ClientState, CloseReason> close) {
        this.rules = rules;
        this.ports = ports;
        this.authentication = authentication;
        this.replies = replies;
        this.backpressure = backpressure;
        this.close = close;
    }

    /** Checks the credentials in a request, and answers it. */
    void prove(ClientState connection, int xid, ClientRequest.Auth auth) {
        Authentication.Verdict verdict = authentication.hear(connection, auth);
        List<Bytes> names = rules.ensembleNames();
        if (names != null && auth.scheme().equals(Schemes.ENSEMBLE)) {
            Bytes named = auth.credentials();
            boolean isNamed = named != null && named.length() > 0 && !names.isEmpty();
            ports.note(new ClientNote.EnsembleNamed(isNamed ? outcome(verdict) : Outcome.MISSING));
        }
        switch (verdict) {
            case ACCEPTED -> ReplyEncoder.done(replies.to(connection), xid, 0);
            case REFUSED -> {
                ReplyEncoder.failed(replies.to(connection), xid, 0, ErrorCode.AUTH_FAILED);
                close.accept(connection, CloseReason.AUTHENTICATION_FAILED);
            }
            // An error would end the client. Without an answer it tries another server.
            case ELSEWHERE -> close.accept(connection, CloseReason.OTHER_ENSEMBLE);
        }
    }

    private static Outcome outcome(Authentication.Verdict verdict) {
        return verdict == Authentication.Verdict.ACCEPTED ? Outcome.RIGHT : Outcome.WRONG;
    }

    /** Takes the next token of a SASL login. */
    void step(ClientState connection, int xid, Bytes token) {
        if (rules.sasl() == SaslMode.NONE) {
            // Without a token, clients continue without an identity.
            ReplyEncoder.sasl(replies.to(connection), xid, 0, null);
        } else if (connection.hasIdentityOf(Schemes.SASL)) {
            answer(connection, xid, SaslStep.FAILED);
        } else {
            connection.state = ClientState.State.LOGGING_IN;
            connection.paused = new PendingRequests.Paused(null, xid, new ArrayDeque<>(0));
            backpressure.stop(connection);
            ports.logIn(connection.id, token);
        }
    }

    /**
     * A login token was checked.
     *
     * @return the frames that arrived meanwhile, which are due now; null if the connection waits for no check
     */
    @Nullable
    ArrayDeque<Bytes> onChecked(ClientState connection, SaslStep step) {
        PendingRequests.Paused waiting = connection.paused;
        if (waiting == null || connection.state != ClientState.State.LOGGING_IN) {
            return null;
        }
        connection.paused = null;
        connection.state = ClientState.State.OPEN;
        answer(connection, waiting.xid(), step);
        return waiting.early();
    }

    private void answer(ClientState connection, int xid, SaslStep step) {
        ErrorCode refusal = authentication.judge(connection, step);
        if (refusal == ErrorCode.OK) {
            ReplyEncoder.sasl(replies.to(connection), xid, 0, step.token());
        } else {
            ReplyEncoder.saslFailed(replies.to(connection), xid, refusal);
            close.accept(connection, CloseReason.AUTHENTICATION_FAILED);
        }
    }
}
