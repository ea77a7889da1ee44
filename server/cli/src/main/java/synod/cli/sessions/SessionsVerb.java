package synod.cli.sessions;

import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.kernel.HostPort;
import synod.kernel.JsonPart;
import synod.server.json.Json;

/** Implements {@code synod sessions}, which lists the sessions of all servers. */
@Command(
        name = "sessions",
        description = "Lists the connected or recently ended sessions of all servers.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "One server queries the other members, as in synod top. It needs a viewer token.",
            "SILENT is the time since the last reply. For details, see synod session ID.",
            "The sessions of the lock service follow in a second table.",
            "",
            "Exit codes: 0 success, 1 the server refused, a member is missing, or the",
            "default limit has cut the list, 2 invalid command line, 3 no answer from the",
            "server.",
            "",
            "Examples:",
            "  synod sessions",
            "  synod sessions --filter 10.0.3. --json",
            "  synod sessions --ended"
        })
public final class SessionsVerb implements Callable<Integer> {
    private static final int PAGE_ROWS = 1_000;
    private static final int MAX_LIMIT = 100_000;
    private static final String STALL = "expired; ";

    /** The fields that only one kind of session has. They are null for the other, so that one filter reads both kinds. */
    private static final List<String> OF_ONE_SERVICE = List.of(
            "port",
            "connectedMillis",
            "silentMillis",
            "outstanding",
            "ephemerals",
            "watches",
            "label",
            "state",
            "locks");

    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Option(names = "--ended", description = "Lists recently closed or expired sessions with the reason, newest first.")
    private boolean isEnded;

    @Option(
            names = "--filter",
            paramLabel = "TEXT",
            description = "Only sessions whose id or address contains this text.")
    private String filter = "";

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of sessions for each server (1000).")
    private int limit = PAGE_ROWS;

    @Option(names = "--json", description = "Prints one JSON object per session.")
    private boolean isJson;

    /** @param server null for the lock service, whose sessions belong to no server */
    private record Row(@Nullable String server, JsonPart session) {}

