package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.feature.migration.LiveServer;
import synod.feature.migration.ServerReplacement;
import synod.feature.migration.SwitchPause;
import synod.kernel.NodeId;
import synod.replica.members.MemberPolicy;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.files.TransferException;
import synod.server.state.EnsembleUse;

/** Replaces the servers of an ensemble one at a time. It keeps no state, so a second run continues an interrupted one. */
public final class RollingReplacement {
    private static final String POLICY =
            "If your automation waits until a new server serves before it adds that server or starts the next one, set "
                    + MemberPolicy.ZOOKEEPER_LINE + " on all servers.";

    /** Checks that a server of Synod would start with a configuration file. */
    public interface FileCheck {
        /**
         * Returns the warnings of the server with this number.
         *
         * @throws TransferException if the server would not start
         */
        List<String> warnings(Path file, NodeId server) throws TransferException;
    }

    /**
     * The findings about one member, before it is replaced.
     *
     * @param others the other members
     */
    public record Member(LiveServer server, boolean offersSasl, List<LiveServer> others) {}

    private final LiveEnsemble.Access access;
    private final ZooConfig parser;
    private final PrintWriter out;

    /** The largest {@code jute.maxbuffer} of the checked files. */
    private int maxFrameBytes;

    /** Their smallest {@code minSessionTimeout}. */
    private int minSessionMillis = Integer.MAX_VALUE;

    /** @param parser knows the keys of all features */
    public RollingReplacement(LiveEnsemble.Access access, ZooConfig parser, PrintWriter out) {
        this.access = access;
        this.parser = parser;
        this.out = out;
    }

