package synod.server;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;
import synod.kernel.Bytes;
import synod.server.PropertiesText.Entry;
import synod.server.security.NameRules;
import synod.server.security.SaslSettings;

/** Reader for the configuration keys of SASL and of required authentication. */
final class SaslKeys {
    private static final String FILE = "java.security.auth.login.config";

    /** ZooKeeper's class for the scheme {@code ensemble}, with which a client names the ensemble that it expects. */
    private static final String ENSEMBLE = "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider";

    /** The authentication schemes that identify a client. */
    private static final List<String> SCHEMES = List.of("digest", "x509", "ip", "sasl");

    private final ConfigurationValues values;
    private final boolean isLoginRequired;
    private final boolean isSchemeRequired;
    private final List<String> schemes = new ArrayList<>();

    SaslKeys(ConfigurationValues values) {
        this.values = values;
        this.isLoginRequired = values.flag("sessionRequireClientSASLAuth", false);
        this.isSchemeRequired = values.flag("enforce.auth.enabled", false);
        for (String scheme : values.text("enforce.auth.schemes", "").split(",", -1)) {
            if (!scheme.isBlank()) {
                schemes.add(scheme.strip());
            }
        }
    }

    /** Returns the settings for SASL logins; null if clients cannot log in. */
    @Nullable
    SaslSettings logins() {
        Entry file = values.find(FILE);
        String section = values.text("sasl.serverconfig", SaslSettings.DEFAULT_SECTION);
        boolean tolerates = values.flag("allowSaslFailedClients", false);
        boolean removesHost = values.flag("kerberos.removeHostFromPrincipal", false);
        boolean removesRealm = values.flag("kerberos.removeRealmFromPrincipal", false);
        Entry anybody = values.find("letAnySaslUserDoX");
        Entry superPassword = values.find("SASLAuthenticationProvider.superPassword");
        NameRules nameRules = nameRules();
        if (file == null) {
            warnOfKeysWithoutUse();
            return null;
        }
        boolean isInSchemes = requiredSchemes().contains("sasl");
        if (tolerates && isInSchemes) {
            values.warn("allowSaslFailedClients has no effect: clients have to log in");
        }
        return new SaslSettings(
                file.value(),
                section,
                isInSchemes || values.find("sasl.serverconfig") != null,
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
            return NameRules.parse(values.text("security.auth_to_local", "DEFAULT"));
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
        Entry plain = values.find("superUser");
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
        for (String key : List.of(
                "sasl.serverconfig",
                "allowSaslFailedClients",
                "letAnySaslUserDoX",
                "SASLAuthenticationProvider.superPassword",
                "security.auth_to_local",
                "kerberos.removeHostFromPrincipal",
                "kerberos.removeRealmFromPrincipal")) {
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
        Entry given = values.find("ensembleAuthName");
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
