package synod.cli.flow;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;

/** Implements {@code synod limits}, which shows the use of the limits for clients and subtrees. */
@Command(
        name = "limits",
        description = "Shows rate limit usage on one server.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "RATE is the ensemble-wide limit, SHARE is this server's part, and WAITING",
            "counts throttled connections. A per-client limit is listed while in use;",
            "afterwards its requests count under (earlier clients). synod rate-limit sets",
            "the limits.",
            "",
            "Exit codes: 0 success, 1 the server refused, 2 invalid command line,",
            "3 no answer from the server.",
            "",
            "Examples:",
            "  synod rate-limit set default --rate 500 --auth-file super.auth",
            "  synod limits",
            "  synod limits --server db1 --json"
        })
public final class LimitsVerb implements Callable<Integer> {
    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Option(names = "--json", description = "Prints the server's response as JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws InterruptedException {
        try {
            AdminClient client = server.client();
            List<String> lines = isJson ? List.of(client.json("flow")) : FlowReport.limits(client.run("flow"));
            lines.forEach(spec.commandLine().getOut()::println);
            return 0;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }
}
