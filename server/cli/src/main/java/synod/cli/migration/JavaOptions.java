package synod.cli.migration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Java options of a server of Apache ZooKeeper, sorted by their use for Synod. All system properties are kept, except
 * those that are known to be useless or harmful: Java itself reads many of them, for logins, TLS and name lookups.
 *
 * @param memory the limits of the heap and of the direct memory
 * @param properties the options {@code -D}; they can contain passwords
 * @param monitors the agents and the settings of JMX, which open ports, so only the server may have them; they can contain passwords
 * @param dropped the names of the other options, without their values
 */
record JavaOptions(List<String> memory, List<String> properties, List<String> monitors, List<String> dropped) {
    static final String AGENT = "-javaagent:";

    private static final Pattern HEAP = Pattern.compile(
            "(-Xmx|-XX:(MaxHeapSize|MaxRAM|MaxRAMPercentage|MinRAMPercentage|MaxRAMFraction)=)[0-9.]+[kKmMgGtT]?");
    private static final Pattern DIRECT = Pattern.compile("-XX:MaxDirectMemorySize=[0-9]+[kKmMgGtT]?");

    private static final Pattern JMX = Pattern.compile("-D(com\\.sun\\.management|java\\.rmi)\\..*");

    /** Without one of these, the settings of JMX come from zkServer.sh itself, and would open a port that the operator did not ask for. */
    private static final Pattern JMX_PORT =
            Pattern.compile("-Dcom\\.sun\\.management\\.(jmxremote\\.(local\\.)?port|config\\.file)=.*");

    /** The properties of the log, of JMX, and of the libraries and the installation of Apache ZooKeeper. */
    private static final Pattern OF_APACHE = Pattern.compile(
            "-D(log4j2?|logback|java\\.util\\.logging|com\\.sun\\.management"
                    + "|java\\.rmi|io\\.netty|synod|kafka\\.logs|zookeeper\\.(log|jmx|root|console|tracelog|auditlog))\\..*"
                    + "|-Djava\\.(class\\.path|library\\.path|ext\\.dirs|endorsed\\.dirs|home)|-Dlog4j.*|-Dcom\\.sun\\.management.*");

    /** Java's own limit. Synod's default would be smaller on a large machine. */
    private static final String DEFAULT_HEAP = "-XX:MaxRAMPercentage=25";

    /** @param words the options in the order in which Java reads them; a later one replaces an earlier one */
    static JavaOptions of(List<String> words) {
        List<String> memory = new ArrayList<>();
        Map<String, String> properties = new LinkedHashMap<>();
        List<String> monitors = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        boolean hasJmxPort = words.stream().anyMatch(JMX_PORT.asMatchPredicate());
        for (String word : words) {
            String name = name(word);
            if (HEAP.matcher(word).matches() || DIRECT.matcher(word).matches()) {
                memory.add(word);
            } else if (word.startsWith(AGENT)
                    || (hasJmxPort && JMX.matcher(name).matches())) {
                monitors.add(word);
            } else if (word.startsWith("-D") && !OF_APACHE.matcher(name).matches()) {
                properties.put(name, word);
            } else if (word.startsWith("-") && !name.matches("-cp|-classpath|--class-path|-server")) {
                dropped.add(name);
            }
        }
        if (memory.stream().noneMatch(HEAP.asMatchPredicate())) {
            memory.add(DEFAULT_HEAP);
        }
        return new JavaOptions(memory, List.copyOf(properties.values()), monitors, dropped);
    }

    private static String name(String option) {
        return option.replaceFirst("(?s)=.*", "");
    }

    /** Returns these options with another heap, such as {@code 4g}. */
    JavaOptions withHeap(String size) {
        return new JavaOptions(List.of("-Xmx" + size), properties, monitors, dropped);
    }

    /** Returns these options with further options {@code -D}, except for the properties that are set already. */
    JavaOptions withDefaults(List<String> words) {
        List<String> given = properties.stream().map(JavaOptions::name).toList();
        List<String> more = new ArrayList<>(properties);
        words.stream().filter(word -> !given.contains(name(word))).forEach(more::add);
        return new JavaOptions(memory, List.copyOf(more), monitors, dropped);
    }

    /** Returns the options that Synod gets, without the values of the properties. */
    String keptNames() {
        List<String> names = new ArrayList<>(memory);
        Stream.concat(properties.stream(), monitors.stream()).forEach(option -> names.add(name(option)));
        return String.join(" ", names);
    }

    /** Returns true if Apache ZooKeeper has an agent that is no Java program, such as a debugger or a profiler. */
    boolean dropsAgents() {
        return dropped.stream().anyMatch(name -> name.startsWith("-agent"));
    }

    /** Returns options as an argument file of Java. */
    static String argumentFile(List<String> options) {
        return options.stream()
                .map(word -> word.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r"))
                .map(word -> '"' + word + "\"\n")
                .collect(Collectors.joining());
    }
}
