package synod.server.security;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.tls.StoreFile;
import synod.client.tls.TlsConfigurationException;

/**
 * TLS for one kind of connection. Each handshake uses the current key store and trust store. A reload does not affect
 * existing connections.
 */
public final class Tls {
    private static final Logger log = LoggerFactory.getLogger("tls");

    /** Java's algorithm that compares a certificate with a host name or address (RFC 2818). */
    private static final String HOST_CHECK = "HTTPS";

    private static final ApplicationProtocolConfig HTTP2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2);

    /** Contexts with the certificates from the last successful load. */
    private record Contexts(
            SslContext accepting,
            SslContext dialling,
            SslContext http2,
            OwnKeys keys,
            OwnKeys diallingKeys,
            List<String> algorithmWarnings) {
        List<String> keyWarnings() {
            return Stream.concat(keys.warnings().stream(), diallingKeys.warnings().stream())
                    .distinct()
                    .toList();
        }
    }

    static {
        // As in ZooKeeper, a client must not make the server repeat the costly handshake.
        System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    private final TlsSettings settings;
    private final Executor handshakes;
    private final UnaryOperator<X509ExtendedTrustManager> checks;
    private volatile Contexts contexts;
    private List<String> lastSeen;

    /** The reason why the last reload failed; empty after a success. */
    private String refusal = "";

    private Tls(TlsSettings settings, Executor handshakes, UnaryOperator<X509ExtendedTrustManager> checks) {
        this.checks = checks;
        this.settings = settings;
        this.handshakes = handshakes;
        this.lastSeen = fingerprints();
        this.contexts = load(settings, checks);
        warnings().forEach(log::warn);
    }

    /**
     * Loads the stores.
     *
     * @param handshakes runs the computations of handshakes, which would block the event loop
     * @throws TlsConfigurationException if a store cannot be used
     */
    public static Tls open(TlsSettings settings, Executor handshakes) {
        return open(settings, handshakes, UnaryOperator.identity());
    }

    /** Loads the stores. {@code checks} adds further checks of certificates to those of the trust store. */
    public static Tls open(TlsSettings settings, Executor handshakes, UnaryOperator<X509ExtendedTrustManager> checks) {
        return new Tls(settings, handshakes, checks);
    }

    public TlsSettings settings() {
        return settings;
    }

    /** Returns the time at which the first certificate of the key stores expires, in milliseconds since 1970. */
    public long expiryMillis() {
        return Math.min(contexts.keys().expiryMillis(), contexts.diallingKeys().expiryMillis());
    }

    /** Returns the handler for an accepted connection. */
    public SslHandler accept(ByteBufAllocator allocator, InetSocketAddress remote) {
        String host = remote.getAddress().getHostAddress();
        int zone = host.indexOf('%');
        SslHandler handler = contexts.accepting()
                .newHandler(allocator, zone < 0 ? host : host.substring(0, zone), remote.getPort(), handshakes);
        if (settings.checksAddresses()) {
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(HOST_CHECK);
            handler.engine().setSSLParameters(parameters);
        }
        handler.setHandshakeTimeoutMillis(settings.handshakeMillis());
        return handler;
    }

    /** Returns the context for connections that clients open with HTTP/2. Its handshakes use the current stores. */
    public SslContext http2() {
        return new ReloadedHttp2Context(() -> contexts.http2());
    }

    /** Returns the handler for a connection to another server. */
    public SslHandler dial(ByteBufAllocator allocator, String host, int port) {
        SslHandler handler = contexts.dialling().newHandler(allocator, host, port, handshakes);
        handler.setHandshakeTimeoutMillis(settings.handshakeMillis());
        return handler;
    }

    /** Returns the other side's certificate, or null if there is none. Call it after the handshake. */
    public static @Nullable X509Certificate certificate(SSLSession session) {
        try {
            return (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            // The other side has no certificate. If one is required, the handshake has failed before.
            return null;
        }
    }

    /** Returns the reason of a failure, for a log line. */
    @SuppressWarnings("ReferenceEquality") // An exception can name itself as its cause.
    public static String reason(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null && deepest.getCause() != deepest) {
            deepest = deepest.getCause();
        }
        if (deepest instanceof NotSslRecordException) {
            // Do not use its message, which contains the received bytes.
            return "the other side does not use TLS";
        }
        String text = deepest.getMessage();
        return text == null ? deepest.getClass().getSimpleName() : text;
    }

    /** Returns true if TLS caused the failure, and not the network. */
    public static boolean isTlsFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Reloads the stores if their files have changed. After a failure each call tries again, because a password, a permission
     * or the time can change too. Not thread-safe, and not for the event loop.
     */
    public void reloadIfChanged() {
        List<String> seen = fingerprints();
        if (!settings.isReloaded() || seen.equals(lastSeen)) {
            return;
        }
        try {
            Contexts next = load(settings, checks);
            if (isWorse(next.keys(), contexts.keys()) || isWorse(next.diallingKeys(), contexts.diallingKeys())) {
                refuse(String.join("; ", next.keyWarnings()));
                return;
            }
            contexts = next;
            lastSeen = seen;
            refusal = "";
            log.info("reloaded {}keyStore and {}trustStore for new connections", settings.prefix(), settings.prefix());
            next.keyWarnings().forEach(log::warn);
        } catch (TlsConfigurationException e) {
            refuse(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isWorse(OwnKeys next, OwnKeys present) {
        return !next.isValid() && present.isValid() && present.expiryMillis() > System.currentTimeMillis();
    }

    private void refuse(String reason) {
        if (!reason.equals(refusal)) {
            refusal = reason;
            log.warn("cannot reload the changed key and trust stores: {}. New connections use the old ones", reason);
        }
    }

    /** Returns the problems that did not prevent the last load. */
    public List<String> warnings() {
        return Stream.concat(contexts.algorithmWarnings().stream(), contexts.keyWarnings().stream())
                .toList();
    }

    /** Returns an object that is another one after each reload, for tests. */
    Object current() {
        return contexts;
    }

    /** Returns texts that change when a file changes. */
    private List<String> fingerprints() {
        return Stream.of(
                        settings.keyStore(),
                        settings.trustStore(),
                        settings.diallingKeyStore(),
                        settings.acceptingTrustStore())
                .filter(Objects::nonNull)
                .map(StoreFile::location)
                .distinct()
                .map(Tls::fingerprint)
                .toList();
    }

    private static String fingerprint(Path file) {
        try {
            return Files.getLastModifiedTime(file) + " " + Files.size(file) + " " + file.toRealPath();
        } catch (IOException e) {
            return "missing";
        }
    }

    private static Contexts load(TlsSettings settings, UnaryOperator<X509ExtendedTrustManager> checks) {
        try {
            OwnKeys keys = OwnKeys.open(settings.keyStore(), Instant.now());
            OwnKeys diallingKeys = settings.diallingKeyStore().equals(settings.keyStore())
                    ? keys
                    : OwnKeys.open(settings.diallingKeyStore(), Instant.now());
            TrustManager trust = checks.apply(Trust.of(settings, settings.acceptingTrustStore()));
            TrustManager diallingTrust = Objects.equals(settings.trustStore(), settings.acceptingTrustStore())
                    ? trust
                    : checks.apply(Trust.of(settings, settings.trustStore()));
            TlsAlgorithms algorithms = TlsAlgorithms.of(settings);
            KeyManagerFactory factory = keys.factory();
            SslContext accepting = common(SslContextBuilder.forServer(factory), algorithms, trust)
                    .clientAuth(clientAuth(settings.clientCertificate()))
                    .build();
            SslContext dialling = common(
                            SslContextBuilder.forClient().keyManager(diallingKeys.factory()), algorithms, diallingTrust)
                    .endpointIdentificationAlgorithm(settings.checksHosts() ? HOST_CHECK : null)
                    .build();
            SslContext http2 = common(SslContextBuilder.forServer(factory), algorithms, trust)
                    .clientAuth(clientAuth(settings.clientCertificate()))
                    .applicationProtocolConfig(HTTP2)
                    .build();
            return new Contexts(accepting, dialling, http2, keys, diallingKeys, algorithms.warnings());
        } catch (GeneralSecurityException | SSLException e) {
            throw new TlsConfigurationException(settings.keyStore().label() + " cannot be used: " + reason(e));
        }
    }

    private static SslContextBuilder common(SslContextBuilder builder, TlsAlgorithms algorithms, TrustManager trust) {
        return builder.sslProvider(SslProvider.JDK)
                .trustManager(trust)
                .protocols(algorithms.protocols())
                .ciphers(algorithms.cipherSuites(), IdentityCipherSuiteFilter.INSTANCE)
                // Do not resume sessions: they would remain valid after their certificate is revoked or replaced.
                .sessionTimeout(1);
    }

    private static ClientAuth clientAuth(ClientCertificate certificate) {
        return switch (certificate) {
            case NEED -> ClientAuth.REQUIRE;
            case WANT -> ClientAuth.OPTIONAL;
            case NONE -> ClientAuth.NONE;
        };
    }
}
