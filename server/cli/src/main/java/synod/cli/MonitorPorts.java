package synod.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives each server of a local ensemble its own ports for JMX, a debugger and the Prometheus exporter. */
final class MonitorPorts {
    /** Leaves room for options with neighbouring ports, such as those of JMX and RMI. */
    private static final int DISTANCE = 10;

    private static final Pattern OPTION =
            Pattern.compile("(-Dcom\\.sun\\.management\\.jmxremote\\.(?:rmi\\.|local\\.)?port="
                    + "|(?:-javaagent:[^=]+=|-agentlib:jdwp=.*address=)(?:[\\w.*-]+:|\\[[^]]+]:)??)"
                    + "([1-9][0-9]{0,4})([:,].*|)");

    private MonitorPorts() {}

    /** Returns an option of Java for the server with this number. The command itself has opened the original port. */
    static String forServer(int number, String option) {
        Matcher parts = OPTION.matcher(option);
        return parts.matches()
                ? parts.group(1) + (Integer.parseInt(parts.group(2)) + DISTANCE * number) + parts.group(3)
                : option;
    }
}
