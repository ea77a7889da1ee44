package synod.cli.members;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.kernel.JsonPart;

/**
 * The members of an ensemble, as one server reports them.
 *
 * @param leader the number of the leader, or null
 * @param isLeaderKept true if an operator has chosen the leader against the priorities
 * @param version changes with the members
 * @param awaited the event that an open change waits for; null without such a change
 * @param changeSeconds the age of that change
 * @param request {@code open} while the server carries out a change, then its outcome; null before the first one
 * @param tolerated the number of the present voters that may fail, with regard to the links among them; null if it is unknown
 */
record MemberStatus(
        @Nullable Long leader,
        boolean isLeaderKept,
        @Nullable Long version,
        @Nullable String awaited,
        @Nullable Long changeSeconds,
        @Nullable String request,
        @Nullable Long tolerated,
        List<Server> servers) {
    /**
     * A server.
     *
     * @param role {@code voter}, {@code observer}, {@code learner} for a server that comes or leaves, or {@code none}
     * @param line its server line without the number; null if it has none
     * @param priority its leader priority, followed by the one in effect if they differ
     * @param isLeaving true if it was removed, and still gets the log
     * @param behind the number of slots that it lacks; null if it is unknown
     * @param release the version of its software; null if it is unknown
     * @param silentSeconds the time since its last report; null without one
     * @param isVoting false for a voter that recovers
     * @param trouble why it does not keep up; null if it does, or if that is unknown
     * @param hasNewFile true if its configuration file was edited and lists other servers
     * @param file the server lines in its configuration file
     */
    record Server(
            long id,
            String role,
            @Nullable String line,
            String priority,
            boolean isConnected,
            boolean isLeader,
            boolean isLeaving,
            @Nullable Long behind,
            @Nullable String release,
            @Nullable Long silentSeconds,
            boolean isVoting,
            @Nullable String trouble,
            boolean hasNewFile,
            List<String> file) {
        boolean isVoter() {
            return role.equals("voter");
        }

        /**
         * Returns a few words for the list. The stop hook of the Helm chart takes a state that begins with "leads" or "follows" for a
         * working voter.
         *
         * @param hasLeader false if the reporting server knows no leader
         */
        String state(boolean hasLeader) {
            if (!isConnected) {
                return silentSeconds == null ? "not connected" : "silent for " + silentSeconds + " s";
            }
            if (role.equals("none")) {
                return "waits to be added";
            }
            if (trouble != null) {
                return trouble;
            }
            if (isVoter() && !isVoting && !isLeader) {
                return "recovering";
            }
            if (!hasLeader) {
                return isVoter() ? "follows no leader" : "has no leader";
            }
            if (isLeader) {
                return "leads";
            }
            return isVoter() ? "follows" : "learns";
        }

        /** Returns true if this server counts for a quorum, now or after its promotion. A new one catches up during the change. */
        boolean isAvailable() {
            return isConnected && (trouble == null || role.equals("none")) && (isVoting || !isVoter());
        }
    }

    static MemberStatus of(JsonPart answer) {
        List<Server> servers =
                answer.at("servers").list().stream().map(MemberStatus::server).toList();
        return new MemberStatus(
                answer.numberOrNull("leader"),
                answer.flag("is_leader_kept"),
                answer.numberOrNull("version"),
                answer.textOrNull("change_waits_for"),
                answer.numberOrNull("change_seconds"),
                answer.textOrNull("request"),
                answer.numberOrNull("may_fail"),
                servers);
    }

    private static Server server(JsonPart fields) {
        Long id = fields.numberOrNull("id");
        String role = fields.textOrNull("role");
        if (id == null || role == null) {
            throw new AdminException(AdminException.FAILED, "the answer of the server is incomplete");
        }
        return new Server(
                id,
                role,
                fields.textOrNull("line"),
                priority(
                        fields.at("priority").number(0),
                        fields.at("priority_in_effect").number(0)),
                fields.flag("is_connected"),
                fields.flag("is_leader"),
                fields.flag("is_leaving"),
                fields.numberOrNull("behind"),
                fields.textOrNull("release"),
                fields.numberOrNull("silent_seconds"),
                fields.flag("is_voting"),
                fields.flag("is_in_sync") ? null : trouble(fields.textOrNull("state")),
                fields.flag("has_new_file"),
                fields.at("file").texts());
    }

    private static String priority(long configured, long inEffect) {
        return configured + (configured == inEffect ? "" : " (" + inEffect + " in effect)");
    }

    private static @Nullable String trouble(@Nullable String state) {
        return state == null
                ? null
                : switch (state) {
                    case "silent" -> "out of contact";
                    case "unable_to_write" -> "cannot write";
                    case "out_of_space" -> "out of space";
                    case "from_snapshot" -> "fetches a snapshot";
                    default -> "catches up";
                };
    }

    /** Returns a sentence about the open change, or null. */
    @Nullable
    String change() {
        if (awaited == null) {
            return null;
        }
        return "A change has been open for " + changeSeconds + " s. It waits for "
                + switch (awaited) {
                    case "catch_up" -> "a new voter to catch up.";
                    case "completion" -> "the new voters to store it: do not stop servers that have left.";
                    default -> "the decision of the present voters.";
                };
    }

    /** Returns a server, or null. */
    @Nullable
    Server find(long id) {
        return servers.stream().filter(server -> server.id == id).findFirst().orElse(null);
    }

    /** Returns the numbers of the voters. */
    List<Long> voters() {
        return servers.stream().filter(Server::isVoter).map(Server::id).toList();
    }

    /** Returns how many of these voters may still fail; negative if they have no quorum. */
    int mayFail(List<Long> voters) {
        long running = voters.stream()
                .map(this::find)
                .filter(server -> server == null || server.isAvailable())
                .count();
        int spare = (int) running - quorum(voters.size());
        return tolerated != null && voters.equals(voters()) ? Math.min(spare, tolerated.intValue()) : spare;
    }

    static int quorum(int voters) {
        return voters / 2 + 1;
    }

    /** Returns the effect of other voters on one line, and a warning if no server may fail afterwards. */
    String preview(List<Long> next) {
        List<Long> now = voters();
        int left = mayFail(next);
        String text = "voters " + numbers(now) + " -> " + numbers(next) + "     quorum " + quorum(now.size()) + " of "
                + now.size() + " -> " + quorum(next.size()) + " of " + next.size() + "     may fail: "
                + Math.max(0, mayFail(now)) + " -> " + Math.max(0, left);
        String silent = next.stream()
                .map(this::find)
                .filter(server -> server != null && !server.isAvailable())
                .map(server -> (server.isConnected ? "%s is unavailable (%s)" : "%s is %s")
                        .formatted(server.id, server.state(leader != null)))
                .collect(Collectors.joining(", "));
        return silent.isEmpty() || left > 0
                ? text
                : text + System.lineSeparator() + "  " + silent
                        + (left < 0
                                ? ": there would be NO quorum after this change."
                                : ": after this change NO further server may fail.");
    }

    private static String numbers(List<Long> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }
}