    /**
     * Prints the servers, the findings and the steps. Fails if the ensemble cannot be moved.
     *
     * @param heapMiB the heap that the operator plans for Synod
     */
    public void check(List<Path> files, boolean isBack, OptionalLong heapMiB) throws IOException, InterruptedException {
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            MigrationPlan plan = show(ensemble, files, isBack);
            if (!isBack) {
                out.println(POLICY);
                checkUse(ensemble.servers(), maxFrameBytes);
                SwitchPause.of(ensemble.servers())
                        .againstMinimum(minSessionMillis)
                        .forEach(out::println);
                heapMiB.ifPresent(planned -> checkHeap(LiveServer.useOf(ensemble.servers()), planned));
                out.println("Warning: this check does not see the Java options of the servers, and has not read their"
                        + " snapshots and logs. Run synod migrate check without --config on each machine");
                out.println("Take a backup now: Synod takes none while it uses ZAB.");
            }
            String steps = plan.steps(isBack).stream()
                    .map(server -> "server " + plan.numberOf(server))
                    .collect(Collectors.joining(", then "));
            out.println(steps.isEmpty() ? "No server is left to replace." : "Plan: replace " + steps + ".");
        }
    }

    /** Prints the use of the servers and the heap for it. Fails if a server may open too few files. */
    public void checkUse(List<LiveServer> servers, int frameBytes) {
        EnsembleUse use = LiveServer.useOf(servers);
        out.println(use.summary(frameBytes));
        servers.stream()
                .filter(server -> !server.figures().containsKey("watch_count"))
                .forEach(server -> out.println("Warning: " + server.address() + " does not answer mntr, so its watches"
                        + " and the length of the data are not counted. Add mntr to 4lw.commands.whitelist"));
        stopAt(use.fileProblems());
    }

    private void checkHeap(EnsembleUse use, long plannedMiB) {
        long needed = use.advisedHeapMiB(maxFrameBytes);
        if (plannedMiB < needed) {
            stopAt(List.of("the migration needs --heap " + needed + "m or more, not " + plannedMiB + "m"));
        }
    }

    private void stopAt(List<String> problems) {
        if (!problems.isEmpty()) {
            problems.forEach(problem -> out.println("Problem: " + problem));
            throw new StoppedException("solve the problems above, and run this command again");
        }
    }

    /** Prints the servers and the findings, and returns one member. Fails if the ensemble cannot be moved. */
    public Member checkMember(int number, boolean isBack) throws IOException, InterruptedException {
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            MigrationPlan plan = show(ensemble, List.of(), isBack);
            if (!isBack) {
                out.println(POLICY);
            }
            LiveServer own = ensemble.servers().stream()
                    .filter(server -> plan.numberOf(server) == number)
                    .findFirst()
                    .orElseThrow(() -> new StoppedException("server " + number + " is no member of this ensemble"));
            return new Member(
                    own,
                    offersSasl(own),
                    ensemble.servers().stream()
                            .filter(server -> !server.equals(own))
                            .toList());
        }
    }

    private MigrationPlan show(LiveEnsemble ensemble, List<Path> files, boolean isBack) throws InterruptedException {
        String row = "%-"
                + ensemble.clients().keySet().stream()
                        .mapToInt(String::length)
                        .max()
                        .orElse(1) + "s  %-10s  %s%n";
        out.printf(row, "SERVER", "ROLE", "PRODUCT");
        ensemble.servers().forEach(server -> out.printf(row, server.address(), server.role(), server.product()));
        out.println();
        MigrationPlan plan = plan(ensemble, files);
        (isBack ? plan.rollbackWarnings() : plan.warnings()).forEach(warning -> out.println("Warning: " + warning));
        return plan;
    }

    private MigrationPlan plan(LiveEnsemble ensemble, List<Path> files) throws InterruptedException {
        boolean needsSasl = !files.isEmpty() && ensemble.servers().stream().anyMatch(this::offersSasl);
        MigrationPlan plan = new MigrationPlan(
                ensemble.servers(), ensemble.members(), files, (file, id) -> checkFile(file, id, needsSasl));
        stopAt(plan.problems());
        return plan;
    }

    private List<String> checkFile(Path file, NodeId id, boolean needsSasl) throws TransferException {
        ServerConfiguration configuration = ServerReplacement.read(parser, file, Integer.toString(id.value()));
        if (needsSasl && configuration.sasl() == null) {
            throw new TransferException(
                    "the servers offer SASL, and Synod would not: clients that log in would lose"
                            + " their sessions. Put -Djava.security.auth.login.config into SYNOD_OPTS, here and for the new servers");
        }
        maxFrameBytes = Math.max(maxFrameBytes, configuration.gateway().maxFrameBytes());
        minSessionMillis = Math.min(minSessionMillis, configuration.timing().minSessionMillis());
        List<String> warnings = new ArrayList<>(ServerReplacement.check(parser, file, id));
        if (configuration.admin() == null) {
            warnings.add("the servers have no admin port. Run synod migrate switch and finish on the machine of the"
                    + " leader, with --data-dir " + configuration.dataDirectory());
        }
        return warnings;
    }

    private boolean offersSasl(LiveServer server) {
        return server.isSynod()
                ? access.report(server.address()).flag("has_sasl")
                : server.isMember() && SaslProbe.isOffered(server.address(), access.transport(), access.logins());
    }

    /** Compares all servers, and fails if they differ. */
    public void compare() throws IOException, InterruptedException {
        try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
            LiveComparison.requireEqual(ensemble, out, () -> {});
        }
    }

    /**
     * Replaces all servers.
     *
     * @param command a shell command that replaces one server; null to ask the operator
     */
    public void run(boolean isBack, @Nullable String command, ReplacementStep.Limits limits)
            throws IOException, InterruptedException {
        compare();
        while (true) {
            MigrationPlan plan;
            try (LiveEnsemble ensemble = LiveEnsemble.open(access)) {
                plan = plan(ensemble, List.of());
            }
            if (plan.steps(isBack).isEmpty()) {
                out.println(
                        isBack
                                ? "All servers run Apache ZooKeeper."
                                : "All servers run Synod with ZAB. Next: synod migrate switch");
                return;
            }
            LiveServer next = plan.steps(isBack).get(0);
            ReplacementStep.Goal goal = new ReplacementStep.Goal(next.address(), !isBack, offersSasl(next));
            ReplacementStep step = new ReplacementStep(access, out, limits);
            out.printf("%nReplacing server %d (%s, %s)%n", plan.numberOf(next), next.address(), next.role());
            if (command == null) {
                instruct(next, isBack);
            } else {
                execute(command, next, plan.numberOf(next));
            }
            step.await(goal, () -> {});
        }
    }

    private void instruct(LiveServer server, boolean isBack) {
        out.println("Do this on " + server.address().host() + ". This command continues when all servers serve again.");
        if (isBack) {
            out.println("  1. Stop Synod, and disable its service.");
            out.println("  2. As the owner of the data directory, run: synod migrate export zoo.cfg");
            out.println("  3. Start Apache ZooKeeper with the same zoo.cfg.");
        } else {
            out.println("  1. Stop Apache ZooKeeper, and disable its service.");
            out.println(
                    "  2. Add the line synod.protocol=zab to its zoo.cfg. Put its -Xmx and all its -D options into SYNOD_OPTS.");
            out.println("  3. As the owner of the data directory, start: synod server zoo.cfg");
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
}
