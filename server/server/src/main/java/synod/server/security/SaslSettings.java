package synod.server.security;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;

/**
 * Settings for SASL logins of clients.
 *
 * @param file the JAAS configuration: a path, or a URL that starts with {@code file:}
 * @param section the section of the file for this server
 * @param isRequired true if the server must not start without this section
 * @param toleratesFailure true if a client whose login fails can continue without an identity
 * @param nameRules the rules that shorten the names of principals
 * @param removesHost true if {@code service/host@REALM} becomes {@code service@REALM}
 * @param removesRealm true if names of the server's own realm are used without the realm
 * @param superUsers the names of the users with all rights
 * @param superPassword the password of the user {@code super}; null to use the one in the file
 * @param anyUser the name that matches every user who has logged in; null for none
 */
public record SaslSettings(
        String file,
        String section,
        boolean isRequired,
        boolean toleratesFailure,
        NameRules nameRules,
        boolean removesHost,
        boolean removesRealm,
        Set<String> superUsers,
        @Nullable Password superPassword,
        @Nullable String anyUser) {
    /** ZooKeeper's default section. */
    public static final String DEFAULT_SECTION = "Server";

    public SaslSettings {
        superUsers = Set.copyOf(superUsers);
    }
}