    @Override
    public Integer call() throws InterruptedException {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new ParameterException(spec.commandLine(), "--limit must be from 1 to " + MAX_LIMIT);
        }
        try {
            return list(server.client());
        } catch (AdminException e) {
            warn(String.valueOf(e.getMessage()));
            return e.exitCode();
        }
    }

    private int list(AdminClient client) throws InterruptedException {
        JsonPart now = client.api("now", Map.of("series", "false"));
        List<String> members = new ArrayList<>(now.at("ensemble", "ids").texts());
        String own = now.at("server").shown("id");
        if (!members.contains(own)) {
            members.add(own);
        }
        List<Row> rows = new ArrayList<>();
        int code = 0;
        for (String member : members) {
            try {
                if (!fetch(client, member, member.equals(own), rows) && !expectsPart()) {
                    code = AdminException.FAILED;
                }
            } catch (AdminException e) {
                warn("the sessions of server " + member + " are missing: " + e.getMessage());
                code = AdminException.FAILED;
            }
        }
        List<Row> ofLocks = new ArrayList<>();
        boolean isComplete = fetchOfLocks(client, now.at("server"), ofLocks);
        print(isEnded ? endedOnce(rows, members.size()) : rows, ofLocks);
        return isComplete ? code : AdminException.FAILED;
    }

    private boolean expectsPart() {
        return isEnded || spec.commandLine().getParseResult().hasMatchedOption("--limit");
    }

    /** Returns false if the list is incomplete, although the server can list these sessions. */
    private boolean fetchOfLocks(AdminClient client, JsonPart state, List<Row> rows) throws InterruptedException {
        if (!state.has("lockSessions")) {
            if (state.flag("hasLocks")) {
                warn(
                        "the sessions of the lock service are missing, because this server cannot list them: see synod locks");
            }
            return true;
        }
        try {
            return fetch(client, null, true, rows) || expectsPart();
        } catch (AdminException e) {
            warn("the sessions of the lock service are missing: " + e.getMessage());
            // A caller without a required login is refused even if nobody uses the lock service.
            return !state.flag("hasLocks") && state.number("lockSessions") == 0;
        }
    }

    /**
     * Returns false if there are more sessions than the limit.
     *
     * @param member null for the lock service
     */
    private boolean fetch(AdminClient client, @Nullable String member, boolean isOwn, List<Row> rows)
            throws InterruptedException {
        // Only one server knows the address of an ended session, so the filter must follow the merge.
        boolean filtersLater = isEnded && member != null && !filter.isEmpty();
        Map<String, String> arguments =
                new HashMap<>(Map.of("ended", Boolean.toString(isEnded), "match", filtersLater ? "" : filter));
        if (member != null && !isOwn) {
            arguments.put("member", member);
        }
        for (int left = filtersLater ? PAGE_ROWS : limit; ; ) {
            arguments.put("limit", Integer.toString(Math.min(left, PAGE_ROWS)));
            JsonPart page = client.api(member == null ? "lock-sessions" : "sessions", arguments);
            List<JsonPart> sessions = page.at("sessions").list();
            sessions.forEach(session -> rows.add(new Row(member, session)));
            left -= sessions.size();
            if (!page.has("next")) {
                return true;
            }
            if (left <= 0 || sessions.isEmpty()) {
                warn((member == null ? "the lock service" : "server " + member) + " has " + page.shown("total")
                        + " sessions: raise --limit, or use --filter");
                return false;
            }
            arguments.put("after", page.shown("next"));
        }
    }

    /** All servers see the end of a session. The one that had the connection knows the address, and the leader the figures. */
    private List<Row> endedOnce(List<Row> rows, int servers) {
        Map<String, List<Row>> byId = new LinkedHashMap<>();
        rows.forEach(row -> byId.computeIfAbsent(row.session.shown("id"), id -> new ArrayList<>())
                .add(row));
        String wanted = filter.toLowerCase(Locale.ROOT);
        return byId.values().stream()
                .map(views -> servers == 1 ? views.get(0) : merged(views))
                .filter(row -> row.session.shown("id").contains(wanted)
                        || row.session.at("address").text().contains(wanted))
                .sorted(Comparator.comparingLong(row -> -row.session.number("timeMillis")))
                .limit((long) limit * servers)
                .toList();
    }

    private static Row merged(List<Row> views) {
        Row home = views.stream()
                .filter(row -> row.session.has("address"))
                .findFirst()
                .orElse(views.get(0));
        List<String> reasons = new ArrayList<>();
        for (Row view : views) {
            String reason = view.session.shown("reason");
            if (reason.startsWith("ended by")) {
                reasons.add(0, reason.replace("this server", "server " + view.server));
            } else if (reason.startsWith(STALL) && view.session.has("address")) {
                reasons.add("server " + view.server + " had the client, and "
                        + reason.substring(STALL.length()).replace("this server", "it"));
            }
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        home.session
                .names()
                .forEach(name -> fields.put(name, home.session.at(name).value()));
        fields.put(
                "reason",
                reasons.isEmpty() ? home.session.shown("reason").split(";", 2)[0] : String.join("; ", reasons));
        return new Row(home.server, new JsonPart(fields));
    }

    private void print(List<Row> rows, List<Row> ofLocks) {
        PrintWriter out = spec.commandLine().getOut();
        if (isJson) {
            Stream.concat(rows.stream(), ofLocks.stream()).forEach(row -> out.println(json(row)));
            return;
        }
        Table table = isEnded
                ? new Table("SESSION", "ENDED", "CLIENT", "REASON")
                : new Table("SESSION", "SERVER", "CLIENT", "TIMEOUT", "SILENT", "EPHEMERALS", "WATCHES", "IDENTITY");
        rows.forEach(row -> table.add(cells(row).stream().map(HumanText::inline).toList()));
        Table locks = isEnded
                ? new Table("LOCK SESSION", "ENDED", "CLIENT", "REASON", "LABEL")
                : new Table("LOCK SESSION", "STATE", "CLIENT", "LEASE", "LOCKS", "IDENTITY", "LABEL");
        ofLocks.forEach(
                row -> locks.add(lockCells(row).stream().map(HumanText::inline).toList()));
        List<String> lines = new ArrayList<>(rows.isEmpty() ? List.of() : table.lines());
        if (!ofLocks.isEmpty()) {
            lines.addAll(rows.isEmpty() ? List.of() : List.of(""));
            lines.addAll(locks.lines());
        }
        (lines.isEmpty() ? List.of("No sessions.") : lines).forEach(out::println);
    }

    private String json(Row row) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("server", row.server == null ? null : Long.valueOf(row.server));
        object.put("service", row.server == null ? "locks" : "zookeeper");
        if (!isEnded) {
            OF_ONE_SERVICE.forEach(name -> object.put(name, null));
        }
        row.session
                .names()
                .forEach(name -> object.put(name, row.session.at(name).value()));
        return Json.compact(object);
    }

    private List<String> cells(Row row) {
        JsonPart session = row.session;
        if (isEnded) {
            return List.of(
                    session.shown("id"),
                    HumanText.time(session.number("timeMillis"), ZoneId.systemDefault()),
                    session.shown("address"),
                    session.shown("reason"));
        }
        return List.of(
                session.shown("id"),
                String.valueOf(row.server),
                new HostPort(session.shown("address"), (int) session.number("port")).toString(),
                HumanText.duration(session.number("timeoutMillis")),
                session.has("silentMillis") ? HumanText.duration(session.number("silentMillis")) : "-",
                session.shown("ephemerals"),
                session.shown("watches"),
                session.shown("identity"));
    }

    private List<String> lockCells(Row row) {
        JsonPart session = row.session;
        if (isEnded) {
            return Stream.concat(cells(row).stream(), Stream.of(session.shown("label")))
                    .toList();
        }
        return List.of(
                session.shown("id"),
                session.shown("state"),
                session.shown("address"),
                HumanText.duration(session.number("timeoutMillis")),
                session.shown("locks"),
                session.shown("identity"),
                session.shown("label"));
    }

    private void warn(String message) {
        spec.commandLine().getErr().println("synod: " + message);
    }
}
