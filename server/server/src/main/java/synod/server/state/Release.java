package synod.server.state;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Properties;

/**
 * Version of the running release.
 *
 * @param version the version from Maven
 * @param builtOn the date of the release, equal in every build of it, as ZooKeeper prints it: {@code 2026-01-01 00:00 UTC}
 * @param commit the first digits of the commit of the sources; empty if the build had no repository
 */
public record Release(String version, String builtOn, String commit) {
    /** The version of ZooKeeper's client protocol. Clients and tools read it. */
    public static final String PROTOCOL = "3.9.5";

    /** Returns the release of the loaded classes. */
    public static Release current() {
        Properties properties = new Properties();
        try (InputStream in = Release.class.getResourceAsStream("/synod/server/release.properties")) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("release.properties cannot be read from this program's own jar", e);
        }
        return of(properties);
    }

    static Release of(Properties properties) {
        // Without a repository, Maven leaves the name of the property in the file.
        String commit = properties.getProperty("commit", "");
        return new Release(
                properties.getProperty("version", "unknown"),
                inZooKeepersForm(properties.getProperty("built", "")),
                commit.matches("[0-9a-f]+") ? commit : "");
    }

    /** Tools parse the date, so an unknown one has the form too. */
    private static String inZooKeepersForm(String timestamp) {
        Instant built;
        try {
            built = Instant.parse(timestamp);
        } catch (DateTimeParseException e) {
            built = Instant.EPOCH;
        }
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm 'UTC'", Locale.ROOT)
                .format(built.atOffset(ZoneOffset.UTC));
    }

    /** Returns the version with the commit, which tells two builds of one version apart. */
    public String build() {
        return commit.isEmpty() ? version : version + "-" + commit;
    }

    /**
     * Returns the version for {@code srvr} and {@code mntr}. It starts with digits and dots, because clients parse it.
     */
    public String forClients() {
        return PROTOCOL + "-synod-" + build();
    }
}
