package synod.cli.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.client.internal.text.TypedText;

/** The user, the service and the files of the Debian package. */
public final class PackageLayout {
    public static final Path CONFIG = Path.of("/etc/synod/zoo.cfg");

    public static final String USER = "synod";
    public static final String UNIT = "synod.service";
    public static final Path SETTINGS = Path.of("/etc/synod");
    public static final Path DATA = Path.of("/var/lib/synod");
    public static final Path ENVIRONMENT = Path.of("/etc/default/synod");
    public static final Path UNITS = Path.of("/etc/systemd/system");

    /** The {@code PATH} that systemd gives to a service. */
    public static final String SERVICE_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** As in systemd, quotes at the start of a value can span lines, and a backslash at the end of a line continues it. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^[ \\t]*(?:export )?(\\w+)[ \\t]*=[ \\t]*"
            + "((?:\"(?:[^\"\\\\]++|\\\\(?s:.))*+\"|'[^']*+')?(?:[^\\\\\\n]++|\\\\\\R|\\\\.?)*+)");

    private PackageLayout() {}

    /** Returns the options for Java with which the service starts, as far as this user may read them. */
    public static List<String> javaOptions() throws IOException {
        return Files.isReadable(ENVIRONMENT) ? javaOptions(variables(ENVIRONMENT)) : List.of();
    }

    /** Returns the words of {@code SYNOD_OPTS}, with the content of the argument files in the place of their names. */
    public static List<String> javaOptions(Map<String, String> variables) throws IOException {
        List<String> words = new ArrayList<>();
        for (String word : JavaWords.split(variables.getOrDefault("SYNOD_OPTS", ""), false)) {
            if (word.startsWith("@") && Files.isReadable(Path.of(word.substring(1)))) {
                words.addAll(JavaWords.split(TypedText.read(Path.of(word.substring(1))), true));
            } else {
                words.add(word);
            }
        }
        return words;
    }

    /** Returns the variables that a file of systemd or a script of a takeover sets. */
    public static Map<String, String> variables(Path file) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (Matcher line = ASSIGNMENT.matcher(TypedText.read(file)); line.find(); ) {
            String value = line.group(2).replaceAll("\\\\\\R", "");
            variables.put(line.group(1), String.join(" ", JavaWords.split(value, false)));
        }
        return variables;
    }
}
