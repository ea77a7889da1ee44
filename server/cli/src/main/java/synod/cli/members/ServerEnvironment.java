package synod.cli.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.service.JavaWords;

/** The environment variables of a server's next start, with the source of each. They can have secrets. */
final class ServerEnvironment {
    static final String JAVA_HOME = "JAVA_HOME";
    static final String OPTIONS = "SYNOD_OPTS";
    static final String CLASS_PATH = "SYNOD_CLASSPATH";

    /** The variables with JVM options, in the order in which Java reads them. */
    static final List<String> WITH_OPTIONS = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", OPTIONS, "_JAVA_OPTIONS");

    private static final String JAVA = "/bin/java";

    private final Map<String, String> values = new TreeMap<>();
    private final Map<String, String> sources = new TreeMap<>();

    /** The options of the running server, until another source sets them. Unlike its variable, they have the default heap size. */
    private @Nullable List<String> runningOptions;

    /** Takes the variables that a source sets, and keeps the others. */
    void override(Map<String, String> variables, String source) {
        values.putAll(variables);
        variables.keySet().forEach(name -> sources.put(name, source));
        if (variables.containsKey(OPTIONS)) {
            runningOptions = null;
        }
    }

    /**
     * Takes the start of a running server.
     *
     * @param variables its environment; empty if that is hidden
     */
    void follow(List<String> commandLine, Map<String, String> variables, String source) {
        List<String> options = commandLine.stream()
                .skip(1)
                .takeWhile(word -> !word.equals("-cp"))
                .toList();
        if (!variables.isEmpty()) {
            values.clear();
            override(Map.of(OPTIONS, ""), source);
            override(variables, source);
        } else {
            override(Map.of(OPTIONS, String.join(" ", options)), source);
            // The launcher does not resolve links, so /usr/bin/java leads to today's default Java.
            String program = commandLine.isEmpty() ? "" : commandLine.getFirst();
            if (program.endsWith(JAVA)) {
                String home = program.substring(0, program.length() - JAVA.length());
                override(Map.of(JAVA_HOME, home.isEmpty() ? "/" : home), source);
            }
        }
        runningOptions = options;
    }

    Map<String, String> values() {
        return values;
    }

    String value(String name) {
        return values.getOrDefault(name, "");
    }

    /** Returns the JVM options, of which the last one counts. */
    List<String> options() {
        List<String> words = new ArrayList<>();
        for (String name : WITH_OPTIONS) {
            if (name.equals(OPTIONS) && runningOptions != null) {
                words.addAll(runningOptions);
            } else {
                words.addAll(JavaWords.split(value(name), false));
            }
        }
        return words;
    }

    /** Names the sources, as in "the Java of process 42 and SYNOD_OPTS of /etc/default/synod". */
    String describe() {
        String java = sources.getOrDefault(value(JAVA_HOME).isEmpty() ? "PATH" : JAVA_HOME, "the default PATH");
        return "the Java of " + java
                + WITH_OPTIONS.stream()
                        .filter(values::containsKey)
                        .map(name -> " and " + name + " of " + sources.get(name))
                        .collect(Collectors.joining());
    }
}
