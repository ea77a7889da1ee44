package synod.client.lock;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import synod.client.Auth;
import synod.client.internal.SaslMechanism;
import synod.client.tls.StoreFile;

/**
 * Settings of a {@link LockClient}. {@link #of} has the usual values.
 *
 * @param servers finds the lock ports
 * @param lease the lease of the session, 1 to 60 seconds. Others get the locks of a failed client after this time
 * @param grace the time for which the client looks for a master after its lease has ended
 * @param connectTimeout the maximum time to open the session
 * @param label shown to operators, for example the host and the process
 * @param tls the settings for TLS; null to connect without TLS
 * @param auth credentials of the scheme digest or sasl; null for none
 * @param renewsEarly true to renew the lease after each tenth of it; see {@link #withEarlyRenewal}
 */
public record LockClientSettings(
        Locator servers,
        Duration lease,
        Duration grace,
        Duration connectTimeout,
        String label,
        @Nullable Tls tls,
        @Nullable Auth auth,
        boolean renewsEarly) {
    /** The port of the lock service that {@code synod ensemble} uses for its first server. */
    public static final int DEFAULT_PORT = 2281;

    private static final Duration LEASE = Duration.ofSeconds(12);
    private static final Duration GRACE = Duration.ofSeconds(45);
    private static final Duration CONNECT = Duration.ofSeconds(15);

    /** Creates settings without early renewal. */
    public LockClientSettings(
            Locator servers,
            Duration lease,
            Duration grace,
            Duration connectTimeout,
            String label,
            @Nullable Tls tls,
            @Nullable Auth auth) {
        this(servers, lease, grace, connectTimeout, label, tls, auth, false);
    }

    /**
     * Settings for TLS.
     *
     * @param keys the key and the certificate of the client; null if it has none
     * @param trust the trusted certificates; null for those of Java
     * @param isAnyHost true to accept a certificate without the server's host name
     */
    public record Tls(@Nullable StoreFile keys, @Nullable StoreFile trust, boolean isAnyHost) {}

    /**
     * Returns the usual settings: a lease of 12 seconds and a grace period of 45 seconds, as in Chubby.
     *
     * @param servers {@code host:port,host:port} or {@code dns:CELL}, see {@link Locator}; the default port is {@link #DEFAULT_PORT}
     * @throws IllegalArgumentException if an address is invalid
     */
    public static LockClientSettings of(String servers) {
        String process = System.getProperty("user.name", "") + " pid "
                + ProcessHandle.current().pid();
        return new LockClientSettings(new Locator(servers), LEASE, GRACE, CONNECT, process, null, null);
    }

    /** Returns the same settings with another lease. */
    public LockClientSettings withLease(Duration newLease) {
        return new LockClientSettings(servers, newLease, grace, connectTimeout, label, tls, auth, renewsEarly);
    }

    /**
     * Returns the same settings for a client that renews its lease after each tenth of it. It then stays safe without a master for
     * four fifths of the lease, instead of a third. The master gets about seven times as many KeepAlives, unless it is busy.
     */
    public LockClientSettings withEarlyRenewal() {
        return new LockClientSettings(servers, lease, grace, connectTimeout, label, tls, auth, true);
    }

    /** Returns the same settings with another grace period. */
    public LockClientSettings withGrace(Duration newGrace) {
        return new LockClientSettings(servers, lease, newGrace, connectTimeout, label, tls, auth, renewsEarly);
    }

    /** Returns the same settings with another time limit for the start. */
    public LockClientSettings withConnectTimeout(Duration newTimeout) {
        return new LockClientSettings(servers, lease, grace, newTimeout, label, tls, auth, renewsEarly);
    }

    /** Returns the same settings with another label. */
    public LockClientSettings withLabel(String newLabel) {
        return new LockClientSettings(servers, lease, grace, connectTimeout, newLabel, tls, auth, renewsEarly);
    }

    /** Returns the same settings with TLS. */
    public LockClientSettings withTls(@Nullable Tls newTls) {
        return new LockClientSettings(servers, lease, grace, connectTimeout, label, newTls, auth, renewsEarly);
    }

    /**
     * Returns the same settings with credentials: {@code digest:USER:PASSWORD}, {@code sasl:USER:PASSWORD}, or {@code sasl:} for
     * Kerberos.
     *
     * @throws IllegalArgumentException if their scheme is another one
     */
    public LockClientSettings withAuth(Auth newAuth) {
        if (!newAuth.scheme().equals("digest") && !newAuth.scheme().equals(SaslMechanism.SCHEME)) {
            throw new IllegalArgumentException(
                    "the lock service accepts digest:USER:PASSWORD, sasl:USER:PASSWORD, or sasl: for Kerberos");
        }
        return new LockClientSettings(servers, lease, grace, connectTimeout, label, tls, newAuth, renewsEarly);
    }
}
