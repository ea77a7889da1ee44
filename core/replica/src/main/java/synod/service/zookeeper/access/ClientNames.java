package synod.service.zookeeper.access;

import java.util.regex.Pattern;
import synod.tree.Paths;

/**
 * The names of clients in limits: {@code scheme:id}. The answer of {@link #canMatch} is a result of the log, so a change needs a new
 * feature level.
 */
public final class ClientNames {
    /** The start of the name of an address. */
    public static final String ADDRESS = "ip:";

    private static final String DIGEST = "digest:";
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String GROUP = "(0|[1-9a-f][0-9a-f]{0,3})";

    /** A server names an IPv6 address with all eight groups. The shortest hash has 22 digits in Base64. */
    private static final Pattern POSSIBLE = Pattern.compile(
            ADDRESS + OCTET + "(\\." + OCTET + "){3}|" + ADDRESS + GROUP + "(:" + GROUP + "){7}|" + DIGEST
                    + "[^:]+(:[A-Za-z0-9+/]{22,}={0,2})?|sasl:.+|x509:[^=]+=.*",
            Pattern.DOTALL);

    private ClientNames() {}

    /** Returns false if no client can have this name, such as a host name, a network, or a user with its password. */
    public static boolean canMatch(String name) {
        return POSSIBLE.matcher(name).matches();
    }

    /** Returns true for the name of a client whose certificate has a {@link UriName}. */
    public static boolean isUri(String name) {
        return name.startsWith("x509:") && UriName.isValid(Paths.of(name.substring("x509:".length())));
    }

    /** Returns true for the name of a client that has logged in. */
    public static boolean isLogin(String name) {
        return name.startsWith(DIGEST) || name.startsWith("sasl:") || name.startsWith("x509:");
    }

    /** Returns the name of a digest user without the hash of its password; any other name as it is. */
    public static String withoutHash(String name) {
        int end = name.startsWith(DIGEST) ? name.indexOf(':', DIGEST.length()) : -1;
        return end < 0 ? name : name.substring(0, end);
    }
}
