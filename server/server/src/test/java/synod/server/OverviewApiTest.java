package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.tls.StoreType;
import synod.journal.Disk;
import synod.server.http.TokenFile;
import synod.server.process.HostEnvironment;
import synod.server.security.SelfMade;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** Tests of the routes with the state of a server, its sessions and its events. */
@Tag("full")
final class OverviewApiTest extends ApiTestCase {
    @Test
    void firstPictureHasFiguresAndEvents() throws IOException {
        Server server = alone("tickTime=1500\n" + SUPER + "ssl.keyStore.password=hunter2\n");
        try (Wire wire = session(server)) {
            await(() -> {
                ok(server, operator, "PUT tree/?version=-1");
                return !ok(server, viewer, "GET now?series=false")
                        .field("writeP99Millis")
                        .equals("null");
            });
            read(wire, "/", true);
            assertThat(ok(server, viewer, "GET sessions?match=127.0").body()).contains("\"watches\":1");
        }
        assertThat(ok(server, viewer, "GET now").body())
                .contains(
                        "\"caller\":{\"name\":\"vera\",\"role\":\"viewer\"",
                        "\"role\":\"standalone\"",
                        "\"problem\":null",
                        "\"series\":{\"timeMillis\":[",
                        "This server serves clients.");
        assertThat(ok(server, viewer, "GET sessions?match=10.9").field("total")).isEqualTo("0");
        assertThat(ok(server, viewer, "GET settings").body())
                .contains("{\"key\":\"tickTime\",\"value\":\"1500\",\"changed\":true}")
                .doesNotContain("hunter2", "InIHSb7y");
        assertThat(ok(server, viewer, "GET locks").body()).contains("\"locks\":[]");
        for (String route : List.of(
                "now",
                "events",
                "settings",
                "top",
                "sessions",
                "lock-sessions",
                "locks",
                "guards",
                "backups",
                "history/")) {
            assertThat(ask(server, "Accept: */*", "GET " + route).status()).isEqualTo(401);
        }
    }

    @Test
    void operatorStopsAndStartsTheSamples() throws IOException {
        Server server = alone("");
        assertThat(ask(server, viewer, "POST top?sampling=false").status()).isEqualTo(403);
        assertRefused(ask(server, operator, "POST top?sampling=false&member=2"), 400, "bad_argument");
        ok(server, viewer, "GET top");
        assertThat(ok(server, operator, "POST top?sampling=false").field("sampling"))
                .isEqualTo("false");
        assertRefused(ask(server, viewer, "GET top"), 503, "unavailable");
        assertThat(ok(server, viewer, "GET top?now=true").body()).contains("\"sampling\":false", "\"server\":{\"id\"");
        assertThat(ok(server, operator, "POST top").field("sampling")).isEqualTo("false");
        assertThat(ok(server, operator, "POST top?sampling=true").field("sampling"))
                .isEqualTo("true");
        assertThat(ok(server, viewer, "GET top?now=true").body())
                .contains("\"now\":{\"timeMillis\"", "\"server\":{\"id\"");
    }

    @Test
    void loadingServerDoesNotCallALoginWrong() throws IOException {
        int port = Ports.free();
        List<String> answers = new CopyOnWriteArrayList<>();
        // The server opens its disks after its HTTP port, and before it has a replica.
        UnaryOperator<Disk> asking = disk -> {
            if (answers.isEmpty()) {
                answers.add(get(port, "/api/v1/now", "*/*\r\n" + viewer));
            }
            return disk;
        };
        start(
                ZooCfg.of(folder).with("admin.serverPort=" + port + "\n"),
                new HostEnvironment(asking, System::currentTimeMillis));
        assertThat(answers.get(0)).startsWith("HTTP/1.1 503").contains("\"unavailable\"");
    }

    /** Item 115. */
    @Test
    void expiredSessionHasTheReasonOfTheShell() throws IOException {
        Server server = alone("tickTime=50\n");
        session(server).close();
        await(() -> !ok(server, viewer, "GET sessions?ended=true").all("id").isEmpty());
        Answer ended = ok(server, viewer, "GET sessions?ended=true&match=127.0.0.1");
        assertThat(ended.all("id")).hasSize(1);
        assertThat(ended.field("reason"))
                .startsWith("ended by this server: no message from the client for")
                .contains("(timeout 1000 ms)");
        assertThat(ok(server, viewer, "GET sessions/" + ended.field("id")).body())
                .contains(ended.field("reason"));
    }

