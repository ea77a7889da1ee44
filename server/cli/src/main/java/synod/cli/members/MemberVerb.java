package synod.cli.members;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.admin.Consent;
import synod.cli.client.Durations;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;

/** Implements {@code synod member}, which lists and changes the servers of a running ensemble. */
@Command(
        name = "member",
        description = "Lists, adds, removes and replaces the servers of a running ensemble.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Reconfiguration needs no restart, and disconnects only the clients of a removed",
            "server. Start a new server first, with a zoo.cfg that lists itself and the",
            "current members. It catches up before it votes.",
            "",
            "Changes need an admin token; see synod token --help.",
            "",
            "Exit codes: 0 success, 1 the change was refused or has failed, 2 invalid",
            "command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod member list",
            "  synod member add 4=db4:2888:3888 --auth-file auth",
            "  synod member remove 2 --dry-run",
            "  synod member replace 3 --with 5=db5:2888:3888 --apply --auth-file auth"
        })
public final class MemberVerb {
    private static final long POLL_MILLIS = 200;
    private static final String OBSERVER = "observer";

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** Options of the verbs that change something. */
    static final class ChangeOptions {
        @Mixin
        private final AdminOptions server = new AdminOptions();

        @Mixin
        private final Consent consent = new Consent();

        @Option(names = "--json", description = "Prints the new members as JSON.")
        private boolean isJson;

        @Option(
                names = "--timeout",
                paramLabel = Durations.LABEL,
                converter = Durations.WholeSeconds.class,
                defaultValue = "60s",
                description = "Timeout for a new server to connect, and again to catch up (${DEFAULT-VALUE})."
                        + Durations.BARE_SECONDS)
        private int seconds;
    }

    private interface Action {
        int run() throws InterruptedException;
    }

