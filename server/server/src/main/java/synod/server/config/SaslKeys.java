package synod.server.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;
import synod.kernel.Bytes;
import synod.server.config.PropertiesText.Entry;
import synod.server.security.NameRules;
import synod.server.security.SaslSettings;

/** The configuration keys of SASL and of required authentication. */
final class SaslKeys {
    /** ZooKeeper's class for the scheme {@code ensemble}, with which a client names the ensemble that it expects. */
    private static final String ENSEMBLE = "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider";

    /** The authentication schemes that identify a client. */
    private static final List<String> SCHEMES = List.of("digest", "x509", "ip", "sasl");

    static final Key<String> FILE = Key.text(
                    "java.security.auth.login.config",
                    "",
                    "path of the JAAS configuration, in `zoo.cfg` or with `-D` in `SYNOD_OPTS`. Without it, clients"
                            + " cannot use SASL")
            .bare();
    private static final Key<String> SECTION =
            Key.text("sasl.serverconfig", SaslSettings.DEFAULT_SECTION, "section of the JAAS configuration");
    private static final Key<Boolean> LOGIN_REQUIRED = Key.flag(
            "sessionRequireClientSASLAuth",
            false,
            "accepts requests only after SASL authentication; the same as `enforce.auth.schemes=sasl`");
    private static final Key<Boolean> ALLOW_FAILED = Key.flag(
            "allowSaslFailedClients",
            false,
            "a client whose authentication fails continues without an identity; otherwise the server disconnects it");
    private static final Key<String> SUPER_USER =
            Key.text("superUser", "", "a user who may do everything after SASL authentication");
    private static final Key<String> SUPER_USERS = Key.text("superUser.NAME", "", "further such users");
    private static final Key<String> SUPER_PASSWORD = Key.text(
            "SASLAuthenticationProvider.superPassword",
            "",
            "the password of the user `super`; overrides the JAAS configuration. Never logged");
    private static final Key<String> ANY_USER = Key.text(
            "letAnySaslUserDoX",
            "",
            "a name for ACL entries of the scheme `sasl` that matches every user who has logged in");
    private static final Key<Boolean> REMOVE_HOST = Key.flag(
            "kerberos.removeHostFromPrincipal",
            false,
            "shortens `service/host@REALM` to `service@REALM`, if a rule of `security.auth_to_local` applies");
    private static final Key<Boolean> REMOVE_REALM =
            Key.flag("kerberos.removeRealmFromPrincipal", false, "removes the realm, if such a rule applies");
    private static final Key<String> NAME_RULES = Key.text(
            "security.auth_to_local",
            "DEFAULT",
            "rules that replace the first part of a principal: `DEFAULT` for the own realm, and"
                    + " `RULE:[N:FORMAT]` with an optional `(FILTER)` and `s/FROM/TO/g`. A principal to which no rule"
                    + " applies keeps its whole name");
    private static final Key<Boolean> ENFORCE = Key.flag(
            "enforce.auth.enabled",
            false,
            "accepts requests only from clients that have authenticated with one of `enforce.auth.schemes`");
    private static final Key<String> ENFORCED_SCHEMES =
            Key.text("enforce.auth.schemes", "", "some of `digest`, `x509`, `ip` and `sasl`, separated by commas");
    private static final Key<String> ENSEMBLE_NAMES = Key.text(
            "ensembleAuthName",
            "",
            "with ZooKeeper's EnsembleAuthenticationProvider: the names of this ensemble, separated by commas. The server disconnects a"
                    + " client that asks for another name");

    static final List<Key<?>> KEYS = List.of(
            FILE,
            SECTION,
            LOGIN_REQUIRED,
            ALLOW_FAILED,
            SUPER_USER,
            SUPER_USERS,
            SUPER_PASSWORD,
            ANY_USER,
            REMOVE_HOST,
            REMOVE_REALM,
            NAME_RULES,
            ENFORCE,
            ENFORCED_SCHEMES,
            ENSEMBLE_NAMES);

    private final ConfigurationValues values;
    private final boolean isLoginRequired;
    private final boolean isSchemeRequired;
    private final List<String> schemes;

    SaslKeys(ConfigurationValues values) {
        this.values = values;
        this.isLoginRequired = values.get(LOGIN_REQUIRED);
        this.isSchemeRequired = values.get(ENFORCE);
        this.schemes = ConfigurationValues.words(values.get(ENFORCED_SCHEMES));
    }

