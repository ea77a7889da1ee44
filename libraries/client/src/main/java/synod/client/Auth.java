package synod.client;

/**
 * Credentials of a user. {@link #toString} does not contain the secret.
 *
 * @param scheme for example digest
 * @param secret data in the format of the scheme, for example {@code user:password}
 */
public record Auth(String scheme, String secret) {
    /**
     * Parses {@code scheme:secret}.
     *
     * @throws IllegalArgumentException if there is no scheme; the message is for the user
     */
    public static Auth parse(String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException(
                    "credentials need the format scheme:data, for example digest:user:password");
        }
        return new Auth(text.substring(0, colon), text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return scheme + ":...";
    }
}
