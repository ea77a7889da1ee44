package synod.client;

import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.LoginContext;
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
    private static final String SECTION = "zookeeper.sasl.clientconfig";
    private static final String SERVICE = "zookeeper.sasl.client.username";

    private final @Nullable Subject subject;
    private final SaslClient client;

    /**
     * Begins a login.
     *
     * @param auth {@code USER:PASSWORD}, or an empty secret for Kerberos
     * @param host the host in the Kerberos principal of the server
     */
    public SaslMechanism(Auth auth, String host) throws SaslException, LoginException {
        subject = auth.secret().isEmpty() ? kerberosSubject() : null;
        client = subject == null ? digest(auth.secret()) : kerberos(subject, host);
    }

    /** Returns the first token, which can be empty. */
    public byte[] firstToken() throws SaslException {
        byte[] first = client.hasInitialResponse() ? answer(new byte[0]) : null;
        return first == null ? new byte[0] : first;
    }

    /** Returns the answer to a token of the server; null if it needs none. */
    public byte @Nullable [] answer(byte[] challenge) throws SaslException {
        return runAs(subject, () -> client.evaluateChallenge(challenge));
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

    private static Subject kerberosSubject() throws LoginException {
        LoginContext login = new LoginContext(System.getProperty(SECTION, "Client"));
        login.login();
        return login.getSubject();
    }

    private static SaslClient kerberos(Subject subject, String host) throws SaslException {
        String service = System.getProperty(SERVICE, PROTOCOL);
        return runAs(
                subject,
                () -> supported(Sasl.createSaslClient(new String[] {"GSSAPI"}, null, service, host, Map.of(), null)));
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

    private static <T> T runAs(@Nullable Subject subject, PrivilegedExceptionAction<T> action) throws SaslException {
        try {
            return Subject.doAs(subject, action);
        } catch (PrivilegedActionException e) {
            if (e.getCause() instanceof SaslException failure) {
                throw failure;
            }
            throw new SaslException("the login failed", e.getCause());
        }
    }
}
