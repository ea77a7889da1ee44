package synod.registry;

import synod.kernel.ByteReader;
import synod.kernel.MalformedBytesException;

/**
 * The limits of the registry (rule R9). They change results, so all servers use {@link #USUAL}.
 *
 * @param realms the maximum number of realms
 * @param epochs the maximum number of open epochs of a realm
 * @param entriesPerEpoch the maximum number of entries of one epoch
 * @param items the maximum number of all entries, branches and epochs together
 */
public record RegistryLimits(int realms, int epochs, int entriesPerEpoch, int items) {
    /** The limits of a server. */
    public static final RegistryLimits USUAL = new RegistryLimits(1_000, 1_000, 10_000, 400_000);

    /** The maximum number of branches of a transaction. */
    public static final int BRANCHES = 64;

    /** The maximum number of transactions in one {@link RegistryCommand.Resolve}. */
    public static final int RESOLVED_AT_ONCE = 50;

    /** The maximum number of branches in one {@link RegistryCommand.Report}, and of items in a page. */
    public static final int PAGE = 1_000;

    private static final int NAME_LENGTH = 64;
    private static final int TEXT_LENGTH = 200;

    /** Returns the name of a realm, an instance or a resource. Throws {@link IllegalArgumentException} if it is invalid. */
    public static String checkName(String kind, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("\"" + name + "\" is no name of " + kind
                    + ": use 1 to 64 letters, digits, dots, hyphens and underscores, and do not start with a dot");
        }
        return name;
    }

    public static String readName(ByteReader in) throws MalformedBytesException {
        String name = in.readText();
        if (!isName(name)) {
            throw new MalformedBytesException("an invalid name of " + name.length() + " characters");
        }
        return name;
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_LENGTH
                && name.charAt(0) != '.'
                && name.chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || ".-_".indexOf(c) >= 0));
    }

    /** Returns the start of a text in printable ASCII, so that its size is limited and a terminal can show it. */
    public static String printable(String text) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), TEXT_LENGTH); i++) {
            char c = text.charAt(i);
            safe.append(c >= ' ' && c <= '~' ? c : '?');
        }
        return safe.toString();
    }
}
