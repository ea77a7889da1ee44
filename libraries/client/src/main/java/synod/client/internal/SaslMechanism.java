package synod.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Computes the tokens of one SASL login: DIGEST-MD5 with a name and a password, or Kerberos with the JAAS configuration of this user.
 * The JDK implements both mechanisms. The constants are those of ZooKeeper's clients.
 */
public final class SaslMechanism {
    /** Scheme of credentials that need this login. */
    public static final String SCHEME = "sasl";

    private static final String PROTOCOL = "zookeeper";
    private static final String DIGEST_SERVER = "zk-sasl-md5";

    private final @Nullable KerberosUser user;

    /** The principals that the server can have; empty for DIGEST-MD5. */
    private final List<KerberosUser.Service> services;

    /** The index of the principal in use. */
    private int service;

    private SaslClient client;

    /**
     * Begins a login.
     *
     * @param secret {@code USER:PASSWORD}, or an empty secret for Kerberos
     * @param host the host of the server. Its Kerberos principal has the name that the DNS gives for it, or this name
     */
    public SaslMechanism(String secret, String host) throws SaslException, LoginException {
        user = secret.isEmpty() ? KerberosUser.logIn() : null;
        services = user == null ? List.of() : KerberosUser.servicesAt(host);
        client = user == null ? digest(secret) : kerberos();
    }

    /** Returns the first token, which can be empty. */
    public byte[] firstToken() throws SaslException {
        List<String> failures = new ArrayList<>();
        while (true) {
            try {
                byte[] first = client.hasInitialResponse() ? run(() -> client.evaluateChallenge(new byte[0])) : null;
                return first == null ? new byte[0] : first;
            } catch (SaslException e) {
                if (user == null) {
                    throw e;
                }
                failures.add(services.get(service) + " (" + KerberosUser.reason(e) + ")");
                if (service + 1 == services.size()) {
                    throw new SaslException(
                            "Kerberos gave " + user.name() + " no ticket for " + String.join(" or ", failures)
                                    + ". If the server has another principal, name it with -D"
                                    + KerberosUser.SERVER_PRINCIPAL + "=SERVICE/HOST",
                            e);
                }
            }
            client.dispose();
            service++;
            client = kerberos();
        }
    }

    /** Returns the answer to a token of the server; null if it needs none. */
    public byte @Nullable [] answer(byte[] challenge) throws SaslException {
        try {
            return run(() -> client.evaluateChallenge(challenge));
        } catch (SaslException e) {
            throw user == null ? e : failure(e);
        }
    }

    private SaslException failure(SaslException cause) {
        return new SaslException(ticket() + " does not work: " + KerberosUser.reason(cause), cause);
    }

    /** Describes the ticket of this login; null for DIGEST-MD5. */
    public @Nullable String ticket() {
        return user == null ? null : "the Kerberos ticket of " + user.name() + " for " + services.get(service);
    }

    /** Returns true if the client expects no further token. */
    public boolean isComplete() {
        return client.isComplete();
    }

    /** Releases the secrets of the login. */
    public void end() throws SaslException {
        client.dispose();
    }

    private static SaslClient digest(String secret) throws SaslException {
        int colon = secret.indexOf(':');
        if (colon <= 0) {
            throw new SaslException("credentials need the format sasl:USER:PASSWORD, or only sasl: for Kerberos");
        }
        return supported(Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"},
                null,
                PROTOCOL,
                DIGEST_SERVER,
                Map.of(),
                callbacks -> answerCallbacks(callbacks, secret.substring(0, colon), secret.substring(colon + 1))));
    }

    private SaslClient kerberos() throws SaslException {
        KerberosUser.Service server = services.get(service);
        try {
            return run(() -> supported(Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, null, server.name(), server.host(), Map.of(), null)));
        } catch (SaslException e) {
            throw failure(e);
        }
    }

    private static SaslClient supported(@Nullable SaslClient client) throws SaslException {
        if (client == null) {
            throw new SaslException("this Java version does not support the mechanism");
        }
        return client;
    }

    private static void answerCallbacks(Callback[] callbacks, String user, String password)
            throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(user);
            } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(password.toCharArray());
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private <T> T run(Callable<T> action) throws SaslException {
        try {
            return Subject.callAs(user == null ? null : user.subject(), action);
        } catch (CompletionException e) {
            if (e.getCause() instanceof SaslException failure) {
                throw failure;
            }
            throw new SaslException("the login failed", e.getCause());
        }
    }
}
