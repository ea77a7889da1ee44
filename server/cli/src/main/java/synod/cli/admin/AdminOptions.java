package synod.cli.admin;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that name the HTTP port of a server and the login for it. */
public final class AdminOptions {
    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            defaultValue = AdminClient.DEFAULT_ADDRESS,
            description = "HTTP port of any server (${DEFAULT-VALUE}).")
    private String address = "";

    @Mixin
    private AdminLogin login = new AdminLogin();

    /** Returns these options as the end of a command line. */
    public String text() {
        return (address.equals(AdminClient.DEFAULT_ADDRESS) ? "" : " --admin " + address) + login.text();
    }

    /** Returns a client for the server. */
    public AdminClient client() {
        return login.client(address);
    }
}
