package synod.cli.admin;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.TlsOptions;
import synod.cli.client.UsageException;
import synod.client.text.TypedText;

/** Options for the HTTP ports of any number of servers: the login and TLS. */
public final class AdminLogin {
    @Option(names = "--auth-file", paramLabel = "FILE", description = "File with your login, from synod token create.")
    private @Nullable Path authFile;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    /** The header {@code Authorization}. It is read only once, because the file can be a pipe. */
    private @Nullable String authorization;

    private @Nullable HttpClient http;

    /** Returns these options as the end of a command line. */
    String text() {
        return " --auth-file " + (authFile == null ? "FILE" : authFile) + tls.text();
    }

    /** Returns a client for the HTTP port with this address. The TLS options imply {@code https://}. */
    public AdminClient client(String address) {
        if (tls.isUsed() && address.contains("://") && !address.startsWith("https://")) {
            throw new AdminException(AdminException.USAGE, "the TLS options contradict the address " + address);
        }
        HttpClient shared = http;
        if (shared == null) {
            authorization = authFile == null ? null : authorization(authFile);
            shared = open();
            http = shared;
        }
        return new AdminClient(shared, tls.isUsed() ? "https://" : "http://", address, authorization);
    }

    private HttpClient open() {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(AdminClient.TIMEOUT);
        try {
            return (tls.isUsed() ? builder.sslContext(tls.forHttp()) : builder).build();
        } catch (UsageException e) {
            throw new AdminException(AdminException.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private static String authorization(Path file) {
        List<String> lines;
        try {
            lines = TypedText.read(file)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new AdminException(AdminException.USAGE, "cannot read --auth-file: " + e);
        }
        // Java sends a header as ASCII, and its exception for other characters contains the secret.
        if (lines.size() != 1 || !lines.get(0).matches("\\w+:[\\t -~]+")) {
            throw new AdminException(
                    AdminException.USAGE,
                    file + " must have one line of ASCII, as synod token create prints it, or digest:user:password");
        }
        return lines.get(0).replaceFirst(":", " ");
    }
}
