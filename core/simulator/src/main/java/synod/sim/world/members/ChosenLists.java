package synod.sim.world.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.sim.host.ViolationException;
import synod.tree.Paths;

/** The lists of servers that one log has chosen, in their order. A list maps the number of a server to its line. */
final class ChosenLists {
    private final List<Map<Integer, String>> lists = new ArrayList<>();
    private final Map<NodeId, Map<Integer, String>> firstLines = new TreeMap<>();

    ChosenLists(Membership first) {
        lists.add(linesOf(first));
    }

    /** Notes the members of a start. Those of a server's first start come from its own configuration file. */
    void onStarted(NodeId server, Membership members) {
        firstLines.putIfAbsent(server, parse(Paths.text(members.addresses())));
    }

    /**
     * Returns true if a server with another file may show these lines for the first list. Until the log changes the list, it shows its
     * own entries, with the roles that they have in the log.
     */
    boolean isFirstAt(NodeId server, Map<Integer, String> lines) {
        return withoutRoles(firstLines.getOrDefault(server, Map.of())).containsAll(withoutRoles(lines))
                && !at(0).equals(firstLines.get(server))
                && votersIn(lines).equals(votersIn(at(0)));
    }

    private static List<String> withoutRoles(Map<Integer, String> lines) {
        return lines.values().stream()
                .map(line -> line.replace(":observer", "").replace(":participant", ""))
                .toList();
    }

    private static List<Integer> votersIn(Map<Integer, String> lines) {
        return lines.entrySet().stream()
                .filter(line -> line.getValue().contains(":participant"))
                .map(Map.Entry::getKey)
                .toList();
    }

    static Map<Integer, String> parse(String text) {
        Map<Integer, String> lines = new TreeMap<>();
        text.lines()
                .filter(line -> line.startsWith("server."))
                .forEach(line ->
                        lines.put(Integer.parseInt(line.substring("server.".length(), line.indexOf('='))), line));
        return lines;
    }

    private static Map<Integer, String> linesOf(Membership members) {
        Map<Integer, String> lines = parse(Paths.text(members.addresses()));
        List<Integer> listed = votersIn(lines);
        if (!listed.equals(
                members.voters().stream().map(voter -> voter.id().value()).toList())) {
            throw new ViolationException("the lines " + lines + " are chosen for the voters " + members.voters());
        }
        return lines;
    }

    /** Adds members. A step that only adds or drops learners without a line is no new list. */
    boolean add(Membership members) {
        Map<Integer, String> lines = linesOf(members);
        if (!Paths.text(members.addresses()).contains("version=")) {
            lists.add(lines);
            return true;
        }
        if (!lines.equals(at(last()))) {
            throw new ViolationException("a step for learners changes the lines " + at(last()) + " to " + lines);
        }
        return false;
    }

    /** Returns the index of the newest list. */
    int last() {
        return lists.size() - 1;
    }

    Map<Integer, String> at(int index) {
        return lists.get(index);
    }

    /** Returns the first index of these lines from an index on, or -1. */
    int find(Map<Integer, String> lines, int from) {
        int offset = lists.subList(from, lists.size()).indexOf(lines);
        return offset < 0 ? -1 : from + offset;
    }
}
