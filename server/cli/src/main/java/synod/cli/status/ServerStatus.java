package synod.cli.status;

import java.io.EOFException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ServerPorts;
import synod.cli.output.JsonText;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.text.FourLetterCommand;
import synod.feature.doctor.AvailabilityChecks;
import synod.server.state.HealthPages;
import synod.server.state.Outage;

/**
 * Replies of one server to the four-letter commands {@code srvr} and {@code mntr}.
 *
 * @param server address of the server
 * @param error reason why the server does not serve clients, or null if it does
 * @param figures lines of both replies by name, in their order; without {@code mntr} if the server does not allow it
 * @param id the number of the server; null if it is unknown
 * @param hasAnswered true if a server has replied, also with an error
 * @param outage the reason that the server gives why clients cannot write there, or null
 */
public record ServerStatus(
        Servers.Address server,
        @Nullable String error,
        Map<String, String> figures,
        @Nullable Integer id,
        boolean hasAnswered,
        HealthPages.@Nullable Problem outage) {
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    /** Asks a server. */
    public static ServerStatus ask(Servers.Address server, Transport transport, int timeoutMillis) {
        Map<String, String> figures = new LinkedHashMap<>();
        String error = null;
        ServerPorts ports = null;
        boolean hasAnswered = false;
        try {
            String reply = FourLetterCommand.send(server, transport, "srvr", timeoutMillis);
            hasAnswered = true;
            if (reply.startsWith("Zookeeper version")) {
                addLines(figures, reply, ": ");
            } else {
                error = reply.startsWith(NOT_SERVING)
                        ? "not serving clients: it has no connection to a leader, is lagging, or is waiting for its disk"
                        : reply.strip();
            }
            // Synod reports a refused command to synod doctor, so ask it first whether it allows mntr.
            String version = figures.get("Zookeeper version");
            if (version == null || version.contains("-synod-")) {
                ports = ServerPorts.ask(server, transport, timeoutMillis);
            }
            error = ports == null ? error : explain(ports, error);
            if (ports == null || ports.allowsMonitor()) {
                String more = FourLetterCommand.send(server, transport, "mntr", timeoutMillis);
                if (more.startsWith("zk_")) {
                    addLines(figures, more, "\t");
                }
            }
        } catch (EOFException e) {
            error = error == null
                    ? e.getMessage() + ": the port needs TLS, or this machine has reached maxClientCnxns"
                    : error;
        } catch (IOException e) {
            error = error == null ? String.valueOf(e.getMessage()) : error;
        }
        return new ServerStatus(
                server,
                error,
                figures,
                ports == null ? null : ports.serverId(),
                hasAnswered,
                ports == null ? null : ports.outage());
    }

    /** Replaces the error of {@code srvr} with the cause, the state and the remedy. */
    private static @Nullable String explain(ServerPorts ports, @Nullable String error) {
        HealthPages.Problem outage = ports.outage();
        String cause;
        String next = ". Run synod doctor";
        if ("other-ensemble".equals(ports.stoppedBy())) {
            cause = "not serving clients: split brain, its member list has voters of another ensemble";
        } else if ("diverged".equals(ports.stoppedBy())) {
            cause = "no quorum: its history has diverged from that of another server";
        } else if (error != null && "no-member".equals(ports.stoppedBy())) {
            cause = "not serving clients: it was removed, or has not been added yet";
            next = ". See synod member list";
        } else if (error != null && outage != null) {
            cause = "not serving clients: " + describe(outage);
            next = "";
        } else if (outage != null && outage.reason().equals(AvailabilityChecks.AWAITS_MIRRORS.reason())) {
            // Such a server answers srvr as usual.
            cause = outage.text();
            next = ". See synod mirror status";
        } else {
            return error;
        }
        return outage == null
                ? cause + next
                : cause + outage.stateSuffix() + (outage.remedy().isEmpty() ? next : ". " + outage.remedy());
    }

    private static String describe(HealthPages.Problem outage) {
        return (outage.reason().equals(Outage.NO_QUORUM) ? "no quorum: " : "") + outage.text();
    }

    /** Returns true if the server is known to be no Synod server. */
    boolean isApache() {
        String release = release();
        return release != null && release.startsWith("zookeeper-");
    }

    private static void addLines(Map<String, String> figures, String reply, String separator) {
        for (String line : reply.split("\n", -1)) {
            int at = line.indexOf(separator);
            if (at > 0) {
                figures.put(line.substring(0, at), line.substring(at + separator.length()));
            }
        }
    }

    /** Returns the role, for example {@code leader}, or null if it is unknown. */
    public @Nullable String role() {
        String mode = figures.get("Mode");
        return mode == null ? figures.get("zk_server_state") : mode;
    }

    /** Returns true if the server votes, and null if that is unknown. */
    @Nullable
    Boolean votes() {
        String votes = figures.get("zk_synod_votes");
        if (votes != null) {
            return "1".equals(votes);
        }
        return switch (figures.getOrDefault("Mode", "")) {
            // srvr has the line "Votes" only while a voter recovers.
            case "leader", "follower", "standalone" -> !figures.containsKey("Votes");
            case "observer" -> false;
            default -> null;
        };
    }

    /** Returns true if a voter does not vote yet, because it recovers after the loss of its disk. */
    boolean isRecovering() {
        return Boolean.FALSE.equals(votes()) && !"observer".equals(role());
    }

    boolean areWritesStopped() {
        return "stopped".equals(figures.get("Writes"));
    }

    /** Returns true if the server answers reads, but at least some writes fail or wait. */
    boolean isLimited() {
        return outage != null || "full".equals(figures.get("Data")) || "read-only".equals(role());
    }

    /** Returns the reason why the server does not serve clients, or refuses writes; empty if there is none. */
    String remark() {
        if (error != null) {
            return error;
        }
        if (figures.getOrDefault("Votes", "").contains("cannot write")) {
            return "cannot write: its disk is full or does not respond";
        }
        if (areWritesStopped()) {
            return "writes have stopped: too few voters can write";
        }
        if (outage != null) {
            return describe(outage);
        }
        return "full".equals(figures.get("Data")) ? "the memory limit is reached: run synod doctor" : "";
    }

    /** Returns the zxid of the last change that the server has applied, or null if it is unknown. */
    @Nullable
    Long zxid() {
        String zxid = figures.get("Zxid");
        return zxid == null ? null : Long.parseUnsignedLong(zxid.substring(2), 16);
    }

    /**
     * Returns the number of changes that the server has not applied yet. Returns null if it is unknown, for example because
     * the last change of the server is older than the last election.
     *
     * @param newest the zxid of the leader, or else the highest one
     */
    @Nullable
    Long lag(long newest) {
        Long own = zxid();
        return own == null || own >>> 32 != newest >>> 32 ? null : Math.max(0, newest - own);
    }

    /** Returns the number of connected clients, or null if it is unknown. */
    @Nullable
    Long clients() {
        String connections = figures.get("Connections");
        // The server also counts the connection of this command.
        return connections == null ? null : Math.max(0, Long.parseLong(connections) - 1);
    }

    /** Returns Synod's version with its commit, or ZooKeeper's version after its name. Returns null if it is unknown. */
    @Nullable
    String release() {
        String line = figures.getOrDefault("Zookeeper version", figures.get("zk_version"));
        if (line == null) {
            return null;
        }
        String[] parts = line.split(",", 2)[0].split("-synod-", 2);
        return parts.length == 2 ? parts[1] : "zookeeper-" + parts[0].split("-", 2)[0];
    }

    /** Returns the JSON object for the server. */
    Map<String, @Nullable Object> json(long newest, boolean hasFigures) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        Long zxid = zxid();
        object.put("server", server.toString());
        object.put("role", role());
        object.put("votes", votes());
        object.put("zxid", zxid == null ? null : JsonText.hex(zxid));
        object.put("lag", lag(newest));
        object.put("clients", clients());
        object.put("error", error);
        object.put("release", release());
        if (hasFigures) {
            Map<String, Object> typed = new LinkedHashMap<>();
            figures.forEach((name, value) -> typed.put(name, typed(value)));
            object.put("figures", typed);
        }
        return object;
    }

    private static Object typed(String value) {
        if (value.matches("-?\\d{1,18}")) {
            return Long.valueOf(value);
        }
        return value.matches("-?\\d+\\.\\d+") ? Double.valueOf(value) : value;
    }

    /** Returns the cells of the table after the address. */
    List<String> cells(long newest) {
        Boolean votes = votes();
        Long zxid = zxid();
        Long lag = lag(newest);
        return List.of(
                orDash(role()),
                orDash(votes == null ? null : votes ? "yes" : "no"),
                orDash(zxid == null ? null : JsonText.hex(zxid)),
                zxid != null && lag == null ? "old epoch" : orDash(lag),
                orDash(clients()),
                orDash(release()));
    }

    private static String orDash(@Nullable Object value) {
        return value == null ? "-" : value.toString();
    }
}
