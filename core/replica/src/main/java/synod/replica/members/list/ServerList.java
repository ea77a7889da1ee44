package synod.replica.members.list;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;

/**
 * All servers of an ensemble. As text, it is the content of {@code /zookeeper/config} without the version.
 *
 * @param servers in ascending order of their numbers
 * @param groups the voters of each group, for hierarchical quorums; empty for a majority
 * @param weights the weight of each voter that has a weight line; the others weigh 1
 */
public record ServerList(
        List<ServerLine> servers, SortedMap<Integer, List<NodeId>> groups, SortedMap<NodeId, Integer> weights) {
    /** The list of a server without server lines. */
    public static final ServerList EMPTY = new ServerList(List.of(), new TreeMap<>(), new TreeMap<>());

    private static final String VERSION = "version=";

    /** Copies the collections. */
    public ServerList {
        servers = List.copyOf(servers);
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        weights = Collections.unmodifiableSortedMap(new TreeMap<>(weights));
    }

    /** Returns the servers that the addresses of a membership list; none for a server that has always been alone. */
    public static ServerList of(Membership membership) {
        return parse(new String(membership.addresses().toArray(), StandardCharsets.UTF_8));
    }

    /**
     * Reads the lines {@code server.N}, {@code group.N} and {@code weight.N}. The version is ignored.
     *
     * @throws IllegalArgumentException if a line cannot be read; the message is a sentence about this line
     */
    public static ServerList parse(String text) {
        TreeMap<NodeId, ServerLine> servers = new TreeMap<>();
        TreeMap<Integer, List<NodeId>> groups = new TreeMap<>();
        TreeMap<NodeId, Integer> weights = new TreeMap<>();
        for (String line : text.split("\n", -1)) {
            int sign = line.indexOf('=');
            String key = sign < 0 ? "" : line.substring(0, sign).strip();
            String value = line.substring(sign + 1).strip();
            if (key.startsWith("server.")) {
                NodeId id = NodeId.of(number(key, key.substring("server.".length())));
                if (servers.put(id, parse(key, id, value)) != null) {
                    throw new IllegalArgumentException(key + " is listed twice");
                }
            } else if (key.startsWith("group.")) {
                List<NodeId> members = new ArrayList<>();
                for (String member : value.split(":", -1)) {
                    members.add(NodeId.of(number(key, member.strip())));
                }
                groups.put(number(key, key.substring("group.".length())), members);
            } else if (key.startsWith("weight.")) {
                weights.put(NodeId.of(number(key, key.substring("weight.".length()))), number(key, value));
            } else if (!"version".equals(key) && !line.isBlank()) {
                throw new IllegalArgumentException("\"" + line.strip() + "\" is not the line of a server");
            }
        }
        return new ServerList(List.copyOf(servers.values()), groups, weights);
    }

    private static ServerLine parse(String key, NodeId id, String value) {
        try {
            return ServerLine.parse(id, value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " " + e.getMessage());
        }
    }

    private static int number(String key, String text) {
        try {
            int number = Integer.parseInt(text);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a negative number.
        }
        throw new IllegalArgumentException(key + " needs a number instead of \"" + text + "\"");
    }

    /** Returns the servers that vote. */
    public List<NodeId> voters() {
        return ids(false);
    }

    /** Returns the servers that do not vote. */
    public List<NodeId> observers() {
        return ids(true);
    }

    private List<NodeId> ids(boolean observe) {
        return servers.stream()
                .filter(server -> server.isObserver() == observe)
                .map(ServerLine::id)
                .toList();
    }

    /** Returns the line of a server, or null if there is none. */
    public @Nullable ServerLine find(NodeId id) {
        for (ServerLine server : servers) {
            if (server.id().equals(id)) {
                return server;
            }
        }
        return null;
    }

    /** Returns the weight of a voter; 1 without a weight line. */
    public int weight(NodeId id) {
        return weights.getOrDefault(id, 1);
    }

    /** Returns the lines of the members, each with its role there. */
    public ServerList only(Membership members) {
        return withServers(servers.stream()
                .filter(server -> members.contains(server.id()))
                .map(server -> server.withRole(members.indexOf(server.id()) < 0))
                .toList());
    }

    /** Returns true if a line has a {@linkplain ServerLine#secureAddress secure address}. */
    public boolean hasSecureAddresses() {
        return servers.stream().anyMatch(server -> server.secureAddress() != null);
    }

    /** Returns this list with other servers. Groups and weights stay. */
    public ServerList withServers(List<ServerLine> others) {
        TreeMap<NodeId, ServerLine> sorted = new TreeMap<>();
        others.forEach(server -> sorted.put(server.id(), server));
        return new ServerList(List.copyOf(sorted.values()), groups, weights);
    }

    /** Returns the lines, each with a line break at its end. */
    public String text() {
        StringBuilder text = new StringBuilder();
        servers.forEach(server -> text.append(server).append('\n'));
        groups.forEach((group, members) -> text.append("group.")
                .append(group)
                .append('=')
                .append(members.stream()
                        .map(each -> Integer.toString(each.value()))
                        .collect(Collectors.joining(":")))
                .append('\n'));
        weights.forEach((id, weight) -> text.append("weight.")
                .append(id.value())
                .append('=')
                .append(weight)
                .append('\n'));
        return text.toString();
    }

    /**
     * Returns the membership for the log.
     *
     * @throws IllegalArgumentException if these servers cannot form an ensemble; the message says why
     */
    public Membership membership() {
        List<Member> voters = voters().stream().map(id -> new Member(id, 0)).toList();
        return new Membership(voters, observers(), quorums(), addresses());
    }

    /** Returns the text for a membership in the log. */
    public Bytes addresses() {
        return Bytes.wrap(text().getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the text for a membership that only adds or drops learners without a line. Clients do not see such a step.
     *
     * @param version the {@link #version} of this list, which stays
     */
    public Bytes unchangedAddresses(long version) {
        return Bytes.wrap((text() + VERSION + version).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the slot in which the list of a membership has last changed; 0 for the first list.
     *
     * @param slot the slot of the membership
     */
    public static long version(Membership membership, long slot) {
        String text = new String(membership.addresses().toArray(), StandardCharsets.UTF_8);
        String last = text.substring(text.lastIndexOf('\n') + 1);
        return last.startsWith(VERSION) ? Long.parseLong(last.substring(VERSION.length())) : slot;
    }

    private Quorums quorums() {
        List<NodeId> voters = voters();
        if (groups.isEmpty()) {
            return new MajorityQuorums(voters.size());
        }
        List<Integer> groupOf = new ArrayList<>();
        List<Integer> weightOf = new ArrayList<>();
        for (NodeId voter : voters) {
            // Use the smallest member as the number of a group, so that renumbered groups give equal quorums.
            int group = 0;
            for (List<NodeId> members : groups.values()) {
                group = members.contains(voter) ? Collections.min(members).value() : group;
            }
            groupOf.add(group);
            weightOf.add(weight(voter));
        }
        return new HierarchicalQuorums(groupOf, weightOf);
    }
}
