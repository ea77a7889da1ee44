package synod.client;

import java.util.List;

/**
 * One entry of an access list.
 *
 * @param permissions sum of 1 for read, 2 for write, 4 for create, 8 for delete and 16 for admin
 * @param scheme method that proves the identity: world, auth, digest, ip, x509 or sasl
 * @param id identity, in the format of its scheme
 */
public record AccessRule(int permissions, String scheme, String id) {
    /** Allows everything to everyone. */
    public static final List<AccessRule> OPEN = List.of(new AccessRule(31, "world", "anyone"));

    /** Letters of the permissions, in the order of their bits. */
    private static final String LETTERS = "rwcda";

    private static final String TEXT_ORDER = "cdrwa";

    /**
     * Parses {@code scheme:id:permissions}. The id can contain colons. The permissions are letters of {@code cdrwa}, or
     * the word {@code all}.
     *
     * @throws IllegalArgumentException if the text has another format; the message is for the user
     */
    public static AccessRule parse(String text) {
        int first = text.indexOf(':');
        int last = text.lastIndexOf(':');
        if (first <= 0 || last == first) {
            throw new IllegalArgumentException("\"" + text + "\" is not scheme:id:permissions, such as world:anyone:r");
        }
        return new AccessRule(
                permissions(text.substring(last + 1)), text.substring(0, first), text.substring(first + 1, last));
    }

    private static int permissions(String letters) {
        if (letters.equals("all")) {
            return 31;
        }
        int bits = 0;
        for (int i = 0; i < letters.length(); i++) {
            int bit = LETTERS.indexOf(letters.charAt(i));
            if (bit < 0) {
                throw new IllegalArgumentException("\"" + letters
                        + "\" are not permissions: use the letters c(reate) d(elete) r(ead) w(rite) a(dmin), or all");
            }
            bits |= 1 << bit;
        }
        return bits;
    }

    /** Returns the permissions as letters, in the order that ZooKeeper's tools use. */
    public String letters() {
        StringBuilder letters = new StringBuilder();
        for (int i = 0; i < TEXT_ORDER.length(); i++) {
            if ((permissions & 1 << LETTERS.indexOf(TEXT_ORDER.charAt(i))) != 0) {
                letters.append(TEXT_ORDER.charAt(i));
            }
        }
        return letters.toString();
    }

    /** Returns the format that {@link #parse} reads. */
    @Override
    public String toString() {
        return scheme + ":" + id + ":" + letters();
    }
}