    private int run(Action action) throws InterruptedException {
        try {
            return action.run();
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists the members, and how many failures the ensemble tolerates.")
    int list(
            @Mixin AdminOptions server,
            @Option(names = "--json", description = "Prints the server's response as JSON.") boolean isJson)
            throws InterruptedException {
        return run(() -> {
            AdminClient client = server.client();
            if (isJson) {
                out().println(client.json("members"));
                return 0;
            }
            print(MemberStatus.of(client.run("members")));
            return 0;
        });
    }

    private void print(MemberStatus status) {
        boolean hasPriorities =
                status.servers().stream().anyMatch(server -> !server.priority().equals("0"));
        out().println("SERVER  ROLE      STATE              BEHIND  RELEASE         "
                + (hasPriorities ? "PRIORITY           " : "") + "ADDRESS");
        for (MemberStatus.Server server : status.servers()) {
            out().printf(
                            "%-8d%-10s%-19s%-8s%-16s%s%s%n",
                            server.id(),
                            server.role(),
                            server.state(status.leader() != null),
                            server.behind() == null ? "-" : server.behind(),
                            server.release() == null ? "-" : server.release(),
                            hasPriorities ? "%-19s".formatted(server.priority()) : "",
                            server.line() == null ? "-" : server.line());
        }
        List<Long> voters = status.voters();
        // Connected voters that elect nobody have none to spare.
        int left = Math.min(status.mayFail(voters), status.leader() == null ? 0 : voters.size());
        out().println();
        out().println("A quorum is " + MemberStatus.quorum(voters.size()) + " of " + voters.size() + " voters. "
                + (left < 0 ? "There is none now." : "May fail now: " + left + "."));
        if (status.leader() == null) {
            out().println("This server knows no leader, so it takes no writes. Run synod doctor.");
        }
        if (status.isLeaderKept()) {
            out().println("An operator has chosen the leader, so it stays although a voter has a higher priority.");
        }
        if (status.change() != null) {
            out().println(status.change());
        }
        List<MemberStatus.Server> edited = status.servers().stream()
                .filter(MemberStatus.Server::hasNewFile)
                .toList();
        for (MemberStatus.Server server : edited) {
            out().println("The zoo.cfg of server " + server.id() + " lists other servers:");
            server.file().forEach(line -> out().println("  " + line));
        }
        if (!edited.isEmpty()) {
            out().println("The members change when all voters have been restarted with the same list.");
        }
    }

    @Command(name = "add", mixinStandardHelpOptions = true, description = "Adds a running server as a voter.")
    int add(
            @Parameters(
                            paramLabel = "N=HOST:PORT:PORT",
                            description =
                                    "Its server.N entry, as in zoo.cfg, optionally with :observer and ;CLIENTPORT.")
                    String line,
            @Option(names = "--observer", description = "Adds it as a non-voting observer.") boolean observes,
            @Mixin ChangeOptions options)
            throws InterruptedException {
        return run(() -> {
            ServerLine added = parse(line);
            refuseUsedNumber(options, added);
            if (observes) {
                added = added.withRole(true);
            }
            return change("add " + added.id().value(), added, List.of(), options);
        });
    }

    @Command(name = "promote", mixinStandardHelpOptions = true, description = "Promotes an observer to a voter.")
    int promote(@Parameters(paramLabel = "N", description = "Server id.") long id, @Mixin ChangeOptions options)
            throws InterruptedException {
        return run(() -> change("promote " + id, line(options, id).withRole(false), List.of(), options));
    }

    @Command(name = "demote", mixinStandardHelpOptions = true, description = "Demotes a voter to an observer.")
    int demote(@Parameters(paramLabel = "N", description = "Server id.") long id, @Mixin ChangeOptions options)
            throws InterruptedException {
        return run(() -> change("demote " + id, line(options, id).withRole(true), List.of(), options));
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Removes a server, and waits until it is safe to stop.")
    int remove(@Parameters(paramLabel = "N", description = "Server id.") long id, @Mixin ChangeOptions options)
            throws InterruptedException {
        return run(() -> {
            line(options, id);
            return change("remove " + id, null, List.of(id), options);
        });
    }

    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            description = "Replaces one server with another atomically.",
            footer = {
                "",
                "To replace only a disk, start the server with an empty data directory. It",
                "resynchronizes automatically."
            })
    int replace(
            @Parameters(paramLabel = "N", description = "Id of the server to remove.") long id,
            @Option(
                            names = "--with",
                            required = true,
                            paramLabel = "M=HOST:PORT:PORT",
                            description = "server.N entry of the replacement, which must be running.")
                    String line,
            @Mixin ChangeOptions options)
            throws InterruptedException {
        return run(() -> {
            ServerLine added = parse(line).withRole(line(options, id).isObserver());
            if (added.id().value() != id) {
                refuseUsedNumber(options, added);
            }
            return change("replace " + id + " with " + added.id().value(), added, List.of(id), options);
        });
    }

    @Command(name = "transfer", mixinStandardHelpOptions = true, description = "Transfers leadership to another voter.")
    int transfer(
            @Parameters(arity = "0..1", paramLabel = "N", description = "Id of the new leader.") @Nullable Long id,
            @Option(names = "--json", description = "Prints the members afterwards, as JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(() -> {
            AdminClient client = server.client();
            MemberStatus before = MemberStatus.of(client.run("members"));
            MemberStatus.Server next = id == null ? null : before.find(id);
            if (id != null && (next == null || !next.isVoter() || !next.isConnected())) {
                throw new AdminException(AdminException.FAILED, "server " + id + " is no connected voter");
            }
            Long former = before.leader();
            if (id != null && id.equals(former)) {
                if (before.servers().stream()
                        .anyMatch(voter -> !voter.priority().equals("0"))) {
                    // The leader then stays, although another voter may have a higher priority.
                    client.run("member_transfer", Map.of("to", id.toString()));
                }
                out().println(isJson ? client.json("members") : "Server " + id + " leads already.");
                return 0;
            }
            client.run("member_transfer", id == null ? Map.of() : Map.of("to", id.toString()));
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            while (System.nanoTime() - end < 0) {
                Long leader = MemberStatus.of(client.run("members")).leader();
                if (leader != null && (id == null ? !leader.equals(former) : leader.equals(id))) {
                    out().println(isJson ? client.json("members") : "Server " + leader + " leads now.");
                    return 0;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            throw new AdminException(AdminException.FAILED, "the leader has not changed: try again");
        });
    }

    @Command(
            name = "wait",
            mixinStandardHelpOptions = true,
            description = "Waits for a reconfiguration to complete, or for all servers to be ready.")
    int await(
            @Option(names = "--complete", description = "Waits until removed servers are safe to stop.")
                    boolean untilComplete,
            @Option(names = "--ready", description = "Waits until all members are connected and up to date.")
                    boolean untilReady,
            @Option(
                            names = "--timeout",
                            paramLabel = Durations.LABEL,
                            converter = Durations.WholeSeconds.class,
                            defaultValue = "60s",
                            description = "Maximum time to wait (${DEFAULT-VALUE})." + Durations.BARE_SECONDS)
                    int seconds,
            @Option(names = "--json", description = "Prints the members afterwards, as JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(() -> {
            AdminClient client = server.client();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            MemberStatus status = MemberStatus.of(client.run("members"));
            while (status.leader() == null || status.change() != null || (untilReady && !isReady(status))) {
                if (System.nanoTime() - end > 0) {
                    if (isJson) {
                        out().println(client.json("members"));
                    } else {
                        print(status);
                    }
                    throw new AdminException(AdminException.FAILED, "still waiting after " + seconds + " s");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                status = MemberStatus.of(client.run("members"));
            }
            if (isJson) {
                out().println(client.json("members"));
            }
            return 0;
        });
    }

    private static boolean isReady(MemberStatus status) {
        return status.servers().stream()
                .filter(server -> server.line() != null)
                .allMatch(server -> server.isAvailable() && server.behind() != null && server.behind() < 1_000);
    }

    private static ServerLine parse(String text) {
        int sign = text.indexOf('=');
        try {
            return ServerLine.parse(
                    NodeId.of(Integer.parseInt(
                            text.substring(0, Math.max(0, sign)).replace("server.", ""))),
                    text.substring(sign + 1));
        } catch (NumberFormatException e) {
            throw new AdminException(
                    AdminException.USAGE, "\"" + text + "\" must look like 4=host:2888:3888, the number first");
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminException.USAGE, "\"" + text + "\" " + e.getMessage());
        }
    }

    /** Refuses a new server whose number belongs to a member at another address. */
    private static void refuseUsedNumber(ChangeOptions options, ServerLine added) throws InterruptedException {
        int id = added.id().value();
        MemberStatus.Server member =
                MemberStatus.of(options.server.client().run("members")).find(id);
        String line = member == null ? null : member.line();
        if (line != null && !ServerLine.parse(added.id(), line).peerAddress().equals(added.peerAddress())) {
            throw new AdminException(
                    AdminException.FAILED,
                    "server " + id + " is a member already, at " + line
                            + ". Choose another number, or move it with \"synod member replace " + id + " --with "
                            + added + "\"");
        }
    }

    /** Returns the line of a member. */
    private static ServerLine line(ChangeOptions options, long id) throws InterruptedException {
        MemberStatus.Server server =
                MemberStatus.of(options.server.client().run("members")).find(id);
        String line = server == null ? null : server.line();
        if (line == null) {
            throw new AdminException(
                    AdminException.FAILED, "server " + id + " is no member. \"synod member list\" prints the members");
        }
        return ServerLine.parse(NodeId.of(Math.toIntExact(id)), line);
    }

    private int change(String title, @Nullable ServerLine joining, List<Long> leaving, ChangeOptions options)
            throws InterruptedException {
        AdminClient client = options.server.client();
        MemberStatus before = MemberStatus.of(client.run("members"));
        PrintWriter text = options.isJson ? spec.commandLine().getErr() : out();
        text.println(title + ": " + before.preview(voters(before, joining, leaving)));
        if (!options.consent.ask(text)) {
            return 0;
        }
        Map<String, String> arguments = new LinkedHashMap<>();
        if (joining != null) {
            arguments.put("joining", joining.toString());
        }
        if (!leaving.isEmpty()) {
            arguments.put(
                    "leaving",
                    String.join(",", leaving.stream().map(String::valueOf).toList()));
        }
        arguments.put("version", String.valueOf(before.version()));
        arguments.put("seconds", String.valueOf(options.seconds));
        if (joining != null && !joining.isObserver()) {
            before = awaitConnected(client, before, joining, options.seconds, text);
            if (isAbsent(before, joining)) {
                throw new AdminException(AdminException.FAILED, notConnected(joining));
            }
        }
        MemberStatus status = carryOut(client, arguments, joining, text);
        if (!"done".equals(status.request())) {
            throw new AdminException(AdminException.FAILED, reason(status, joining));
        }
        for (long left : leaving) {
            if (joining == null || joining.id().value() != left) {
                awaitDeparture(client, left, options.seconds, text);
            }
        }
        if (options.isJson) {
            out().println(client.json("members"));
        } else {
            text.println("Done. "
                    + before.preview(status.voters()).lines().findFirst().orElse(""));
        }
        return 0;
    }

    /** Waits until a removed server has moved its clients, and gets no further write. */
    private static void awaitDeparture(AdminClient client, long id, int seconds, PrintWriter text)
            throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (getsWrites(MemberStatus.of(client.run("members")).find(id))) {
            if (System.nanoTime() - end >= 0) {
                text.println("Server " + id + " still gets new writes, until its clients have moved or it stops.");
                break;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        text.println("Server " + id + " is not needed any more: you can stop it.");
    }

    private static boolean getsWrites(MemberStatus.@Nullable Server server) {
        return server != null && server.isLeaving() && server.isConnected();
    }

    /** Waits until a server that joins is connected, or until the time is over. */
    private static MemberStatus awaitConnected(
            AdminClient client, MemberStatus first, ServerLine joining, int seconds, PrintWriter text)
            throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        MemberStatus status = first;
        if (isAbsent(status, joining) && seconds > 0) {
            text.println("waiting for server " + joining.id().value() + " to connect");
        }
        while (isAbsent(status, joining) && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            status = MemberStatus.of(client.run("members"));
        }
        return status;
    }

    /** Begins a change, and prints its progress until it ends. */
    private static MemberStatus carryOut(
            AdminClient client, Map<String, String> arguments, @Nullable ServerLine joining, PrintWriter text)
            throws InterruptedException {
        MemberStatus status = MemberStatus.of(client.run("member_change", arguments));
        String progress = "";
        while ("open".equals(status.request())) {
            String latest = progress(status, joining);
            if (!latest.equals(progress)) {
                text.println(latest);
                progress = latest;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            status = MemberStatus.of(client.run("members"));
        }
        return status;
    }

    private static boolean isAbsent(MemberStatus status, ServerLine joining) {
        MemberStatus.Server server = status.find(joining.id().value());
        return server == null || !server.isConnected();
    }

    private static List<Long> voters(MemberStatus before, @Nullable ServerLine joining, List<Long> leaving) {
        List<Long> voters = new ArrayList<>(before.voters());
        voters.removeAll(leaving);
        if (joining != null) {
            long id = joining.id().value();
            voters.remove(Long.valueOf(id));
            if (!joining.isObserver()) {
                voters.add(id);
            }
        }
        voters.sort(null);
        return voters;
    }

    private static String progress(MemberStatus status, @Nullable ServerLine joining) {
        MemberStatus.Server server =
                joining == null ? null : status.find(joining.id().value());
        if (server == null || server.isVoter() || OBSERVER.equals(server.role())) {
            return "waiting for the members to change";
        }
        Long behind = server.behind();
        return "server " + server.id() + " copies the data" + (behind == null ? "" : ", " + behind + " entries to go");
    }

    private static String notConnected(ServerLine joining) {
        return "server " + joining.id().value()
                + " is not connected, so nothing has changed. Start it. Its zoo.cfg must"
                + " list itself and the servers of the ensemble";
    }

    private static String noQuorum(MemberStatus status, @Nullable ServerLine joining) {
        if (joining != null && !joining.isObserver()) {
            MemberStatus.Server server = status.find(joining.id().value());
            if (server == null || !server.isConnected()) {
                return notConnected(joining);
            }
            Long behind = server.behind();
            if (behind != null && behind > 0) {
                return "nothing has changed: server " + server.id() + " is still " + behind
                        + " entries behind. It continues to"
                        + " copy the data. Try again with a longer --timeout, or check its disk and network";
            }
        }
        return "nothing has changed: no quorum of the new voters is connected and votes. Start the servers that"
                + " \"synod member list\" shows as missing";
    }

    private static String reason(MemberStatus status, @Nullable ServerLine joining) {
        return switch (String.valueOf(status.request())) {
            case "no_quorum" -> noQuorum(status, joining);
            case "conflict" ->
                "this command has changed nothing: another change was faster. Run it again to see the new effect";
            case "in_progress" -> "nothing has changed: an earlier change is not complete. Try again later";
            default ->
                "the leader did not answer in time. \"synod member list\" shows whether the members have changed";
        };
    }
}
