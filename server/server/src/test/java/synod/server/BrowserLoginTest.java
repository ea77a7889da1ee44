package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.feature.console.LoginLinks;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Wire;

/** Tests of the login for browsers and of the files of the console, against a running server. */
@Timeout(120)
@Tag("full")
final class BrowserLoginTest extends ServersTestCase {
    private static final String ORIGIN = "Origin: http://here:81";
    private static final String NOW = "GET /api/v1/now";

    private int port;

    /** The headers with which a page uses its login. */
    private record Login(String cookie, String key) {
        static Login of(String answer) {
            return new Login(
                    "Cookie: " + find("set-cookie: ([^;]+)", answer),
                    "X-Synod-Key: " + find("x-synod-key: (\\S+)", answer));
        }
    }

    private static String find(String pattern, String text) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as(text).isTrue();
        return found.group(1);
    }

    private void serve(String more) throws IOException {
        port = ports(alone(more)).adminPort();
    }

    private static byte[] request(String line, String... headers) {
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        return (line + " HTTP/1.1\r\nHost: here:81\r\n" + more + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    private String ask(String line, String... headers) throws IOException {
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(request(line, headers));
            return wire.rest();
        }
    }

    /** Returns the header for a new link. */
    private String link(Instant created) throws IOException {
        String link = new LoginLinks(folder.resolve(TokenFile.NAME))
                .create("http://here:81", "ada", AdminRole.ADMIN, created);
        return "Authorization: Link " + find("code=(.*)", link);
    }

    private Login logIn() throws IOException {
        return Login.of(ask("POST /api/v1/login", ORIGIN, link(Instant.now())));
    }

    @Test
    void linkWorksOnceAndOnlyInTime() throws IOException {
        serve("");
        String link = link(Instant.now());
        assertThat(ask(NOW, link.replace("Link", "Bearer"))).startsWith("HTTP/1.1 401 ");
        assertThat(ask("POST /api/v1/login", ORIGIN, link))
                .containsPattern("set-cookie: synod-81=[\\w-]{43}; Max-Age=28800; Path=/; HttpOnly; SameSite=Strict\r");
        String late = link(Instant.now().minus(LoginLinks.LIFETIME).minusSeconds(1));
        for (String wrong :
                new String[] {link, late, "Authorization: Link ../admin-tokens", "Authorization: digest stranger:x"}) {
            assertThat(ask("POST /api/v1/login", ORIGIN, wrong))
                    .as(wrong)
                    .startsWith("HTTP/1.1 40")
                    .doesNotContain("set-cookie");
        }
        String again = link(Instant.now());
        assertThat(ask("POST /api/v1/login", "Origin: https://here:81", again)).contains("SameSite=Strict; Secure");
        assertThat(ask("POST /api/v1/login", ORIGIN, again)).startsWith("HTTP/1.1 401 ");
    }

    @Test
    void peopleWithOneNameKeepTheirLinksAndLoginsUpToTheLimit() throws IOException {
        serve("");
        Login first = logIn();
        String unused = link(Instant.now());
        Login third = logIn();
        for (Login login : List.of(first, third, Login.of(ask("POST /api/v1/login", ORIGIN, unused)))) {
            assertThat(ask(NOW, login.cookie, login.key)).startsWith("HTTP/1.1 200 ");
        }

        for (int links = 3; links <= AdminTokens.MAX_WITH_ONE_NAME; links++) {
            logIn();
        }
        assertThat(ask(NOW, first.cookie, first.key)).startsWith("HTTP/1.1 401 ");
        assertThat(ask(NOW, third.cookie, third.key)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void cookieCountsOnlyWithItsKeyAndTheOwnOrigin() throws IOException {
        serve("");
        Login login = logIn();
        assertThat(ask(NOW, login.cookie, login.key)).startsWith("HTTP/1.1 200 ");
        assertThat(ask(NOW, login.cookie)).startsWith("HTTP/1.1 401 ");
        assertThat(ask(NOW, login.key)).startsWith("HTTP/1.1 401 ");
        assertThat(ask(NOW, login.cookie, "X-Synod-Key: guess")).startsWith("HTTP/1.1 401 ");
        assertThat(ask(NOW, login.cookie, login.key, "Origin: http://here:82")).startsWith("HTTP/1.1 403 ");

        String create = "POST /api/v1/tree/a";
        assertThat(ask(create, login.cookie, login.key)).startsWith("HTTP/1.1 403 ");
        assertThat(ask(create, login.cookie, login.key, "Origin: http://evil.example"))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask(create, login.cookie, login.key, ORIGIN)).startsWith("HTTP/1.1 200 ");
        assertThat(ask("POST /api/v1/login", "Origin: http://evil.example", link(Instant.now())))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask("GET /api/v1/login", ORIGIN, link(Instant.now()))).startsWith("HTTP/1.1 405 ");
    }

    /** As behind nginx with {@code auth_basic}, on another port, with a header Host that lacks the port or names the server. */
    @Test
    void consoleWorksBehindAProxyWithItsOwnLoginAndHost() throws IOException {
        serve("");
        String origin = "Origin: http://proxy:8443";
        String console = "Synod-" + origin;
        String basic = "Authorization: Basic YWRhOnNlY3JldA==";
        String answer = ask("POST /api/v1/login", origin, console, basic, "Synod-" + link(Instant.now()));
        assertThat(answer).contains("set-cookie: synod-8443=");

        Login login = Login.of(answer);
        String create = "POST /api/v1/tree/a";
        assertThat(ask(create, origin, console, basic, login.cookie, login.key)).startsWith("HTTP/1.1 200 ");
        assertThat(ask(create, "Origin: http://evil.example", console, login.cookie, login.key))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask(create, origin, console, "Sec-Fetch-Site: same-site", login.cookie, login.key))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask(
                        "OPTIONS /api/v1/tree/a",
                        "Origin: http://evil.example",
                        "Access-Control-Request-Headers: synod-origin"))
                .doesNotContainIgnoringCase("access-control-allow");
    }

    @Test
    void optionsChecksTheHealthAndRunsNoCommand() throws IOException {
        serve("");
        assertThat(ask("OPTIONS /health/live"))
                .startsWith("HTTP/1.1 200 ")
                .endsWith(ask("GET /health/live").split("\r\n\r\n", 2)[1]);
        assertThat(ask("OPTIONS /commands/ruok")).startsWith("HTTP/1.1 200 ").doesNotContain("ruok");
    }

    @Test
    void cookieGivesNoRightsToAGetThatChangesSomething() throws IOException {
        serve("admin.commandURL=/do\nsynod.admin.open=health\n");
        Login login = logIn();
        assertThat(ask("GET /")).contains("data-commands=\"/do\"");
        assertThat(ask("GET /do/members", login.cookie, login.key)).startsWith("HTTP/1.1 200 ");
        assertThat(ask("GET /do/upgrade_finish", login.cookie, login.key, ORIGIN))
                .startsWith("HTTP/1.1 401 ");
        assertThat(ask("POST /do/upgrade_finish", login.cookie, login.key, ORIGIN))
                .startsWith("HTTP/1.1 200 ");
    }

    /** Item 121. */
    @Test
    void stolenCookieIsWorthlessAfterTheLogout() throws IOException {
        serve("");
        Login login = logIn();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                Wire stream = new Wire(socket)) {
            stream.sendRaw(request("GET /api/v1/events?now=true", login.cookie, login.key));
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
            assertThat(ask("POST /api/v1/logout", ORIGIN, login.cookie, login.key))
                    .contains("set-cookie: synod-81=; Max-Age=0");
            assertThat(ask(NOW, login.cookie, login.key)).startsWith("HTTP/1.1 401 ");
            // This returns only because the server has closed the stream.
            assertThat(stream.rest()).contains("text/event-stream");
        }
    }

    @Test
    void filesHaveAPolicyAndAreCompressedAndCached() throws IOException {
        serve("");
        String page = ask("GET /", "Sec-Fetch-Site: cross-site");
        assertThat(page)
                .startsWith("HTTP/1.1 200 ")
                .contains(
                        "content-security-policy: default-src 'self';",
                        "frame-ancestors 'none'",
                        "nosniff",
                        "no-referrer",
                        "cache-control: no-cache")
                .doesNotContain("unsafe");
        assertThat(ask("GET /", "If-None-Match: " + find("etag: (\\S+)", page)))
                .startsWith("HTTP/1.1 304 ")
                .endsWith("\r\n\r\n");
        String hooks = "GET /" + find("href=\"(\\S+/hooks.module.js)\"", page);
        assertThat(ask(hooks))
                .contains("immutable", "text/javascript", "from\"./preact.module.js\"")
                .doesNotContain("gzip");
        assertThat(ask(hooks, "Accept-Encoding: br, gzip")).contains("content-encoding: gzip");
        for (String path : new String[] {
            "/learn/../server/release.properties", "/learn/%2e%2e/server/release.properties", "/console/index.html"
        }) {
            assertThat(ask("GET " + path)).as(path).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    void consoleCanBeSwitchedOff() throws IOException {
        serve("synod.admin.console=false\n");
        assertThat(ask("GET /")).startsWith("HTTP/1.1 404 ");
        assertThat(ask("POST /api/v1/login", ORIGIN, link(Instant.now()))).startsWith("HTTP/1.1 404 ");
    }
}