    /** Reads a stream up to a text. */
    private static String upTo(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as(text.toString()).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    private static Socket stream(Server server, String query, String headers) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ports(server).adminPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write(("GET /api/v1/events" + query + " HTTP/1.1\r\nHost: here\r\n" + headers + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Items 117 and 121. */
    @Test
    void streamResumesAndEndsWithItsToken() throws IOException {
        Server server = alone("");
        String first = ok(server, viewer, "GET now").body().replaceFirst("(?s).*?\"id\":\"(\\d+-1)\".*", "$1");
        try (Socket socket = stream(server, "", viewer + "\r\nLast-Event-ID: 1-1")) {
            assertThat(upTo(socket, "This server serves clients."))
                    .contains("text/event-stream", "id: " + first + "\n");
        }
        try (Socket socket = stream(server, "?now=true", viewer + "\r\nLast-Event-ID: " + first)) {
            assertThat(upTo(socket, "This server serves clients.")).doesNotContain("has started");
            upTo(socket, "event: now\ndata: {\"timeMillis\"");
            Files.delete(folder.resolve(TokenFile.NAME));
            socket.getInputStream().readAllBytes();
        }
    }

    @Test
    void streamsLeavePlacesForMirrors() throws IOException {
        Server server = alone("");
        List<Socket> streams = new ArrayList<>();
        try {
            for (int i = 0; i < 32; i++) {
                streams.add(stream(server, "", viewer));
                upTo(streams.get(i), "text/event-stream");
            }
            assertThat(statusOfStream(server)).startsWith("HTTP/1.1 429");
            streams.get(0).close();
            await(() -> statusOfStream(server).startsWith("HTTP/1.1 200"));
        } finally {
            for (Socket socket : streams) {
                socket.close();
            }
        }
    }

    private String statusOfStream(Server server) {
        try (Socket socket = stream(server, "", viewer)) {
            return upTo(socket, "\r\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Item 116. */
    @Test
    void oneServerShowsAnotherAndSaysWhenItIsGone() throws IOException {
        Server second = member(2, sharedTokens());
        Server third = member(3, "");
        Server first = member(
                1,
                sharedTokens() + "synod.admin.serverPorts=2:" + ports(second).adminPort() + ",3:"
                        + ports(third).adminPort() + "\n");
        awaitReady(first);
        assertThat(ok(first, viewer, "GET now?member=2").body())
                .contains("\"server\":{\"id\":2", "\"identities\":[\"token:vera\"]");
        try (Socket socket = stream(first, "?now=true&member=2", viewer)) {
            upTo(socket, "\"mayFail\":1");
        }
        assertRefused(ask(first, viewer, "GET top?member=3"), 502, "unreachable");
        assertThat(ask(first, viewer, "GET top?member=3").body()).contains("it does not know your token");
        close(second);
        close(third);
        assertRefused(ask(first, viewer, "GET now?member=2"), 502, "unreachable");
        await(() -> !first.isServing());
        await(() -> ok(first, viewer, "GET now").body().contains("2 of 3 voters are silent: 2, 3"));
        assertThat(ok(first, viewer, "GET now").body())
                .contains("The connection to server 2 is lost.", "\"mayFail\":0");
        ok(first, viewer, "GET tree/");
        assertRefused(ask(first, operator, "POST tree/a"), 503, "unavailable");
    }

    @Test
    void memberThatRequiresTlsIsAskedWithIt() throws IOException, GeneralSecurityException {
        SelfMade certificate = SelfMade.of("CN=server");
        String stores = sharedTokens() + "ssl.quorum.hostnameVerification=false\nssl.quorum.keyStore.location="
                + certificate.writeKeys(folder.resolve("keys.p12"), StoreType.PKCS12)
                + "\nssl.quorum.keyStore.password=" + SelfMade.SECRET + "\nssl.quorum.trustStore.location="
                + certificate.writeTrust(folder.resolve("trust.p12"), StoreType.PKCS12)
                + "\nssl.quorum.trustStore.password=" + SelfMade.SECRET + "\n";
        Server second = member(2, stores + "admin.forceHttps=true\n");
        Server first = member(
                1,
                stores + "admin.portUnification=true\nsynod.admin.serverPorts=2:"
                        + ports(second).adminPort() + "\n");
        assertThat(ok(first, viewer, "GET settings?member=2").body())
                .contains("\"admin.forceHttps\",\"value\":\"true\"")
                .doesNotContain(SelfMade.SECRET);
    }
}
