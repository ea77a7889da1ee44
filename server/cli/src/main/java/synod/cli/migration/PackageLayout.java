package synod.cli.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.client.text.TypedText;

/** The user, the service and the files of the Debian package. */
public final class PackageLayout {
    public static final Path CONFIG = Path.of("/etc/synod/zoo.cfg");

    static final String USER = "synod";
    static final String UNIT = "synod.service";
    static final Path SETTINGS = Path.of("/etc/synod");
    static final Path DATA = Path.of("/var/lib/synod");
    static final Path ENVIRONMENT = Path.of("/etc/default/synod");
    static final Path UNITS = Path.of("/etc/systemd/system");

    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^(?:export )?(\\w+)=(.*)$");

    private PackageLayout() {}

    /** Returns the options for Java with which the service starts, as far as this user may read them. */
    public static List<String> javaOptions() throws IOException {
        return Files.isReadable(ENVIRONMENT) ? javaOptions(variables(ENVIRONMENT)) : List.of();
    }

    /** Returns the words of {@code SYNOD_OPTS}, with the content of the argument files in the place of their names. */
    static List<String> javaOptions(Map<String, String> variables) throws IOException {
        List<String> words = new ArrayList<>();
        for (String word : JavaOptions.split(variables.getOrDefault("SYNOD_OPTS", ""), false)) {
            if (word.startsWith("@") && Files.isReadable(Path.of(word.substring(1)))) {
                words.addAll(JavaOptions.split(TypedText.read(Path.of(word.substring(1))), true));
            } else {
                words.add(word);
            }
        }
        return words;
    }

    /** Returns the variables that a file of systemd or a script of a takeover sets. */
    static Map<String, String> variables(Path file) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (Matcher line = ASSIGNMENT.matcher(TypedText.read(file)); line.find(); ) {
            variables.put(line.group(1), String.join(" ", JavaOptions.split(line.group(2), false)));
        }
        return variables;
    }
}
