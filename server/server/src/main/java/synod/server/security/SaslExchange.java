package synod.server.security;

import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.SaslStep;

/** SASL login of one client. Not thread-safe. */
public final class SaslExchange {
    private final SaslLogins logins;
    private @Nullable SaslServer server;
    private @Nullable String user;
    private String failure = "";

    SaslExchange(SaslLogins logins) {
        this.logins = logins;
    }

    /** Evaluates a token of the client. It can block, so the event loop must not call it. */
    public SaslStep evaluate(Bytes token) {
        try {
            SaslServer mine = server;
            if (mine == null) {
                mine = logins.server(this::answer);
                server = mine;
            }
            byte[] reply = mine.evaluateResponse(token.toArray());
            Bytes answer = reply == null ? null : Bytes.wrap(reply);
            return mine.isComplete()
                    ? SaslStep.done(answer, logins.identities(mine.getAuthorizationID()))
                    : SaslStep.goesOn(answer);
        } catch (SaslException | RuntimeException e) {
            // The token can contain anything, and Java's mechanisms throw many exceptions for invalid input.
            failure = logins.reason(e);
            return SaslStep.FAILED;
        }
    }

    /** Returns the reason why the last step failed, for a log line. */
    public String failure() {
        return failure;
    }

    /** Releases the state of the login. */
    public void end() {
        SaslServer mine = server;
        server = null;
        if (mine != null) {
            try {
                mine.dispose();
            } catch (SaslException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
    }

    /** Answers the callbacks of Java's mechanisms. */
    private void answer(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                user = name.getDefaultName();
                name.setName(user);
            } else if (callback instanceof PasswordCallback password) {
                char[] known = user == null ? null : logins.password(user);
                if (known != null) {
                    password.setPassword(known);
                }
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else if (callback instanceof AuthorizeCallback authorize) {
                // A client cannot act for another one: ignore the requested name and use the authenticated one.
                authorize.setAuthorized(true);
                authorize.setAuthorizedID(logins.names().shorten(authorize.getAuthenticationID()));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }
}
