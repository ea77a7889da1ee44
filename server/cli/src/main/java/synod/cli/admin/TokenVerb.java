package synod.cli.admin;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.client.LocalEnsemble;
import synod.cli.client.ServerOption;
import synod.cli.client.UsageException;
import synod.client.text.TypedText;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;

/** Implements {@code synod token}, which manages the logins for the HTTP port of a server. */
@Command(
        name = "token",
        description = "Creates and deletes tokens for the admin port of a server.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Run it on the machine of the server, as the user of the server or as root.",
            "The file admin-tokens in this directory contains only a hash of each token. A",
            "running server reads the file within seconds. For an ensemble, copy the file to",
            "the other servers.",
            "",
            "Roles: viewer reads metrics and lists, operator also takes backups and finishes",
            "upgrades, mirror follows all changes and may fence this ensemble, admin does",
            "everything.",
            "",
            "Exit codes: 0 success, 1 the file cannot be written, 2 invalid command line.",
            "",
            "Examples:",
            "  synod token create backup --role operator --data-dir /var/lib/synod > auth",
            "  synod backup save FILE --auth-file auth",
            "  synod token list --data-dir /var/lib/synod",
            "  synod token delete backup --data-dir /var/lib/synod"
        })
public final class TokenVerb {
    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** Options that name the file. */
    static final class Location {
        @picocli.CommandLine.Mixin
        final ServerOption ensemble = new ServerOption();

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "dataDir of the server. Not needed for the servers of synod ensemble.")
        private @Nullable Path dataDirectory;

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "The file, if zoo.cfg names another one with synod.admin.tokens.")
        private @Nullable Path file;

        /** @throws IllegalArgumentException if the options name no file in an existing folder */
        Path path() {
            Path path = file == null && dataDirectory != null ? dataDirectory.resolve(TokenFile.NAME) : file;
            if (path == null) {
                return ensemble.localEnsemble()
                        .map(LocalEnsemble::tokenFile)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "name the data directory of the server with --data-dir DIR"));
            }
            Path parent = path.toAbsolutePath().getParent();
            if (parent == null || !Files.isDirectory(parent)) {
                throw new IllegalArgumentException("there is no directory " + parent);
            }
            return path;
        }
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Creates a token and prints it. It is shown only once.",
            footer = {"", "An older token with the same name ends."})
    int create(
            @Parameters(paramLabel = "NAME", description = "Owner of the token, for the audit log.") String name,
            @Option(
                            names = "--role",
                            defaultValue = "operator",
                            paramLabel = "ROLE",
                            description = "viewer, mirror, operator or admin (${DEFAULT-VALUE}).")
                    String role,
            @Option(
                            names = "--from",
                            paramLabel = "FILE",
                            description =
                                    "Takes the token from this file, and prints nothing. It must have at least 32 random letters or digits.")
                    @Nullable
                    Path source,
            @picocli.CommandLine.Mixin Location location) {
        AdminRole given = AdminRole.of(role);
        if (given == null) {
            return usage("--role must be one of " + Arrays.toString(AdminRole.values()) + ", not " + role);
        }
        if (source != null) {
            try {
                String token = TypedText.read(source).strip();
                return change(
                        location,
                        file -> file.write(
                                file.tokens().with(name, given, token).all()));
            } catch (IOException e) {
                return usage("cannot read --from: " + e);
            }
        }
        return change(location, file -> {
            AdminTokens.Created created = file.tokens().with(name, given);
            file.write(created.all());
            out().println("bearer:" + created.secret());
        });
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Deletes a token.")
    int delete(
            @Parameters(paramLabel = "NAME", description = "Owner of the token.") String name,
            @picocli.CommandLine.Mixin Location location) {
        return change(location, file -> {
            if (file.tokens().entries().stream().noneMatch(entry -> entry.name().equals(name))) {
                throw new IllegalArgumentException(file.path() + " has no token of " + name);
            }
            file.write(file.tokens().without(name));
        });
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Prints the owner and the role of each token.")
    int list(@picocli.CommandLine.Mixin Location location) {
        return change(location, file -> {
            for (AdminTokens.Entry entry : file.tokens().entries()) {
                out().printf("%-20s %s%n", entry.name(), entry.role());
            }
        });
    }

    private interface Change {
        void run(TokenFile file) throws IOException;
    }

    private int change(Location location, Change change) {
        try {
            TokenFile file = new TokenFile(location.path());
            file.read();
            change.run(file);
            return ExitCode.OK;
        } catch (IllegalArgumentException | UsageException e) {
            return usage(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            spec.commandLine().getErr().println("synod: cannot read or write " + location.path() + ": " + e);
            return ExitCode.SOFTWARE;
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private int usage(String message) {
        spec.commandLine().getErr().println("synod: " + message);
        return ExitCode.USAGE;
    }
}
