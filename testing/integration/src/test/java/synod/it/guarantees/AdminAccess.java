package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import synod.it.Commands;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.ServerProcess;

/** The admin ports of servers that have not started yet, and a token file that all of them share. */
final class AdminAccess {
    private static final String TOKEN_FILE = "admin-tokens";

    private final Cluster cluster;
    private final Commands commands;
    private final List<String> addresses = new ArrayList<>();
    private final String adminToken;
    private final Path authFile;

    AdminAccess(Cluster cluster, Path folder) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.commands = new Commands(Files.createDirectories(folder), cluster.connectString());
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            server.openAdminPort(port);
            addresses.add("127.0.0.1:" + port);
        }
        this.adminToken = createToken("admin");
        this.authFile = Files.writeString(folder.resolve("auth"), adminToken);
    }

    /** Adds a token to the file of each server, and returns it in the form of an auth file. */
    String createToken(String role) throws IOException, InterruptedException {
        Path data = cluster.servers().get(0).folder().resolve("data");
        Commands.Outcome created =
                commands.run("", "token", "create", role, "--role", role, "--data-dir", data.toString());
        assertThat(created.code()).as(created.err()).isZero();
        for (ServerProcess server :
                cluster.servers().subList(1, cluster.servers().size())) {
            Files.copy(
                    data.resolve(TOKEN_FILE),
                    server.folder().resolve("data").resolve(TOKEN_FILE),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return created.out().strip();
    }

    String addresses() {
        return String.join(",", addresses);
    }

    /** Runs a command with the admin's token, and returns its output. It must succeed. */
    String run(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--auth-file", authFile.toString()));
        Commands.Outcome outcome = commands.run("", all.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.toString()).isZero();
        return outcome.out();
    }

    void finishUpgrade() throws IOException, InterruptedException {
        run("upgrade", "finish", "--admin", addresses.get(0));
    }

    void assertEachServerNeedsTheToken() throws IOException {
        for (String address : addresses) {
            Http http = Http.at(address);
            assertThat(http.get("/api/v1/tree/").statusCode()).as(address).isIn(401, 403);
            assertThat(http.as(adminToken.replace("bearer:", "Bearer "))
                            .get("/api/v1/tree/")
                            .statusCode())
                    .as(address)
                    .isEqualTo(200);
        }
    }
}
