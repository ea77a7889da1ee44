package synod.server.security;

import java.util.function.Supplier;
import javax.security.auth.kerberos.KerberosPrincipal;

/**
 * Turns the Kerberos name of a client into its name in ACLs. As in ZooKeeper, a rule replaces the first part, and the host and
 * the realm stay unless they are removed. A name to which no rule applies is not changed.
 */
final class PrincipalNames {
    private final NameRules rules;
    private final boolean removesHost;
    private final boolean removesRealm;
    private final Supplier<String> ownRealm;

    /** @param ownRealm returns the server's own realm, or an empty text; called only for names with a realm */
    PrincipalNames(NameRules rules, boolean removesHost, boolean removesRealm, Supplier<String> ownRealm) {
        this.rules = rules;
        this.removesHost = removesHost;
        this.removesRealm = removesRealm;
        this.ownRealm = ownRealm;
    }

    /**
     * Returns the name for ACLs.
     *
     * @throws IllegalArgumentException if the name has a realm but is not the name of a principal
     */
    String shorten(String name) {
        if (name.indexOf('@') < 0) {
            return name;
        }
        KerberosName parts = KerberosName.parse(name);
        String user = rules.shortName(parts, ownRealm.get());
        if (user == null) {
            return name;
        }
        String host = parts.host();
        return user + (host == null || removesHost ? "" : "/" + host) + (removesRealm ? "" : "@" + parts.realm());
    }

    /** Returns the default realm of the Kerberos configuration; empty if there is none. */
    static String realmOfMachine() {
        try {
            return new KerberosPrincipal("anybody").getRealm();
        } catch (IllegalArgumentException e) {
            // Java reports a missing realm with this exception.
            return "";
        }
    }
}
