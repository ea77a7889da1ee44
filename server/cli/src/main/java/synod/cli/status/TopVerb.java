package synod.cli.status;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.client.Durations;
import synod.cli.output.HumanText;
import synod.cli.output.TerminalStream;

/** Implements {@code synod top}, which shows the load of all servers and its sources. */
@Command(
        name = "top",
        description = "Shows the busiest clients, identities, paths and watches.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "One server queries the other members. With ZAB or port mapping, it needs",
            "synod.admin.serverPorts. Use a viewer token that all of them accept; see",
            "synod token issue --help. Paths that you cannot read are hidden. Under load the",
            "metrics are sampled, and +- shows the margin of error.",
            "",
            "Keys: c clients, i identities, p paths, w watches, s sessions, o sort order,",
            "t time window, + expand paths, - collapse paths, / filter, Space pause, q quit.",
            "",
            "Exit codes: 0 success, 1 the server refused or --once lacks a member, 2 invalid",
            "command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod top --auth-file my.auth",
            "  synod top --by identities --auth-file my.auth",
            "  synod top --by paths --depth 3 --order writes --auth-file my.auth",
            "  synod top --once --json --auth-file my.auth"
        })
public final class TopVerb implements Callable<Integer> {
    private static final double MIN_INTERVAL = 0.1;
    private static final int MAX_LIMIT = 1_000;

    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Option(
            names = "--by",
            paramLabel = "TABLE",
            description = "Groups by clients (their addresses; the default), identities, paths, watches or sessions.")
    private String by = "clients";

    @Option(names = "--order", paramLabel = "COLUMN", description = "Sorts by ops (default), bytes or writes.")
    private String order = "ops";

    @Option(names = "--filter", paramLabel = "TEXT", description = "Shows only rows with this text.")
    private String filter = "";

    @Option(
            names = "--window",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            description = "Time window: 10s (default), 1m or 10m." + Durations.BARE_SECONDS)
    private int window = 10;

    @Option(names = "--depth", paramLabel = "N", description = "Aggregates paths by their first N segments (2).")
    private int depth = 2;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of rows in non-interactive output (20).")
    private int limit = 20;

    @Option(
            names = "--interval",
            paramLabel = Durations.LABEL,
            converter = Durations.Seconds.class,
            description = "Refresh interval (2s)." + Durations.BARE_SECONDS)
    private double interval = 2;

    @Option(names = "--once", description = "Prints one report and exits.")
    private boolean isOnce;

    @Option(names = "--json", description = "Prints each report as one line of JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws InterruptedException, IOException {
        require(TopQuery.TABLES.contains(by), "--by must be one of " + TopQuery.TABLES);
        require(TopQuery.ORDERS.contains(order), "--order must be one of " + TopQuery.ORDERS);
        require(TopQuery.WINDOWS.contains(window), "--window must be one of " + TopQuery.WINDOWS + " seconds");
        require(depth >= 1 && depth <= TopQuery.MAX_DEPTH, "--depth must be from 1 to " + TopQuery.MAX_DEPTH);
        require(limit >= 1 && limit <= MAX_LIMIT, "--limit must be from 1 to " + MAX_LIMIT);
        require(
                interval >= MIN_INTERVAL && interval <= TimeUnit.DAYS.toSeconds(1),
                "--interval must be from 0.1 to 86400 seconds");
        try {
            AdminClient client = server.client();
            TopReport first = TopReport.fetch(client, new TopQuery(by, order, filter, window, depth), limit);
            boolean isTerminal = TerminalStream.isTerminal('i') && TerminalStream.isTerminal('o');
            if (isOnce || isJson || !isTerminal || !showLive(client, first)) {
                print(client, first);
            }
            return isOnce && first.members().stream().anyMatch(member -> member.error() != null)
                    ? AdminException.FAILED
                    : 0;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Returns false if the terminal cannot move its cursor. */
    private boolean showLive(AdminClient client, TopReport first) throws IOException, InterruptedException {
        try (Terminal terminal =
                TerminalBuilder.builder().system(true).dumb(true).build()) {
            boolean isCapable = terminal.getStringCapability(Capability.cursor_address) != null;
            if (isCapable) {
                new TopScreen(terminal, client, first, (long) (interval * 1e9)).run();
            }
            return isCapable;
        }
    }

    private void print(AdminClient client, TopReport first) throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        TopReport report = first;
        while (true) {
            if (isJson) {
                out.println(report.json());
            } else {
                out.println(HumanText.time(report.timeMillis(), ZoneId.systemDefault()));
                TopText.lines(report).forEach(out::println);
            }
            // The standard output does not pass on that the reader has closed the pipe.
            if (out.checkError() || System.out.checkError() || isOnce) {
                return;
            }
            Thread.sleep((long) (interval * 1e3));
            report = TopReport.fetch(client, first.query(), limit);
            out.print(isJson ? "" : System.lineSeparator());
        }
    }
}
