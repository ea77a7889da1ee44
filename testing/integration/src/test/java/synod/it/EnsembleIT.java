package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.rmi.registry.LocateRegistry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/** Runs {@code synod ensemble}, and the commands in the summary that it prints. */
@Tag("full")
class EnsembleIT {
    @TempDir
    private Path folder;

    /** Finds a first client port for which all ports of the ensemble are free. */
    static int basePort() {
        return Ports.rows(0, 100, 200, 1000);
    }

    /** A port that listens on all addresses would also occupy this other address of the machine. */
    private static void assertOnlyLoopback(int base) throws IOException {
        InetAddress other = InetAddress.getByName("127.0.0.2");
        for (int distance : List.of(0, 100, 200, 1000)) {
            try (ServerSocket probe = new ServerSocket(base + distance, 1, other)) {
                assertThat(probe.isBound()).isTrue();
            }
        }
    }

    /** Reads the summary. Each line has a name and a value, separated by two or more spaces. */
    private static Map<String, String> summary(BufferedReader lines) throws IOException {
        Map<String, String> summary = new TreeMap<>();
        String line = lines.readLine();
        while (line != null && !summary.containsKey("stop all")) {
            String[] parts = line.strip().split(" {2,}", 2);
            if (!line.startsWith("[") && parts.length == 2) {
                summary.put(parts[0], parts[1]);
            }
            line = lines.readLine();
        }
        return summary;
    }

    @Test
    void theSummaryNamesCommandsToKillAndStartAServer() throws Exception {
        int base = basePort();
        Process ensemble = new Commands(folder, "")
                .start(
                        "ensemble",
                        "--base-port",
                        Integer.toString(base),
                        "--dir",
                        folder.resolve("e").toString());
        Process again = null;
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(ensemble.getInputStream(), StandardCharsets.UTF_8))) {
            Map<String, String> summary = summary(lines);
            Commands commands = new Commands(folder, String.valueOf(summary.get("connect string")));
            assertThat(commands.run("", "status").code()).isZero();
            assertOnlyLoopback(base);

            // The link logs in at server 1, which passes the login on to server 2.
            URI link = URI.create(String.valueOf(summary.get("web console")));
            Http http = Http.at(link.getAuthority());
            HttpResponse<String> login = http.with("Origin", "http://" + link.getAuthority())
                    .as("Link " + link.getFragment().replace("/login?code=", ""))
                    .send("POST", "/api/v1/login");
            HttpResponse<String> other = http.with(
                            "Cookie",
                            login.headers()
                                    .firstValue("set-cookie")
                                    .orElseThrow()
                                    .split(";", -1)[0])
                    .with(
                            "X-Synod-Key",
                            login.headers().firstValue("x-synod-key").orElseThrow())
                    .get("/api/v1/settings?member=2");
            assertThat(other.body()).contains(folder.resolve("e").resolve("2").toString());

            String kill = String.valueOf(summary.get("kill server 3"));
            assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).isZero();
            await("a server is missing").until(() -> commands.run("", "status").code() == 1);

            String start = String.valueOf(summary.get("start it again"));
            assertThat(start).startsWith("bin/synod server ");
            List<String> words = List.of(start.split(" ", -1));
            // The log goes to a file, because a full pipe would block the server.
            again = new ProcessBuilder(JavaCommand.of("synod.cli.Main", words.get(1), words.get(2)))
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("again").toFile())
                    .start();
            await("all servers serve clients")
                    .until(() -> commands.run("", "status").code() == 0);
            assertThat(Files.readString(folder.resolve("again"))).contains("slots to replay");
        } finally {
            for (Process each : again == null ? List.of(ensemble) : List.of(again, ensemble)) {
                each.destroy();
                assertThat(each.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
        }
    }

    @Test
    void eachServerGetsItsOwnJmxPort() throws Exception {
        int port = Ports.rows(0);
        List<String> options = Stream.of(
                        "port=" + port, "rmi.port=" + (port + 1), "host=127.0.0.1", "authenticate=false", "ssl=false")
                .map(option -> "-Dcom.sun.management.jmxremote." + option)
                .toList();
        Process ensemble = new Commands(folder, "", options)
                .start("ensemble", "--servers=2", "--base-port=" + basePort(), "--dir=" + folder.resolve("e"));
        try (BufferedReader lines = ensemble.inputReader(StandardCharsets.UTF_8)) {
            assertThat(summary(lines)).containsKey("connect string");
            for (int own : List.of(port + 10, port + 20)) {
                assertThat(LocateRegistry.getRegistry("127.0.0.1", own).list()).containsExactly("jmxrmi");
            }
        } finally {
            ensemble.destroy();
            assertThat(ensemble.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }
}
