package synod.feature.migration;

import java.util.List;
import java.util.Locale;

/**
 * The expected pause of the writes at a protocol switch. Servers expire no session meanwhile, but Curator and newer ZooKeeper clients give up
 * a session by their own clock.
 */
public record SwitchPause(long millis) {
    /** The start of the new node, its election, and the random delay with which a client reconnects. */
    private static final long BASE_MILLIS = 2_000;

    // Each server copies, saves and loads its tree. The rates are for one free core and a local SSD.
    private static final long ZNODES_PER_MILLI = 333;
    private static final long BYTES_PER_MILLI = 100_000;

    /** @param dataBytes the length of all paths and values */
    public static SwitchPause of(long znodes, long dataBytes) {
        return new SwitchPause(BASE_MILLIS + znodes / ZNODES_PER_MILLI + dataBytes / BYTES_PER_MILLI);
    }

    /** Returns the pause of the server with the largest tree. */
    public static SwitchPause of(List<LiveServer> servers) {
        return of(
                servers.stream().mapToLong(LiveServer::znodes).max().orElse(0),
                servers.stream()
                        .mapToLong(server -> server.figures().getOrDefault("approximate_data_size", 0L))
                        .max()
                        .orElse(0));
    }

    /** Compares the pause with the shortest timeout of the open sessions, which is 0 if there are none. */
    public List<String> against(long timeoutMillis) {
        return lines(
                timeoutMillis == 0
                        ? "No session is open."
                        : "The shortest session timeout is " + seconds(timeoutMillis) + ".",
                timeoutMillis);
    }

    /** Compares the pause with {@code minSessionTimeout}, for a check that has not seen the sessions. */
    public List<String> againstMinimum(long timeoutMillis) {
        return lines(
                "The sessions were not read; the servers grant timeouts from " + seconds(timeoutMillis) + ".",
                timeoutMillis);
    }

    /** Returns true if a client with this session timeout can give up its session. The timeout is 0 if there is no session. */
    public boolean outlasts(long timeoutMillis) {
        return timeoutMillis != 0 && timeoutMillis <= millis;
    }

    /** Returns the reason against a switch that {@link #outlasts} a session, with the way to accept it. */
    public String refusal(String consent) {
        return "clients can lose their locks during a pause of " + seconds(millis)
                + ". Raise their session timeouts or stop them. To switch anyway, add " + consent;
    }

    private List<String> lines(String sessions, long timeoutMillis) {
        String estimate = "The switch will pause writes for about " + seconds(millis) + ". " + sessions;
        return !outlasts(timeoutMillis)
                ? List.of(estimate)
                : List.of(
                        estimate,
                        "Warning: a client whose session timeout is " + seconds(millis)
                                + " or less can give up its session and its locks during the switch."
                                + " Raise the timeouts of such clients, or stop them for the switch");
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
    }
}
