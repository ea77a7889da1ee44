package synod.cli.migration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.JsonPart;

/**
 * Counts the failed logins and the expired sessions since a step has begun. It needs the reports of all Synod servers: clients
 * leave a server when it is replaced, and come back only when the next one is.
 */
final class ClientTrouble {
    private final int tolerated;
    private final Map<String, JsonPart> before = new HashMap<>();
    private final Map<String, Long> failedLogins = new TreeMap<>();
    private long expiredSessions;
    private List<String> expiredIds = List.of();

    /** @param tolerated the number of failed logins, and of expired sessions, that is usual for the ensemble */
    ClientTrouble(int tolerated) {
        this.tolerated = tolerated;
    }

    /** Records the reply of a server to {@code migr} before the step. */
    void onReportBefore(String server, JsonPart report) {
        before.put(server, report);
    }

    /** Records a later reply. */
    void onReport(String server, JsonPart report) {
        failedLogins.merge(server, growth(server, report, "failed_logins"), Math::max);
        // All servers see the end of the same sessions.
        long expired = growth(server, report, "expired_sessions");
        if (expired > expiredSessions) {
            expiredSessions = expired;
            expiredIds = report.at("last_expired_sessions").texts().stream()
                    .limit(expired)
                    .toList();
        }
    }

    private long growth(String server, JsonPart report, String counter) {
        long now = report.at(counter).number(0);
        long then = before.getOrDefault(server, new JsonPart(null)).at(counter).number(0);
        // A restart resets the counter.
        return now < then ? now : now - then;
    }

    /** Returns the reason to stop, with the next step, or null. */
    @Nullable
    String problem() {
        String usual = " If this is usual for your clients, allow it with --tolerate";
        if (failedLogins.values().stream().mapToLong(Long::longValue).sum() > tolerated) {
            return "logins have failed since this step began: "
                    + failedLogins.entrySet().stream()
                            .filter(server -> server.getValue() > 0)
                            .map(server -> server.getValue() + " at " + server.getKey())
                            .collect(Collectors.joining(", "))
                    + ". Compare the JAAS file and the Java options there with those of Apache ZooKeeper." + usual;
        }
        return expiredSessions > tolerated
                ? "sessions have expired since this step began: " + expiredSessions
                        + (expiredIds.isEmpty() ? "" : ", such as " + String.join(" ", expiredIds))
                        + ". The log of the leader names them. Check that their clients can reach all servers, and log in there."
                        + usual
                : null;
    }
}
