package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.feature.migration.LiveServer;
import synod.kernel.JsonPart;

/** Judges the replacement of one server: all servers must serve the same znodes, and the clients must keep their sessions. */
public final class ReplacementStep {
    /**
     * The limits of a step.
     *
     * @param waitSeconds the maximum time until all servers serve again
     * @param watchSeconds the time from then on in which logins and sessions are watched
     * @param tolerated the number of failed logins, and of expired sessions, that does not stop the move
     */
    public record Limits(int waitSeconds, int watchSeconds, int tolerated) {}

    /**
     * The server after the step.
     *
     * @param offersSasl true if it must offer SASL
     */
    public record Goal(Servers.Address address, boolean isSynod, boolean offersSasl) {}

    /** A check that throws if it fails. */
    public interface Check {
        void check() throws IOException, InterruptedException;
    }

    private static final long POLL_MILLIS = 200;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LiveEnsemble.Access access;
    private final PrintWriter out;
    private final Limits limits;
    private final ClientTrouble trouble;
    private long progressAt = System.nanoTime();
    private long reportsAt = progressAt;

    /** Begins a step. Call it before the server stops. */
    public ReplacementStep(LiveEnsemble.Access access, PrintWriter out, Limits limits) {
        this.access = access;
        this.out = out;
        this.limits = limits;
        this.trouble = new ClientTrouble(limits.tolerated);
        for (Servers.Address server : access.servers().all()) {
            trouble.onReportBefore(server.toString(), access.report(server));
        }
    }

    /**
     * Waits for the goal, compares the servers, and watches the clients.
     *
     * @param meanwhile throws a {@link StoppedException} if waiting cannot help
     * @throws NotConnectedException if a server does not serve in time
     * @throws StoppedException if the step has done harm
     */
    public void await(Goal goal, Check meanwhile) throws IOException, InterruptedException {
        repeat(() -> {
            meanwhile.check();
            verify(goal);
        });
    }

    /**
     * Waits only until the server of the goal serves.
     *
     * @throws NotConnectedException if it does not in time
     */
    public void awaitServing(Goal goal) throws IOException, InterruptedException {
        repeat(() -> requireServing(goal));
    }

    /** Repeats a check while a server does not answer. The longest attempt does not count, because its time grows with the tree. */
    private void repeat(Check attempt) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.waitSeconds);
        long longestNanos = 0;
        while (true) {
            long start = System.nanoTime();
            try {
                attempt.check();
                return;
            } catch (NotConnectedException e) {
                longestNanos = Math.max(longestNanos, System.nanoTime() - start);
                if (System.nanoTime() - longestNanos - deadline > 0) {
                    throw new NotConnectedException(
                            "after " + limits.waitSeconds + " s: " + e.getMessage() + ". See the log of that server");
                }
                progress("waiting: " + e.getMessage());
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    private void verify(Goal goal) throws IOException, InterruptedException {
        requireServing(goal);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.watchSeconds);
        if (goal.isSynod) {
            checkSynod(goal);
        }
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            LiveComparison.requireEqual(ensemble, out, this::checkClientsSometimes);
        }
        if (end - System.nanoTime() > 0) {
            out.println("Watching the logins and sessions of the clients, for at most " + limits.watchSeconds + " s.");
        }
        while (end - System.nanoTime() > 0) {
            checkClientsSometimes();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        checkClients();
        requireServing(goal);
    }

    private void requireServing(Goal goal) {
        LiveServer server = access.ask(goal.address);
        if (server.isSynod() != goal.isSynod) {
            throw new NotConnectedException(goal.address + " still runs " + server.product());
        }
        if (!server.isMember()) {
            throw new NotConnectedException(goal.address + " is " + server.role());
        }
    }

    private void checkSynod(Goal goal) {
        JsonPart report = access.report(goal.address);
        if (goal.offersSasl && report.is("has_sasl", "false")) {
            throw new StoppedException(goal.address + " has offered SASL, and does not any more: clients that log in"
                    + " lose their sessions. Restart it with -Djava.security.auth.login.config in SYNOD_OPTS");
        }
        if (report.has("shortage")) {
            throw new StoppedException(goal.address + " " + report.shown("shortage"));
        }
    }

    private void checkClientsSometimes() {
        if (System.nanoTime() - reportsAt > REPORT_NANOS) {
            checkClients();
        }
    }

    private void checkClients() {
        for (Servers.Address server : access.servers().all()) {
            trouble.onReport(server.toString(), access.report(server));
        }
        reportsAt = System.nanoTime();
        String problem = trouble.problem();
        if (problem != null) {
            throw new StoppedException(problem);
        }
    }

    private void progress(String line) {
        if (System.nanoTime() - progressAt > PROGRESS_NANOS) {
            progressAt = System.nanoTime();
            out.println("  " + line);
        }
    }
}
