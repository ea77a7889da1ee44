package synod.client.internal;

import java.io.File;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import org.jspecify.annotations.Nullable;

/** Says what a failed login at Kerberos has looked for. Java's own messages name neither files nor principals. */
public final class KerberosText {
    private static final String CONFIGURATION = "java.security.krb5.conf";
    private static final String KDC = "java.security.krb5.kdc";

    /** The options of a login module that a message may show. Others can contain a password. */
    private static final List<String> PUBLIC_OPTIONS = List.of("principal", "keyTab", "useTicketCache", "ticketCache");

    /** If Java finds neither a ticket nor a key, it only reports that it cannot ask for a password. */
    private static final Pattern WANTS_TO_ASK = Pattern.compile("garner +authentication|Unable to obtain");

    private KerberosText() {}

    /** Returns the reason why the login with these entries of a JAAS section has failed, and their options without secrets. */
    public static String ofLogin(List<AppConfigurationEntry> entries, Exception failure) {
        List<String> shown = new ArrayList<>();
        for (AppConfigurationEntry entry : entries) {
            PUBLIC_OPTIONS.stream()
                    .filter(entry.getOptions()::containsKey)
                    .forEach(option ->
                            shown.add(option + "=" + entry.getOptions().get(option)));
        }
        return reason(entries, failure) + (shown.isEmpty() ? "" : " (" + String.join(", ", shown) + ")");
    }

    /** Describes a failure that comes from the network between this process and the KDC. Returns null for others. */
    static @Nullable String ofSilentKdc(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException) {
                String name = cause.getClass().getSimpleName();
                return "no answer from the KDC of " + configuration() + ": "
                        + (cause.getMessage() == null ? name : name + ", " + cause.getMessage());
            }
        }
        return null;
    }

    private static String reason(List<AppConfigurationEntry> entries, Exception failure) {
        String silence = ofSilentKdc(failure);
        if (silence != null) {
            return silence;
        }
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        String message = Objects.requireNonNullElse(failure.getMessage(), cause.toString())
                .strip();
        if (cause.getClass().getName().startsWith("sun.security.krb5.")) {
            return message + ", with " + configuration();
        }
        List<String> missing = new ArrayList<>();
        if (WANTS_TO_ASK.matcher(message).find()) {
            entries.stream()
                    .filter(entry -> entry.getLoginModuleName().endsWith("Krb5LoginModule"))
                    .forEach(entry -> missing.addAll(missing(entry.getOptions())));
        }
        return missing.isEmpty() ? message : String.join("; ", missing);
    }

    private static List<String> missing(Map<String, ?> options) {
        List<String> missing = new ArrayList<>();
        if (isOn(options, "useTicketCache")) {
            missing.add("there is no valid ticket in " + cache(options.get("ticketCache")) + ": run kinit");
        }
        if (isOn(options, "useKeyTab")) {
            missing.add(missingKey(options.get("keyTab"), options.get("principal")));
        }
        return missing.isEmpty() ? List.of("the section needs useTicketCache=true or useKeyTab=true") : missing;
    }

    private static boolean isOn(Map<String, ?> options, String name) {
        return Boolean.parseBoolean(String.valueOf(options.get(name)));
    }

    private static String cache(@Nullable Object option) {
        if (option != null) {
            return "the cache " + option;
        }
        String variable = System.getenv("KRB5CCNAME");
        return variable == null
                ? "the default cache, /tmp/krb5cc_UID on Linux"
                : "the cache KRB5CCNAME=" + variable + ", which must be a file";
    }

    private static String missingKey(@Nullable Object keytab, @Nullable Object principal) {
        if (principal == null) {
            return "useKeyTab needs the option principal";
        }
        if (keytab == null) {
            return "the default keytab has no key for " + principal + ": name a file with the option keyTab";
        }
        File file = new File(keytab.toString().replaceFirst("(?i)^file:", ""));
        if (!file.canRead()) {
            return "the keytab " + file.getAbsolutePath() + (file.exists() ? " is not readable" : " does not exist");
        }
        return "the keytab " + file.getAbsolutePath() + " has no key for " + principal
                + ": klist -k lists its principals";
    }

    /** Returns the place where Java looks for the KDC. It ignores the variable KRB5_CONFIG. */
    private static String configuration() {
        if (System.getProperty(KDC) != null) {
            return "-D" + KDC + "=" + System.getProperty(KDC);
        }
        String named = System.getProperty(CONFIGURATION);
        if (named != null) {
            return named;
        }
        File ofJava = new File(System.getProperty("java.home"), "conf/security/krb5.conf");
        return (ofJava.exists() ? ofJava.toString() : "the system's krb5.conf, /etc/krb5.conf on Linux") + " (-D"
                + CONFIGURATION + "=FILE names another)";
    }
}
