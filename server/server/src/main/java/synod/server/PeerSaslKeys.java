package synod.server;

import org.jspecify.annotations.Nullable;
import synod.server.PropertiesText.Entry;
import synod.server.security.PeerSaslSettings;

/** Reader for the configuration keys of SASL between servers, {@code quorum.auth.}. */
final class PeerSaslKeys {
    private static final String ENABLED = "quorum.auth.enableSasl";
    private static final String LOGS_IN = "quorum.auth.learnerRequireSasl";
    private static final String REQUIRED = "quorum.auth.serverRequireSasl";
    private static final String FILE = "java.security.auth.login.config";

    private PeerSaslKeys() {}

    /** Returns the settings; null if the servers do not use SASL. */
    static @Nullable PeerSaslSettings read(ConfigurationValues values, boolean isAlone) {
        boolean isEnabled = values.flag(ENABLED, false);
        boolean logsIn = values.flag(LOGS_IN, false);
        boolean isRequired = values.flag(REQUIRED, false);
        if (logsIn && !isEnabled) {
            values.problem(LOGS_IN + "=true needs " + ENABLED + "=true");
        }
        if (isRequired && !logsIn) {
            values.problem(REQUIRED + "=true needs " + LOGS_IN + "=true: this server must log in at the others too");
        }
        if (!isEnabled || isAlone) {
            warnOfKeysWithoutUse(values, isAlone ? "there are no other servers" : ENABLED + " is false");
            return null;
        }
        Entry file = values.find(FILE);
        if (file == null) {
            // This is no problem yet: commands read this file without the Java options of the server.
            values.warn(ENABLED + "=true needs " + FILE + ", in this file or as a -D option of the server."
                    + " The server does not start without it");
        }
        if (!isRequired) {
            values.warn(REQUIRED + " is false: other servers need no login yet");
        }
        return new PeerSaslSettings(
                file == null ? null : file.value(),
                values.text("quorum.auth.server.saslLoginContext", "QuorumServer"),
                values.text("quorum.auth.learner.saslLoginContext", "QuorumLearner"),
                logsIn,
                isRequired,
                values.text("quorum.auth.kerberos.servicePrincipal", "zkquorum/localhost"),
                values.flag("kerberos.canonicalizeHostNames", false));
    }

    private static void warnOfKeysWithoutUse(ConfigurationValues values, String reason) {
        for (String prefix : new String[] {"quorum.auth.", "kerberos.canonicalizeHostNames"}) {
            for (Entry entry : values.withPrefix(prefix)) {
                if (!"false".equalsIgnoreCase(entry.value())) {
                    values.warn(entry.key() + " has no effect: " + reason);
                }
            }
        }
    }
}
