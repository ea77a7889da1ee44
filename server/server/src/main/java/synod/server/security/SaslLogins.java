package synod.server.security;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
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
 *
 * <p>They read clocks, random numbers and files, so they run neither in the replica nor on the event loop. The replica reads no further
 * request of the connection until it has the result of a step.
 */
public final class SaslLogins {
    private static final Logger log = LoggerFactory.getLogger("sasl");
    private static final String USER = "user_";
    private static final String SUPER = "super";
    private static final String PROTOCOL = "zookeeper";
    private static final String DIGEST_SERVER = "zk-sasl-md5";

    private final SaslSettings settings;
    private final Map<String, char[]> users;
    private final PrincipalNames names;
    private final @Nullable KerberosLogin service;

    private SaslLogins(SaslSettings settings, Map<String, char[]> users, @Nullable KerberosLogin service) {
        this.settings = settings;
        this.users = users;
        this.service = service;
        this.names = new PrincipalNames(
                settings.nameRules(), settings.removesHost(), settings.removesRealm(), PrincipalNames::realmOfMachine);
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
            if (KerberosLogin.isUsedBy(entry)) {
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
                KerberosLogin own =
                        new KerberosLogin(settings.file(), settings.section(), kerberos, InstantSource.system());
                return new SaslLogins(settings, users, own.asService());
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

    /** Returns true if a section has no Kerberos module, or has users for the case that its optional one fails. */
    public static boolean mayUsePasswords(List<AppConfigurationEntry> section) {
        List<AppConfigurationEntry> kerberos =
                section.stream().filter(KerberosLogin::isUsedBy).toList();
        boolean hasUsers = section.stream()
                .flatMap(entry -> entry.getOptions().keySet().stream())
                .anyMatch(option -> option.startsWith(USER));
        return kerberos.isEmpty() || (hasUsers && kerberos.stream().allMatch(SaslLogins::mayFail));
    }

    private static boolean mayFail(AppConfigurationEntry entry) {
        return List.of(LoginModuleControlFlag.OPTIONAL, LoginModuleControlFlag.SUFFICIENT)
                .contains(entry.getControlFlag());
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
        return service == null
                ? KerberosLogin.supported(Sasl.createSaslServer("DIGEST-MD5", PROTOCOL, DIGEST_SERVER, null, callbacks))
                : service.accept(callbacks);
    }

    /** Describes the failure of a step for the log. */
    String reason(Exception failure) {
        return service == null ? String.valueOf(failure.getMessage()) : service.refusal(failure);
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
