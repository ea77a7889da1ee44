package synod.feature.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.NotConnectedException;
import synod.kernel.NodeId;
import synod.server.files.TransferException;

/** Replaces the servers of an ensemble one at a time. It keeps no state, so a second run continues an interrupted one. */
public final class RollingReplacement {
    /** Checks that a server of Synod would start with a configuration file. */
    public interface FileCheck {
        /**
         * Returns the warnings of the server with this number.
         *
         * @throws TransferException if the server would not start
         */
        List<String> warnings(Path file, NodeId server) throws TransferException;
    }

    /** The replacement must not continue. The message is for the user. */
    public static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException(String message) {
            super(message);
        }
    }

    private static final long POLL_MILLIS = 200;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int SHOWN_DIFFERENCES = 20;

    private final LiveEnsemble.Access access;
    private final FileCheck check;
    private final PrintWriter out;
    private long progressAt;

    public RollingReplacement(LiveEnsemble.Access access, FileCheck check, PrintWriter out) {
        this.access = access;
        this.check = check;
        this.out = out;
    }

    /** Prints the servers, the findings and the steps. Fails if the ensemble cannot be moved. */
    public void check(List<Path> files, boolean isBack) throws IOException, InterruptedException {
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            String row = "%-"
                    + ensemble.clients().keySet().stream()
                            .mapToInt(String::length)
                            .max()
                            .orElse(1) + "s  %-10s  %s%n";
            out.printf(row, "SERVER", "ROLE", "PRODUCT");
            ensemble.servers().forEach(server -> out.printf(row, server.address(), server.role(), server.product()));
            out.println();
            MigrationPlan plan = plan(ensemble, files);
            plan.warnings().forEach(warning -> out.println("Warning: " + warning));
            if (!isBack) {
                out.println("Take a backup now: Synod takes none while it uses ZAB.");
            }
            String steps = plan.steps(isBack).stream()
                    .map(server -> "server " + plan.numberOf(server))
                    .collect(Collectors.joining(", then "));
            out.println(steps.isEmpty() ? "No server is left to replace." : "Plan: replace " + steps + ".");
        }
    }

    private MigrationPlan plan(LiveEnsemble ensemble, List<Path> files) throws InterruptedException {
        MigrationPlan plan = new MigrationPlan(ensemble.servers(), ensemble.members(), files, check);
        if (!plan.problems().isEmpty()) {
            plan.problems().forEach(problem -> out.println("Problem: " + problem));
            throw new StoppedException("solve the problems above, and run this command again");
        }
        return plan;
    }

    /** Compares all servers, and fails if they differ. */
    public void compare() throws IOException, InterruptedException {
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            compare(ensemble);
        }
    }

    private void compare(LiveEnsemble ensemble) throws InterruptedException {
        LiveComparison comparison = LiveComparison.of(ensemble);
        progressAt = System.nanoTime();
        comparison.run(count -> progress(count + " znodes compared"));
        out.println(comparison.summary());
        List<String> differences = comparison.differences();
        if (!differences.isEmpty()) {
            differences.stream().limit(SHOWN_DIFFERENCES).forEach(out::println);
            throw new StoppedException(
                    differences.size() + " znodes differ. Look at them with synod get and synod stat."
                            + " To repair a server, stop it and start it with an empty data folder while all others run");
        }
    }

    /**
     * Replaces all servers.
     *
     * @param command a shell command that replaces one server; null to ask the operator
     * @param waitSeconds the maximum time until all servers serve again after a step
     */
    public void run(boolean isBack, @Nullable String command, int waitSeconds)
            throws IOException, InterruptedException {
        LiveServer replaced = null;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        while (true) {
            MigrationPlan plan;
            try {
                plan = verify(replaced);
            } catch (NotConnectedException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new NotConnectedException("after " + waitSeconds + " s: " + e.getMessage()
                            + ". See the log of that server, and run this command again");
                }
                progress("waiting: " + e.getMessage());
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                continue;
            }
            if (plan.steps(isBack).isEmpty()) {
                out.println(
                        isBack
                                ? "All servers run Apache ZooKeeper."
                                : "All servers run Synod with ZAB. Next: synod migrate switch");
                return;
            }
            replaced = plan.steps(isBack).get(0);
            out.printf(
                    "%nReplacing server %d (%s, %s)%n", plan.numberOf(replaced), replaced.address(), replaced.role());
            if (command == null) {
                instruct(replaced, isBack);
            } else {
                execute(command, replaced, plan.numberOf(replaced));
            }
            progressAt = System.nanoTime();
            deadline = progressAt + TimeUnit.SECONDS.toNanos(waitSeconds);
        }
    }

    /** Checks that the last step is done, and that all servers serve the same znodes. */
    private MigrationPlan verify(@Nullable LiveServer replaced) throws IOException, InterruptedException {
        if (replaced != null && access.ask(replaced.address()).isSynod() == replaced.isSynod()) {
            throw new NotConnectedException(replaced.address() + " still runs " + replaced.product());
        }
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            compare(ensemble);
            return plan(ensemble, List.of());
        }
    }

    private void instruct(LiveServer server, boolean isBack) {
        out.println("Do this on " + server.address().host() + ". This command continues when all servers serve again.");
        if (isBack) {
            out.println("  1. Stop Synod, and disable its service.");
            out.println("  2. As the owner of the data folder, run: synod migrate export zoo.cfg");
            out.println("  3. Start Apache ZooKeeper with the same zoo.cfg.");
        } else {
            out.println("  1. Stop Apache ZooKeeper, and disable its service.");
            out.println(
                    "  2. Add the line synod.protocol=zab to its zoo.cfg. Put its -Dzookeeper.* options into SYNOD_OPTS.");
            out.println("  3. As the owner of the data folder, start: synod server zoo.cfg");
        }
    }

    private static void execute(String command, LiveServer server, int number)
            throws IOException, InterruptedException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).inheritIO();
        shell.environment().put("SYNOD_ID", Integer.toString(number));
        shell.environment().put("SYNOD_HOST", server.address().host());
        int code = shell.start().waitFor();
        if (code != 0) {
            throw new StoppedException("the command for server " + number + " ended with code " + code
                    + ". Start that server, and run this command again");
        }
    }

    private void progress(String line) {
        if (System.nanoTime() - progressAt > PROGRESS_NANOS) {
            progressAt = System.nanoTime();
            out.println("  " + line);
        }
    }
}
