package synod.security;

import java.security.Principal;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.tls.Password;
import synod.tree.Identity;

/**
 * SASL logins of clients. A section of the JAAS configuration contains the users for DIGEST-MD5, or the server's key for
 * Kerberos. The mechanisms are those of Java.
 */
public final class SaslLogins {
    private static final Logger log = LoggerFactory.getLogger("sasl");
    private static final String KERBEROS_MODULE = "Krb5LoginModule";
    private static final String USER = "user_";
    private static final String SUPER = "super";
    private static final String PROTOCOL = "zookeeper";
    private static final String DIGEST_SERVER = "zk-sasl-md5";

    private final SaslSettings settings;
    private final Map<String, char[]> users;
    private final PrincipalNames names;
    private final @Nullable Subject service;

    private SaslLogins(SaslSettings settings, Map<String, char[]> users, @Nullable Subject service) {
        this.settings = settings;
        this.users = users;
        this.service = service;
        this.names =
                new PrincipalNames(settings.removesHost(), settings.removesRealm(), PrincipalNames::realmOfMachine);
    }

    /**
     * Reads the JAAS configuration. If its section is for Kerberos, this server logs in.
     *
     * @return null if the file has no such section and the section is optional
     * @throws SaslConfigurationException if the configuration cannot be used
     */
    public static @Nullable SaslLogins open(SaslSettings settings) {
        AppConfigurationEntry[] entries = JaasFile.read(settings.file()).getAppConfigurationEntry(settings.section());
        if (entries == null) {
            if (settings.isRequired()) {
                throw new SaslConfigurationException(settings.file() + " has no section " + settings.section()
                        + ", but clients must log in: add the section, or name another with sasl.serverconfig");
            }
            return null;
        }
        Map<String, char[]> users = new HashMap<>();
        List<AppConfigurationEntry> kerberos = new ArrayList<>();
        for (AppConfigurationEntry entry : entries) {
            if (entry.getLoginModuleName().endsWith(KERBEROS_MODULE)) {
                kerberos.add(entry);
            }
            // As in ZooKeeper, the options of any module name the users. No module checks a client, so none is loaded.
            entry.getOptions().forEach((option, value) -> {
                if (option.startsWith(USER)) {
                    users.put(option.substring(USER.length()), value.toString().toCharArray());
                }
            });
        }
        Password superPassword = settings.superPassword();
        if (superPassword != null) {
            users.put(SUPER, superPassword.read());
        }
        if (!kerberos.isEmpty()) {
            try {
                return new SaslLogins(settings, users, logIn(settings, kerberos));
            } catch (SaslConfigurationException e) {
                if (users.isEmpty() || !kerberos.stream().allMatch(SaslLogins::mayFail)) {
                    throw e;
                }
                log.warn("{}. The module is optional, so clients log in with passwords", e.getMessage());
            }
        }
        if (users.isEmpty()) {
            log.warn(
                    "{}: section {} has no user, so every SASL login fails: add one as user_NAME=\"PASSWORD\"",
                    settings.file(),
                    settings.section());
        }
        return new SaslLogins(settings, users, null);
    }

    private static boolean mayFail(AppConfigurationEntry entry) {
        return List.of(LoginModuleControlFlag.OPTIONAL, LoginModuleControlFlag.SUFFICIENT)
                .contains(entry.getControlFlag());
    }

    private static Subject logIn(SaslSettings settings, List<AppConfigurationEntry> entries) {
        Configuration own = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String section) {
                return entries.toArray(new AppConfigurationEntry[0]);
            }
        };
        CallbackHandler refusal = callbacks -> {
            throw new UnsupportedCallbackException(callbacks[0], "the login needs a password: use a keytab");
        };
        try {
            LoginContext context = new LoginContext(settings.section(), new Subject(), refusal, own);
            context.login();
            principal(context.getSubject());
            return context.getSubject();
        } catch (LoginException e) {
            throw new SaslConfigurationException(settings.file() + ": section " + settings.section()
                    + ": cannot log in to Kerberos: " + e.getMessage());
        }
    }

    /** Returns the service and the host of the server's principal. */
    private static String[] principal(Subject subject) throws LoginException {
        for (Principal principal : subject.getPrincipals()) {
            String name = principal.getName();
            int slash = name.indexOf('/');
            int at = name.indexOf('@');
            if (slash > 0 && at > slash) {
                return new String[] {name.substring(0, slash), name.substring(slash + 1, at)};
            }
            throw new LoginException("the principal must be service/host@REALM, not " + name);
        }
        throw new LoginException("the login returned no principal");
    }

    /** Returns the SASL mechanism that clients must use. */
    public String mechanism() {
        return service == null ? "DIGEST-MD5" : "GSSAPI";
    }

    /** Returns true if a client whose login fails can continue without an identity. */
    public boolean toleratesFailure() {
        return settings.toleratesFailure();
    }

    /** Starts a login. */
    public SaslExchange begin() {
        return new SaslExchange(this);
    }

    SaslServer server(CallbackHandler callbacks) throws SaslException {
        Subject subject = service;
        if (subject == null) {
            return checked(Sasl.createSaslServer("DIGEST-MD5", PROTOCOL, DIGEST_SERVER, null, callbacks));
        }
        try {
            String[] own = principal(subject);
            PrivilegedExceptionAction<SaslServer> made =
                    () -> checked(Sasl.createSaslServer("GSSAPI", own[0], own[1], null, callbacks));
            return Subject.doAs(subject, made);
        } catch (PrivilegedActionException e) {
            throw new SaslException("Kerberos is not available: " + e.getCause(), e);
        } catch (LoginException e) {
            throw new SaslException("this server has not logged in to Kerberos", e);
        }
    }

    private static SaslServer checked(@Nullable SaslServer server) throws SaslException {
        if (server == null) {
            throw new SaslException("this Java does not support the mechanism");
        }
        return server;
    }

    /** Returns the password of a user; null for an unknown user. */
    char @Nullable [] password(String user) {
        char[] password = users.get(user);
        return password == null ? null : password.clone();
    }

    PrincipalNames names() {
        return names;
    }

    /** Returns the identities of a client that has logged in with this name. */
    List<Identity> identities(String name) {
        List<Identity> identities = new ArrayList<>();
        identities.add(Identity.of("sasl", name));
        if (settings.superUsers().contains(name)) {
            identities.add(Identity.of(SUPER, ""));
        }
        String anyUser = settings.anyUser();
        if (anyUser != null) {
            identities.add(Identity.of(Identity.ANY_SASL, anyUser));
        }
        return identities;
    }
}
