package synod.server.config;

import java.util.ArrayList;
import java.util.List;

/** The key that selects the defaults of ZooKeeper 3.10, where they differ from those of 3.9. A file does not show its release. */
public final class ReleaseDefaults {
    /** The name of the key. */
    public static final String NAME = "synod.defaults";

    /** The value for ZooKeeper 3.10. */
    public static final String NEW = "3.10";

    /** The name of ZooKeeper's key for its FIPS mode, whose default {@link #NAME} does not change. */
    public static final String FIPS_MODE = "fips-mode";

    private static final String OLD = "3.9";
    private static final Key<String> KEY = Key.text(
            NAME,
            OLD,
            "`3.10`: uses the defaults of that release of ZooKeeper. `synod migrate takeover` and `adopt` set it for such a server");

    static final List<Key<?>> KEYS = List.of(KEY);

    private ReleaseDefaults() {}

    /** Returns true if a version of ZooKeeper, such as {@code 3.10.0}, has the new defaults. */
    public static boolean areNewIn(String version) {
        return version.matches("3\\.[1-9][0-9]\\b.*");
    }

    /** Returns true if the servers of a version of ZooKeeper refuse DIGEST-MD5 by default, as they do from 3.9.6 on. */
    public static boolean refusesDigestIn(String version) {
        return areNewIn(version) || version.matches("3\\.9\\.([6-9]|[1-9][0-9])\\b.*");
    }

    /** Returns the Java options that give Synod the defaults of a version of ZooKeeper. A setting in the file overrides each. */
    public static List<String> optionsOf(String version) {
        List<String> options = new ArrayList<>();
        if (areNewIn(version)) {
            options.add("-D" + NAME + "=" + NEW);
        }
        if (refusesDigestIn(version)) {
            options.add("-Dzookeeper." + FIPS_MODE + "=true");
        }
        return options;
    }

    /** Returns true if a server runs with the new defaults. */
    public static boolean areNew(ServerConfiguration configuration) {
        return configuration.effective().contains(NAME + "=" + NEW);
    }

    /** Returns true if the operator has selected the new defaults. */
    static boolean areNew(ConfigurationValues values) {
        String release = values.get(KEY);
        if (!release.equals(OLD) && !release.equals(NEW)) {
            values.problem(NAME + " must be " + OLD + " or " + NEW + ", not \"" + release + "\"");
        }
        return release.equals(NEW);
    }
}
