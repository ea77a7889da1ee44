package synod.cli.members;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.kernel.FeatureLevel;
import synod.kernel.JsonPart;
import synod.server.api.JsonObject;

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
     * @param highest the highest of those levels; 0 if it is not connected
     */
    record Server(long id, @Nullable String supported, long highest) {
        JsonObject json() {
            return JsonObject.of("id", id).with("highestLevel", supported == null ? null : Long.valueOf(highest));
        }
    }

    static UpgradeStatus of(JsonPart answer) {
        List<Server> servers = answer.at("members").list().stream()
                .map(member -> new Server(
                        required(member, "id"),
                        supported(member),
                        member.at("highest_level").number(0)))
                .toList();
        return new UpgradeStatus(required(answer, "feature_level"), answer.numberOrNull("common_level"), servers);
    }

    private static @Nullable String supported(JsonPart member) {
        String lowest = member.textOrNull("lowest_level");
        String highest = member.textOrNull("highest_level");
        if (lowest == null || highest == null) {
            return null;
        }
        return lowest.equals(highest) ? lowest : lowest + " to " + highest;
    }

    private static long required(JsonPart object, String name) {
        Long number = object.numberOrNull(name);
        if (number == null) {
            throw new AdminException(AdminException.FAILED, "the answer of the server is incomplete");
        }
        return number;
    }

    /** Returns true if all servers are connected and support a higher level. */
    boolean isPossible() {
        return common != null && common > level;
    }

    /** Returns the connected servers that support fewer levels than another one. */
    private List<Server> older() {
        long newest = servers.stream().mapToLong(Server::highest).max().orElse(0);
        return servers.stream()
                .filter(server -> server.supported() != null && server.highest() < newest)
                .toList();
    }

    /** Returns true if no step of an upgrade to the release of this command is left. */
    boolean isFinished() {
        return common != null && common <= level && older().isEmpty() && level >= FeatureLevel.SUPPORTED.highest();
    }

    private static String numbers(List<Server> some) {
        return String.join(
                ", ", some.stream().map(server -> Long.toString(server.id())).toList());
    }

    /** Returns one sentence: the level, and the next step of the operator. */
    String summary() {
        String now = "The ensemble has feature level " + level + ". ";
        Long next = common;
        if (next == null) {
            String missing = numbers(servers.stream()
                    .filter(server -> server.supported() == null)
                    .toList());
            return now + "Not connected: server " + missing + ". Start it to finish an upgrade.";
        }
        if (next <= level && !older().isEmpty()) {
            return now + "An older release still runs on server " + numbers(older()) + ". Upgrade it to finish.";
        }
        return now
                + (next > level
                        ? "All servers support level " + next
                                + ": run \"synod upgrade finish\" to use it. That rules out a rollback, and the leader does it by itself after synod.upgrade.autoFinishHours (24, unless you have set it)."
                        : "This is the highest level that all servers support." + newerLevel());
    }

    private String newerLevel() {
        int own = FeatureLevel.SUPPORTED.highest();
        return level < own
                ? " The release of this command has level " + own + ": install it on the servers first."
                : "";
    }

    JsonObject json() {
        return JsonObject.of("level", level)
                .with("commonLevel", common)
                .with("canFinish", isPossible())
                .with("finished", isFinished())
                .with("servers", servers.stream().map(Server::json).toList());
    }
}
