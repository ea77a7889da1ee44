package synod.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Searches the log of a server for the secrets that the tests use: item 61 of the operations. */
public final class SecretSearch {
    /** The password of the key stores of tests. */
    public static final String OF_KEY_STORES = "made-for-a-test";

    private static final Pattern SECRET = Pattern.compile(String.join(
            "|",
            // Key stores, and the digest of the super user.
            OF_KEY_STORES,
            "D/InIHSb7y",
            // Logins with digest, and with SASL.
            "\\w:(secret|pass1|builder|wonder|guess)\\b",
            "super:(test|wrong)",
            "(bobs|alices|supers)-secret",
            // Data of znodes: AccessListsIT, and all tests under load.
            "the-secret-itself",
            "(?<![\\w/-])c\\d{1,2}-\\d+(?![\\w/-])"));

    private SecretSearch() {}

    /** Fails if a line of the log has a secret. A missing log has none. */
    static void assertNoneIn(Path log) {
        if (!Files.exists(log)) {
            return;
        }
        // Every byte is valid in this encoding, also in the torn last line of a killed server.
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            lines.filter(SECRET.asPredicate()).findFirst().ifPresent(line -> {
                throw new AssertionError(log + " has a secret: " + line);
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
