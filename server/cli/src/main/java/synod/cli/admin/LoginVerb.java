package synod.cli.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.client.ServerOption;
import synod.cli.client.TlsOptions;
import synod.cli.client.UsageException;
import synod.client.Servers;
import synod.feature.console.LoginLinks;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;

/** Implements {@code synod login}, which prints a link to the web console. */
@Command(
        name = "login",
        description = "Prints a one-time login link for the web console.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Run it on the server's host, as the owner of the data directory. The link",
            "expires after 15 minutes, and the browser session after 8 hours. To end the",
            "session earlier, run synod token revoke NAME@console, which ends all sessions",
            "of that name. A server keeps the last " + AdminTokens.MAX_WITH_ONE_NAME
                    + " links or sessions of each name.",
            "",
            "The console shows all servers, because they accept the session's token too.",
            "With ZAB they do not: copy the admin-tokens file to them, or log in with a",
            "token that all servers accept.",
            "",
            "Exit codes: 0 success, 1 the file cannot be written, 2 invalid command line.",
            "",
            "Examples:",
            "  synod login --data-dir /var/lib/synod",
            "  synod login ada --role viewer --data-dir data --admin https://db1:8080"
        })
public final class LoginVerb implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            defaultValue = "${sys:user.name}",
            description = "Your name, for the audit log. The token is NAME" + AdminTokens.LOGIN_SUFFIX + ".")
    private String name = "";

    @Option(
            names = "--role",
            defaultValue = "admin",
            paramLabel = "ROLE",
            description = "viewer, operator or admin (${DEFAULT-VALUE}).")
    private String role = "";

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "This server's admin address, as seen from the browser. Default: discovered from --server.")
    private @Nullable String admin;

    @Mixin
    private final TokenVerb.Location location = new TokenVerb.Location();

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() {
        try {
            AdminRole given = AdminRole.of(role);
            if (given == null) {
                throw new IllegalArgumentException(
                        "--role must be one of " + Arrays.toString(AdminRole.values()) + ", not " + role);
            }
            Path file = location.path();
            String address = admin == null ? find(location.ensemble) : admin;
            String console = (address.contains("://") ? address : "http://" + address).replaceFirst("/+$", "");
            spec.commandLine()
                    .getOut()
                    .println(new LoginLinks(file)
                            .create(console, name + AdminTokens.LOGIN_SUFFIX, given, Instant.now()));
            return ExitCode.OK;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        } catch (IllegalArgumentException | UsageException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("synod: cannot write the token: " + e + ". Run this as the user of the server");
            return ExitCode.SOFTWARE;
        }
    }

    /** The token is in a file of this machine, so the other machines of {@code SYNOD_SERVER} would not accept the link. */
    private static String find(ServerOption ensemble) {
        List<Servers.Address> servers = ensemble.servers().all().stream()
                .filter(server -> ensemble.isGiven() || AdminFinder.isThisMachine(server))
                .toList();
        AdminFinder.Port port = new AdminFinder(new TlsOptions()).first(servers, !ensemble.isGiven());
        if (port.isGuess()) {
            throw new AdminException(
                    AdminException.NOT_CONNECTED,
                    "no server has named its admin port, and a page at a guessed one could read the link. Start the server, name its"
                            + " client port with --server, or its admin port with --admin HOST:PORT");
        }
        return port.address();
    }
}