    /** Returns the settings for SASL logins; null if clients cannot log in. */
    @Nullable
    SaslSettings logins() {
        Entry file = values.find(FILE);
        String section = values.get(SECTION);
        boolean tolerates = values.get(ALLOW_FAILED);
        boolean removesHost = values.get(REMOVE_HOST);
        boolean removesRealm = values.get(REMOVE_REALM);
        Entry anybody = values.find(ANY_USER);
        Entry superPassword = values.find(SUPER_PASSWORD);
        NameRules nameRules = nameRules();
        if (file == null) {
            warnOfKeysWithoutUse();
            return null;
        }
        FipsMode.check(values, file.value(), section);
        boolean isInSchemes = requiredSchemes().contains("sasl");
        if (tolerates && isInSchemes) {
            values.warn("allowSaslFailedClients has no effect: clients have to log in");
        }
        return new SaslSettings(
                file.value(),
                section,
                isInSchemes || values.isGiven(SECTION),
                tolerates,
                nameRules,
                removesHost,
                removesRealm,
                superUsers(),
                superPassword == null ? null : Password.of(superPassword.key(), superPassword.value()),
                anybody == null ? null : anybody.value());
    }

    private NameRules nameRules() {
        try {
            return NameRules.parse(values.get(NAME_RULES));
        } catch (IllegalArgumentException e) {
            values.problem("security.auth_to_local is invalid: " + e.getMessage());
            return NameRules.DEFAULT;
        }
    }

    private Set<String> superUsers() {
        Set<String> users = new TreeSet<>();
        for (Entry entry : superUserLines()) {
            users.add(entry.value());
        }
        return users;
    }

    private List<Entry> superUserLines() {
        List<Entry> lines = new ArrayList<>(values.withPrefix("superUser."));
        Entry plain = values.find(SUPER_USER);
        if (plain != null) {
            lines.add(plain);
        }
        return lines;
    }

    private void warnOfKeysWithoutUse() {
        String missing = ": set the path of the JAAS configuration with " + FILE;
        if (requiredSchemes().equals(List.of("sasl"))) {
            values.problem("clients must log in with SASL but cannot" + missing);
            return;
        }
        if (requiredSchemes().contains("sasl")) {
            values.warn("clients cannot log in with SASL, only with the other schemes" + missing);
        }
        List<Entry> given = new ArrayList<>(superUserLines());
        for (Key<?> key :
                List.of(SECTION, ALLOW_FAILED, ANY_USER, SUPER_PASSWORD, NAME_RULES, REMOVE_HOST, REMOVE_REALM)) {
            Entry entry = values.find(key);
            if (entry != null && !"false".equalsIgnoreCase(entry.value())) {
                given.add(entry);
            }
        }
        for (Entry entry : given) {
            values.warn(entry.key() + " has no effect: there is no " + FILE + ", so SASL is disabled");
        }
    }

    /** Returns the schemes of which a client must use one; empty if authentication is optional. */
    List<Bytes> required() {
        List<Bytes> required = new ArrayList<>();
        for (String scheme : requiredSchemes()) {
            required.add(Bytes.wrap(scheme.getBytes(StandardCharsets.US_ASCII)));
        }
        return required;
    }

    private List<String> requiredSchemes() {
        if (isLoginRequired) {
            return List.of("sasl");
        }
        return isSchemeRequired ? schemes.stream().filter(SCHEMES::contains).toList() : List.of();
    }

    /** Reports contradictions between the keys for required authentication. */
    void checkRequirements() {
        if (!isSchemeRequired && !schemes.isEmpty()) {
            values.warn("enforce.auth.schemes has no effect without enforce.auth.enabled=true");
        } else if (isSchemeRequired && isLoginRequired) {
            values.warn("enforce.auth.enabled has no effect together with sessionRequireClientSASLAuth=true");
        }
        for (String scheme : schemes) {
            if (!SCHEMES.contains(scheme)) {
                values.problem("enforce.auth.schemes: unknown scheme \"" + scheme + "\"; supported are "
                        + String.join(", ", SCHEMES));
            }
        }
        if (isSchemeRequired && !isLoginRequired && schemes.isEmpty()) {
            values.problem("enforce.auth.enabled=true needs enforce.auth.schemes: list the accepted schemes out of "
                    + String.join(", ", SCHEMES));
        }
    }

    /**
     * Returns the names of this ensemble that clients may give. An empty list accepts every name. Null disables the
     * scheme.
     */
    @Nullable
    List<Bytes> ensembleNames() {
        boolean isLoaded = values.withPrefix("authProvider.").stream()
                .anyMatch(entry -> entry.value().equals(ENSEMBLE));
        Entry given = values.find(ENSEMBLE_NAMES);
        if (!isLoaded) {
            if (given != null) {
                values.warn("ensembleAuthName has no effect without a line authProvider.N=" + ENSEMBLE);
            }
            return null;
        }
        List<Bytes> names = new ArrayList<>();
        for (String name :
                given == null ? List.<String>of() : List.of(given.value().split(",", -1))) {
            if (!name.isBlank()) {
                names.add(Bytes.wrap(name.strip().getBytes(StandardCharsets.UTF_8)));
            }
        }
        return names;
    }
}
