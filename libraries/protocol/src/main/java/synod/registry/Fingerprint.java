package synod.registry;

import java.util.regex.Pattern;
import synod.kernel.ByteReader;
import synod.kernel.MalformedBytesException;

/**
 * Tells apart resources that have the same name, such as the databases of staging and production. XA itself does not identify a
 * resource.
 *
 * @param text 16 hexadecimal digits, {@code none} or {@code unknown}
 */
public record Fingerprint(String text) {
    static final String SYNTAX = "[0-9a-f]{16}|none|unknown";

    private static final Pattern VALID = Pattern.compile(SYNTAX);

    /** The resource offers nothing that identifies it. No decision records this value. */
    public static final Fingerprint NONE = new Fingerprint("none");

    /** The resource has a fingerprint, but the manager could not read it. It proves nothing, not even if both sides have it. */
    public static final Fingerprint UNKNOWN = new Fingerprint("unknown");

    /** Throws {@link IllegalArgumentException} for any other text. */
    public Fingerprint {
        if (!VALID.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "\"" + RegistryLimits.printable(text) + "\" is no fingerprint, such as 9c01d2e4b6875f3a");
        }
    }

    /** Returns the fingerprint with these bits of a hash. */
    public static Fingerprint of(long hash) {
        String digits = Long.toHexString(hash);
        return new Fingerprint("0".repeat(16 - digits.length()) + digits);
    }

    static Fingerprint read(ByteReader in) throws MalformedBytesException {
        String text = in.readText();
        if (!VALID.matcher(text).matches()) {
            throw new MalformedBytesException("an invalid fingerprint of " + text.length() + " characters");
        }
        return new Fingerprint(text);
    }

    @Override
    public String toString() {
        return text;
    }
}
