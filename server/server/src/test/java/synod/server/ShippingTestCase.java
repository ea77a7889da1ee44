package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import synod.client.AccessRule;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;
import synod.tree.Stat;

/** Base of tests with sources, mirrors and readers of changes in this process. */
abstract class ShippingTestCase extends ServersTestCase {
    static final String SUPER_USER = "digest super:test";

    private final List<AutoCloseable> opened = new ArrayList<>();

    @Override
    @AfterEach
    void stop() {
        for (AutoCloseable each : opened) {
            assertThatCode(each::close).doesNotThrowAnyException();
        }
        super.stop();
    }

    /** Starts a server that is an ensemble of its own. */
    Server single(String name, String more) throws IOException {
        Server server = start(ZooCfg.of(folder.resolve(name)).with(SUPER + more));
        await(server::isServing);
        return server;
    }

    /** Starts a whole mirror of the server with the folder {@code a}, and waits for its copy. */
    Server mirrorOf(Server source) throws IOException {
        Server mirror = single("b", "");
        Files.writeString(
                Files.createDirectories(folder.resolve("b/mirror-logins")).resolve("main"),
                token("a", AdminRole.MIRROR));
        getAsSuper(
                mirror,
                "/commands/mirror_add?name=main&from=127.0.0.1:" + ports(source).adminPort());
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        return mirror;
    }

    /** Creates a token at the server with this folder, and returns it as {@code synod token} prints it. */
    String token(String server, AdminRole role) throws IOException {
        TokenFile file = new TokenFile(folder.resolve(server).resolve(TokenFile.NAME));
        file.reload();
        AdminTokens.Created created = file.tokens().with(role.toString(), role);
        file.write(created.all());
        return "bearer:" + created.secret();
    }

    Client client(Server server) throws InterruptedException {
        Client client = Client.connect(
                Servers.parse("127.0.0.1:" + server.clientPort()),
                Transport.PLAIN,
                40_000,
                List.of(Auth.parse("digest:super:test")),
                new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {}

                    @Override
                    public void onState(Client.State state, String detail) {}
                });
        opened.add(client);
        return client;
    }

    static Call<Call.Created> creation(String path, String data) {
        return Call.create(path, data.getBytes(StandardCharsets.UTF_8), AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    static Call<Stat> update(String path, String data) {
        return Call.set(path, data.getBytes(StandardCharsets.UTF_8), -1);
    }

    /** Waits until the status of log shipping has a text, and returns the status. */
    static String awaitStatus(Server server, String part) {
        return Await.text(() -> get(server, "/commands/mirrors"), part);
    }

    /** The answer to {@code GET /changes}. */
    record Reader(int status, BufferedReader lines) {
        String line() throws IOException {
            return Objects.requireNonNull(lines.readLine(), "the stream has ended");
        }

        /** Returns the next JSON line that is no heartbeat. */
        String event() throws IOException {
            String line = line();
            return field(line, "op").equals("heartbeat") ? event() : line;
        }
    }

    /** @param headers names and values in turn; the default is the login of the super user */
    Reader changes(Server server, String query, String... headers) throws IOException, InterruptedException {
        Http http = Http.at(ports(server).adminPort()).as(SUPER_USER);
        for (int i = 0; i < headers.length; i += 2) {
            http = http.with(headers[i], headers[i + 1]);
        }
        HttpResponse<InputStream> response = http.send(
                "GET",
                "/changes?" + query,
                HttpRequest.BodyPublishers.noBody(),
                HttpResponse.BodyHandlers.ofInputStream());
        opened.add(response.body());
        return new Reader(
                response.statusCode(),
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8)));
    }

    /** Returns the first value of a field in a JSON text, without quotes and with its escapes. */
    static String field(String json, String name) {
        Matcher value = Pattern.compile("\"" + name + "\" ?: ?(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\w+))")
                .matcher(json);
        assertThat(value.find()).as("%s in %s", name, json).isTrue();
        return value.group(1) == null ? value.group(2) : value.group(1);
    }
}
