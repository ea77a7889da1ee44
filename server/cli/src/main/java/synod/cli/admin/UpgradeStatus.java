package synod.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The feature level of an ensemble, as one server reports it.
 *
 * @param level the level in force
 * @param common the highest level that all servers support; null if the server is not connected to all others
 * @param servers the members, in the order of the configuration
 */
record UpgradeStatus(long level, @Nullable Long common, List<Server> servers) {
    /**
     * A member.
     *
     * @param supported the levels that its release supports, such as {@code 1 to 2}; null if it is not connected
     */
    record Server(long id, @Nullable String supported) {}

    static UpgradeStatus of(Map<String, @Nullable Object> answer) {
        List<Server> servers = new ArrayList<>();
        if (answer.get("members") instanceof List<?> members) {
            for (Object member : members) {
                if (member instanceof Map<?, ?> fields) {
                    servers.add(new Server(number(fields.get("id")), supported(fields)));
                }
            }
        }
        Object common = answer.get("common_level");
        return new UpgradeStatus(number(answer.get("feature_level")), common == null ? null : number(common), servers);
    }

    private static @Nullable String supported(Map<?, ?> fields) {
        Object lowest = fields.get("lowest_level");
        Object highest = fields.get("highest_level");
        if (lowest == null || highest == null) {
            return null;
        }
        return lowest.equals(highest) ? lowest.toString() : lowest + " to " + highest;
    }

    private static long number(@Nullable Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw new AdminException(AdminException.FAILED, "the answer of the server is incomplete");
    }

    /** Returns true if all servers are connected and support a higher level. */
    boolean isPossible() {
        return common != null && common > level;
    }

    /** Returns one sentence: the level, and the next step of the operator. */
    String summary() {
        String now = "The ensemble has feature level " + level + ". ";
        Long next = common;
        if (next == null) {
            String missing = String.join(
                    ", ",
                    servers.stream()
                            .filter(server -> server.supported() == null)
                            .map(server -> Long.toString(server.id()))
                            .toList());
            return now + "Not connected: server " + missing + ". Start it to finish an upgrade.";
        }
        return now
                + (next > level
                        ? "All servers support level " + next + ": run \"synod upgrade finish\" to use it."
                        : "This is the highest level that all servers support.");
    }
}
