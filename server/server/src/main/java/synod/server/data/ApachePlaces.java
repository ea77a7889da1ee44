package synod.server.data;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The directories that disappear with an installation of Apache ZooKeeper. A purge of Debian's package also deletes the data. */
public final class ApachePlaces {
    /** The script of Debian's package that deletes the data. It is there until the package is purged. */
    public static final String PURGE_SCRIPT = "/var/lib/dpkg/info/zookeeper.postrm";

    private static final Pattern PLACE = Pattern.compile(
            "/(?:(?:etc|var/lib|var/log|usr/share)/zookeeper|(?:opt|usr/local)/(?:apache-)?zookeeper[^/]*)(?=/|$)");

    /** A path in a configuration or in an option of Java. */
    private static final Pattern PATH = Pattern.compile("(?<![\\w./-])/[^\\s\"';,=]+");

    private ApachePlaces() {}

    /** Returns the directory of ZooKeeper that contains a path; null if there is none. */
    public static @Nullable Path placeOf(Path path) {
        Matcher place = PLACE.matcher(path.normalize().toString());
        return place.lookingAt() ? Path.of(place.group()) : null;
    }

    /** Returns the absolute paths that a text names. */
    public static List<Path> pathsIn(String text) {
        return PATH.matcher(text)
                .results()
                .map(MatchResult::group)
                .distinct()
                .map(Path::of)
                .toList();
    }

    /** Returns a text in which one whole path is replaced. */
    public static String replace(String text, Path old, Path fresh) {
        return PATH.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        Path.of(found.group()).equals(old) ? fresh.toString() : found.group()));
    }
}
