package synod.cli.admin;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name the HTTP port of a server and the login for it. */
final class AdminOptions {
    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            defaultValue = AdminClient.DEFAULT_ADDRESS,
            description = "HTTP port of any server (${DEFAULT-VALUE}).")
    private String address = "";

    @Option(names = "--auth-file", paramLabel = "FILE", description = "File with your login, from synod token create.")
    private @Nullable Path authFile;

    /** Returns these options as the end of a command line. */
    String text() {
        return (address.equals(AdminClient.DEFAULT_ADDRESS) ? "" : " --admin " + address) + " --auth-file "
                + (authFile == null ? "FILE" : authFile);
    }

    /** Returns a client for the server. */
    AdminClient client() {
        return new AdminClient(address, AdminClient.authorization(authFile));
    }
}
