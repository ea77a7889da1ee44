package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.CommandRun;
import synod.cli.client.TlsOptions;
import synod.client.Servers;
import synod.testkit.HttpDecoy;
import synod.testkit.Ports;

/** Finds the admin port from servers that have a fixed reply. */
final class AdminFinderTest {
    private final List<ServerSocket> servers = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
    }

    /** Starts a server. OWN in the reply stands for its port. */
    private Servers.Address server(String reply) throws IOException {
        ServerSocket server = Ports.listen();
        servers.add(server);
        byte[] bytes = reply.replace("OWN", "" + server.getLocalPort()).getBytes(StandardCharsets.UTF_8);
        Thread thread = new Thread(() -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    if (new String(socket.getInputStream().readNBytes(4), StandardCharsets.UTF_8).equals("port")) {
                        socket.getOutputStream().write(bytes);
                    }
                } catch (IOException e) {
                    assertThat(server.isClosed())
                            .as("closed by the test: %s", e)
                            .isTrue();
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return new Servers.Address("127.0.0.1", server.getLocalPort());
    }

    private static String find(List<Servers.Address> named, String... options) {
        return new AdminFinder(CommandLine.populateCommand(new TlsOptions(), options))
                .first(named, false)
                .address();
    }

    @Test
    void takesTheFirstServerThatHasAnAdminPort() throws IOException {
        List<Servers.Address> named = List.of(
                server(""), server("clientPort=OWN\n"), server("clientPort=OWN\nadminPort=9090\nadminTls=none\n"));

        assertThat(find(named)).isEqualTo("127.0.0.1:9090");
    }

    @Test
    void aReplyCannotNameAnotherHost() throws IOException {
        List<Servers.Address> named = List.of(server("clientPort=OWN\nadminPort=1@127.0.0.2:80\n"));

        assertThatThrownBy(() -> find(named)).hasMessageContaining("no admin port");
    }

    @Test
    void serverWithoutAnAdminPortGetsAdviceThatWorks() throws IOException {
        Servers.Address server = server("clientPort=OWN\n");

        assertThatThrownBy(() -> find(List.of(server)))
                .hasMessageContaining("admin.enableServer=true")
                .hasMessageNotContaining("--server");
        CommandRun status = CommandRun.of(List.of("migrate", "status", "--server", server.toString()));
        assertThat(status.code()).isEqualTo(AdminException.NOT_CONNECTED);
        assertThat(status.text()).contains("--state-dir", "--data-dir").doesNotContain("--server");
    }

    @Test
    void aReplyCanAddTls() throws IOException {
        assertThat(find(List.of(server("clientPort=OWN\nadminPort=9090\nadminTls=required\n"))))
                .isEqualTo("https://127.0.0.1:9090");
    }

    @Test
    void aReplyCannotRemoveTls() throws IOException {
        List<Servers.Address> named = List.of(server("clientPort=OWN\nadminPort=9090\nadminTls=none\n"));

        assertThatThrownBy(() -> find(named, "--tls")).hasMessageContaining("127.0.0.1:9090 has no TLS");
    }

    @Test
    void doesNotGuessMappedPorts() throws IOException {
        List<Servers.Address> named = List.of(server("clientPort=1\nadminPort=8080\nadminTls=none\n"));

        assertThatThrownBy(() -> find(named)).hasMessageContainingAll("mapped", "--admin");
    }

    @Test
    void usesTheDefaultPortOnlyIfTheUserHasNamedNoServer() throws IOException {
        List<Servers.Address> silent = List.of(server(""));

        assertThat(new AdminFinder(new TlsOptions()).first(silent, true))
                .isEqualTo(new AdminFinder.Port("127.0.0.1:8080", true));
        assertThatThrownBy(() -> find(silent)).hasMessageContaining("cannot find the admin port");
    }

    /** The server has no admin port if another program has taken its number. */
    @Test
    void doesNotGuessIfTheDefaultServerHasNoAdminPort() throws IOException {
        List<Servers.Address> usual = List.of(server("clientPort=OWN\n"));

        assertThatThrownBy(() -> new AdminFinder(new TlsOptions()).first(usual, true))
                .hasMessageContaining("the server has no admin port");
    }

    @Test
    void guessedPortGetsNoCredentials(@TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("auth"), "bearer:secret\n");
        AdminLogin login = CommandLine.populateCommand(new AdminLogin(), "--auth-file=" + token);
        try (HttpDecoy decoy = new HttpDecoy(Ports.listen(), "401 Unauthorized")) {
            String address = "127.0.0.1:" + decoy.port();
            AdminClient guessed = login.client(new AdminFinder.Port(address, true));

            for (AdminClient client : List.of(guessed, guessed.as("bearer secret", "digest ann:secret"))) {
                assertThatThrownBy(() -> client.slowApi("GET", "tree", "/", Map.of()))
                        .hasMessageContaining("add --admin " + address);
                assertThatThrownBy(() -> client.download(folder, false)).hasMessageContaining("add --admin " + address);
            }

            assertThat(decoy.received()).contains("GET /api/v1/tree").doesNotContain("secret");
            assertThatThrownBy(() ->
                            login.client(new AdminFinder.Port(address, false)).run("members"))
                    .hasMessageContaining("a token is missing or wrong");
            assertThat(decoy.received()).contains("bearer secret");
        }
    }
}
