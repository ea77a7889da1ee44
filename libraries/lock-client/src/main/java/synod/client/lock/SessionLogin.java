package synod.client.lock;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.security.auth.login.LoginException;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import synod.client.Auth;
import synod.client.Servers;
import synod.client.internal.SaslMechanism;
import synod.client.lock.LockServiceException.Reason;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.OpenSessionRequest;

/** Opens a session at one server with the credentials of the client. The schema {@code locks.proto} describes the steps of SASL. */
final class SessionLogin {
    private static final long CALL_MILLIS = 2_000;

    /** Kerberos needs three calls. */
    private static final int MAX_CALLS = 8;

    private static final Metadata.Key<byte[]> TOKEN =
            Metadata.Key.of("synod-sasl-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private SessionLogin() {}

    /**
     * Asks for a session.
     *
     * @throws StatusRuntimeException if the server refuses or does not answer
     * @throws LockServiceException if the login fails in this client
     */
    static OpenSessionReply open(Channel server, OpenSessionRequest request, @Nullable Auth auth) {
        if (auth == null || !auth.scheme().equals(SaslMechanism.SCHEME)) {
            return stub(server)
                    .openSession(request.toBuilder()
                            .setDigestCredentials(auth == null ? "" : auth.secret())
                            .build());
        }
        try {
            SaslMechanism mechanism = new SaslMechanism(
                    auth.secret(),
                    Servers.parse(server.authority()).all().get(0).host());
            try {
                return exchange(server, request, mechanism);
            } finally {
                mechanism.end();
            }
        } catch (SaslException | LoginException e) {
            throw new LockServiceException(Reason.NO_LOGIN, "the SASL login failed: " + e.getMessage());
        }
    }

    private static OpenSessionReply exchange(Channel server, OpenSessionRequest request, SaslMechanism mechanism)
            throws SaslException {
        byte[] token = mechanism.firstToken();
        for (int i = 0; i < MAX_CALLS; i++) {
            Metadata headers = new Metadata();
            headers.put(TOKEN, Objects.requireNonNullElse(token, new byte[0]));
            AtomicReference<Metadata> trailers = new AtomicReference<>();
            try {
                OpenSessionReply reply = stub(server)
                        .withInterceptors(
                                MetadataUtils.newAttachHeadersInterceptor(headers),
                                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
                        .openSession(request);
                checkServer(mechanism, token(trailers.get()));
                return reply;
            } catch (StatusRuntimeException e) {
                if (!LockServiceException.asksForToken(e)) {
                    throw e;
                }
                token = mechanism.answer(token(e.getTrailers()));
            }
        }
        throw new SaslException("the server asks for too many tokens");
    }

    /** With DIGEST-MD5, the last token proves that the server knows the password too. An older server ignores the login. */
    private static void checkServer(SaslMechanism mechanism, byte[] last) throws SaslException {
        if (!mechanism.isComplete() && last.length > 0) {
            mechanism.answer(last);
        }
        if (!mechanism.isComplete()) {
            throw new SaslException("the lock port of the server does not accept logins with SASL");
        }
    }

    private static byte[] token(@Nullable Metadata trailers) {
        return Objects.requireNonNullElse(trailers == null ? null : trailers.get(TOKEN), new byte[0]);
    }

    private static LocksGrpc.LocksBlockingStub stub(Channel server) {
        return LocksGrpc.newBlockingStub(server).withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
