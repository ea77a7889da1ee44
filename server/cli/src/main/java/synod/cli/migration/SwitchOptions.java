package synod.cli.migration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.Durations;
import synod.kernel.JsonPart;

/** Options that name the HTTP ports of all servers, and the questions to those ports about a migration. */
final class SwitchOptions {
    private static final long POLL_MILLIS = 100;

    @Option(
            names = "--admin",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "HTTP ports of all servers. Default: those of --server.")
    private List<String> addresses = new ArrayList<>();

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

    /** The answer of one server. */
    record Report(String address, AdminClient client, JsonPart fields) {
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

        boolean servesWith(String protocol) {
            return fields.flag("is_serving") && fields.is("protocol", protocol);
        }
    }

    List<String> addresses() {
        return List.copyOf(login.clients(addresses).keySet());
    }

    Report ask(String address) throws InterruptedException {
        AdminClient client = clients.computeIfAbsent(
                address,
                name -> Objects.requireNonNull(login.clients(addresses).get(name))
                        .get());
        return new Report(address, client, client.run("migration"));
    }

    /** Asks all members, and fails if one is missing. */
    List<Report> askAll() throws InterruptedException {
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
     * @param command is repeated for a leader that does not pass, because a request ends with its leadership
     */
    void awaitAll(Predicate<Report> isDone, String command, Map<String, String> arguments) throws InterruptedException {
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
                    } else if (report.isLeader()) {
                        report.client.run(command, arguments);
                    }
                } catch (AdminException e) {
                    if (e.exitCode() != AdminException.NOT_CONNECTED) {
                        throw e;
                    }
                }
            }
        }
    }
}
