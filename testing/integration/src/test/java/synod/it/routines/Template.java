package synod.it.routines;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.testkit.ZooCfg;

/** The template from which a tool writes {@code zoo.cfg}. It has the timeouts of ZooKeeper's sample file. */
final class Template {
    /** The forms of the hosts in the server lines. */
    private enum Hosts {
        NAMES,
        ADDRESSES,
        WILDCARD
    }

    private final Network network;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private Hosts hosts = Hosts.NAMES;

    Template(Network network) {
        this.network = network;
        set(List.of("tickTime=2000", "initLimit=10", "syncLimit=5", "dataDir=~/data", "dataLogDir=~/log"));
        set(List.of("clientPort=" + Machine.CLIENT_PORT, "admin.enableServer=false", "4lw.commands.whitelist=*"));
    }

    /** Sets {@code KEY=VALUE}. An empty value removes the key. */
    void set(List<String> assignments) {
        for (String assignment : assignments) {
            String[] halves = assignment.split("=", 2);
            settings.put(halves[0], halves[1]);
        }
        settings.values().removeIf(String::isEmpty);
    }

    void useHosts(String form) {
        hosts = Hosts.valueOf(form.toUpperCase(Locale.ROOT));
    }

    boolean hasWeights() {
        return settings.keySet().stream().anyMatch(key -> key.startsWith("weight."));
    }

    /** Replaces {@code zoo.cfg} and {@code myid}. */
    void write(Machine machine, String members) throws IOException, InterruptedException {
        List<String> text = new ArrayList<>();
        settings.forEach((key, value) ->
                text.add(key + "=" + value.replace("~", machine.home().toString())));
        if (!members.equals("none")) {
            text.addAll(lines(members, machine));
        }
        if (List.of(members.split(",", -1)).contains(machine.number() + ":observer")) {
            text.add("peerType=observer");
        }
        Files.write(machine.file("zoo.cfg"), text);
        ZooCfg.writeId(machine.file("data"), machine.number());
    }

    /**
     * Returns the server lines for a list such as {@code 1-3,4:observer}.
     *
     * @param owner the machine whose file gets the lines; null for a reconfig
     */
    List<String> lines(String members, @Nullable Machine owner) throws IOException, InterruptedException {
        boolean isDynamic = settings.containsKey("reconfigEnabled");
        List<String> lines = new ArrayList<>();
        for (String part : members.split(",", -1)) {
            String[] halves = part.split(":", 2);
            String role = halves.length > 1 ? ":" + halves[1] : isDynamic ? ":participant" : "";
            for (int number : Step.numbers(halves[0])) {
                Machine member = network.machine(number);
                String host = switch (hosts) {
                    case NAMES -> member.name();
                    case ADDRESSES -> member.address();
                    case WILDCARD -> member.equals(owner) ? "0.0.0.0" : member.name();
                };
                lines.add("server." + number + "=" + host + ":2888:3888" + role
                        + (isDynamic ? ";" + Machine.CLIENT_PORT : ""));
            }
        }
        return lines;
    }
}
