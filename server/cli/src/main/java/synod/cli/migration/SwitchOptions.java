package synod.cli.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.Durations;
import synod.kernel.JsonPart;
import synod.server.api.JsonObject;

/** Options that name the HTTP ports of all servers or a {@link LocalServer}, and the questions to them about a migration. */
final class SwitchOptions {
    private static final long POLL_MILLIS = 100;

    @Option(
            names = "--admin",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Admin ports of all servers. Default: SYNOD_ADMIN, or discovered from --server.")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Local server's dataDir, used instead of admin ports and a token. Default without"
                    + " credentials: the one from synod migrate takeover.")
    private @Nullable Path dataDirectory;

    @Option(names = "--state-dir", paramLabel = "DIR", description = TakeoverFolder.DESCRIPTION)
    private @Nullable Path stateDirectory;

    @Mixin
    private AdminLogin login = new AdminLogin();

    @Option(
            names = "--timeout",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            defaultValue = "120s",
            description = "Maximum time to wait for the servers (${DEFAULT-VALUE})." + Durations.BARE_SECONDS)
    private int seconds;

    private final Map<String, AdminClient> clients = new LinkedHashMap<>();

    private @Nullable LocalServer local;

    /** Runs a command on one server, and returns its answer. */
    interface Commands {
        JsonPart run(String command, Map<String, String> arguments) throws InterruptedException;
    }

    /**
     * The answer of one server.
     *
     * @param commands null for a server on another machine that has only reported at its client port
     * @param isLocal true for the server on this machine
     */
    record Report(String address, @Nullable Commands commands, JsonPart fields, boolean isLocal) {
        JsonPart run(String command, Map<String, String> arguments) throws InterruptedException {
            if (commands == null) {
                throw new AdminException(
                        AdminException.FAILED,
                        fields.flag("is_finished")
                                ? "the migration is finished. To return to Apache ZooKeeper, use synod snapshot export"
                                : "server " + fields.shown("id") + " leads: run this command on the machine of "
                                        + address);
            }
            return commands.run(command, arguments);
        }

        /** Returns true for the one server to which this program sends its request. */
        boolean takesRequest() {
            return isLocal || (commands != null && isLeader());
        }

        void requireRoom() {
            if (fields.has("shortage")) {
                throw new AdminException(
                        AdminException.FAILED,
                        "for a switch, server " + fields.shown("id") + " " + fields.shown("shortage"));
            }
        }

        boolean isLeader() {
            return fields.flag("is_serving") && fields.is("leader", fields.shown("id"));
        }

        /** Only a leader that was asked with a command knows whether the ensemble can switch. */
        JsonObject json() {
            boolean isKnown = isLeader() && commands != null;
            return JsonObject.of("server", address)
                    .with("id", fields.numberOrNull("id"))
                    .with("protocol", fields.textOrNull("protocol"))
                    .with("serving", fields.flag("is_serving"))
                    .with("leader", isLeader())
                    .with("finished", fields.flag("is_finished"))
                    .with("canSwitch", isKnown ? Boolean.valueOf(!fields.has("obstacle")) : null)
                    .with("obstacle", isKnown ? fields.textOrNull("obstacle") : null)
                    .with("shortage", fields.textOrNull("shortage"))
                    .with("expectedPauseMillis", fields.numberOrNull("expected_pause_ms"))
                    .with("error", null);
        }

        boolean servesWith(String protocol) {
            return fields.flag("is_serving") && fields.is("protocol", protocol);
        }
    }

    /** Returns true if the commands go through the data folder. It is known after {@link #addresses}. */
    boolean isLocal() {
        return local != null;
    }

    private @Nullable LocalServer findLocal() throws IOException {
        boolean isNamed = dataDirectory != null || stateDirectory != null;
        if (isNamed && !addresses.isEmpty()) {
            throw new AdminException(AdminException.USAGE, "--admin contradicts --data-dir and --state-dir");
        }
        if (dataDirectory != null) {
            return new LocalServer(dataDirectory, login.ensemble().servers(), login.transport(), login.ensemble());
        }
        TakeoverFolder folder = TakeoverFolder.of(stateDirectory);
        TakeoverRecord record = isNamed || (addresses.isEmpty() && !login.hasLogin()) ? folder.read() : null;
        if (record == null && isNamed) {
            throw new AdminException(AdminException.USAGE, folder.path() + " has no takeover");
        }
        return record == null
                ? null
                : new LocalServer(
                        record.dataDirectory(),
                        login.ensemble().isNamed() ? login.ensemble().servers() : record.servers(),
                        login.transport(),
                        login.ensemble());
    }

    List<String> addresses() throws IOException {
        local = findLocal();
        if (local != null) {
            return local.servers().all().stream().map(Object::toString).toList();
        }
        return List.copyOf(login.clients(addresses).keySet());
    }

    Report ask(String address) throws InterruptedException {
        if (local != null) {
            return local.ask(address);
        }
        AdminClient client = clients.computeIfAbsent(address, this::connect);
        return new Report(address, client::run, client.run("migration"), false);
    }

    private AdminClient connect(String address) {
        try {
            return Objects.requireNonNull(login.clients(addresses).get(address)).get();
        } catch (AdminException e) {
            if (!e.lacksAdminPort()) {
                throw e;
            }
            throw new AdminException(
                    e.exitCode(),
                    address + " has no admin port at this address. Run this command on a server's machine, with the"
                            + " --state-dir of its takeover or with --data-dir. Or name the admin ports with --admin");
        }
    }

    /** Asks all members, and fails if one is missing. */
    List<Report> askAll() throws IOException, InterruptedException {
        List<Report> all = new ArrayList<>();
        for (String address : addresses()) {
            all.add(ask(address));
        }
        for (String member : all.get(0).fields.at("members").texts()) {
            if (all.stream().noneMatch(report -> report.fields.is("id", member))) {
                throw new AdminException(
                        AdminException.USAGE,
                        (addresses.isEmpty() ? "--server" : "--admin") + " must name every member, also server "
                                + member);
            }
        }
        return all;
    }

    /**
     * Waits until each server passes a test. A server may restart meanwhile.
     *
     * @param command is repeated for a leader or a local server that does not pass, because a request ends with its leadership
     */
    void awaitAll(Predicate<Report> isDone, String command, Map<String, String> arguments)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<String> open = new ArrayList<>(addresses());
        while (!open.isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AdminException(
                        AdminException.FAILED,
                        "not done after " + seconds + " s: " + String.join(", ", open)
                                + ". See synod migrate status. It is safe to run this command again");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            for (String address : List.copyOf(open)) {
                try {
                    Report report = ask(address);
                    if (isDone.test(report)) {
                        open.remove(address);
                    } else if (report.takesRequest()) {
                        report.run(command, arguments);
                    }
                } catch (AdminException e) {
                    // A server cannot check credentials while it loads its data for the other protocol.
                    if (e.exitCode() != AdminException.NOT_CONNECTED && !e.isUnavailable()) {
                        throw e;
                    }
                }
            }
        }
    }
}
