package synod.server.security;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.Principal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.ietf.jgss.GSSException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.internal.KerberosText;
import synod.server.process.OutageException;

/** Login of this server at Kerberos, from one section of the JAAS configuration. Its methods can block. */
final class KerberosLogin {
    private static final Logger log = LoggerFactory.getLogger("sasl");
    private static final String MODULE = "Krb5LoginModule";

    /** The minimum time between two logins. An unreachable KDC must not delay each use of a valid ticket. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final String place;
    private final String section;
    private final List<AppConfigurationEntry> entries;
    private final InstantSource clock;
    private volatile Subject subject;
    private Instant due;
    private Instant earliest;

    /**
     * Logs in with the entries of a section that use Kerberos.
     *
     * @throws SaslConfigurationException if the login fails
     */
    KerberosLogin(String file, String section, List<AppConfigurationEntry> entries, InstantSource clock) {
        this.place = file + ": section " + section;
        this.section = section;
        this.entries = entries;
        this.clock = clock;
        try {
            this.subject = logIn();
        } catch (LoginException e) {
            throw new SaslConfigurationException(describe(e), outage(e));
        }
        this.due = dueTime(subject, clock.instant());
        this.earliest = clock.instant();
    }

    private String describe(LoginException failure) {
        return place + ": cannot log in to Kerberos: " + KerberosText.ofLogin(entries, failure);
    }

    /**
     * Returns null for a failure that comes from the section or its keytab. A KDC that refuses can also change its mind, for example when
     * the clock has been set. Java shows the code of a refusal only in its text, so all refusals count alike.
     */
    private @Nullable OutageException outage(LoginException failure) {
        boolean isSilent = false;
        boolean isOfKerberos = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            isSilent |= cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException;
            isOfKerberos |=
                    cause instanceof IOException || cause.getClass().getName().startsWith("sun.security.krb5.");
        }
        return isSilent || isOfKerberos
                ? new OutageException("the KDC", describe(failure), !isSilent, this::presentOutage)
                : null;
    }

    private @Nullable OutageException presentOutage() {
        try {
            logIn();
            return null;
        } catch (LoginException e) {
            return outage(e);
        }
    }

    static boolean isUsedBy(AppConfigurationEntry entry) {
        return entry.getLoginModuleName().endsWith(MODULE);
    }

    /** Logs in with a whole section. Returns null if it does not use Kerberos. */
    static @Nullable KerberosLogin of(
            String file, String section, AppConfigurationEntry[] entries, InstantSource clock) {
        List<AppConfigurationEntry> own =
                Arrays.stream(entries).filter(KerberosLogin::isUsedBy).toList();
        return own.isEmpty() ? null : new KerberosLogin(file, section, own, clock);
    }

    private Subject logIn() throws LoginException {
        Configuration own = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return entries.toArray(new AppConfigurationEntry[0]);
            }
        };
        CallbackHandler refusal = callbacks -> {
            throw new UnsupportedCallbackException(callbacks[0], "the login needs a password: use a keytab");
        };
        LoginContext context = new LoginContext(section, new Subject(), refusal, own);
        context.login();
        if (context.getSubject().getPrincipals().isEmpty()) {
            throw new LoginException("the login returned no principal");
        }
        return context.getSubject();
    }

    /** Returns the time at which half of the remaining life of the tickets is over. */
    private static Instant dueTime(Subject subject, Instant now) {
        return subject.getPrivateCredentials(KerberosTicket.class).stream()
                .map(ticket -> now.plus(
                        Duration.between(now, ticket.getEndTime().toInstant()).dividedBy(2)))
                .min(Instant::compareTo)
                .orElse(Instant.MAX);
    }

    /** Logs in again if the tickets are old. Only a server that dials needs tickets. */
    synchronized void renew() {
        Instant now = clock.instant();
        // After the clock was set back, both times can be far in the future.
        boolean isSetBack = now.isBefore(earliest.minus(PAUSE));
        if (!isSetBack && (now.isBefore(due) || now.isBefore(earliest))) {
            return;
        }
        due = Instant.MIN;
        try {
            subject = logIn();
            due = dueTime(subject, clock.instant());
        } catch (LoginException e) {
            log.warn(
                    "{}: cannot log in to Kerberos again: {}. Using the old tickets",
                    place,
                    KerberosText.ofLogin(entries, e));
        }
        earliest = clock.instant().plus(PAUSE);
    }

    /** Makes the tickets old. A ticket stops working when its service gets a new key. */
    synchronized void distrustTickets() {
        due = Instant.MIN;
    }

    /** Returns the name of this server at Kerberos. */
    KerberosName name() {
        Principal first = subject.getPrincipals().iterator().next();
        return KerberosName.parse(first.getName());
    }

    /** @throws SaslConfigurationException if others cannot ask for a ticket for this principal */
    KerberosLogin asService() {
        if (name().host() == null) {
            throw new SaslConfigurationException(
                    place + ": cannot log in to Kerberos: the principal must be service/host@REALM, not " + name());
        }
        return this;
    }

    /** Returns the mechanism with which this server accepts one login. */
    SaslServer accept(CallbackHandler callbacks) throws SaslException {
        KerberosName own = name();
        return run(() -> supported(Sasl.createSaslServer("GSSAPI", own.user(), own.host(), null, callbacks)));
    }

    /** Runs a step of a mechanism with the keys and tickets of this login. */
    <T> T run(Callable<T> step) throws SaslException {
        try {
            return Subject.callAs(subject, step);
        } catch (CompletionException e) {
            throw e.getCause() instanceof SaslException cause
                    ? cause
                    : new SaslException("Kerberos failed", e.getCause());
        }
    }

    /** Returns the reason of a failed step. The message of SASL is only "GSS initiate failed", and the causes below GSS mislead. */
    static String reasonOfStep(Exception failure) {
        return failure.getCause() instanceof GSSException cause
                ? String.valueOf(cause.getMessage())
                : Tls.reason(failure);
    }

    /** Describes why this server did not accept a ticket. */
    String refusal(Exception failure) {
        return "the Kerberos ticket does not work with the keys of " + name() + ": " + reasonOfStep(failure);
    }

    /** Returns a mechanism that Java has created. */
    static <T> T supported(@Nullable T mechanism) throws SaslException {
        if (mechanism == null) {
            throw new SaslException("this Java does not support the mechanism");
        }
        return mechanism;
    }
}
