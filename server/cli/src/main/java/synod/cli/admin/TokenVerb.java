package synod.cli.admin;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.client.LocalEnsemble;
import synod.cli.client.SecretFile;
import synod.cli.client.ServerOption;
import synod.cli.client.UsageException;
import synod.cli.output.JsonOption;
import synod.client.internal.text.TypedText;
import synod.server.api.JsonObject;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;

/** Implements {@code synod token}, which manages the tokens of an ensemble and those in the file of one server. */
@Command(
        name = "token",
        description = "Creates, lists and revokes access tokens for the admin port.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "issue, revoke, status and forget act on the whole ensemble, through any server.",
            "They need the role admin, and Multi-Paxos.",
            "",
            "create, delete and list act on the admin-tokens file of one server, and need no",
            "token: use create for the first one. Run them on the server's host, as the",
            "server's user or as root. A running server reloads the file within seconds.",
            "",
            "Roles: viewer reads metrics and listings; operator also takes backups and",
            "finishes upgrades; mirror replicates all changes and may fence this ensemble;",
            "admin may do everything.",
            "",
            "Exit codes: 0 success, 1 refused, or the file cannot be written, 2 invalid",
            "command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod token create first --role admin --data-dir /var/lib/synod > first.auth",
            "  synod token issue job --role operator --auth-file first.auth > job.auth",
            "  synod token status --server db1 --auth-file first.auth",
            "  synod token revoke job --server db1 --auth-file first.auth"
        })
