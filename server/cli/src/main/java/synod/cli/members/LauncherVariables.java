package synod.cli.members;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The environment variables from which {@code bin/synod} takes a server's Java and its options, with the source of each. */
final class LauncherVariables {
    private static final String JAVA_HOME = "JAVA_HOME";
    private static final String PATH = "PATH";
    private static final String OPTIONS = "SYNOD_OPTS";
    private static final String JAVA = "/bin/java";
    private static final List<String> NAMES =
            List.of(JAVA_HOME, PATH, OPTIONS, "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private final Map<String, String> values = new TreeMap<>();
    private final Map<String, String> sources = new TreeMap<>();

    LauncherVariables(Map<String, String> environment, String source) {
        replace(environment, source);
    }

    /** Takes a whole environment, in which a missing variable is not set. */
    void replace(Map<String, String> environment, String source) {
        values.clear();
        NAMES.forEach(name -> sources.put(name, source));
        override(environment, source);
    }

    /** Takes the variables that a source sets, and keeps the others. */
    void override(Map<String, String> variables, String source) {
        for (String name : NAMES) {
            String value = variables.get(name);
            if (value != null) {
                values.put(name, value);
                sources.put(name, source);
            }
        }
    }

    /**
     * Derives the variables from the command line of a server whose environment is hidden. The launcher does not resolve links, so
     * {@code /usr/bin/java} leads to today's default Java.
     */
    void inferFrom(List<String> commandLine, String source) {
        if (commandLine.isEmpty()) {
            return;
        }
        String program = commandLine.getFirst();
        if (program.endsWith(JAVA)) {
            // For /bin/java, an empty JAVA_HOME would count as none.
            String home = program.substring(0, program.length() - JAVA.length());
            override(Map.of(JAVA_HOME, home.isEmpty() ? "/" : home), source);
        }
        String options = commandLine.stream()
                .skip(1)
                .takeWhile(word -> !word.equals("-cp"))
                .collect(Collectors.joining(" "));
        override(Map.of(OPTIONS, options), source);
    }

    /** Returns the variables, which can have secrets. */
    Map<String, String> values() {
        return values;
    }

    /** Names the sources, as in "the Java of process 42 and the JVM options of /etc/default/synod". */
    String describe() {
        String java = values.getOrDefault(JAVA_HOME, "").isEmpty() ? PATH : JAVA_HOME;
        return "the Java of " + sources.get(java) + " and the JVM options of " + sources.get(OPTIONS);
    }
}
