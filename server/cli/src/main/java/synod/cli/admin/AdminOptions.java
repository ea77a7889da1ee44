package synod.cli.admin;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.ServerOption;

/** Options that name the HTTP port of a server and the login for it. */
public final class AdminOptions {
    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description =
                    "Admin port of any server. Default: SYNOD_ADMIN, or discovered from the first reachable --server.")
    private @Nullable String address;

    @Mixin
    private AdminLogin login = new AdminLogin();

    /** Returns these options as the end of a command line. */
    public String text() {
        return (address == null ? "" : " --admin " + address) + login.text();
    }

    /** Returns a client for the server. */
    public AdminClient client() {
        return address == null ? login.anyClient() : login.client(address);
    }

    /** Returns a client that by default waits this long for each reply. */
    public AdminClient patientClient(Duration wait) {
        login.waitAtLeast(wait);
        return client();
    }

    /** Returns the option {@code --server}. */
    public ServerOption ensemble() {
        return login.ensemble();
    }
}