public final class TokenVerb {
    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** Options that name the file. */
    static final class Location {
        @Mixin
        final ServerOption ensemble = new ServerOption();

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "dataDir of the server. Not needed for the servers of synod ensemble.")
        private @Nullable Path dataDirectory;

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "Token file, if synod.admin.tokens overrides the default.")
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

        /** Returns false for the default, the file that all servers of {@code synod ensemble} read. */
        boolean isOfOneServer() {
            return file != null || dataDirectory != null;
        }
    }

    /** Options that describe a new token. */
    static final class NewToken {
        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "viewer, mirror, operator or admin. All but viewer can read all data.")
        private String role = "";

        @Option(
                names = "--from",
                paramLabel = "FILE",
                description = "Reads the token from this file instead of generating one. It needs at least 32 random"
                        + " letters or digits.")
        private @Nullable Path source;

        AdminRole role() {
            AdminRole given = AdminRole.of(role);
            if (given == null) {
                throw new IllegalArgumentException(
                        "--role must be one of " + Arrays.toString(AdminRole.values()) + ", not " + role);
            }
            return given;
        }

        /** Returns null without {@code --from}. */
        @Nullable
        String secret() {
            try {
                return source == null
                        ? null
                        : AdminTokens.checkedSecret(TypedText.read(SecretFile.named("--from", source.toString()))
                                .strip()
                                .replaceFirst("^bearer:", ""));
            } catch (IOException e) {
                throw new IllegalArgumentException("cannot read --from: " + e, e);
            }
        }
    }

    @Command(
            name = "issue",
            mixinStandardHelpOptions = true,
            description = "Creates a token for all servers and prints it. It is shown only once.",
            footer = {"", "An issued token with the same name and another secret is revoked."})
    int issue(
            @Parameters(paramLabel = "NAME", description = "Owner of the token, for the audit log.") String name,
            @Mixin NewToken token,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return ask(() -> {
            AdminRole role = token.role();
            String secret = token.secret();
            String owner = AdminTokens.checkedName(name);
            tokens(server).issue(owner, role, secret);
        });
    }

    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = "Revokes a token on all servers, even if their files have it.",
            footer = {"", "It exits with 1 unless every server, with its file, has confirmed."})
    int revoke(
            @Parameters(paramLabel = "NAME", description = "Owner of the token.") String name,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return ask(() -> {
            String owner = AdminTokens.checkedName(name);
            tokens(server).revoke(owner);
        });
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Lists the tokens and revocations of the ensemble, and the tokens in each server's file.")
    int status(
            @Option(names = "--json", description = "Prints the list as JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return ask(() -> tokens(server).status(isJson));
    }

    @Command(
            name = "forget",
            mixinStandardHelpOptions = true,
            description = "Removes the revocations of an owner, to make room for new tokens.",
            footer = {"", "It refuses while the file of a server has a token of NAME, or cannot be read."})
    int forget(
            @Parameters(paramLabel = "NAME", description = "Owner of the revoked tokens.") String name,
            @Option(
                            names = "--force",
                            description = "Skips the check of the files. A token in one can become valid again.")
                    boolean isForced,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return ask(() -> {
            String owner = AdminTokens.checkedName(name);
            tokens(server).forget(owner, isForced);
        });
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Adds a token to one server's file and prints it. It is shown only once.",
            footer = {"", "It replaces a token with the same name in that file."})
    int create(
            @Parameters(paramLabel = "NAME", description = "Owner of the token, for the audit log.") String name,
            @Mixin NewToken token,
            @Mixin Location location) {
        return change(location, file -> {
            AdminRole role = token.role();
            String given = token.secret();
            AdminTokens.Created created;
            try (Closeable _ = file.lock()) {
                created = file.read().with(name, role, given == null ? AdminTokens.newSecret() : given);
                file.write(created.all());
            }
            if (created.all().revokes(created.secret())) {
                // Not a failure: a pod adds the token of its secret at each start, and must start after a revocation
                // too.
                err().println("synod: warning: this secret is revoked, so the server refuses it: choose a new one");
            }
            if (given == null) {
                out().println("bearer:" + created.secret());
            }
            sayOnlyHere(location, "For a token that all servers accept, use synod token issue");
        });
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Removes a token from one server's file.")
    int delete(
            @Parameters(paramLabel = "NAME", description = "Owner of the token.") String name,
            @Mixin Location location) {
        return change(location, file -> {
            if (file.tokens().lines().stream().noneMatch(entry -> entry.name().equals(name))) {
                throw new IllegalArgumentException(
                        file.path() + " has no token of " + name + ". For an issued token, use synod token revoke");
            }
            try (Closeable _ = file.lock()) {
                file.write(file.read().without(name));
            }
            sayOnlyHere(location, "Other servers may still accept the token. To end it on all, use synod token revoke");
        });
    }

    private void sayOnlyHere(Location location, String advice) {
        if (location.isOfOneServer()) {
            err().println("synod: changed only the token file of this server. " + advice);
        }
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists the tokens in one server's file.")
    int list(@Mixin Location location, @Mixin JsonOption json) {
        return change(location, file -> {
            file.tokens().entries().forEach(entry -> print(entry, false, json));
            file.tokens().revoked().forEach(entry -> print(entry, true, json));
        });
    }

    private static void print(AdminTokens.Entry entry, boolean isRevoked, JsonOption json) {
        json.print(
                JsonObject.of("name", entry.name()).with("role", entry.role()).with("revoked", isRevoked),
                "%-20s %s%s".formatted(entry.name(), entry.role(), isRevoked ? ", revoked" : ""));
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
            err().println("synod: cannot read or write " + location.path() + ": " + e);
            return ExitCode.SOFTWARE;
        }
    }

    private interface Request {
        void run() throws InterruptedException;
    }

    private int ask(Request request) throws InterruptedException {
        try {
            request.run();
            return ExitCode.OK;
        } catch (IllegalArgumentException | UsageException e) {
            return usage(String.valueOf(e.getMessage()));
        } catch (AdminException e) {
            err().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private EnsembleTokens tokens(AdminOptions server) {
        return new EnsembleTokens(server.client(), out(), err());
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private int usage(String message) {
        err().println("synod: " + message);
        return ExitCode.USAGE;
    }
}
