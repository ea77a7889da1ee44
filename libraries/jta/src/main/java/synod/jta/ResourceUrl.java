package synod.jta;

import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces the URL of a database or a broker to the part that says where the data is. Credentials and tuning options differ between the
 * instances of one deployment, for example during a rollout. Stored fingerprints depend on the result, so it must stay the same.
 */
final class ResourceUrl {
    private static final Pattern ORACLE_LOGIN = Pattern.compile("^(jdbc:oracle:\\w+:)(?:\"[^\"]*+\"|[^@\"])*+@");
    private static final Pattern USER_INFO = Pattern.compile("(?<=//|[,\\[])[^/@?,\\[]*+@");

    /** MySQL allows options in the list of hosts. */
    private static final Pattern LOGIN_OF_HOST = Pattern.compile(
            "(?i)\\(\\s*(?:user|password\\d?)\\s*=[^,)]*+\\)|(?<=[(,])\\s*(?:user|password\\d?)\\s*=[^,)]*+");

    /** Db2 and Informix begin their options with a colon. */
    private static final Pattern OPTIONS = Pattern.compile("[?;]|:(?=\\w+=)");

    /** SQL Server quotes a value with braces. */
    private static final Pattern OPTION = Pattern.compile("([\\w.]+)\\s*=(\\{(?:[^}]|}})*+}|[^&;]*+)");

    private static final Set<String> OPTIONS_WITH_A_PLACE = Set.of(
            "host",
            "port",
            "servername",
            "portnumber",
            "instancename",
            "informixserver",
            "database",
            "databasename",
            "dbname",
            "cloudsqlinstance",
            "localsocket",
            "unixsocketpath",
            "junixsocket.file",
            "pipe");

    private ResourceUrl() {}

    static String place(String url) {
        String rest = ORACLE_LOGIN.matcher(url).replaceFirst("$1@");
        rest = LOGIN_OF_HOST.matcher(rest).replaceAll("");
        Matcher start = OPTIONS.matcher(rest);
        int end = start.find() ? start.start() : rest.length();
        Set<String> kept = new TreeSet<>();
        Matcher option = OPTION.matcher(rest.substring(end));
        while (option.find()) {
            String key = option.group(1).toLowerCase(Locale.ROOT);
            if (OPTIONS_WITH_A_PLACE.contains(key)) {
                kept.add(";" + key + "=" + option.group(2));
            }
        }
        return USER_INFO.matcher(rest.substring(0, end)).replaceAll("") + String.join("", kept);
    }
}
