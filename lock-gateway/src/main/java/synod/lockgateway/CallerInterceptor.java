package synod.lockgateway;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import synod.gateway.SecurePort;
import synod.locks.v1.LocksGrpc;
import synod.security.Tls;
import synod.tree.Identity;

/** Finds the identities of a caller: its address, and the subject of its certificate as on the client port. */
final class CallerInterceptor implements ServerInterceptor {
    static final Context.Key<List<Identity>> IDENTITIES = Context.keyWithDefault("identities", List.of());

    private final @Nullable SecurePort tls;

    CallerInterceptor(@Nullable SecurePort tls) {
        this.tls = tls;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(
            ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
        if (!call.getMethodDescriptor().equals(LocksGrpc.getOpenSessionMethod())) {
            // All other calls have the identities of their session.
            return next.startCall(call, headers);
        }
        List<Identity> identities = new ArrayList<>();
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InetSocketAddress address) {
            identities.add(Identity.of("ip", address.getAddress().getHostAddress()));
        }
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        String subject = session == null ? null : Tls.subject(session);
        if (tls != null && subject != null) {
            identities.addAll(tls.identities(subject));
        }
        return Contexts.interceptCall(
                Context.current().withValue(IDENTITIES, List.copyOf(identities)), call, headers, next);
    }
}
