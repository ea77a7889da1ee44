package synod.cli.flow;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
import synod.cli.client.Durations;

/** Implements {@code synod overload}, which shows the overload step of a server, or keeps it within a range. */
@Command(
        name = "overload",
        description = "Shows or overrides one server's load shedding step.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Steps are cumulative: 0 normal, 1 session timers slow down, 2 bulk reads are",
            "throttled, 3 bulk reads wait, 4 new sessions wait, 5 writes wait. An override",
            "needs the operator role; see synod token --help.",
            "",
            "Exit codes: 0 success, 1 the server refused, 2 invalid command line,",
            "3 no answer from the server.",
            "",
            "Examples:",
            "  synod overload",
            "  synod overload --at-least 3 --for 1m --auth-file admin.auth",
            "  synod overload --at-least 0 --auth-file admin.auth     clears an override"
        })
public final class OverloadVerb implements Callable<Integer> {
    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Option(names = "--json", description = "Prints the server's response as JSON.")
    private boolean isJson;

    @Option(names = "--at-least", paramLabel = "STEP", description = "Minimum step.")
    private @Nullable Integer lowest;

    @Option(names = "--at-most", paramLabel = "STEP", description = "Maximum step.")
    private @Nullable Integer highest;

    @Option(
            names = "--for",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            defaultValue = "10m",
            description = "Duration of the override (${DEFAULT-VALUE})." + Durations.BARE_SECONDS)
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        boolean hasFor = spec.commandLine().getParseResult().hasMatchedOption("--for");
        if (lowest == null && highest == null && hasFor) {
            throw new ParameterException(spec.commandLine(), "--for needs --at-least or --at-most");
        }
        try {
            AdminClient client = server.client();
            Map<String, String> range = new LinkedHashMap<>();
            if (lowest != null) {
                range.put("at_least", lowest.toString());
            }
            if (highest != null) {
                range.put("at_most", highest.toString());
            }
            if (!range.isEmpty()) {
                range.put("seconds", Integer.toString(seconds));
                client.run("flow_steps", range);
            }
            List<String> lines = isJson ? List.of(client.json("flow")) : FlowReport.step(client.run("flow"));
            lines.forEach(spec.commandLine().getOut()::println);
            boolean isForced = highest != null || (lowest != null && lowest > 0);
            if (isForced && !isJson) {
                spec.commandLine().getOut().println("The load alone decides again in " + seconds + " s.");
            }
            return 0;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }
}
