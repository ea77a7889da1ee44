package synod.server.config;

import java.util.List;
import javax.security.auth.login.AppConfigurationEntry;
import synod.server.security.JaasFile;
import synod.server.security.SaslConfigurationException;
import synod.server.security.SaslLogins;

/** ZooKeeper's FIPS mode, in which nobody can authenticate with DIGEST-MD5. Synod does not start with users that it would lock out. */
final class FipsMode {
    private static final Key<Boolean> KEY = Key.flag(
            "fips-mode",
            false,
            "`true`: the server does not start if clients or servers could authenticate with DIGEST-MD5");

    static final List<Key<?>> KEYS = List.of(KEY);

    private FipsMode() {}

    /** Reports a problem if the mode is on, and this section of a JAAS configuration accepts passwords. */
    static void check(ConfigurationValues values, String file, String section) {
        if (!values.get(KEY, ReleaseDefaults.areNew(values))) {
            return;
        }
        try {
            AppConfigurationEntry[] entries = JaasFile.read(file).getAppConfigurationEntry(section);
            if (entries != null && SaslLogins.mayUsePasswords(List.of(entries))) {
                values.problem(KEY + " forbids DIGEST-MD5, which section " + section + " of " + file
                        + " allows: require Kerberos there, or set " + KEY + "=false");
            }
        } catch (SaslConfigurationException e) {
            // A command may run on another machine. The server itself does not start without the file.
            values.warn(KEY + " cannot be checked: " + e.getMessage());
        }
    }
}
