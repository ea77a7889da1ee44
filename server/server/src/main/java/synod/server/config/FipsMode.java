package synod.server.config;

import java.util.List;
import java.util.Objects;
import javax.security.auth.login.AppConfigurationEntry;
import synod.server.security.JaasFile;
import synod.server.security.SaslConfigurationException;
import synod.server.security.SaslLogins;

/** ZooKeeper's FIPS mode, in which nobody can authenticate with DIGEST-MD5. Synod does not start with users that it would lock out. */
final class FipsMode {
    private static final Key<Boolean> KEY = Key.flag(
            ReleaseDefaults.FIPS_MODE,
            false,
            "`true`: the server does not start if clients or servers could authenticate with DIGEST-MD5");

    static final List<Key<?>> KEYS = List.of(KEY);

    private FipsMode() {}

    /**
     * Reports a problem if the mode is on, and this section of a JAAS configuration accepts passwords. The defaults of ZooKeeper 3.10
     * only cause a warning, because running ensembles combine them with passwords, and must start after an upgrade.
     */
    static void check(ConfigurationValues values, String file, String section) {
        boolean isOn = values.get(KEY);
        if (!isOn && (values.isGiven(KEY) || !ReleaseDefaults.areNew(values))) {
            return;
        }
        try {
            AppConfigurationEntry[] entries = JaasFile.read(file).getAppConfigurationEntry(section);
            if (entries == null || !SaslLogins.mayUsePasswords(List.of(entries))) {
                return;
            }
            String conflict = " forbids DIGEST-MD5, which section " + section + " of " + file + " allows";
            if (isOn) {
                values.problem(KEY + conflict + ". " + origin(values)
                        + ". Remove that section, require Kerberos there, or set " + KEY
                        + "=false to make its passwords work");
            } else {
                values.warn("by default, ZooKeeper " + ReleaseDefaults.NEW + conflict + ". Synod accepts it: set " + KEY
                        + "=false to confirm that, or require Kerberos there and set " + KEY + "=true");
            }
        } catch (SaslConfigurationException e) {
            // A command may run on another machine. The server itself does not start without the file.
            values.warn(KEY + " cannot be checked: " + e.getMessage());
        }
    }

    /** An operator who has never set the mode needs to know where it comes from. */
    private static String origin(ConfigurationValues values) {
        String origin = Objects.requireNonNull(values.find(KEY)).origin();
        return "It is set by " + origin
                + (origin.startsWith("-D")
                        ? ", which takeover and adopt add for ZooKeeper 3.9.6 and later, because it refuses these passwords by default"
                        : "");
    }
}
